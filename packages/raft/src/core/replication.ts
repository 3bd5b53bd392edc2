import { type Entry, entryBytes } from './entry.js';
import type { Progress } from './progress.js';
import type { RaftState } from './raft-state.js';
import type { LeaderRole } from './roles.js';
import { offerSnapshot } from './snapshot-offers.js';

/** Sends every follower the entries that it lacks, as far as its window allows. */
export function replicate(state: RaftState, leader: LeaderRole): void {
  for (const progress of leader.progress.values()) {
    while (!progress.isPaused(state.config)) {
      if (progress.state === 'replicate' && progress.nextIndex > state.log.lastIndex) break;
      if (!sendNext(state, leader, progress)) break;
    }
  }
}

/**
 * Sends the follower its next append. If the entries are not in memory, it starts loading them from
 * disk instead, or offers a snapshot if they are compacted.
 * @returns whether an append was sent.
 */
function sendNext(state: RaftState, leader: LeaderRole, progress: Progress): boolean {
  if (
    state.log.termAt(progress.nextIndex - 1) === undefined ||
    beginsWithSnapshot(state, progress)
  ) {
    offerSnapshot(state, leader, progress);
    return false;
  }
  const range = {
    fromIndex: progress.nextIndex,
    toIndex: state.log.lastIndex,
    maxBytes: state.config.messageBytesMax,
  };
  // The first probe may still be on its way, and copies of its entries would queue up on a thin link.
  const isRepeated = progress.state === 'probe' && progress.hasProbeCarriedEntries;
  if (isRepeated || range.fromIndex > range.toIndex)
    return sendAppend(state, { leader, progress, entries: [] });
  const entries = state.log.slice(range);
  if (entries !== undefined) return sendAppend(state, { leader, progress, entries });
  const requestId = state.nextLoadId();
  progress.loadId = requestId;
  state.loads.set(requestId, {
    type: 'replicate',
    peer: progress.id,
    session: progress.session,
    fromIndex: range.fromIndex,
    toIndex: range.toIndex,
  });
  state.outbox.emit({ type: 'load', requestId, ...range });
  return false;
}

/** The log serves as well if snapshots keep failing. */
function beginsWithSnapshot({ snapshot, config }: RaftState, progress: Progress): boolean {
  if (progress.nextIndex > 1 || snapshot === undefined || progress.failedSnapshotCount > 1)
    return false;
  return snapshot.index > (config.firstReplayEntriesMax ?? Number.POSITIVE_INFINITY);
}

/**
 * Sends entries that start at the follower's next index.
 *
 * @returns false if nothing was sent, because the entry before them is compacted and its term is
 * unknown.
 */
export function sendAppend(
  state: RaftState,
  append: { leader: LeaderRole; progress: Progress; entries: readonly Entry[] },
): boolean {
  const { leader, progress, entries } = append;
  const previousIndex = progress.nextIndex - 1;
  const previousTerm = state.log.termAt(previousIndex);
  if (previousTerm === undefined) return false;
  const lastIndex = previousIndex + entries.length;
  state.outbox.sendNow({
    type: 'append-request',
    from: state.id,
    to: progress.id,
    term: state.term,
    session: progress.session,
    round: leader.rounds.current,
    previousIndex,
    previousTerm,
    commitIndex: state.commitIndex,
    entries,
  });
  if (progress.state === 'probe') {
    progress.isProbeSent = true;
    progress.hasProbeCarriedEntries ||= entries.length > 0;
    return true;
  }
  progress.sentCommitIndex = Math.max(
    progress.sentCommitIndex,
    Math.min(state.commitIndex, lastIndex),
  );
  if (entries.length > 0) {
    let bytes = 0;
    for (const entry of entries) bytes += entryBytes(entry);
    progress.inflight.add(lastIndex, bytes);
    progress.nextIndex = lastIndex + 1;
  }
  return true;
}
