import type { RaftInput } from './input.js';
import { allVoters } from './membership.js';
import type { Progress } from './progress.js';
import type { RaftState } from './raft-state.js';
import type { LeaderRole } from './roles.js';

/*
 * A quiet group has a heartbeat only every `quietIntervalMs`. All its timeouts count from
 * `quietUntilMs`, when the next heartbeat is due, and waking moves that instant to the present. Only
 * timers change: commits, reads and leases rest on answered rounds, as in a group that is awake.
 *
 * Source: Extension, after the hibernating regions of TiKV.
 */

/** No read has this id, so the answer has no effect. */
const wakeReadId = 0;

/** Wakes this server for every input that an idle group would not have. */
export function noteInput(state: RaftState, input: RaftInput): void {
  const type = input.type === 'message' ? input.message.type : input.type;
  if (type === 'tick' || type === 'persisted' || type === 'configure') return;
  if (type === 'heartbeat' || type === 'heartbeat-response') return;
  // Its sender is awake, or the answer wakes it.
  if (type === 'append-request' && state.role.type !== 'leader') endQuiet(state);
  wake(state);
}

/** Restores the usual timers. A follower wakes all voters, since its leader may be dead. */
function wake(state: RaftState): void {
  state.activeAtMs = state.nowMs;
  if (!state.isQuiet) return;
  endQuiet(state);
  if (state.role.type === 'leader') return;
  for (const { id } of allVoters(state.configuration)) {
    if (id === state.id) continue;
    state.outbox.sendAfter(state.outbox.hardStatePosition, {
      type: 'read-index-request',
      from: state.id,
      to: id,
      term: state.term,
      readId: wakeReadId,
    });
  }
}

export function endQuiet(state: RaftState): void {
  if (!state.isQuiet) return;
  const { nowMs, role } = state;
  setQuiet(state, false);
  state.quietUntilMs = Math.min(state.quietUntilMs, nowMs);
  state.electionDeadlineMs = Math.min(state.electionDeadlineMs, nowMs + state.electionTimeoutMs);
  if (role.type === 'leader') role.heartbeatDueAtMs = Math.min(role.heartbeatDueAtMs, nowMs);
}

function setQuiet(state: RaftState, isQuiet: boolean): void {
  if (state.isQuiet === isQuiet) return;
  state.isQuiet = isQuiet;
  state.outbox.notify({ type: 'quiet-changed', isQuiet });
}

/** Whether this server agrees to be quiet. */
export function isIdle({ config, nowMs, activeAtMs, appliedIndex, log }: RaftState): boolean {
  const { quietIntervalMs = 0 } = config;
  return (
    quietIntervalMs > 0 && nowMs - activeAtMs >= quietIntervalMs && appliedIndex === log.lastIndex
  );
}

/** On a follower: takes over the pause that its leader's heartbeat announces, unless it has work. */
export function followPause(state: RaftState, pauseMs: number | undefined): void {
  if (pauseMs === undefined || !isIdle(state)) {
    endQuiet(state);
    return;
  }
  setQuiet(state, true);
  state.quietUntilMs = state.nowMs + pauseMs;
  state.electionDeadlineMs = state.quietUntilMs + state.electionTimeoutMs;
}

/** On a leader: decides whether its next round of heartbeats announces a pause. */
export function chooseQuiet(state: RaftState, leader: LeaderRole): void {
  if (!isIdle(state)) {
    endQuiet(state);
    return;
  }
  const hasAnswered = (progress: Progress): boolean =>
    state.isQuiet
      ? progress.answeredRound === leader.rounds.current
      : state.nowMs - progress.contactAtMs <= answerTimeoutMs(state);
  const agrees = (progress: Progress): boolean =>
    progress.isIdle && progress.matchIndex === state.log.lastIndex && hasAnswered(progress);
  if (leader.transfer === undefined && [...leader.progress.values()].every(agrees))
    setQuiet(state, true);
  else if (state.isQuiet) wake(state);
}

/** On a quiet leader: begins the announced pause once all followers have agreed to it. */
export function awaitAgreement(state: RaftState, leader: LeaderRole): void {
  const { rounds } = leader;
  const followers = [...leader.progress.values()];
  const startedAtMs = rounds.startedAtMs(rounds.current) ?? state.nowMs;
  if (!followers.every((progress) => progress.isIdle)) wake(state);
  else if (followers.every(({ answeredRound }) => answeredRound === rounds.current)) {
    state.quietUntilMs = startedAtMs + (state.config.quietIntervalMs ?? 0);
    leader.heartbeatDueAtMs = state.quietUntilMs;
  } else leader.heartbeatDueAtMs = startedAtMs + answerTimeoutMs(state);
}

/** A follower that has missed a quiet round gets another heartbeat before it may campaign. */
function answerTimeoutMs({ config }: RaftState): number {
  return config.electionTimeoutMinMs / 2;
}
