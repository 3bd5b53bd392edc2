import { noteApplied } from '../apply.js';
import { commitTo } from '../commit.js';
import { compact } from '../compaction.js';
import { contradictsCommit, noteDivergence } from '../divergence.js';
import type { SnapshotMetadata } from '../entry.js';
import type {
  SnapshotInstalledInput,
  SnapshotProgressInput,
  SnapshotReceivedInput,
  SnapshotReceiveFailedInput,
  SnapshotSentInput,
  SnapshotTakenInput,
} from '../input.js';
import type { SnapshotOffer, SnapshotResponse } from '../message.js';
import type { RaftState } from '../raft-state.js';
import { releaseConfirmedReads } from '../reads.js';
import type { IncomingSnapshot } from '../roles.js';
import {
  abandonIncoming,
  answerOffer,
  type OfferOrigin,
  resetToSnapshot,
} from '../snapshot-install.js';
import { abandonSnapshot, notifyState } from '../snapshot-offers.js';
import { followLeader } from './follow-leader.js';
import { findContact, noteContact } from './leader-contact.js';
import { noteMatch } from './on-append-response.js';

/**
 * Handles a leader's offer of a snapshot. This server starts receiving it, unless it has the
 * snapshot's entries already, the leader's term is over, or another snapshot is being installed.
 * Source: dissertation, section 5.1.
 */
export function onSnapshotOffer(state: RaftState, offer: SnapshotOffer): void {
  if (!followLeader(state, offer)) {
    answerOffer(state, offer, { isInstalled: false, index: 0 });
    return;
  }
  // A snapshot would erase the only copy of the entries that this leader lacks.
  if (state.isDiverged || contradictsCommit(state, offer.snapshot.index, offer.snapshot.term)) {
    noteDivergence(state, offer.from);
    answerOffer(state, offer, { isInstalled: false, index: 0 });
    return;
  }
  if (answerIfKnown(state, offer)) {
    abandonIncoming(state);
    return;
  }
  const current = state.incoming;
  if (current !== undefined && current.stage !== 'receiving') {
    answerOffer(state, offer, { isInstalled: false, index: 0 });
    return;
  }
  abandonIncoming(state);
  const { from, session, term, snapshot } = offer;
  state.incoming = { from, session, term, snapshot, stage: 'receiving' };
  state.outbox.emit({ type: 'receive-snapshot', from, snapshot });
}

/**
 * Answers a snapshot offer with success if this server already has every entry that the snapshot
 * replaces.
 * @returns whether it has answered.
 */
function answerIfKnown(
  state: RaftState,
  offer: OfferOrigin & { readonly snapshot: SnapshotMetadata },
): boolean {
  const { index, term } = offer.snapshot;
  const isHeld = index > state.commitIndex && state.log.termAt(index) === term;
  // This log has the snapshot's last entry, which is committed. So the log matches the leader's up
  // to that entry.
  if (isHeld) {
    state.matchedIndex = Math.max(state.matchedIndex, index);
    commitTo(state, index);
  }
  if (index > state.commitIndex) return false;
  answerOffer(state, offer, { isInstalled: true, index: state.commitIndex });
  return true;
}

function findIncoming(
  state: RaftState,
  about: { from: string; snapshotId: string },
): IncomingSnapshot | undefined {
  const incoming = state.incoming;
  const isSame = incoming?.from === about.from && incoming.snapshot.id === about.snapshotId;
  return isSame && incoming.stage === 'receiving' ? incoming : undefined;
}

/** Handles the arrival of more snapshot bytes, which shows that the leader is alive. */
export function onSnapshotProgress(state: RaftState, input: SnapshotProgressInput): void {
  const incoming = findIncoming(state, input);
  if (incoming === undefined || incoming.term !== state.term) return;
  if (state.leader !== incoming.from) return;
  state.leaderContactAtMs = state.nowMs;
  state.resetElectionTimer();
}

/**
 * Handles a snapshot that has been received completely and is durable. Starts installing it, unless
 * this server has meanwhile got its entries or become the leader.
 */
export function onSnapshotReceived(state: RaftState, input: SnapshotReceivedInput): void {
  const incoming = findIncoming(state, input);
  if (incoming === undefined) return;
  if (answerIfKnown(state, incoming)) state.incoming = undefined;
  else if (state.role.type === 'leader') state.incoming = undefined;
  else resetToSnapshot(state, incoming);
}

export function onSnapshotReceiveFailed(state: RaftState, input: SnapshotReceiveFailedInput): void {
  const incoming = findIncoming(state, input);
  if (incoming === undefined) return;
  state.incoming = undefined;
  answerOffer(state, incoming, { isInstalled: false, index: 0 });
}

/** The state machine has been replaced by the snapshot. */
export function onSnapshotInstalled(state: RaftState, input: SnapshotInstalledInput): void {
  const incoming = state.incoming;
  if (incoming?.stage !== 'restoring' || incoming.snapshot.id !== input.snapshotId) return;
  state.incoming = undefined;
  noteApplied(state, incoming.snapshot.index);
  releaseConfirmedReads(state);
  // Do not answer if the term has changed: the new leader would ignore a response to an earlier
  // term's offer, and will probe this server itself.
  if (incoming.term !== state.term) return;
  answerOffer(state, incoming, { isInstalled: true, index: incoming.snapshot.index });
}

/**
 * Handles a snapshot of this server's own state machine that has become durable: records it and
 * compacts the log. An outdated snapshot is ignored.
 */
export function onSnapshotTaken(state: RaftState, input: SnapshotTakenInput): void {
  const { snapshot } = input;
  if (snapshot.index <= (state.snapshot?.index ?? 0) || snapshot.index > state.appliedIndex) return;
  if (state.log.termAt(snapshot.index) !== snapshot.term) return;
  state.snapshot = snapshot;
  compact(state, snapshot.index);
}

/** Handles the end of sending a snapshot: all bytes were sent, or sending failed. */
export function onSnapshotSent(state: RaftState, input: SnapshotSentInput): void {
  if (state.role.type !== 'leader') return;
  const progress = state.role.progress.get(input.to);
  if (progress?.session !== input.session || progress.state !== 'snapshot') return;
  if (!input.isSent) {
    abandonSnapshot(state, progress);
    return;
  }
  progress.snapshotDeadlineMs = state.nowMs + state.config.snapshotTimeoutMs;
  progress.snapshotSentRound = state.role.rounds.current;
}

/** Handles a follower's response to a snapshot offer. A success counts even if it comes late. */
export function onSnapshotResponse(state: RaftState, response: SnapshotResponse): void {
  const contact = findContact(state, response);
  if (contact === undefined || !noteContact(state, contact, 0)) return;
  const { progress } = contact;
  if (response.isInstalled) noteMatch(state, contact, response.index);
  else if (progress.state === 'snapshot') abandonSnapshot(state, progress);
  // If the follower has installed the snapshot but the leader has compacted its log beyond that
  // snapshot meanwhile, send a newer one at once.
  if (progress.state !== 'snapshot' || response.index < progress.snapshotIndex) return;
  progress.becomeProbe(progress.matchIndex + 1);
  notifyState(state, progress);
}
