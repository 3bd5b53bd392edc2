import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { silentLogger, systemClock } from '@konsul/runtime';
import { expect, onTestFinished, test, vi } from 'vitest';
import { createClient } from '../src/index.js';
import { CallQueue } from '../src/node/call-queue.js';

/** Answers the calls of locks, and counts connections as an agent does. */
async function startAgent() {
  const agent = { isRenewing: true };
  const holders = new Map<string, string>();
  const seen = { open: 0, peak: 0, sessionCount: 0, renewed: new Set<string>(), hangingCount: 0 };
  const answer = (response: ServerResponse, body: unknown, status = 200) =>
    response.writeHead(status, { 'X-Consul-Index': '7' }).end(JSON.stringify(body));
  const server = createServer(({ method, url = '' }, response) => {
    const { pathname: path, searchParams: query } = new URL(url, 'http://agent');
    if (path === '/v1/session/create') return answer(response, { ID: `s${++seen.sessionCount}` });
    if (path.startsWith('/v1/session/renew/')) {
      seen.renewed.add(path);
      return agent.isRenewing ? answer(response, [{}]) : undefined;
    }
    if (path.startsWith('/v1/global/')) return answer(response, null, 404);
    if (query.has('acquire') && path.includes('/hanging/')) return void seen.hangingCount++;
    if (query.has('acquire')) holders.set(path, query.get('acquire') ?? '');
    if (query.get('release') === holders.get(path)) holders.delete(path);
    if (method === 'PUT') return answer(response, true);
    if (query.has('index') && query.get('wait') !== '1ms') return;
    const Session = holders.get(path);
    if (Session === undefined) return answer(response, null, 404);
    const pair = `{"Session":"${Session}","ModifyIndex":7,"Flags":3304740253564472344}`;
    return response.writeHead(200, { 'X-Consul-Index': '7' }).end(`[${pair}]`);
  });
  server.on('connection', (socket) => {
    seen.peak = Math.max(seen.peak, ++seen.open);
    socket.on('close', () => seen.open--);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const client = createClient({
    env: {},
    agent: `127.0.0.1:${(server.address() as AddressInfo).port}`,
  });
  onTestFinished(async () => {
    await client.close();
    server.close().closeAllConnections();
  });
  return { client, seen, agent };
}

test('220 locks are taken, renewed and released within the connections of one address', async () => {
  const { client, seen } = await startAgent();
  const locks = await Promise.all(
    Array.from({ length: 220 }, (_, at) => client.lock(`l/${at}`, { ttl: '20s' })),
  );
  await expect.poll(() => seen.renewed.size).toBeGreaterThanOrEqual(220);
  expect(locks.filter(({ signal }) => signal.aborted)).toEqual([]);
  expect(await Promise.all(locks.map((lock) => lock.release()))).not.toContain(false);
  expect(seen.peak).toBeLessThanOrEqual(100 + 12 + 12 + 8);
});

test('renewals that hang leave the connections for 32 calls of the program', async () => {
  const { client, seen, agent } = await startAgent();
  const locks = await Promise.all(
    Array.from({ length: 120 }, (_, at) => client.lock(`global/${at}`)),
  );
  agent.isRenewing = false;
  await Promise.all(locks.map(({ signal }) => signal.aborted || once(signal, 'abort')));
  expect(seen.peak).toBeLessThan(200 - 32);
});

test('a lock is renewed while the requests for other locks hang', async () => {
  const { client, seen } = await startAgent();
  const lock = await client.lock('held', { ttl: '3s' });
  for (let at = 0; at < 40; at++) {
    client.lock(`hanging/${at}`, { ttl: '60s' }).catch(String);
  }
  await expect.poll(() => seen.hangingCount).toBeGreaterThanOrEqual(8);
  for (const _ of [1, 2]) {
    seen.renewed.clear();
    await expect.poll(() => [...seen.renewed]).toContain(`/v1/session/renew/${lock.sessionId}`);
  }
  expect(await lock.release()).toBe(true);
});

test('a client warns once of a high rate of renewals, and refuses no lock', async () => {
  const warn = vi.fn();
  let readCount = 0;
  const client = createClient({
    logger: { ...silentLogger, warn },
    clock: { nowMs: () => 0, wallMs: () => 0, schedule: () => () => {}, defer: queueMicrotask },
    transport: async ({ method, signal }) => {
      if (method === 'PUT') return { status: 200, headers: {}, body: Buffer.from('{"ID":"s"}') };
      readCount += 1;
      return await new Promise((_, reject) =>
        signal?.addEventListener('abort', () => reject(signal.reason)),
      );
    },
  });
  onTestFinished(() => client.close());
  const awaitLocks = async (count: number, signal?: AbortSignal) => {
    const wanted = readCount + count;
    const locks = Array.from({ length: count }, () =>
      client.lock('a', { ttl: '1s', signal }).catch(String),
    );
    await expect.poll(() => readCount).toBe(wanted);
    return locks;
  };
  const first = new AbortController();
  const [ended] = await awaitLocks(1, first.signal);
  first.abort();
  await ended;
  await awaitLocks(180);
  expect(warn).not.toHaveBeenCalled();
  await awaitLocks(20);
  expect(warn.mock.calls).toMatchObject([[expect.any(String), { renewalsPerSecond: 1006 }]]);
});

test('a queue that moves too slowly lends spare connections to renewals, but not to releases', async () => {
  vi.useFakeTimers();
  vi.spyOn(systemClock, 'nowMs').mockImplementation(() => Date.now());
  vi.spyOn(systemClock, 'schedule').mockImplementation((atMs, callback) => {
    const timer = setTimeout(callback, atMs - Date.now());
    return () => clearTimeout(timer);
  });
  onTestFinished(() => {
    vi.restoreAllMocks();
    vi.useRealTimers();
  });
  const sent = async (kind: string, { spareCount = 20, afterMs = 790 } = {}) => {
    const queue = new CallQueue(1, () => {
      if (spareCount === 0) return undefined;
      spareCount -= 1;
      return () => spareCount++;
    });
    const withinLimit: boolean[] = [];
    for (let at = 0; at < 20; at++) {
      void queue.run({ queue: { kind }, timeoutMs: 3000 } as never, (isWithinLimit) => {
        withinLimit.push(isWithinLimit);
        return new Promise((resolve) => setTimeout(resolve, isWithinLimit ? 100 : 50));
      });
    }
    await vi.advanceTimersByTimeAsync(afterMs);
    return withinLimit;
  };
  expect(await sent('renewal')).toEqual([...Array(8).fill(true), ...Array(12).fill(false)]);
  const borrowedCount = async (afterMs: number) =>
    (await sent('renewal', { spareCount: 3, afterMs })).filter((isWithin) => !isWithin).length;
  expect([await borrowedCount(790), await borrowedCount(890)]).toEqual([3, 6]);
  expect(await sent('release')).toEqual(Array(8).fill(true));
});

test('releases go first, and a call that waits ends with its signal or its time limit', async () => {
  const queue = new CallQueue(1, () => undefined);
  const order: string[] = [];
  const run = (name: string, request = {}) =>
    queue.run(request as never, async () => order.push(name));
  let finish = () => {};
  const hanging = queue.run({} as never, () => new Promise<void>((resolve) => (finish = resolve)));
  const ending = new AbortController();
  const aborted = run('aborted', { signal: ending.signal });
  const calls = [run('new'), run('release', { queue: { kind: 'release' } })];
  ending.abort('no need');
  await expect(aborted).rejects.toBe('no need');
  await expect(run('late', { timeoutMs: 1 })).rejects.toMatchObject({ code: 'UNREACHABLE' });
  const release = { queue: { kind: 'release' }, timeoutMs: 1 };
  await expect(run('without a spare', release)).rejects.toMatchObject({ code: 'UNREACHABLE' });
  finish();
  await Promise.all([hanging, ...calls]);
  await run('last');
  expect(order).toEqual(['release', 'new', 'last']);
});
