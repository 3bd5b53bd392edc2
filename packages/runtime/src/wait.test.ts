import * as fc from 'fast-check';
import { describe, expect, it, vi } from 'vitest';
import type { CancelSignal } from './cancellation.js';
import type { Clock } from './clock.js';
import { ManualClock } from './testing/manual-clock.js';
import { sleep, Waiters, waitFor, within } from './wait.js';

/** A clock and a signal that count the timers and listeners that are still there. */
function world() {
  const time = new ManualClock();
  const timers = new Set<object>();
  const listeners = new Set<() => void>();
  const clock: Pick<Clock, 'nowMs' | 'schedule'> = {
    nowMs: () => time.nowMs(),
    schedule(atMs, callback) {
      const cancel = time.schedule(atMs, () => timers.delete(cancel) && callback());
      timers.add(cancel);
      return () => timers.delete(cancel) && cancel();
    },
  };
  const signal = {
    aborted: false as boolean,
    reason: undefined,
    addEventListener: (_, listener) => void listeners.add(listener),
    removeEventListener: (_, listener) => void listeners.delete(listener),
  } satisfies CancelSignal;
  const abort = (): void => {
    signal.aborted = true;
    for (const listener of listeners) listener();
  };
  return { time, clock, signal, abort, leftCount: () => timers.size + listeners.size };
}

/** The promise's value once all microtasks have run, or "waiting". */
function stateOf(promise: Promise<unknown>): Promise<unknown> {
  return Promise.race([promise, new Promise((resolve) => setImmediate(resolve, 'waiting'))]);
}

describe('waitFor', () => {
  it('ends by the first of any events, unsubscribes once, and leaves nothing behind', async () => {
    const event = fc.constantFrom('woken', 'timeout', 'aborted');
    const events = fc.array(event, { minLength: 1, maxLength: 4 });
    await fc.assert(
      fc.property(events, fc.nat(2), async (all, earlyCount) => {
        const { time, clock, signal, abort, leftCount } = world();
        let wake = (): void => undefined;
        const act = { woken: () => wake(), timeout: () => time.advanceBy(10), aborted: abort };
        const early = all.splice(0, all.slice(0, earlyCount).includes('timeout') ? 0 : earlyCount);
        const unsubscribe = vi.fn();
        const listen = (given: () => void) => {
          wake = given;
          for (const one of early) act[one]();
          return unsubscribe;
        };
        const waiting = waitFor(listen, { clock, untilMs: 10, signal });
        for (const one of all) act[one]();
        expect(await waiting).toBe(early.includes('woken') ? 'woken' : (early[0] ?? all[0]));
        expect([unsubscribe.mock.calls.length, leftCount()]).toEqual([1, 0]);
      }),
    );
  });

  it('does not listen after an abort', async () => {
    const { clock, signal, abort, leftCount } = world();
    abort();
    expect(await waitFor(() => expect.fail(), { clock, untilMs: 10, signal })).toBe('aborted');
    expect(leftCount()).toBe(0);
  });

  it('rejects with the error of listen, and leaves nothing behind', async () => {
    const { clock, signal, leftCount } = world();
    const waiting = waitFor(() => expect.fail('closed'), { clock, untilMs: 10, signal });
    await expect(waiting).rejects.toThrow('closed');
    expect(leftCount()).toBe(0);
  });

  it('sets no timer without a deadline', async () => {
    const { clock, leftCount } = world();
    expect(await stateOf(waitFor(() => undefined, { clock, untilMs: Infinity }))).toBe('waiting');
    expect(leftCount()).toBe(0);
  });
});

describe('sleep', () => {
  it('lasts for its duration', async () => {
    const { time, clock, signal, leftCount } = world();
    time.advanceBy(100);
    const sleeping = sleep(clock, 10, signal);
    time.advanceBy(9);
    expect(await stateOf(sleeping)).toBe('waiting');
    time.advanceBy(1);
    expect([await stateOf(sleeping), leftCount()]).toEqual([undefined, 0]);
  });

  it('ends by an abort during it, or before it', async () => {
    const { clock, signal, abort, leftCount } = world();
    const sleeping = sleep(clock, 10, signal);
    abort();
    expect(await stateOf(sleeping)).toBeUndefined();
    expect([await stateOf(sleep(clock, 10, signal)), leftCount()]).toEqual([undefined, 0]);
  });
});

describe('within', () => {
  it('settles like work that is in time, and removes its timer', async () => {
    const { clock, leftCount } = world();
    expect(await within(clock, 10, Promise.resolve(7))).toBe(7);
    await expect(within(clock, 10, Promise.reject(new Error('bad')))).rejects.toThrow('bad');
    expect(leftCount()).toBe(0);
  });

  it('gives up on late work, whose error is no unhandled rejection', async () => {
    const { time, clock } = world();
    let fail = (_: Error): void => undefined;
    time.advanceBy(100);
    const work = new Promise((_, reject) => {
      fail = reject;
    });
    const waiting = within(clock, 10, work);
    time.advanceBy(9);
    expect(await stateOf(waiting)).toBe('waiting');
    time.advanceBy(1);
    fail(new Error('late'));
    expect(await stateOf(waiting)).toBeUndefined();
  });
});

describe('Waiters', () => {
  it('wakes the callers whose condition holds, in the order of their arrival', async () => {
    const { clock, leftCount } = world();
    const waiters = new Waiters(clock);
    const woken: string[] = [];
    let level = 0;
    void waiters.until(() => level >= 2, 10).then(() => woken.push('high'));
    void waiters.until(() => level >= 1, 10).then(() => woken.push('low'));
    const last = waiters.next(10).then(() => woken.push('next'));
    level = 1;
    waiters.wake();
    await stateOf(last);
    expect([woken, waiters.size, leftCount()]).toEqual([['low', 'next'], 1, 1]);
    expect(await stateOf(waiters.until(() => level >= 1, 10))).toBe('woken');
  });

  it('ends each wait by its own deadline or signal', async () => {
    const { time, clock, signal, abort, leftCount } = world();
    const waiters = new Waiters(clock);
    const waits = [
      waiters.next(5),
      waiters.next(10, signal),
      waiters.until(() => false, 9, signal),
    ];
    time.advanceBy(5);
    abort();
    expect(await Promise.all(waits)).toEqual(['timeout', 'aborted', 'aborted']);
    expect([waiters.size, leftCount()]).toEqual([0, 0]);
  });

  it('ends present and later waits when it is closed', async () => {
    const { clock, leftCount } = world();
    const waiters = new Waiters(clock);
    const present = waiters.until(() => false, 10);
    waiters.close();
    const all = Promise.all([present, waiters.until(() => false, 10), waiters.next(10)]);
    expect([await stateOf(all), leftCount()]).toEqual([['woken', 'woken', 'woken'], 0]);
  });
});
