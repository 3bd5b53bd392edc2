import type { Growth } from '../../store/growth.js';

/** The share of the limit at which a server warns. */
export const WARNING_SHARE = 0.3;
/**
 * The shares of the limit at which writes are refused. They stay below a half, because a server that
 * installs a snapshot holds two states for a moment.
 */
export const REFUSAL_SHARES: Readonly<Record<Exclude<Growth, 'none'>, number>> = {
  data: 0.4,
  reserve: 0.45,
};
/** Unmeasured writes may pass a refusal's share by this much. Otherwise each would need a collection. */
const SLACK_SHARE = 0.02;
const RECOVERY_SHARE = 0.03;
/** A heap that stays below the share for data this long is not full, however close it is. */
const RECOVERY_MS = 60_000;
/** The share that a server's present state and a restored one may take together. */
const TWO_STATES_SHARE = 0.9;

const READINGS_MS = 15_000;
const MIB = 1_048_576;
/** Caches have their full size in a heap of this size or more. */
const FULL_CACHES_BYTES = 2048 * MIB;

/** The heap of one server. All figures include the buffers that its objects hold. */
export interface HeapFigures {
  readonly limitBytes: number;
  /** The size after the last collection, without a cache that gives way. */
  readonly liveBytes: number;
  /** The live size, plus an estimate of the writes since that collection. */
  readonly expectedBytes: number;
  /** Whether the heap has reached the share for data, and has not recovered since. */
  readonly isFull?: boolean | undefined;
}

/**
 * Estimates generously the memory that a log entry adds to the state. Many short fields take a
 * multiple of their encoded size, and the rest of a long entry is mostly one value.
 */
export function entryCost(byteCount: number): number {
  return 1000 + 14 * Math.min(byteCount, 32_768) + 2 * byteCount;
}

/**
 * Decides about a write by one server's heap. Only a measured figure refuses it, since the estimate
 * also counts writes that replace rows. If the estimate is too high, it waits for a measurement.
 */
export function judgeWrite(heap: HeapFigures, growth: Growth): 'accept' | 'wait' | 'refuse' {
  if (growth === 'none') return 'accept';
  const share = REFUSAL_SHARES[growth];
  if (heap.liveBytes >= share * heap.limitBytes) return 'refuse';
  if (growth === 'data' && heap.isFull === true) return 'refuse';
  return heap.expectedBytes < (share + SLACK_SHARE) * heap.limitBytes ? 'accept' : 'wait';
}

/**
 * Whether a heap counts as being above a share. It must fall clearly below the share to end that,
 * since the buffers of requests in progress make each measurement differ.
 */
export function isAbove(share: number, heap: HeapFigures, wasAbove: boolean): boolean {
  return heap.liveBytes >= (wasAbove ? share - RECOVERY_SHARE : share) * heap.limitBytes;
}

/**
 * Returns the last time at which a full heap was at the share for data, or undefined if it is not
 * full. Time ends the state, too, so that a passing peak does not stop a server whose data fits.
 */
export function lastFullMs(
  heap: HeapFigures,
  formerMs: number | undefined,
  nowMs: number,
): number | undefined {
  if (isAbove(REFUSAL_SHARES.data, heap, false)) return nowMs;
  const isRecent = formerMs !== undefined && nowMs - formerMs < RECOVERY_MS;
  return isAbove(REFUSAL_SHARES.data, heap, isRecent) ? formerMs : undefined;
}

/** The bytes that data may still take; negative if it has passed its share. */
export function roomBytes({ limitBytes, liveBytes }: HeapFigures): number {
  return Math.round(REFUSAL_SHARES.data * limitBytes - liveBytes);
}

/**
 * The bytes that a cache which gives way may take beside the live heap. They end below the share for
 * data, so that the cache is gone before the data needs that room.
 */
export function spareBytes({ limitBytes, liveBytes }: HeapFigures): number {
  return (REFUSAL_SHARES.data - RECOVERY_SHARE) * limitBytes - liveBytes;
}

/** The size of the largest state that a server can restore beside its present one, and then hold. */
export function restorableBytes({ limitBytes, liveBytes }: HeapFigures): number {
  return Math.min(REFUSAL_SHARES.reserve * limitBytes, TWO_STATES_SHARE * limitBytes - liveBytes);
}

/** The size that a collection has left. */
export interface HeapReading {
  readonly atMs: number;
  readonly bytes: number;
  /** The estimated cost of all entries that the server had applied by then. */
  readonly appliedCost: number;
}

/**
 * Adds a reading to the recent ones. The first of the result is the lowest, if the writes since
 * each reading are added to it. Requests in progress inflate single readings by tens of megabytes,
 * while growth that lasts shows in the writes at once, and in all readings after `READINGS_MS`.
 */
export function withReading(
  readings: readonly HeapReading[],
  reading: HeapReading,
): readonly HeapReading[] {
  const isLower = (former: HeapReading): boolean =>
    reading.atMs - former.atMs < READINGS_MS && bytesAfter(former, reading) < reading.bytes;
  return [...readings.filter(isLower), reading];
}

/** Whether a reading that has overruled a later one is too old, so that only a new one can tell. */
export function isLowestOutdated(readings: readonly HeapReading[], nowMs: number): boolean {
  return readings.length > 1 && nowMs - (readings[0]?.atMs ?? nowMs) >= READINGS_MS;
}

/** The largest size that a reading allows at the time of a later one. */
export function bytesAfter(former: HeapReading, later: HeapReading): number {
  return former.bytes + later.appliedCost - former.appliedCost;
}

/** The last collection that a server has started. */
export interface LastCollection {
  readonly agoMs: number;
  readonly durationMs: number;
}

/**
 * Says whether a server must start a collection. V8 collects too seldom to notice growth in time,
 * and does not collect after a delete. A heap far from its limit is left to V8.
 */
export function isCollectionDue(heap: HeapFigures, { agoMs, durationMs }: LastCollection): boolean {
  const { limitBytes, liveBytes, expectedBytes } = heap;
  const floorBytes = (WARNING_SHARE - RECOVERY_SHARE) * limitBytes;
  if (expectedBytes < floorBytes) return false;
  const room = roomBytes(heap);
  const hasGrown = expectedBytes - liveBytes >= Math.max((SLACK_SHARE / 2) * limitBytes, room / 2);
  if (hasGrown) return agoMs >= durationMs;
  if (liveBytes < floorBytes) return false;
  return agoMs >= Math.max(heap.isFull === true ? 3000 : 30_000, 10 * durationMs);
}

/** The factor for the bounds of a server's caches, so that they leave a small heap room for data. */
export function cacheShareOf(limitBytes: number): number {
  return Math.min(1, limitBytes / FULL_CACHES_BYTES);
}

export function mebibytes(bytes: number): string {
  return `${Math.round(bytes / MIB)} MiB`;
}

/** The figures of a heap, with the bound that holds for this kind of write. */
export function heapText(heap: HeapFigures, growth: Exclude<Growth, 'none'>): string {
  const { liveBytes, limitBytes } = heap;
  const live = `${mebibytes(liveBytes)} of ${mebibytes(limitBytes)} are live`;
  const bound = mebibytes(REFUSAL_SHARES[growth] * limitBytes);
  if (growth === 'reserve') return `${live}, and the reserve ends at ${bound}`;
  const recovered = mebibytes((REFUSAL_SHARES.data - RECOVERY_SHARE) * limitBytes);
  return `${live}, and new data is refused from ${bound} until less than ${recovered} are`;
}

export const LARGER_HEAP =
  'restart the servers one by one with more memory or a higher --max-old-space-size in NODE_OPTIONS';
