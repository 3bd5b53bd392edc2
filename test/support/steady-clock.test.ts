import { ManualClock } from '@konsul/runtime/testing/internal';
import { expect, test, vi } from 'vitest';
import { STEP_MS_MAX, steadyClock } from './steady-clock.js';

test('a stall brings no timer closer than one step, and time goes on after it', () => {
  const real = new ManualClock();
  const clock = steadyClock({
    ...{ nowMs: () => real.nowMs(), wallMs: () => real.wallMs() },
    ...{ schedule: real.schedule.bind(real), defer: real.defer.bind(real) },
  });
  const startMs = clock.nowMs();
  const [kept, cancelled] = [vi.fn(), vi.fn()];
  clock.schedule(startMs + 10 * STEP_MS_MAX, kept);
  const cancel = clock.schedule(startMs + 10 * STEP_MS_MAX, cancelled);

  real.advanceBy(10 * STEP_MS_MAX);
  expect(clock.nowMs() - startMs).toBe(STEP_MS_MAX);
  cancel();
  for (let step = 2; step <= 10; step += 1) {
    expect(kept).not.toHaveBeenCalled();
    real.advanceBy(STEP_MS_MAX);
    expect(clock.nowMs() - startMs).toBe(step * STEP_MS_MAX);
  }
  expect([kept.mock.calls.length, cancelled.mock.calls.length]).toEqual([1, 0]);
});
