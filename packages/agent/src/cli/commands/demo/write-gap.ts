/** A period without an event. */
export interface Gap {
  readonly fromMs: number;
  readonly durationMs: number;
}

/**
 * The longest period between two consecutive events. The later event must be after `sinceMs`.
 *
 * @param instantsMs - the times of the events, in any order.
 * @returns undefined if no event is after `sinceMs`, or if there is only one event.
 */
export function longestGap(instantsMs: readonly number[], sinceMs: number): Gap | undefined {
  const sorted = [...instantsMs].sort((one, other) => one - other);
  let longest: Gap | undefined;
  for (const [position, fromMs] of sorted.entries()) {
    const nextMs = sorted[position + 1];
    if (nextMs === undefined || nextMs <= sinceMs) continue;
    const durationMs = nextMs - fromMs;
    if (longest === undefined || durationMs > longest.durationMs) longest = { fromMs, durationMs };
  }
  return longest;
}
