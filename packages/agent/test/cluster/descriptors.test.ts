import { Agent, request } from 'node:http';
import { connect } from 'node:net';
import { expect, test } from 'vitest';
import { eventually } from '../../../../test/support/eventually.js';
import {
  clusterOfThisFile,
  DNS_PORT,
  HTTP_PORT,
  LAN_PORT,
  leaderKnownBy,
  SERVER_PORT,
} from './cluster-harness.js';

const DESCRIPTOR_COUNT = 150;

const cluster = await clusterOfThisFile();

test.runIf(process.platform === 'linux')(
  'waiting requests and silent peers leave a server the descriptors that its log needs',
  async () => {
    const server = cluster.agent({
      name: 'server',
      host: '127.0.3.205',
      flags: ['-server', '-bootstrap-expect=1'],
      launcher: ['sh', '-c', `ulimit -n ${DESCRIPTOR_COUNT} && exec "$@"`, 'sh'],
    });
    await server.start();
    await leaderKnownBy(server);
    // All writes use one connection, which is opened before the others.
    const writer = new Agent({ keepAlive: true, maxSockets: 1 });
    const write = (key: string, value: string): Promise<number | undefined> =>
      new Promise((resolve, reject) => {
        const url = `http://${server.host}:${HTTP_PORT}/v1/kv/${key}`;
        request(url, { method: 'PUT', agent: writer }, (answer) =>
          answer.resume().on('end', () => resolve(answer.statusCode)),
        )
          .on('error', reject)
          .end(value);
      });
    await eventually(async () => expect(await write('first', '')).toBe(200));

    const waiting = new AbortController();
    const refusals: string[] = [];
    for (let at = 0; at < DESCRIPTOR_COUNT; at += 1) {
      server.http(`/v1/kv/never/${at}?index=999999`, { signal: waiting.signal }).then(
        ({ status, text }) => refusals.push(`${status} ${text}`),
        () => undefined,
      );
    }
    await eventually(() => expect(refusals.length).toBeGreaterThan(0));
    const silent = [SERVER_PORT, LAN_PORT, DNS_PORT].flatMap((port) =>
      Array.from({ length: 60 }, () => connect(port, server.host).on('error', () => undefined)),
    );
    for (let at = 0; at < 50; at += 1) expect(await write('big', 'x'.repeat(400_000))).toBe(200);
    expect(refusals[0]).toMatch(/^429 The agent is near its limit of open files/);
    expect(await server.log()).toContain('refused near the limit of open files');

    waiting.abort();
    for (const socket of [writer, ...silent]) socket.destroy();
    await eventually(() => server.put('/v1/kv/last', 'value'));
  },
);
