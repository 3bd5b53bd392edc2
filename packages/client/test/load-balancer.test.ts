import { setImmediate } from 'node:timers/promises';
import { type Clock, systemClock } from '@konsul/runtime';
import { expect, test } from 'vitest';
import { ApiError, createClient, type Transport } from '../src/index.js';

type Reply = readonly [status: number, text: string, code?: string] | 'refused';

const NO_LEADER: Reply = [500, 'No cluster leader'];
const NO_SERVER: Reply = [503, '<html>No server is available</html>'];

/** A client on virtual time. Each route gives its `replies` first, and then succeeds. */
function behindBalancer(replies: Readonly<Record<string, Reply[]>> = {}) {
  let nowMs = 0;
  const timers = new Map<() => void, number>();
  const clock: Clock = {
    ...systemClock,
    nowMs: () => nowMs,
    schedule(atMs, callback) {
      timers.set(callback, atMs);
      return () => void timers.delete(callback);
    },
  };
  const calls: { route: string; address: string | null; timeoutMs: number | undefined }[] = [];
  const transport: Transport = async ({ target, timeoutMs }) => {
    const url = new URL(target, 'http://balancer');
    const route = /register|deregister|update|checks/.exec(url.pathname)?.[0] ?? '';
    calls.push({ route, address: url.searchParams.get('address'), timeoutMs });
    const reply = replies[route]?.shift() ?? [200, '{}'];
    if (reply === 'refused') throw new ApiError('UNREACHABLE', 'connection refused');
    const [status, text, code] = reply;
    const headers = code === undefined ? {} : { 'x-konsul-error': code };
    return { status, headers, body: new TextEncoder().encode(text) };
  };
  const pass = async (ms: number): Promise<void> => {
    for (const untilMs = nowMs + ms; nowMs < untilMs;) {
      await setImmediate();
      nowMs += 250;
      for (const [fire, atMs] of [...timers]) if (atMs <= nowMs && timers.delete(fire)) fire();
    }
    await setImmediate();
  };
  const countOf = (route: string): number => calls.filter((call) => call.route === route).length;
  return { client: createClient({ transport, clock }), calls, pass, countOf };
}

test('each call names the address of the instance, which a TCP balancer hides', async () => {
  const { client, calls, pass } = behindBalancer();
  const registration = await client.register({ name: 'orders', address: '10.7.0.1', ttl: '3s' });
  await pass(1000);
  await registration.deregister();
  expect(calls.map(({ route, address }) => `${route} ${address}`)).toEqual(
    ['register', 'update', 'checks', 'deregister'].map((route) => `${route} 10.7.0.1`),
  );
});

test('a heartbeat to a server that hangs ends in time for the next one', async () => {
  const { client, calls, pass } = behindBalancer();
  await client.register({ name: 'orders', ttl: '3s' });
  await pass(1000);
  expect(calls.at(-1)).toEqual({ route: 'update', address: null, timeoutMs: 3000 });
  await client.close();
});

test.each<[Reply, number]>([
  [NO_LEADER, 1],
  [NO_SERVER, 1],
  [[404, 'Unknown check ID'], 2],
  [[500, 'CheckID "x" does not have associated TTL'], 2],
])('a heartbeat that gets %j leads to %i registrations in all', async (reply, count) => {
  const { client, pass, countOf } = behindBalancer({ update: [reply] });
  await client.register({ name: 'orders', ttl: '3s' });
  await pass(2000);
  expect([countOf('update'), countOf('register')]).toEqual([2, count]);
  await client.close();
});

test('an id of another service is refused at once', async () => {
  const { client } = behindBalancer({ register: [[400, 'The ID is taken', 'CONFLICT']] });
  await expect(client.register({ name: 'orders' })).rejects.toMatchObject({ code: 'CONFLICT' });
});

test('a deregistration outlasts a dead server and an election', async () => {
  const { client, pass, countOf } = behindBalancer({
    checks: ['refused', NO_LEADER],
    deregister: [NO_SERVER, NO_LEADER],
  });
  const leaving = (await client.register({ name: 'orders' })).deregister();
  await pass(5000);
  expect([await leaving, countOf('checks'), countOf('deregister')]).toEqual([true, 5, 3]);
});

test('a deregistration gives up after 8 s without a leader', async () => {
  const { client, pass } = behindBalancer({ deregister: Array(1000).fill(NO_LEADER) });
  const leaving = (await client.register({ name: 'orders' })).deregister();
  await pass(8000);
  expect(await leaving).toBe(false);
});

test('a repeated call of a deregistration gets only the rest of the 8 s', async () => {
  const { client, calls, pass } = behindBalancer({ deregister: Array(1000).fill(NO_LEADER) });
  const leaving = (await client.register({ name: 'orders' })).deregister();
  await pass(4000);
  const earlyCount = calls.length;
  await pass(4000);
  await leaving;
  const late = calls.slice(earlyCount).map(({ timeoutMs = Infinity }) => timeoutMs);
  expect(late).not.toEqual([]);
  expect(Math.max(...late)).toBeLessThanOrEqual(4000);
});

test('an agent that is down delays no deregistration', async () => {
  const { client } = behindBalancer({ checks: Array(1000).fill('refused') });
  expect(await (await client.register({ name: 'orders' })).deregister()).toBe(false);
});

test('a local agent that knows no server delays no deregistration', async () => {
  const alone: Reply = [500, 'No known Consul servers'];
  const { client, pass, countOf } = behindBalancer({ deregister: Array(1000).fill(alone) });
  const leaving = (await client.register({ name: 'orders' })).deregister();
  await pass(10_000);
  expect([await leaving, countOf('deregister')]).toEqual([false, 1]);
});
