import type { Difference } from './comparison.js';

/** Deleted keys take memory until their tombstones expire. They may take this many times the quota. */
const DELETED_FACTOR = 8;
const CHURN = 'too much churn at the source';

/** The bytes that a copy takes before a change. */
export interface CopySize {
  readonly liveBytes: number;
  /** Above {@link deletedBytesMaxOf}, it leaves out the keys that exist again, or will after the change. */
  readonly deletedBytes: number;
}

export function deletedBytesMaxOf(bytesMax: number): number {
  return DELETED_FACTOR * bytesMax;
}

/**
 * Says why a copy has no room for a change. The change's own deletions do not count, since they would
 * never expire if it were refused.
 */
export function quotaProblem(
  { liveBytes, deletedBytes }: CopySize,
  { isGrowing, addedBytes }: Pick<Difference, 'isGrowing' | 'addedBytes'>,
  bytesMax: number,
): string | undefined {
  if (!isGrowing) return undefined;
  if (liveBytes + addedBytes > bytesMax) {
    return `the copy would take ${liveBytes + addedBytes} bytes, and the quota is ${bytesMax}`;
  }
  if (deletedBytes <= deletedBytesMaxOf(bytesMax)) return undefined;
  return `${CHURN}: recently deleted keys take ${deletedBytes} bytes, and may take ${DELETED_FACTOR} times the quota of ${bytesMax}`;
}

/** Whether the reason of a stopped copy is its deleted keys. */
export function isChurn(reason: string): boolean {
  return reason.startsWith(CHURN);
}
