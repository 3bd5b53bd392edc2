import { type CallOptions, RpcError } from '@konsul/rpc';
import { sleep } from '@konsul/runtime/internal';
import { VirtualClock } from '@konsul/simulation';
import { expect, test } from 'vitest';
import { outcomeOf, pass } from '../../../../test/support/steps.js';
import { createFederationRouter, createReach, REACH_METHOD } from '../../src/index.js';

const NOTHING = new Uint8Array(0);
const STALL = { fromMs: 3_000, untilMs: 11_000 };

interface Link {
  /** The bytes that arrive in each millisecond. */
  readonly bytesPerMs: number;
  /** Whether the answers to a method wait until the stall has ended. */
  readonly isStalled: (method: string) => boolean;
}

/** Makes a read before a stall and one during it, to a datacenter with two servers. */
async function readAroundStall({ bytesPerMs, isStalled }: Link) {
  const clock = new VirtualClock();
  let readCount = 0;
  const pool = {
    async call(_: unknown, method: string, __: unknown, { timeoutMs = 0 }: CallOptions = {}) {
      const nowMs = clock.nowMs();
      readCount += Number(method === 'read');
      const waits = method === 'read' || (nowMs >= STALL.fromMs && isStalled(method));
      const waitMs = waits ? Math.max(0, STALL.untilMs - nowMs) : 0;
      await sleep(clock, Math.min(waitMs, timeoutMs));
      if (waitMs <= timeoutMs) return NOTHING;
      throw new RpcError('DEADLINE_EXCEEDED', 'late', { mayHaveRun: true });
    },
    renew: async () => false,
    traffic() {
      const receivedBytes = bytesPerMs * clock.nowMs();
      return new Map([['b', { receivedBytes, sentBytes: 0, heardAtMs: 0, confirmedAtMs: 0 }]]);
    },
  };
  const router = createFederationRouter({ localDatacenter: 'a', pool, clock });
  let isOffline = false;
  router.on('datacenter-offline', () => {
    isOffline = true;
  });
  router.addArea('wan');
  for (const port of [1, 2])
    router.serverJoined('wan', {
      name: `${port}.b`,
      datacenter: 'b',
      endpoint: { host: 'b', port },
    });
  createReach({ localDatacenter: 'a', router, pool, clock }).start();
  const reads = [];
  for (let nowMs = 0; nowMs < 12_000; nowMs += 100) {
    if (nowMs === 500 || nowMs === 4_000)
      reads.push(outcomeOf(router.call('b', 'read', NOTHING, { isRepeatable: true })));
    await pass(clock, 100);
  }
  return { isOffline, readCount, failedCount: reads.filter(({ value }) => !value).length };
}

test('calls wait at their server while its pings and heartbeats wait behind a transfer', async () => {
  const outcome = await readAroundStall({ bytesPerMs: 30, isStalled: () => true });
  expect(outcome).toEqual({ isOffline: false, readCount: 2, failedCount: 0 });
});

test('without a transfer, such a silence makes the datacenter unreachable', async () => {
  const outcome = await readAroundStall({ bytesPerMs: 0, isStalled: () => true });
  expect(outcome).toMatchObject({ isOffline: true, failedCount: 1 });
});

test('a transfer excuses no ping that later heartbeats have overtaken', async () => {
  const isStalled = (method: string) => method !== REACH_METHOD;
  expect((await readAroundStall({ bytesPerMs: 30, isStalled })).isOffline).toBe(true);
});

test('on an idle link, a read leaves a silent server after 2 s, however rare heartbeats are', async () => {
  const clock = new VirtualClock();
  let silentPort: number | undefined;
  const pool = {
    async call({ port }: { port: number }, method: string) {
      if (method === 'read') silentPort ??= port;
      return port === silentPort ? new Promise<never>(() => {}) : NOTHING;
    },
    renew: async () => false,
  };
  const router = createFederationRouter({ localDatacenter: 'a', pool, clock });
  router.addArea('wan');
  for (let port = 1; port <= 300; port += 1)
    router.serverJoined('wan', {
      name: `${port}.b`,
      datacenter: 'b',
      endpoint: { host: 'b', port },
    });
  createReach({ localDatacenter: 'a', router, pool, clock }).start();
  await pass(clock, 100);
  await pass(clock, 100);
  const read = outcomeOf(router.call('b', 'read', NOTHING, { isRepeatable: true }));
  for (let nowMs = 0; nowMs < 2_200; nowMs += 100) await pass(clock, 100);
  expect(read.value).toEqual(NOTHING);
});
