import {
  planVotes,
  type VoteStep,
} from '../../src/features/operations/autopilot/server/vote-rule.js';
import type { Candidate } from '../../src/features/operations/autopilot/server/voter-choice.js';

/** The group after a step of autopilot. */
export function afterStep(servers: readonly Candidate[], step: VoteStep): readonly Candidate[] {
  if (step.type === 'none') return servers;
  return servers.map((server) => {
    if (step.type === 'transfer') return { ...server, isLeader: server.id === step.to };
    if (step.promoted.includes(server.id)) return { ...server, isVoter: true };
    if (!step.demoted.includes(server.id)) return server;
    return { ...server, isVoter: false, isFit: server.isFit && server.isHealthy };
  });
}

/** The groups that autopilot passes through, from the given one to the one that it leaves alone. */
export function groupsUntilRest(
  first: readonly Candidate[],
  countMin: number,
): (readonly Candidate[])[] {
  const groups = [first];
  for (let group = first; groups.length <= 8; groups.push(group)) {
    const step = planVotes(group, { countMin, isSettled: true });
    if (step.type === 'none') return groups;
    group = afterStep(group, step);
  }
  throw new Error('autopilot does not come to rest');
}
