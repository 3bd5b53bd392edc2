import { once } from 'node:events';
import { type LogFields, silentLogger } from '@konsul/runtime';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { createAuthority } from '../../../test/support/certificate-authority.js';
import { DialHandshake } from '../src/core/dial-handshake.js';
import { createTlsCredentials } from '../src/index.js';
import { RefusalLog } from '../src/node/refusal-log.js';
import { handshakeCodec } from '../src/wire/handshake-codec.js';
import { Cluster, failure, text } from './cluster.js';

const cluster = new Cluster();
const address = '127.0.0.1';
let lines: [message: string, fields: LogFields | undefined][];
const logger = {
  ...silentLogger,
  warn: (message: string, fields?: LogFields) => void lines.push([message, fields]),
};

beforeEach(() => {
  lines = [];
});
afterEach(() => cluster.close());

const refused = 'a connection to the server port was refused';

test('a refused peer is logged with its address, once for each reason', async () => {
  const { endpoint, metrics, clock } = await cluster.server({}, { listener: { logger } });
  const silent = cluster.socket(endpoint);
  await metrics.reaches('rpc.port.connections', 1);
  clock.advanceBy(5_000);
  await silent.closed;
  for (const _time of [1, 2]) {
    const { socket, closed } = cluster.socket(endpoint);
    socket.write('GET / HTTP/1.1');
    await closed;
  }
  cluster.socket(endpoint).socket.end();
  await metrics.reaches('rpc.port.rejected{closed-early}', 1);
  expect(lines).toEqual([
    [refused, { reason: 'handshake-timeout', address }],
    [refused, { reason: 'unknown-first-byte', address }],
  ]);
});

test('a caller with invalid messages is logged in the same way', async () => {
  const { endpoint } = await cluster.server({}, { server: { logger } });
  const { socket, closed } = cluster.socket(endpoint);
  const identity = { datacenter: 'dc1', nodeName: 'raw', nodeId: '', capabilities: [] };
  const versions = { versionMin: 1, versionMax: 1, frameBytesMax: 1_000_000 };
  const hello = { protocol: 'rpc', area: '', ...identity, ...versions };
  socket.write(new DialHandshake(handshakeCodec).firstBytes(hello));
  await once(socket, 'data');
  socket.write(Uint8Array.of(0x7f, 0xff, 0xff, 0xff));
  await closed;
  const fields = { reason: 'frame-too-large', address };
  expect(lines).toEqual([['a message on the server port was refused', fields]]);
});

test("the reason for a refused certificate contains OpenSSL's name for it", async () => {
  const authority = await createAuthority('Test CA');
  const dnsName = 'server.dc1.consul';
  const tls = createTlsCredentials(await authority.issue({ dnsName }));
  const expired = createTlsCredentials(await authority.issue({ dnsName, isExpired: true }));
  const reported = new Promise<LogFields | undefined>((resolve) => {
    const warn = (message: string, fields?: LogFields): void => {
      if (message === 'a certificate on the server port was refused') resolve(fields);
    };
    void cluster
      .server({}, { listener: { tls, logger: { ...silentLogger, warn } } })
      .then(({ peer }) => failure(cluster.pool({ tls: expired }).pool.call(peer, 'x', text(''))));
  });
  expect(await reported).toEqual({ reason: 'CERT_HAS_EXPIRED' });
});

test('a good process does not end the fault of a bad one at the same address', async () => {
  const { clock } = await cluster.server({});
  const log = new RefusalLog({ logger: { ...logger, info: logger.warn }, clock });
  for (let count = 0; count < 10; count += 1) {
    log.onRefused('tls-failed', address);
    log.onAccepted(address);
    clock.advanceBy(30_000);
  }
  expect(lines.map(([message]) => message)).toEqual([refused]);
  clock.advanceBy(90_000);
  expect(lines.slice(1)).toEqual([[expect.stringContaining('was accepted'), { address }]]);
});
