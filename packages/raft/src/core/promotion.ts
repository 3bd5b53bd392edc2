import { isMembershipSettled } from './commit.js';
import { appendConfiguration } from './leader-log.js';
import { planMembership } from './membership-plan.js';
import type { Progress } from './progress.js';
import type { RaftState } from './raft-state.js';
import type { LeaderRole } from './roles.js';
import { isInContact } from './step-down.js';

/**
 * Promotes the first learner that is marked for promotion and has caught up, unless another
 * membership change or a leadership transfer is under way. A learner has caught up when it copies
 * the entries of one round in less than an election timeout: as a voter it will not delay commits
 * for long.
 *
 * Source: dissertation, section 4.2.1.
 */
export function promoteLearners(state: RaftState, leader: LeaderRole): void {
  for (const learner of state.configuration.learners) {
    if (learner.promotion !== 'automatic') continue;
    const progress = leader.progress.get(learner.id);
    if (progress === undefined || progress.promotion?.hasFailed === true) continue;
    if (!hasCaughtUp(state, progress)) continue;
    if (!isMembershipSettled(state, leader) || leader.transfer !== undefined) continue;
    const plan = planMembership(state.configuration, [{ type: 'promote', id: learner.id }]);
    if (plan.type !== 'planned') continue;
    appendConfiguration(state, leader, plan.configuration);
    return;
  }
}

function hasCaughtUp(state: RaftState, progress: Progress): boolean {
  const { nowMs, log, config } = state;
  progress.promotion ??= {
    count: 1,
    targetIndex: log.lastIndex,
    startedAtMs: nowMs,
    hasFailed: false,
  };
  const rounds = progress.promotion;
  if (progress.state !== 'replicate' || progress.matchIndex < rounds.targetIndex) {
    // A slow round alone does not fail the promotion. Give up only if the learner is out of contact
    // and this round has lasted as long as all permitted rounds together.
    const patienceMs = config.promotionRoundsMax * config.electionTimeoutMaxMs;
    const isSilent = !isInContact(state, progress) && nowMs - rounds.startedAtMs > patienceMs;
    if (isSilent) failPromotion(state, progress);
    return false;
  }
  if (nowMs - rounds.startedAtMs < roundTimeoutMs(state)) return true;
  if (rounds.count >= config.promotionRoundsMax) {
    failPromotion(state, progress);
    return false;
  }
  rounds.count += 1;
  rounds.targetIndex = log.lastIndex;
  rounds.startedAtMs = nowMs;
  return rounds.targetIndex <= progress.matchIndex;
}

/**
 * A round can take two disk writes. Timeouts that back off fit them into the longest election timeout,
 * so a learner whose disk is no slower than the leader's gets its vote.
 */
function roundTimeoutMs({ backoff, config }: RaftState): number {
  if (!backoff.isEnabled) return config.electionTimeoutMinMs;
  return backoff.apply(config.electionTimeoutMaxMs);
}

function failPromotion(state: RaftState, progress: Progress): void {
  const rounds = progress.promotion;
  if (rounds === undefined) return;
  rounds.hasFailed = true;
  const { id: peer } = progress;
  state.outbox.notify({ type: 'promotion-failed', peer, roundCount: rounds.count });
}
