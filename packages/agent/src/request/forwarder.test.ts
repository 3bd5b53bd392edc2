import { RouterError } from '@konsul/federation-router';
import { RpcError } from '@konsul/rpc';
import { seededRng } from '@konsul/runtime';
import { VirtualClock } from '@konsul/simulation';
import { describe, expect, test } from 'vitest';
import { kvGet } from '../features/data/kv/endpoints.js';
import { Call } from './call.js';
import { Forwarder, type ForwarderOptions, type LeaderSource } from './forwarder.js';
import { RequestError } from './request-error.js';
import { longestWaitMs } from './wait-time.js';

const HOLD_TIMEOUT_MS = 7000;

test.each([1000, 5000, 50_000])(
  'a query with a wait of %i ms that reaches no server fails within its wait and the hold timeout',
  async (waitMs) => {
    const clock = new VirtualClock();
    const findRoute = (): never => {
      throw new RouterError('DATACENTER_UNREACHABLE', 'all servers are silent');
    };
    const forwarder = new Forwarder({
      datacenter: 'dc1',
      router: { findRoute },
      holdTimeoutMs: HOLD_TIMEOUT_MS,
      clock,
      rng: seededRng(1),
    } as unknown as ForwarderOptions);
    const codes: string[] = [];
    for (let count = 0; count < 20; count += 1) {
      const call = Call.ofRequest(kvGet, { key: 'a' }, { minIndex: 1, waitMs });
      forwarder.toAnyServer(call).catch(({ code }) => codes.push(code));
    }
    do await new Promise(setImmediate);
    while (clock.runNext());
    expect(codes).toEqual(Array(20).fill('DATACENTER_UNREACHABLE'));
    expect(clock.nowMs()).toBeLessThanOrEqual(longestWaitMs(waitMs) + HOLD_TIMEOUT_MS);
  },
);

interface Setting {
  former?: object | undefined;
  options?: object;
  answer?: () => Promise<string>;
}

/**
 * Sends 200 calls to the leader of a server that is elected itself at `electedAtMs`. Until then it
 * knows no leader, or else the `former` one, which refuses connections.
 *
 * @returns the outcome of each call, and its time.
 */
async function callLeader(
  electedAtMs: number,
  { former, options = {}, answer = async () => 'answered' }: Setting = {},
) {
  const clock = new VirtualClock();
  const refuse = () => Promise.reject(new RpcError('DIAL_FAILED', 'refused'));
  const forwarder = new Forwarder({
    datacenter: 'dc1',
    holdTimeoutMs: HOLD_TIMEOUT_MS,
    connections: { call: refuse },
    callTimeoutMs: () => 60_000,
    clock,
    rng: seededRng(1),
  } as unknown as ForwarderOptions);
  const source = {
    find: () => (clock.nowMs() < electedAtMs ? { leader: former } : { answer: answer() }),
    address: () => (clock.nowMs() < electedAtMs ? former : undefined),
    onChanged: (listener: () => void) => clock.schedule(electedAtMs, listener),
    noLeaderReason: () => undefined,
  } as unknown as LeaderSource;
  const outcomes: { result: unknown; atMs: number }[] = [];
  for (let count = 0; count < 200; count += 1) {
    void forwarder
      .toLeader(Call.ofRequest(kvGet, { key: 'a' }, options), source)
      .catch(({ code }) => code)
      .then((result) => outcomes.push({ result, atMs: Math.round(clock.nowMs()) }));
  }
  do await new Promise(setImmediate);
  while (clock.runNext());
  expect(outcomes).toHaveLength(200);
  return outcomes;
}

describe.each([
  ['no leader', undefined, 'NO_LEADER'],
  ['a leader that has ended', { host: '10.0.0.1', port: 8300 }, 'INTERNAL'],
])('calls at a server that knows %s', (_, former, code) => {
  test.each([
    [2000, { result: 'answered', atMs: 2000 }],
    [6900, { result: 'answered', atMs: 6900 }],
    [7100, { result: code, atMs: HOLD_TIMEOUT_MS }],
  ])('wait for an election after %i ms, within the hold timeout', async (electedAtMs, outcome) => {
    expect(await callLeader(electedAtMs, { former })).toEqual(Array(200).fill(outcome));
  });
});

test('a blocking query without a leader fails before the deadline of the agent that sent it', async () => {
  const waitMs = 60_000;
  for (const { result, atMs } of await callLeader(1e6, { options: { minIndex: 1, waitMs } })) {
    expect(result).toBe('NO_LEADER');
    expect(atMs).toBeGreaterThan(HOLD_TIMEOUT_MS);
    expect(atMs).toBeLessThan(longestWaitMs(waitMs) + HOLD_TIMEOUT_MS);
  }
});

test('a leader does not wait for an election if another datacenter is unreachable', async () => {
  const answer = () => Promise.reject(new RequestError('DATACENTER_UNREACHABLE', 'dc2 is silent'));
  for (const { result, atMs } of await callLeader(0, { answer })) {
    expect(result).toBe('DATACENTER_UNREACHABLE');
    expect(atMs).toBeLessThan(HOLD_TIMEOUT_MS);
  }
});
