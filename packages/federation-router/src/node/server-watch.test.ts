import { seededRng } from '@konsul/runtime';
import { VirtualClock } from '@konsul/simulation';
import { describe, expect, test } from 'vitest';
import { createFederationRouter } from '../index.js';
import { callDatacenter } from './routed-call.js';
import type { RoutedCallOptions } from './routed-call-options.js';
import { isNotServingError, notServingError } from './serving-methods.js';

const STEP_MS = 50;
const never = new Promise<never>(() => undefined);

/** A caller with one long poll at the server s1, in a pool so large that it pings every 4 s. */
function callerOf(options: Partial<RoutedCallOptions<string>>) {
  const clock = new VirtualClock();
  const s1 = { state: 'serving' as 'serving' | 'not-serving' | 'frozen', pingCount: 0 };
  const router = createFederationRouter({
    localDatacenter: 'dc1',
    ping: async ({ name }) => {
      if (name !== 's1') return true;
      s1.pingCount += 1;
      return s1.state === 'frozen' ? never : s1.state;
    },
    clock,
    rng: seededRng(1),
  });
  router.addArea('lan');
  router.resizeArea('lan', 10_000);
  for (const name of ['s1', 's2'])
    router.serverJoined('lan', { name, datacenter: 'dc1', endpoint: { host: name, port: 8300 } });
  const call = (send: RoutedCallOptions<string>['send'], more = {}) =>
    void callDatacenter({
      router,
      datacenter: 'dc1',
      isRepeatable: true,
      judge: () => 'answered',
      isNotServing: isNotServingError,
      clock,
      send,
      ...options,
      ...more,
    });
  const polled: string[] = [];
  const poll = (more = {}) =>
    call(({ name }, { onSent }) => {
      onSent();
      polled.push(name);
      return never;
    }, more);
  const read = () =>
    call(
      async ({ name }, { isLastResort }) => {
        if (name !== 's1' || s1.state === 'serving') return name;
        if (s1.state === 'frozen') return never;
        return isLastResort ? name : Promise.reject(notServingError());
      },
      { isLongPoll: false },
    );
  /** Lets time pass, with a read at every multiple of `readEveryMs`. */
  const pass = async (durationMs: number, readEveryMs = Infinity) => {
    for (let passedMs = 0; passedMs < durationMs; passedMs += STEP_MS) {
      clock.advanceBy(STEP_MS);
      if (clock.nowMs() % readEveryMs === 0) read();
      for (let turn = 0; turn < 40; turn += 1) await Promise.resolve();
    }
  };
  return { s1, router, polled, call, poll, read, pass };
}

const COUNTING = { isRefusable: true, isLongPoll: true };

test('a long poll needs no ping while other calls get answers, and has pings again afterwards', async () => {
  const { s1, poll, pass } = callerOf(COUNTING);
  poll();
  await pass(20_000, 800);
  expect(s1.pingCount).toBe(0);
  await pass(8000);
  expect(s1.pingCount).toBe(2);
});

test('the answer to a call that a server might not refuse is no ping', async () => {
  const { s1, poll, pass } = callerOf({ isLongPoll: true });
  poll();
  await pass(20_000, 800);
  expect(s1.pingCount).toBe(5);
});

test('a slow call that is no long poll has its own ping, whatever else is answered', async () => {
  const { s1, poll, pass } = callerOf(COUNTING);
  poll({ isLongPoll: false });
  await pass(1000, 200);
  expect(s1.pingCount).toBe(1);
});

test('an answer from before a long poll does not spare it its first ping', async () => {
  const { s1, polled, poll, read, pass } = callerOf(COUNTING);
  read();
  await pass(STEP_MS);
  s1.state = 'frozen';
  poll();
  await pass(2000);
  expect(polled).toEqual(['s1', 's2']);
});

test('an answer proves that its server served when the call was sent', async () => {
  const { router, call, pass } = callerOf(COUNTING);
  await pass(100);
  call(() => pass(500).then(() => 'late'));
  await new Promise((resolve) => setImmediate(resolve));
  expect(router.findRoute('dc1').servedAtMs?.()).toBe(100);
});

test('the answer to a last resort proves nothing', async () => {
  const { s1, router, call, pass } = callerOf(COUNTING);
  const endpoint = { host: 's2', port: 8300 };
  router.serverLeft('lan', { name: 's2', datacenter: 'dc1', endpoint });
  s1.state = 'not-serving';
  let isAnswered = false;
  call(async (_, { isLastResort }) => {
    if (!isLastResort) throw notServingError();
    isAnswered = true;
    return 'old';
  });
  await pass(1000);
  expect([isAnswered, router.findRoute('dc1').servedAtMs?.()]).toEqual([true, -Infinity]);
});

test('a long poll that must not run twice stays at a silent server', async () => {
  const { s1, polled, poll, pass } = callerOf(COUNTING);
  poll({ isRepeatable: false });
  await pass(2000, 200);
  s1.state = 'frozen';
  await pass(10_000);
  expect(polled).toEqual(['s1']);
});

describe.each(['frozen', 'not-serving'] as const)(
  'a long poll leaves a server that is %s',
  (state) => {
    /** The times until it moves, for faults at many moments of the pause between two pings. */
    async function delays(options: object, readEveryMs: number): Promise<number[]> {
      const delaysMs = [];
      for (let faultAtMs = 5000; faultAtMs < 9000; faultAtMs += 250) {
        const { s1, polled, poll, pass } = callerOf(options);
        poll();
        await pass(faultAtMs, readEveryMs);
        s1.state = state;
        let delayMs = 0;
        for (; polled.length === 1 && delayMs < 9000; delayMs += STEP_MS)
          await pass(STEP_MS, readEveryMs);
        delaysMs.push(delayMs);
      }
      return delaysMs;
    }
    const sum = (values: number[]): number => values.reduce((a, b) => a + b);

    test.each([200, 800, Infinity])(
      'as soon as with pings alone, at a read every %d ms',
      async (ms) => {
        const [counting, pinging] = [await delays(COUNTING, ms), await delays({}, ms)];
        expect(Math.max(...pinging)).toBeLessThanOrEqual(5000);
        expect(Math.max(...counting)).toBeLessThanOrEqual(Math.max(...pinging));
        expect(sum(counting)).toBeLessThanOrEqual(sum(pinging));
      },
    );
  },
);
