import { seededRng } from '@konsul/runtime';
import { VirtualClock } from '@konsul/simulation';
import { expect, test } from 'vitest';
import { createRepeater, type Repeater, type TaskSubject } from './repeater.js';

const INTERVAL_MS = 30_000;

interface Rig {
  readonly clock: VirtualClock;
  readonly repeater: Repeater;
  /** The times at which the task began. */
  readonly beganAtMs: number[];
  readonly errors: unknown[];
}

function rig(task: () => Promise<void>, subject?: TaskSubject): Rig {
  const clock = new VirtualClock();
  const beganAtMs: number[] = [];
  const errors: unknown[] = [];
  const repeater = createRepeater({
    intervalMs: INTERVAL_MS,
    clock,
    rng: seededRng(1),
    subject,
    task: () => {
      beganAtMs.push(clock.nowMs());
      return task();
    },
    onError: (error) => errors.push(error),
  });
  return { clock, repeater, beganAtMs, errors };
}

const settled = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

async function turns({ clock }: Rig, count: number): Promise<void> {
  for (let turn = 0; turn < count; turn += 1) {
    clock.runNext();
    await settled();
  }
}

test('the task runs at its interval', async () => {
  const world = rig(async () => undefined);
  await turns(world, 3);
  expect(world.beganAtMs).toEqual([INTERVAL_MS, 2 * INTERVAL_MS, 3 * INTERVAL_MS]);
});

test('a task has a timer only while it has a subject, and runs once after its end', async () => {
  let exists = false;
  const listeners = new Set<() => void>();
  const world = rig(async () => undefined, {
    exists: () => exists,
    onChanged(listener) {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
  });
  const runsAfter = async (isThere: boolean) => {
    exists = isThere;
    for (const listener of [...listeners]) listener();
    await turns(world, 3);
    return world.beganAtMs.splice(0).length;
  };
  const counts = [];
  for (const isThere of [false, false, true, false, false]) counts.push(await runsAfter(isThere));
  expect(counts).toEqual([1, 0, 3, 1, 0]);
  world.repeater.stop();
  expect(listeners.size).toBe(0);
});

test('a failed task is repeated soon, then after growing pauses, and at last at the interval', async () => {
  const world = rig(() => Promise.reject(new Error('refused')));
  world.repeater.trigger();
  await settled();
  await turns(world, 7);
  const { beganAtMs, errors } = world;
  expect(errors).toHaveLength(8);
  const waits = beganAtMs.slice(1).map((atMs, index) => atMs - (beganAtMs[index] ?? 0));
  for (const [index, longestMs] of [1000, 2000, 4000, 8000, 16_000, 30_000, 30_000].entries()) {
    expect(waits[index]).toBeGreaterThanOrEqual(longestMs / 2);
    expect(waits[index]).toBeLessThanOrEqual(longestMs);
  }
});

test('after a success, the task runs at its interval again', async () => {
  let failuresLeft = 3;
  const world = rig(async () => {
    failuresLeft -= 1;
    if (failuresLeft >= 0) throw new Error('refused');
  });
  world.repeater.trigger();
  await settled();
  await turns(world, 4);
  const [before = 0, after = 0] = world.beganAtMs.slice(-2);
  expect(after - before).toBeCloseTo(INTERVAL_MS);
});

test('requests that come while the task runs lead to a single further run after it', async () => {
  const finish: (() => void)[] = [];
  const world = rig(() => new Promise((resolve) => finish.push(resolve)));
  for (let count = 0; count < 3; count += 1) world.repeater.trigger();
  await settled();
  expect(finish).toHaveLength(1);
  finish[0]?.();
  await settled();
  expect(finish).toHaveLength(2);
  finish[1]?.();
  await settled();
  expect(finish).toHaveLength(2);
});

test('after the stop, the task does not run again and no timer is left', async () => {
  const finish: (() => void)[] = [];
  const world = rig(() => new Promise((_, reject) => finish.push(() => reject(new Error('late')))));
  world.repeater.trigger();
  world.repeater.trigger();
  world.repeater.stop();
  finish[0]?.();
  await settled();
  expect([finish.length, world.errors, world.clock.pendingCount]).toEqual([1, [], 0]);
});
