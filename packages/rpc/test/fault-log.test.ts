import { readFile } from 'node:fs/promises';
import { type LogFields, silentLogger } from '@konsul/runtime';
import { afterEach, expect, test } from 'vitest';
import { createAuthority } from '../../../test/support/certificate-authority.js';
import { freePort } from '../../../test/support/free-port.js';
import { createTlsCredentials, methodError } from '../src/index.js';
import { Cluster, failure, text } from './cluster.js';

const cluster = new Cluster();
afterEach(() => cluster.close());

function recorder() {
  const lines: Record<string, unknown>[] = [];
  const note = (message: string, fields?: LogFields): void =>
    void lines.push({ message, ...fields });
  return { lines, logger: { ...silentLogger, info: note, warn: note } };
}

const methods = { echo: async () => text('') };
const containing = (part: string) => expect.stringContaining(part);

test('a peer that stays down is logged once, with address and cure, and so is its return', async () => {
  const { lines, logger } = recorder();
  const peer = { host: '127.0.0.1', port: await freePort() };
  const address = `127.0.0.1:${peer.port}`;
  const { pool, clock } = cluster.pool({ logger });
  const quiet = cluster.pool({ logger, areDialFaultsLogged: false }).pool;
  await failure(quiet.call(peer, 'echo', ''));
  for (let count = 0; count < 10; count += 1) {
    await failure(pool.call(peer, 'echo', ''));
    clock.advanceBy(60_000);
  }
  await cluster.server(methods, { listener: { port: peer.port } });
  await pool.call(peer, 'echo', '');
  expect(lines).toEqual([
    {
      message: 'cannot connect to a peer',
      address,
      reason: containing('connection refused'),
      cure: containing('start the peer'),
    },
    { message: 'connected to the peer again', address },
  ]);
});

test.each(['the same name', 'another name'])(
  'an authority with %s is logged as the cause at both ends',
  async (kind) => {
    const dnsName = 'server.dc1.consul';
    const ours = await (await createAuthority('CA')).issue({ dnsName });
    const theirs = await (await createAuthority(kind === 'the same name' ? 'CA' : 'Other')).issue({
      dnsName,
    });
    const [atServer, atCaller] = [recorder(), recorder()];
    const listener = { tls: createTlsCredentials(ours), logger: atServer.logger };
    const { peer, clock: serverClock } = await cluster.server(methods, { listener });
    const tls = createTlsCredentials(theirs);
    const { pool, clock } = cluster.pool({ tls, logger: atCaller.logger });
    await failure(pool.call(peer, 'echo', ''));
    expect(atCaller.lines).toMatchObject([{ cure: containing('another CA') }]);
    // The server's clock stands still, so no timeout can cause this line.
    await expect
      .poll(() => atServer.lines[0])
      .toMatchObject({
        reason: 'tls-failed',
        address: '127.0.0.1',
        cure: containing('same CA'),
      });

    tls.reload(ours);
    clock.advanceBy(60_000);
    await pool.call(peer, 'echo', '');
    expect(atCaller.lines.at(-1)).toMatchObject({ message: 'connected to the peer again' });
    serverClock.advanceBy(120_000);
    expect(atServer.lines.at(-1)).toMatchObject({ message: containing('was accepted') });
  },
);

test('a port names the certificate that it wants of a caller', async () => {
  const authority = await createAuthority('CA');
  const tlsFor = async (dnsName: string) =>
    createTlsCredentials(await authority.issue({ dnsName }));
  const { lines, logger } = recorder();
  const listener = { tls: await tlsFor('server.dc1.consul'), logger };
  const server = await cluster.server(methods, { listener });
  server.listener.handle({ protocol: 'raft', fromDatacenters: ['dc1'] }, () => undefined);
  await failure(
    cluster.pool({ tls: await tlsFor('app.example.com') }).pool.open(server.peer, 'raft'),
  );
  const detail = expect.stringMatching(/server\.dc1\.consul.*isServerNameVerified/);
  expect(lines).toMatchObject([{ reason: 'wrong-certificate', detail }]);
});

test("a handler's fault is logged with its stack once a minute, and its answers are not", async () => {
  const { lines, logger } = recorder();
  let count = 0;
  const { peer, clock, server, metrics } = await cluster.server(
    {
      bug: async function brokenHandler() {
        count += 1;
        throw new TypeError(`number ${count}`);
      },
      file: () => readFile(new URL('no-such-file', import.meta.url)),
      answer: () => Promise.reject(methodError('NOT_FOUND', 'no such job')),
      coded: () => Promise.reject(Object.assign(new Error('no leader'), { code: 'NOT_LEADER' })),
      wait: ({ signal }) =>
        new Promise((_, reject) => signal.addEventListener('abort', () => reject(signal.reason))),
    },
    { server: { logger, keepAliveIntervalMs: 600_000 } },
  );
  const { pool } = cluster.pool();
  const giveUp = new AbortController();
  const waiting = failure(pool.call(peer, 'wait', '', { signal: giveUp.signal }));
  await metrics.reaches('rpc.server.calls', 1);
  giveUp.abort();
  await waiting;
  await expect.poll(() => server.callCount).toBe(0);
  for (const method of ['bug', 'bug', 'bug', 'answer', 'coded', 'file']) {
    await failure(pool.call(peer, method, ''));
  }
  clock.advanceBy(60_000);
  await failure(pool.call(peer, 'bug', ''));
  expect(lines).toMatchObject([
    { message: 'an rpc handler threw', method: 'bug', caller: 'beta' },
    { method: 'file' },
    { method: 'bug', omittedCount: 2 },
  ]);
  expect(lines[0]?.['error']).toHaveProperty('stack', containing('brokenHandler'));
});
