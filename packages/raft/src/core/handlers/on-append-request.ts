import { commitTo } from '../commit.js';
import { decodeConfiguration } from '../configuration-codec.js';
import { contradictsCommit, noteDivergence } from '../divergence.js';
import type { Entry } from '../entry.js';
import { adoptConfiguration, notifyConfiguration } from '../leader-log.js';
import type { Configuration } from '../membership.js';
import type { AppendRequest, AppendResponse } from '../message.js';
import type { RaftState } from '../raft-state.js';
import { followLeader } from './follow-leader.js';

/**
 * Handles an append from a leader. Its entries are added to this server's log if the log holds
 * their predecessor. Otherwise, or if the leader's term is over, the append is refused.
 *
 * Source: dissertation, section 3.5.
 */
export function onAppendRequest(state: RaftState, request: AppendRequest): void {
  if (!followLeader(state, request)) {
    refuse(state, request, { hintIndex: 0, hintTerm: 0 });
    return;
  }
  if (isMalformed(request)) {
    state.outbox.notify({ type: 'message-rejected', from: request.from, reason: 'malformed' });
    return;
  }
  if (isOfOtherHistory(state, request)) {
    noteDivergence(state, request.from);
    return;
  }
  if (request.previousIndex < state.commitIndex) acceptBehindCommit(state, request);
  else if (state.log.termAt(request.previousIndex) !== request.previousTerm)
    refuseMismatch(state, request);
  else accept(state, request, request.entries);
  state.filling.noteAppend(request, state.isOnlyVoter);
}

/** Looks for entries that no correct leader sends: gaps, falling terms, unreadable configurations. */
function isMalformed(request: AppendRequest): boolean {
  let index = request.previousIndex;
  let term = request.previousTerm;
  for (const entry of request.entries) {
    index += 1;
    if (entry.index !== index || entry.term < term || entry.term > request.term) return true;
    term = entry.term;
    if (entry.kind === 'configuration' && decodeConfiguration(entry.data) === undefined)
      return true;
  }
  return false;
}

function isOfOtherHistory(state: RaftState, request: AppendRequest): boolean {
  const { previousIndex, previousTerm, entries } = request;
  if (previousIndex >= state.commitIndex) return false;
  return (
    contradictsCommit(state, previousIndex, previousTerm) ||
    entries.some(({ index, term }) => contradictsCommit(state, index, term))
  );
}

/**
 * Handles an append that starts below this server's commit index. It skips the entries that are
 * already committed here: they must equal the leader's, whether they are still in the log or
 * compacted.
 */
function acceptBehindCommit(state: RaftState, request: AppendRequest): void {
  const skipped = state.commitIndex - request.previousIndex;
  accept(state, request, request.entries.slice(skipped), state.commitIndex);
}

/**
 * Appends those of `entries` that the log does not hold yet, replacing conflicting entries. Then
 * advances the commit index and acknowledges the request. The leader's log and this one agree up to
 * `agreedIndex`, the index just before the first of `entries`.
 */
function accept(
  state: RaftState,
  request: AppendRequest,
  entries: readonly Entry[],
  agreedIndex: number = request.previousIndex,
): void {
  const lastIndex = agreedIndex + entries.length;
  const firstNew = countKnown(state, entries);
  if (firstNew < entries.length) {
    takeOver(state, entries.slice(firstNew), agreedIndex + firstNew + 1);
  }
  state.matchedIndex = Math.max(state.matchedIndex, lastIndex);
  commitTo(state, Math.min(request.commitIndex, lastIndex));
  // The news of a commit can overtake its entries, and no further message may come for a while.
  commitTo(state, Math.min(state.toldCommitIndex, lastIndex));
  for (const { index } of state.confirmedReads) commitTo(state, Math.min(index, lastIndex));
  acknowledge(state, request, lastIndex);
}

/**
 * Counts how many of `entries` the log already holds. The log must not be truncated at such an
 * entry: the request may be an old one, and the log may hold valid later entries.
 */
function countKnown(state: RaftState, entries: readonly Entry[]): number {
  let count = 0;
  for (const entry of entries) {
    if (state.log.termAt(entry.index) !== entry.term) break;
    count += 1;
  }
  return count;
}

/** Replaces everything in the log from `fromIndex` on. */
function takeOver(state: RaftState, entries: readonly Entry[], fromIndex: number): void {
  if (fromIndex <= state.log.lastIndex) {
    state.log.truncateFrom(fromIndex);
    if (state.configurations.rollbackFrom(fromIndex)) notifyConfiguration(state);
  }
  state.log.append(entries);
  state.outbox.noteEntriesChanged();
  for (const entry of entries) {
    if (entry.kind !== 'configuration') continue;
    const configuration: Configuration | undefined = decodeConfiguration(entry.data);
    if (configuration !== undefined) {
      adoptConfiguration(state, { index: entry.index, configuration });
    }
  }
}

/** Acknowledges the log up to `index`, once it is durable. */
function acknowledge(state: RaftState, request: AppendRequest, index: number): void {
  const { outbox, log } = state;
  const isOnDisk = index <= log.durableIndex;
  outbox.sendAfter(isOnDisk ? outbox.hardStatePosition : outbox.position, {
    ...answerTo(state, request),
    isAccepted: true,
    index,
    hintIndex: 0,
    hintTerm: 0,
  });
}

/**
 * Refuses entries whose predecessor is not in the log. The hint lets the leader find the point
 * where the logs agree in one step per term.
 */
function refuseMismatch(state: RaftState, request: AppendRequest): void {
  const incoming = state.incoming;
  // Send no refusal while a snapshot from this leader is being received: the response to the
  // snapshot will tell the leader where the logs agree.
  if (incoming?.from === request.from && incoming.term === request.term) return;
  const hintIndex = state.log.highestIndexOfTermAtMost(
    Math.min(request.previousIndex, state.log.lastIndex),
    request.previousTerm,
  );
  refuse(state, request, { hintIndex, hintTerm: state.log.termAt(hintIndex) ?? 0 });
}

function refuse(
  state: RaftState,
  request: AppendRequest,
  hint: { hintIndex: number; hintTerm: number },
): void {
  state.outbox.sendAfter(state.outbox.hardStatePosition, {
    ...answerTo(state, request),
    isAccepted: false,
    index: request.previousIndex,
    ...hint,
  });
}

/** The fields that all answers to a request share. */
function answerTo(
  { id, term }: RaftState,
  { from, session, round }: AppendRequest,
): Pick<AppendResponse, 'type' | 'from' | 'to' | 'term' | 'session' | 'round'> {
  return { type: 'append-response', from: id, to: from, term, session, round };
}
