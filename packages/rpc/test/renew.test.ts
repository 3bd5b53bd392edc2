import { afterEach, describe, expect, test } from 'vitest';
import type { RpcHandler } from '../src/index.js';
import { Cluster, failure, read, text, turns } from './cluster.js';
import { createProxy } from './proxy.js';

const cluster = new Cluster();
afterEach(() => cluster.close());

const echo: RpcHandler = async (_, body) => body;

async function throughProxy(methods: Record<string, RpcHandler>) {
  const server = await cluster.server(methods);
  const proxy = await createProxy(server.endpoint);
  cluster.onClose(() => proxy.close());
  return { server, proxy, peer: { ...proxy.endpoint, datacenter: 'dc1' }, ...cluster.pool() };
}

describe('renewing the connections to a silent peer', () => {
  test('replaces those that were forgotten on the way, and fails the calls on them', async () => {
    const { server, proxy, peer, pool, metrics, clock } = await throughProxy({ echo });
    server.listener.handle({ protocol: 'raw' }, ({ stream }) =>
      stream.setHandlers({ data: () => undefined }),
    );
    await pool.call(peer, 'echo', text(''));
    const raw = await pool.acquire(peer, 'raw');
    const renewed: unknown[] = [];
    pool.onRenewed((whom) => renewed.push(whom));
    proxy.forget();
    const lost = failure(pool.call(peer, 'echo', text('lost')));
    const renewals = Promise.all([pool.renew(peer), pool.renew(peer)]);
    await metrics.reaches('rpc.pool.connections', 3);
    await turns();
    expect(read(await pool.call(peer, 'echo', text('meanwhile')))).toBe('meanwhile');
    clock.advanceBy(250);
    expect(await renewals).toEqual([true, true]);
    expect(await lost).toMatchObject({ code: 'CONNECTION_CLOSED', mayHaveRun: true });
    expect(raw.isOpen).toBe(false);
    expect(renewed).toEqual([peer]);
    expect(read(await pool.call(peer, 'echo', text('again')))).toBe('again');
    expect(metrics.value('rpc.pool.dials{rpc}')).toBe(2);
  });

  test('lets the calls to a peer that answers end', async () => {
    let answer = (): void => undefined;
    let arrived = (): void => undefined;
    const isRunning = new Promise<void>((resolve) => {
      arrived = resolve;
    });
    const slow: RpcHandler = () =>
      new Promise((resolve) => {
        answer = () => resolve(text('done'));
        arrived();
      });
    const { peer, pool, metrics, clock } = await throughProxy({ slow, echo });
    const call = pool.call(peer, 'slow', text(''));
    await isRunning;
    const renewed: unknown[] = [];
    pool.onRenewed((whom) => renewed.push(whom));
    const renewal = pool.renew(peer);
    // This call's answer arrives on the old connection, which shows that it still works.
    await pool.call(peer, 'echo', text(''));
    await metrics.reaches('rpc.pool.connections', 2);
    await turns();
    clock.advanceBy(250);
    expect(await renewal).toBe(true);
    answer();
    expect(read(await call)).toBe('done');
    await metrics.reaches('rpc.pool.connections', 1);
    expect(renewed).toEqual([]);
  });

  test('does nothing when the peer cannot be reached anew', async () => {
    const { server, proxy, peer, pool } = await throughProxy({ echo });
    await pool.call(peer, 'echo', text(''));
    proxy.forget();
    await server.listener.close();
    expect(await pool.renew(peer)).toBe(false);
    expect(pool.connectionCount).toBe(1);
    await pool.close();
    expect(await pool.renew(peer)).toBe(false);
  });
});
