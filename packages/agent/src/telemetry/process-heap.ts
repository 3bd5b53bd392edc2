import { constants, PerformanceObserver } from 'node:perf_hooks';
import { getHeapStatistics } from 'node:v8';
import { systemClock } from '@konsul/runtime';
import type { HostHeap } from '../host.js';

/** V8 frees dead buffers on another thread, shortly after a collection. */
const SWEEP_MS = 20;

export interface ProcessHeapOptions {
  /** The size that the heap and its buffers may reach, such as that of `--max-old-space-size`. */
  readonly limitBytes: number;
  /** Starts a collection of the whole heap, such as Node's `gc` with `--expose-gc`. */
  readonly startCollection: () => void;
}

/**
 * The heap of this process, for `host.heap` of `startAgent`. Its figures include the objects of the
 * application and of all other agents in the process.
 */
export function createProcessHeap({ limitBytes, startCollection }: ProcessHeapOptions): HostHeap {
  if (!(limitBytes >= 1 && limitBytes <= Number.MAX_SAFE_INTEGER)) {
    throw new RangeError(`limitBytes must be a positive number of bytes, got ${limitBytes}`);
  }
  const figures = { limitBytes: Math.floor(limitBytes), keepsNewGarbage: true };
  return { ...figures, usedBytes, onCollected, startCollection };
}

function usedBytes(): number {
  const { used_heap_size, external_memory } = getHeapStatistics();
  return used_heap_size + external_memory;
}

function onCollected(listener: (liveBytes: number) => void): () => void {
  let cancel = (): void => undefined;
  const observer = new PerformanceObserver((list) => {
    const entries = list.getEntries() as unknown as readonly { detail: { kind: number } }[];
    if (!entries.some(({ detail }) => detail.kind === constants.NODE_PERFORMANCE_GC_MAJOR)) return;
    const firstBytes = usedBytes();
    const tell = (): void => listener(Math.min(firstBytes, usedBytes()));
    cancel();
    cancel = systemClock.schedule(systemClock.nowMs() + SWEEP_MS, tell);
  });
  observer.observe({ entryTypes: ['gc'] });
  return () => {
    observer.disconnect();
    cancel();
  };
}
