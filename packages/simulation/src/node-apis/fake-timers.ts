import { performance } from 'node:perf_hooks';
import process from 'node:process';
import { realTimers } from '@konsul/runtime/internal';
import { fakeClockOf, noteFakeClock } from './fake-clock.js';
import type { Patches } from './patches.js';

/** Gives nodes the originals of the fakes that no other patch replaces. */
export function patchFakeTimers(patches: Patches): void {
  noteFakeClock();
  if (globalThis.performance !== performance)
    patches.perNode(globalThis, 'performance', () => ({ value: performance }));
  if (fakeClockOf(queueMicrotask) !== undefined) {
    patches.inNodes(globalThis, 'queueMicrotask', (_, callback: () => void) =>
      Promise.resolve().then(callback),
    );
  }
  if (fakeClockOf(process.nextTick) !== undefined) {
    patches.inNodes(process, 'nextTick', (_, callback: (...all: unknown[]) => void, ...values) =>
      realTimers.nextTick(() => callback(...values)),
    );
  }
}
