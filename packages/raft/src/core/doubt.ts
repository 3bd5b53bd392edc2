import { quorumContactAtMs } from './lease.js';
import type { RaftState } from './raft-state.js';
import type { LeaderRole } from './roles.js';

/*
 * A leader whose timeouts have backed off keeps its role for longer than its followers may wait, so it
 * can outlast the election of its successor. It is *in doubt* from the instant at which the configured
 * timeout would have made it step down. Commits and reads ask a quorum, so they stay safe. Everything
 * else that relies on leadership must treat a leader in doubt as one that has stepped down.
 *
 * Source: Extension (not in the Raft dissertation).
 */

/** @param nowMs - may lie after the last step, as in the first turn after a pause of the process. */
export function isInDoubt(state: RaftState, nowMs: number): boolean {
  const { role, backoff } = state;
  if (role.type !== 'leader') return false;
  return role.doubtSinceMs !== undefined || (backoff.isRaised && isUnheard(state, role, nowMs));
}

/**
 * Call before each input, so that no answer can end a doubt that users have seen before they are
 * notified of it.
 */
export function noteDoubt(state: RaftState): void {
  const { role, nowMs, term } = state;
  if (role.type !== 'leader' || role.doubtSinceMs !== undefined || !isInDoubt(state, nowMs)) return;
  role.doubtSinceMs = nowMs;
  state.outbox.notify({ type: 'doubt-changed', isInDoubt: true, term });
}

/** Ends the doubt once a quorum has answered, in time, a round that began in it. */
export function resolveDoubt(state: RaftState, leader: LeaderRole): void {
  if (leader.doubtSinceMs === undefined || isUnheard(state, leader, state.nowMs)) return;
  if (quorumContactAtMs(state, leader) < leader.doubtSinceMs) return;
  leader.doubtSinceMs = undefined;
  state.outbox.notify({ type: 'doubt-changed', isInDoubt: false, term: state.term });
}

function isUnheard(state: RaftState, leader: LeaderRole, nowMs: number): boolean {
  const heardAtMs = Math.max(quorumContactAtMs(state, leader, nowMs), state.quietUntilMs);
  return nowMs - heardAtMs >= state.config.checkQuorumTimeoutMs;
}
