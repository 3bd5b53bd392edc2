import { quorumContactAtMs } from './lease.js';
import { quorumValue } from './quorum.js';
import type { RaftState } from './raft-state.js';
import type { LeaderRole } from './roles.js';

/*
 * A leader whose timeouts have backed off keeps its role for longer than its followers may wait, so it
 * can outlast the election of its successor. Commits and reads ask a quorum, so they stay safe. For all
 * else that relies on leadership, there are two states beyond the configured timeout:
 *
 * - The quorum is *late* if it has answered no round that began within that time. The leader must ask
 *   it before it answers from memory.
 * - The leader is also *in doubt* if no answers of a quorum have arrived within that time, not even late
 *   ones. No doubt lasts: an answer ends it, or the leader steps down.
 *
 * The functions that take `nowMs` accept a time after the last step, as in the first turn after a pause
 * of the process.
 *
 * Source: Extension (not in the Raft dissertation).
 */

export function isInDoubt(state: RaftState, nowMs: number): boolean {
  const { role, backoff } = state;
  if (role.type !== 'leader') return false;
  if (role.doubtSinceMs !== undefined) return true;
  return backoff.isRaised && nowMs >= doubtDeadlineMs(state, role, nowMs);
}

/** Also judged without a backoff: after a pause, waiting reads can come before the tick that ends the leadership. */
export function isQuorumLate(state: RaftState, nowMs: number): boolean {
  const { role, config } = state;
  if (role.type !== 'leader') return false;
  if (role.doubtSinceMs !== undefined) return true;
  const contactAtMs = Math.max(quorumContactAtMs(state, role, nowMs), state.quietUntilMs);
  return nowMs >= contactAtMs + config.checkQuorumTimeoutMs;
}

/**
 * The sum of this server's doubts since its start. Each counts from the instant at which the timeout
 * passed, since a paused process notices it only later.
 */
export function timeInDoubtMs(state: RaftState, nowMs: number): number {
  const { role, pastDoubtMs } = state;
  if (role.type !== 'leader' || !isInDoubt(state, nowMs)) return pastDoubtMs;
  return pastDoubtMs + (nowMs - (role.doubtSinceMs ?? doubtDeadlineMs(state, role, nowMs)));
}

/**
 * Call before each input, so that no answer can end a doubt that users have seen before they are
 * notified of it.
 */
export function noteDoubt(state: RaftState): void {
  const { role, nowMs, term } = state;
  if (role.type !== 'leader' || role.doubtSinceMs !== undefined || !isInDoubt(state, nowMs)) return;
  state.pastDoubtMs = timeInDoubtMs(state, nowMs);
  role.doubtSinceMs = nowMs;
  state.outbox.notify({ type: 'doubt-changed', isInDoubt: true, term });
}

/** Ends the doubt once a quorum has answered a round that began in it, however late. */
export function resolveDoubt(state: RaftState, leader: LeaderRole): void {
  const { nowMs, term } = state;
  if (leader.doubtSinceMs === undefined || nowMs >= doubtDeadlineMs(state, leader, nowMs)) return;
  if (quorumContactAtMs(state, leader) < leader.doubtSinceMs) return;
  state.pastDoubtMs = timeInDoubtMs(state, nowMs);
  leader.doubtSinceMs = undefined;
  state.outbox.notify({ type: 'doubt-changed', isInDoubt: false, term });
}

/** The instant at which the quorum has been silent for the configured timeout. */
function doubtDeadlineMs(state: RaftState, leader: LeaderRole, nowMs: number): number {
  const heardAtMs = quorumValue(state.configuration, (id) =>
    id === state.id ? nowMs : (leader.progress.get(id)?.heardAtMs ?? 0),
  );
  return Math.max(heardAtMs, state.quietUntilMs) + state.config.checkQuorumTimeoutMs;
}
