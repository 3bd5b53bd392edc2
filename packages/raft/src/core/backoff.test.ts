import { expect, it } from 'vitest';
import { resolveConfig } from '../config.js';
import { Backoff } from './backoff.js';

const CALM_MS = 120_000;

/** A follower's backoff after this many writes of a minute. */
function afterSlowWrites(count: number, options = {}) {
  const types: string[] = [];
  const host = {
    config: resolveConfig({ backoffLimitMs: 10_000, ...options }),
    nowMs: 0,
    outbox: { notify: ({ type }: { type: string }) => void types.push(type) },
  };
  const backoff = new Backoff(host);
  backoff.onContact(0);
  for (let done = 0; done < count; done += 1) backoff.onWritten(60_000);
  const timeoutMs = () => backoff.apply(host.config.electionTimeoutMaxMs);
  /** @returns the timeout after each of four calm periods, in which `event` recurs. */
  const course = (event: () => void = () => undefined) =>
    Array.from({ length: 4 }, () => {
      for (let step = 0; step < 12; step += 1) {
        host.nowMs += CALM_MS / 12;
        event();
        backoff.onContact(0);
      }
      return timeoutMs();
    });
  return { backoff, types, timeoutMs, course };
}

it.each([
  [5, 10_000, [5_000, 2_500, 2_500, 2_500]],
  [10, 10_000, [5_000, 5_000, 5_000, 5_000]],
  [30, 15_000, [15_000, 15_000, 15_000, 15_000]],
])('with a multiplier of %i, the timeout rises to %i ms and returns', (times, topMs, calmMs) => {
  const { timeoutMs, course } = afterSlowWrites(9, { timeMultiplier: times });
  expect(timeoutMs()).toBe(topMs);
  expect(course()).toEqual(calmMs);
});

it('writes keep the timeouts that they need, and no longer ones', () => {
  const { backoff, course } = afterSlowWrites(4);
  expect(course(() => backoff.onWritten(400))).toEqual([4_000, 2_000, 2_000, 2_000]);
});

it('silences keep the timeouts of a silent leader, and not those of a slow disk', () => {
  const { backoff, course } = afterSlowWrites(4);
  expect(course(() => backoff.onContact(3_000))).toEqual([4_000, 2_000, 2_000, 2_000]);
});

it('one silent leader counts once', () => {
  const { backoff, course } = afterSlowWrites(0);
  backoff.onNewTerm(400);
  backoff.onContact(0);
  expect(course()).toEqual([1_000, 500, 500, 500]);
});

it('only a term that ends without a leader doubles the timeouts', () => {
  const { backoff, timeoutMs } = afterSlowWrites(0);
  backoff.onNewTerm(0);
  expect(timeoutMs()).toBe(500);
  backoff.onNewTerm(0);
  expect(timeoutMs()).toBe(1_000);
});

it('without a limit, nothing changes and nothing is reported', () => {
  const { types, timeoutMs } = afterSlowWrites(2, { backoffLimitMs: 0 });
  expect([types, timeoutMs()]).toEqual([[], 500]);
});
