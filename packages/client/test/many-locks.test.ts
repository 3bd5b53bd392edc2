import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { createClient } from '../src/index.js';
import { CallQueue } from '../src/node/call-queue.js';

/** Answers the calls of locks, and counts connections as an agent does. */
async function startAgent() {
  const holders = new Map<string, string>();
  const seen = { open: 0, peak: 0, sessionCount: 0, renewed: new Set<string>() };
  const answer = (response: ServerResponse, body: unknown, status = 200) =>
    response.writeHead(status, { 'X-Consul-Index': '7' }).end(JSON.stringify(body));
  const server = createServer(({ method, url = '' }, response) => {
    const { pathname: path, searchParams: query } = new URL(url, 'http://agent');
    if (path === '/v1/session/create') return answer(response, { ID: `s${++seen.sessionCount}` });
    if (path.startsWith('/v1/session/renew/')) {
      seen.renewed.add(path);
      return answer(response, [{}]);
    }
    if (query.has('acquire')) holders.set(path, query.get('acquire') ?? '');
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
  return { client, seen };
}

test('220 locks are taken, renewed and released within the connections of one address', async () => {
  const { client, seen } = await startAgent();
  const locks = await Promise.all(
    Array.from({ length: 220 }, (_, at) => client.lock(`l/${at}`, { ttl: '20s' })),
  );
  await expect.poll(() => seen.renewed.size).toBeGreaterThanOrEqual(220);
  expect(locks.filter(({ signal }) => signal.aborted)).toEqual([]);
  expect(await Promise.all(locks.map((lock) => lock.release()))).not.toContain(false);
  expect(seen.peak).toBeLessThanOrEqual(100 + 32 + 16);
});

test('a lock beyond the rate of renewals is refused, until another one ends', async () => {
  let sentCount = 0;
  const client = createClient({
    transport: ({ signal }) => {
      sentCount += 1;
      return new Promise((_, reject) =>
        signal?.addEventListener('abort', () => reject(signal.reason)),
      );
    },
  });
  onTestFinished(() => client.close());
  const first = new AbortController();
  const ask = (signal?: AbortSignal) => client.lock('a', { ttl: '1s', signal });
  const all = Array.from({ length: 180 }, (_, at) =>
    ask(at === 0 ? first.signal : undefined).catch(String),
  );
  await expect(ask()).rejects.toMatchObject({
    code: 'INVALID_ARGUMENT',
    message: expect.stringContaining('enough for 180 locks with this ttl'),
  });
  first.abort();
  await all[0];
  ask().catch(String);
  await expect.poll(() => sentCount).toBe(181);
});

test('urgent calls go first, and a call that waits ends with its signal or its time limit', async () => {
  const queue = new CallQueue(1);
  const order: string[] = [];
  const run = (name: string, request = {}) =>
    queue.run(request as never, async () => order.push(name));
  let finish = () => {};
  const hanging = queue.run({} as never, () => new Promise<void>((resolve) => (finish = resolve)));
  const ending = new AbortController();
  const aborted = run('aborted', { signal: ending.signal });
  const calls = [run('new'), run('renewal', { queue: { isUrgent: true } })];
  ending.abort('no need');
  await expect(aborted).rejects.toBe('no need');
  await expect(run('late', { timeoutMs: 1 })).rejects.toMatchObject({ code: 'UNREACHABLE' });
  finish();
  await Promise.all([hanging, ...calls]);
  await run('last');
  expect(order).toEqual(['renewal', 'new', 'last']);
});
