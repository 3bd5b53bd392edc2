import { afterEach, beforeAll, describe, expect, test } from 'vitest';
import { createAuthority } from '../../../test/support/certificate-authority.js';
import { createTlsCredentials, type Peer, type RpcHandler } from '../src/index.js';
import { REVERSE_CONNECTION_PROTOCOL } from '../src/node/reverse-connections.js';
import type { TlsMaterial } from '../src/node/tls-options.js';
import { Cluster, failure, read, text, turns } from './cluster.js';

const cluster = new Cluster();
afterEach(() => cluster.close());

const whoAmI: RpcHandler = async ({ peer, isEncrypted }) =>
  text(`${peer.nodeName} ${isEncrypted ? 'encrypted' : 'clear'}`);

let dc1: TlsMaterial;
let dc2: TlsMaterial;
let dc3: TlsMaterial;

beforeAll(async () => {
  const authority = await createAuthority('Test CA');
  [dc1, dc2, dc3] = await Promise.all([
    authority.issue({ dnsName: 'server.dc1.consul' }),
    authority.issue({ dnsName: 'server.dc2.consul' }),
    authority.issue({ dnsName: 'server.dc3.consul' }),
  ]);
});

interface Sides {
  /** The certificates of the reachable side, and of the one that only dials. */
  readonly reachable?: TlsMaterial;
  readonly hidden?: TlsMaterial;
  /**
   * If false, the idle connections that the dial-only side opens do not use TLS, although both
   * sides have certificates.
   */
  readonly isReverseEncrypted?: boolean;
}

/**
 * Starts a server `alpha` of dc1 that can be dialled, and a server `hidden` of dc2 that cannot. The
 * returned `peer` stands for `hidden` but has the address of `alpha`, as happens when two sites use
 * the same private addresses.
 */
async function twoSides({ reachable, hidden, isReverseEncrypted = true }: Sides = {}) {
  const credentials = (material: TlsMaterial | undefined) =>
    material === undefined ? {} : { tls: createTlsCredentials(material) };
  const port = await cluster.server(
    {},
    { listener: { ...credentials(reachable), isTlsRequired: false } },
  );
  const identity = { datacenter: 'dc1', nodeName: 'alpha' };
  const { pool, clock, metrics } = cluster.pool({ identity, ...credentials(reachable) });
  const stopExpecting = pool.returnWays.expect((name) => name === 'hidden.dc2');
  // Some of these connections begin without TLS.
  const route = { protocol: REVERSE_CONNECTION_PROTOCOL, hidesUnprovenDatacenter: false };
  port.listener.handle(route, (connection) => {
    const { nodeName, datacenter } = connection.hello;
    pool.returnWays.keep(`${nodeName}.${datacenter}`, connection);
  });
  const hiddenIdentity = { datacenter: 'dc2', nodeName: 'hidden' };
  const other = await cluster.server(
    { whoAmI },
    { listener: { identity: hiddenIdentity, ...credentials(hidden), isTlsRequired: false } },
  );
  const dialler = cluster.pool({ identity: hiddenIdentity, ...credentials(hidden) });
  const ended: boolean[] = [];
  const open = () =>
    dialler.pool.open({ ...port.peer, useTls: isReverseEncrypted }, REVERSE_CONNECTION_PROTOCOL);
  const leave = async () => other.listener.adopt(await open(), (isUsed) => void ended.push(isUsed));
  const peer: Peer = { ...port.endpoint, name: 'hidden.dc2', datacenter: 'dc2' };
  return { pool, clock, metrics, port, peer, open, leave, ended, stopExpecting, other };
}

describe('a peer that cannot be dialled', () => {
  test('is called over a connection that it has opened, and its address is never dialled', async () => {
    const { pool, peer, port, leave, ended, metrics } = await twoSides();
    await leave();
    await metrics.reaches('rpc.pool.return_ways', 1);
    expect(read(await pool.call(peer, 'whoAmI', text('')))).toBe('alpha clear');
    expect(read(await pool.call(peer, 'whoAmI', text('')))).toBe('alpha clear');
    expect(ended).toEqual([true]);
    expect(port.metrics.value('rpc.port.accepted')).toBe(1);
    expect(pool.returnWays.countOf('hidden.dc2')).toBe(0);
  });

  test('is waited for, but not for long, and not again while it stays away', async () => {
    const { pool, peer, clock, leave } = await twoSides();
    const early = pool.open(peer, 'rpc');
    await leave();
    (await early).stream.destroy();
    const late = failure(pool.open(peer, 'rpc'));
    clock.advanceBy(2_000);
    const gone = { code: 'DIAL_FAILED', mayHaveRun: false };
    expect(await late).toMatchObject(gone);
    expect(await failure(pool.open(peer, 'rpc'))).toMatchObject({
      ...gone,
      detail:
        'failed to connect to "hidden.dc2": it can only be reached by connections that it opens, and has none open',
    });
  });

  test('is reached although a device on the way has forgotten a connection', async () => {
    const { pool, peer, clock, open, leave, metrics } = await twoSides();
    await leave();
    // Open one more connection, on which nobody answers. It is the newest, so it is tried first.
    await open();
    await metrics.reaches('rpc.pool.return_ways', 2);
    const call = pool.call(peer, 'whoAmI', text(''));
    await turns();
    clock.advanceBy(500);
    expect(read(await call)).toBe('alpha clear');
  });

  test('loses its connections when it is no longer expected', async () => {
    const { pool, leave, ended, metrics, stopExpecting, port } = await twoSides();
    await leave();
    await metrics.reaches('rpc.pool.return_ways', 1);
    stopExpecting();
    await port.metrics.reaches('rpc.port.connections', 0);
    expect(pool.returnWays.countOf('hidden.dc2')).toBe(0);
    await leave();
    await port.metrics.reaches('rpc.port.connections', 0);
    expect(pool.returnWays.countOf('hidden.dc2')).toBe(0);
    while (ended.length < 2) await new Promise((resolve) => setImmediate(resolve));
    expect(ended).toEqual([false, false]);
  });
});

