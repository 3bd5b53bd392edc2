// V8's flags are no stable interface. `test/heap-policy.test.ts` checks them on the running Node.
import { getHeapSpaceStatistics, getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import type { GenerationSizes } from './heap-decisions.js';

/**
 * V8's `gc`. An object of options would be allocated, and an allocation can start the marking, which
 * the young collection would then finish in one pause. The boolean allocates nothing.
 */
type Collector = (isYoungOnly?: true) => void;

let collector: Collector | undefined;

export function generationSizes(): GenerationSizes {
  const sizes = { semiSpaceBytes: 0, heapUsedBytes: 0 };
  for (const space of getHeapSpaceStatistics()) {
    sizes.heapUsedBytes += space.space_used_size;
    if (space.space_name !== 'new_space') continue;
    sizes.semiSpaceBytes = space.space_used_size + space.space_available_size;
  }
  return sizes;
}

/** The memory that the heap occupies. */
export function heapBytes(): number {
  return getHeapStatistics().total_physical_size;
}

/** The size at which the process runs out of heap. */
export function heapLimitBytes(): number {
  return getHeapStatistics().heap_size_limit;
}

/** V8 reads `--max-semi-space-size` only at its start, but this factor at each growth. */
export function setYoungGrowth(isAllowed: boolean): void {
  setFlagsFromString(`--semi-space-growth-factor=${isAllowed ? 2 : 1}`);
}

export function setOldGrowth(percent: number): void {
  setFlagsFromString(`--heap-growing-percent=${percent}`);
}

/**
 * Starts a collection of the whole heap, which returns free memory to the system. It marks in small
 * steps and on other threads; a plain `gc()` would stop the process until all live data is marked.
 * If a collection is already running, V8 finishes that one instead.
 */
export function startTrim(): void {
  collector ??= findCollector();
  // After a young collection, V8 asks whether marking is due. With the first flag it always is. With
  // the second, the collection that begins also compacts, shrinks the young generation and unmaps.
  setFlagsFromString('--stress-incremental-marking --optimize-for-size');
  collector(true);
  setFlagsFromString('--no-stress-incremental-marking --no-optimize-for-size');
}

/** Like {@link startTrim}, but leaves the sizes of the generations and optimized code alone. */
export function startCollection(): void {
  collector ??= findCollector();
  // Node accepts this flag only on its command line.
  if (process.execArgv.some((flag) => /^--no.?incremental.marking$/.test(flag))) {
    collector();
    return;
  }
  setFlagsFromString('--stress-incremental-marking');
  collector(true);
  setFlagsFromString('--no-stress-incremental-marking');
}

function findCollector(): Collector {
  const { gc } = globalThis as { gc?: Collector };
  if (gc !== undefined) return gc;
  // Only contexts that are made while the flag is set get the function.
  setFlagsFromString('--expose-gc');
  const found = runInNewContext('gc') as Collector;
  setFlagsFromString('--no-expose-gc');
  return found;
}
