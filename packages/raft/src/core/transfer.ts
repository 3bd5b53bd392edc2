import type { TransferFailure } from './effect.js';
import { isIncomingVoter } from './membership.js';
import type { RaftState } from './raft-state.js';
import type { LeaderRole } from './roles.js';
import { bestSuccessor, isInContact, sendTimeoutNow } from './step-down.js';

/** Tells the caller that a transfer failed. */
export function failTransfer(state: RaftState, id: number, reason: TransferFailure): void {
  state.outbox.emit({ type: 'transfer-outcome', id, outcome: { type: 'failed', reason } });
}

/**
 * Begins to hand leadership over: the leader accepts no new proposals, brings the target up to date
 * and then tells it to campaign. The request fails at once if another transfer is running, or if
 * the target is not another voter that is reachable and nearly up to date.
 *
 * Source: dissertation, section 3.10.
 */
export function startTransfer(
  state: RaftState,
  leader: LeaderRole,
  request: { id: number; to: string | undefined },
): void {
  if (leader.transfer !== undefined) {
    failTransfer(state, request.id, 'transfer-in-progress');
    return;
  }
  const target = request.to ?? bestSuccessor(state, leader)?.id;
  if (target === undefined) {
    failTransfer(state, request.id, 'no-target');
    return;
  }
  if (target === state.id) {
    failTransfer(state, request.id, 'target-is-self');
    return;
  }
  const progress = leader.progress.get(target);
  if (progress === undefined || !isIncomingVoter(state.configuration, target)) {
    failTransfer(state, request.id, 'target-not-voter');
    return;
  }
  const lag = state.log.lastIndex - progress.matchIndex;
  const isFarBehind = lag > state.config.catchUpLagEntriesMax || progress.state === 'snapshot';
  if (isFarBehind || !isInContact(state, progress)) {
    failTransfer(state, request.id, 'target-unreachable');
    return;
  }
  leader.transfer = {
    id: request.id,
    target,
    deadlineMs: state.nowMs + state.backoff.apply(state.config.transferTimeoutMs),
    isNotified: false,
  };
  pursueTransfer(state, leader);
}

/**
 * Tells the target of a leadership transfer to campaign once it holds every entry, and repeats that
 * with every heartbeat round.
 */
export function pursueTransfer(state: RaftState, leader: LeaderRole): void {
  const transfer = leader.transfer;
  if (transfer === undefined) return;
  const progress = leader.progress.get(transfer.target);
  if (progress === undefined || !isIncomingVoter(state.configuration, transfer.target)) {
    leader.transfer = undefined;
    failTransfer(state, transfer.id, 'target-not-voter');
    return;
  }
  if (progress.matchIndex < state.log.lastIndex) return;
  transfer.isNotified = true;
  leader.hasInvitedSuccessor = true;
  sendTimeoutNow(state, transfer.target);
}

/** Gives up a leadership transfer that takes too long; the leader then accepts proposals again. */
export function expireTransfer(state: RaftState, leader: LeaderRole): void {
  const transfer = leader.transfer;
  if (transfer === undefined || transfer.deadlineMs > state.nowMs) return;
  leader.transfer = undefined;
  failTransfer(state, transfer.id, 'timed-out');
}
