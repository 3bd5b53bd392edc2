import type { GroupView } from '../group-view.js';

/** A busy process pauses for shorter times. */
const SILENT_MS = 3_000;
/** A new leader has heard the places of all servers by then. */
const FIRST_WAIT_MS = 2_000;
const RETURN_WAIT_MS = 10_000;

/**
 * On a leader: the time from which each server may get a vote or the leadership for its place. A server
 * that has been silent waits longer, so one that keeps crashing or blocking gets neither.
 */
export function steadyTimesOf(
  { own, log, servers }: GroupView,
  former: ReadonlyMap<string, number>,
  nowMs: number,
): Map<string, number> {
  const times = new Map<string, number>();
  if (log.leaderId !== own.id) return times;
  for (const [id, { status }] of servers) {
    const isAway = status !== 'alive' || (log.progress.get(id)?.lastContactMs ?? 0) >= SILENT_MS;
    times.set(id, isAway ? nowMs + RETURN_WAIT_MS : (former.get(id) ?? nowMs + FIRST_WAIT_MS));
  }
  return times;
}
