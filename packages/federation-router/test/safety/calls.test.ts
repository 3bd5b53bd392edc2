import { RpcError } from '@konsul/rpc';
import { VirtualClock } from '@konsul/simulation';
import { describe, expect, test, vi } from 'vitest';
import { held, outcomeOf, pass } from '../../../../test/support/steps.js';
import { RouteTable } from '../../src/core/route-table.js';
import { datacenterCalls } from '../../src/node/datacenter-calls.js';
import { peerAtAddress } from '../../src/node/pooled-calls.js';

const SERVERS = [1, 2, 3, 4, 5].map((port) => ({
  datacenter: 'dc2',
  endpoint: { host: 'h', port },
}));
const NOT_SENT = new RpcError('DIAL_FAILED', 'refused');
const LOST = new RpcError('CONNECTION_CLOSED', 'closed', { mayHaveRun: true });
const remote = (code: string, mayHaveRun: boolean) =>
  new RpcError('REMOTE', code, { mayHaveRun, remote: { code, message: '' } });

/** A call without options to a datacenter of five servers. The test ends its attempts. */
function calling(route: object = {}) {
  const clock = new VirtualClock();
  const call = held<Uint8Array>();
  function findRoute(_: string, { isTried }: { isTried(server: object): boolean }) {
    const server = SERVERS.find((one) => !isTried(one));
    if (server === undefined) throw new Error('no server is left');
    return { server, reportFailure() {}, isAlive: async () => true, ...route };
  }
  const calls = datacenterCalls({
    router: { findRoute },
    pool: { call },
    peerOf: peerAtAddress,
    clock,
  } as never);
  const optionsOf = (at: number) =>
    call.calls[at]!.args[3] as { onSent(): void; signal: AbortSignal };
  return {
    clock,
    attempts: call.calls,
    optionsOf,
    outcome: outcomeOf(calls.call('dc2', 'write', '')),
  };
}

describe('a write goes to no further server', () => {
  test.each([LOST, remote('FAILED', true), remote('NOT_SERVING', true), new Error('unknown')])(
    'after %s, and fails with that error',
    async (error) => {
      const { clock, attempts, outcome } = calling();
      await attempts[0]!.reject(NOT_SENT);
      await attempts[1]!.reject(error);
      await pass(clock, 10_000);
      expect([attempts.length, outcome.error]).toEqual([2, error]);
    },
  );

  test.each([
    ['hangs', { isAlive: () => new Promise(() => {}) }],
    ['fails', { isAlive: async () => false }],
    ['says that the server cannot serve', { servingState: () => 'not-serving' }],
    ['succeeds only once', { isAlive: vi.fn(async () => false).mockResolvedValueOnce(true) }],
  ])('once it is sent, although the ping %s', async (_, ping) => {
    const { clock, attempts, optionsOf } = calling({
      ...ping,
      findServing: async () => SERVERS[1],
    });
    optionsOf(0).onSent();
    await pass(clock, 20_000);
    expect(attempts).toHaveLength(1);
  });

  test('after an attempt of last resort has lost its answer', async () => {
    const { attempts, outcome } = calling();
    await attempts[0]!.reject(remote('NOT_SERVING', false));
    await attempts[1]!.reject(LOST);
    expect([attempts.length, outcome.error]).toEqual([2, LOST]);
  });

  test('after three', async () => {
    const { attempts, outcome } = calling();
    for (const attempt of attempts) await attempt.reject(NOT_SENT);
    expect([attempts.length, outcome.error]).toEqual([3, NOT_SENT]);
  });
});

test('an attempt that is not sent is cancelled before the next begins, and its failure starts no third', async () => {
  const { clock, attempts, optionsOf } = calling({ isAlive: async () => false });
  await pass(clock, 1_000);
  expect(optionsOf(0).signal.aborted).toBe(true);
  await attempts[0]!.reject(NOT_SENT);
  expect(attempts).toHaveLength(2);
});

test('a ring of hubs is no loop, and a route that was one is used once it has changed', () => {
  const table = new RouteTable('own');
  const renew = (pathOfA: readonly string[]): readonly string[] => {
    const ofA = {
      datacenter: 'a',
      serverName: 'a',
      rttMs: 1,
      adverts: [{ path: pathOfA, costMs: 1 }],
    };
    const ofB = {
      datacenter: 'b',
      serverName: 'b',
      rttMs: 5,
      adverts: [{ path: ['z'], costMs: 1 }],
    };
    table.renew([ofA, ofB], 0, 0);
    return table.routesTo('z', []).map(({ path }) => path.join(' '));
  };
  expect(renew(['own', 'b', 'z'])).toEqual(['b z']);
  expect(renew(['b', 'z'])).toEqual(['a b z', 'b z']);
  expect(table.routesTo('z', ['a']).map(({ path }) => path)).toEqual([['b', 'z']]);
  expect(table.advertsFor('a', () => true, ['z'])).toMatchObject([{ path: ['b', 'z'] }]);
});

test('no route has a loop, and a neighbour learns only those that it may use', () => {
  const table = new RouteTable('own');
  const adverts = [
    ['own', 'x'],
    ['hub', 'y'],
    ['a', 'z'],
  ].map((path) => ({ path, costMs: 1 }));
  table.renew([{ datacenter: 'hub', serverName: 's', rttMs: 1, adverts }], 0, 0);
  expect([table.datacenters, table.routesTo('z', ['a'])]).toEqual([['hub', 'z'], []]);
  expect(table.advertsFor('a', () => true)).toMatchObject([{ path: ['hub'] }]);
  expect(table.advertsFor('b', (name) => name === 'hub')).toMatchObject([{ path: ['hub'] }]);
});
