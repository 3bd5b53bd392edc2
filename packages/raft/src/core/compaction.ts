import type { Progress } from './progress.js';
import type { RaftState } from './raft-state.js';
import type { LeaderRole } from './roles.js';
import { isHeard } from './step-down.js';

/** The share of `logBytesMax` that stays in the log after a snapshot. */
const TRAILING_SHARE = 1 / 8;

/**
 * Drops the entries that the snapshot of `snapshotIndex` covers, but keeps the last
 * `trailingEntries` of them, so that a slightly slow follower needs no snapshot. A leader also keeps
 * the entries that advancing followers still need, up to `laggingBytesMax` and `laggingEntriesMax`.
 * `logBytesMax` lowers both.
 *
 * Source: dissertation, section 5.1.
 */
export function compact(state: RaftState, snapshotIndex: number): void {
  const { config, role, log } = state;
  const followers = role.type === 'leader' ? [...role.progress.values()] : [];
  const served = followers.filter((progress) => isWaitedFor(state, progress));
  const lowest = Math.max(
    snapshotIndex - config.laggingEntriesMax,
    state.appliedSizes.indexWithin(laggingBytesOf(state)),
  );
  const wanted = Math.max(lowest, Math.min(...served.map(neededAfter)));
  const throughIndex = Math.min(trailingAfter(state, snapshotIndex), wanted);
  if (throughIndex <= log.baseIndex) return;
  for (const progress of followers) {
    if (neededAfter(progress) >= throughIndex) continue;
    if (progress.state === 'snapshot' && progress.snapshotIndex >= throughIndex) {
      progress.catchUpIndex = progress.snapshotIndex;
      continue;
    }
    const isCutOff = served.includes(progress) && neededAfter(progress) >= log.baseIndex;
    progress.catchUpIndex = undefined;
    if (isCutOff) noteLeftBehind(state, progress);
  }
  log.compactThrough(throughIndex);
  state.appliedSizes.compactThrough(throughIndex);
  state.configurations.compactThrough(throughIndex);
  state.outbox.emit({ type: 'compact', throughIndex });
}

/** The entries after this index stay for any follower. Those of unknown size count as too large. */
function trailingAfter({ config, appliedSizes }: RaftState, snapshotIndex: number): number {
  const { trailingEntries, logBytesMax = 0 } = config;
  const byCount = snapshotIndex - trailingEntries;
  if (logBytesMax === 0) return byCount;
  const byBytes = appliedSizes.indexWithin(logBytesMax * TRAILING_SHARE);
  return Math.min(snapshotIndex, Math.max(byCount, byBytes, appliedSizes.startIndex));
}

/** A large snapshot travels long, and its receiver needs all that is written meanwhile. */
function laggingBytesOf({ config, snapshot }: RaftState): number {
  const { laggingBytesMax = Number.POSITIVE_INFINITY, logBytesMax = 0 } = config;
  if (logBytesMax === 0) return laggingBytesMax;
  return Math.min(laggingBytesMax, Math.max(logBytesMax, 2 * (snapshot?.sizeBytes ?? 0)));
}

/** Ends the catch-up of the followers that have come close to the commit index. */
export function noteCaughtUp(state: RaftState, leader: LeaderRole): void {
  const closeIndex = state.commitIndex - state.config.catchUpLagEntriesMax;
  for (const progress of leader.progress.values()) {
    if (progress.matchIndex >= state.log.lastIndex) progress.advancedAtMs = state.nowMs;
    if (progress.state !== 'replicate' || progress.matchIndex < closeIndex) continue;
    if (progress.matchIndex < state.log.baseIndex) continue;
    progress.catchUpIndex = undefined;
    if (!progress.isLeftBehind) continue;
    progress.isLeftBehind = false;
    state.outbox.notify({ type: 'peer-caught-up', peer: progress.id });
  }
}

/**
 * True while the log is kept for a follower. One that catches up from a snapshot may be silent for
 * longer than others, since loading the snapshot can block its process.
 */
function isWaitedFor(state: RaftState, progress: Progress): boolean {
  if (!isAdvancing(state, progress)) return false;
  if (isHeard(state, progress)) return true;
  const silentMs = state.nowMs - progress.contactAtMs;
  return progress.catchUpIndex !== undefined && silentMs < state.config.snapshotTimeoutMs;
}

/**
 * Answers to heartbeats are no progress. A snapshot counts while it travels or loads, since it fails
 * when either stalls for `snapshotTimeoutMs`. So does one retry, because connections break.
 */
function isAdvancing(state: RaftState, progress: Progress): boolean {
  const { failedSnapshotCount, advancedAtMs } = progress;
  if (failedSnapshotCount > 1) return false;
  if (progress.state === 'snapshot') return true;
  const sinceMs = failedSnapshotCount === 0 ? advancedAtMs : progress.snapshotRetryAtMs;
  return state.nowMs - sinceMs < state.config.snapshotTimeoutMs;
}

/** The follower needs the entries after this index. */
function neededAfter(progress: Progress): number {
  return Math.max(progress.matchIndex, progress.catchUpIndex ?? 0);
}

function noteLeftBehind(state: RaftState, progress: Progress): void {
  if (progress.isLeftBehind) return;
  progress.isLeftBehind = true;
  state.outbox.notify({ type: 'peer-left-behind', peer: progress.id });
}