describe('connections that a peer leaves', () => {
  test('are closed when it speaks first, or ends', async () => {
    const { pool, open, metrics, port } = await twoSides();
    const [talking, ending] = await Promise.all([open(), open()]);
    await metrics.reaches('rpc.pool.return_ways', 2);
    talking.stream.write(text('me first'));
    ending.stream.end();
    await port.metrics.reaches('rpc.port.connections', 0);
    expect(pool.returnWays.countOf('hidden.dc2')).toBe(0);
  });

  test('are limited: a new one replaces the oldest', async () => {
    const { pool, peer, open, leave, port } = await twoSides();
    for (let count = 0; count < 20; count += 1) await open();
    await leave();
    await port.metrics.reaches('rpc.port.connections', 8);
    expect(pool.returnWays.countOf('hidden.dc2')).toBe(8);
    expect(read(await pool.call(peer, 'whoAmI', text('')))).toBe('alpha clear');
  });
});

describe('certificates', () => {
  test('are required of both ends as in a dial', async () => {
    const { pool, peer, leave } = await twoSides({ reachable: dc1, hidden: dc2 });
    await leave();
    expect(read(await pool.call(peer, 'whoAmI', text('')))).toBe('alpha encrypted');
  });

  test('are required even if the connection was opened without TLS', async () => {
    const sides = { reachable: dc1, hidden: dc2, isReverseEncrypted: false };
    const { pool, peer, leave } = await twoSides(sides);
    await leave();
    expect(read(await pool.call(peer, 'whoAmI', text('')))).toBe('alpha encrypted');
  });

  test('of another datacenter are refused', async () => {
    const sides = { reachable: dc1, hidden: dc3, isReverseEncrypted: false };
    const { pool, peer, leave } = await twoSides(sides);
    await leave();
    const error = await failure(pool.call(peer, 'whoAmI', text('')));
    expect(error).toMatchObject({ code: 'HANDSHAKE_FAILED', mayHaveRun: false });
    expect(String(error)).toContain('server.dc2.consul');
  });

  test('are missing at the peer: the call fails and nothing is sent in the clear', async () => {
    const { pool, peer, leave, other, port, clock } = await twoSides({ reachable: dc1 });
    await leave();
    const call = failure(pool.call(peer, 'whoAmI', text('')));
    await other.metrics.reaches('rpc.port.rejected{tls-not-configured}', 1);
    await port.metrics.reaches('rpc.port.connections', 0);
    await turns();
    clock.advanceBy(2_000);
    expect(await call).toMatchObject({ code: 'HANDSHAKE_FAILED', mayHaveRun: false });
    expect(other.metrics.value('rpc.port.accepted')).toBe(0);
  });
});

describe('a route', () => {
  test('refuses a peer that it does not expect, tells it the reason and counts it', async () => {
    const { peer, listener, metrics } = await cluster.server();
    const peerObjection = ({ nodeName }: { nodeName: string }): string | undefined =>
      nodeName === 'beta' ? 'beta is no member' : undefined;
    listener.handle({ protocol: 'guarded', peerObjection }, ({ stream }) => stream.end());
    const error = await failure(cluster.pool().pool.open(peer, 'guarded'));
    expect(error).toMatchObject({ code: 'HANDSHAKE_FAILED', refusalCode: 'UNEXPECTED_PEER' });
    expect(String(error)).toContain('beta is no member');
    expect(metrics.value('rpc.port.rejected{unexpected-peer}')).toBe(1);
  });

  test.each([null, true, false, Promise.resolve()])(
    'refuses a peer if its check returns %s, which is no text',
    async (verdict) => {
      const { peer, listener } = await cluster.server();
      const route = { protocol: 'guarded', peerObjection: () => verdict as never };
      listener.handle(route, ({ stream }) => stream.end());
      const opened = cluster.pool().pool.open(peer, 'guarded', { dialTimeoutMs: 2000 });
      expect(await failure(opened)).toMatchObject({ refusalCode: 'UNEXPECTED_PEER' });
    },
  );

  test('without an area is dialled with the area null, too', async () => {
    const { peer } = await cluster.server();
    const opened = await cluster.pool().pool.open(peer, 'rpc', { area: null as never });
    expect(opened.version).toBeGreaterThan(0);
    opened.stream.destroy();
  });

  test('may leave the limit of connections per address to its handler', async () => {
    const { peer, listener, metrics } = await cluster.server(
      {},
      { listener: { connectionCountPerSourceMax: 1 } },
    );
    const route = { protocol: 'free', isCountedBySource: false };
    listener.handle(route, ({ stream }) =>
      stream.setHandlers({ data: () => undefined, end: () => stream.end() }),
    );
    const { pool } = cluster.pool();
    const opened = [await pool.open(peer, 'free'), await pool.open(peer, 'free')];
    const counted = await pool.open(peer, 'rpc');
    expect(await failure(pool.open(peer, 'rpc'))).toMatchObject({ code: 'HANDSHAKE_FAILED' });
    for (const { stream } of [...opened, counted]) stream.destroy();
    await metrics.reaches('rpc.port.connections', 0);
    (await pool.open(peer, 'rpc')).stream.destroy();
  });
});
