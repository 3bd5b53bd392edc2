import type { Call } from '../call.js';
import type { Violation } from '../workload.js';

/** The promises of docs/guides/rollouts.md that the campaign checks, under the numbers of its rules. */
export const PROMISES = {
  1: 'rollouts, rule 1: no change is visible before its wave opens',
  2: 'rollouts, rule 2: all changes appear and disappear together',
  3: 'rollouts, rule 3: a datacenter rolls back when, and only when, its health worsens',
  4: 'rollouts, rule 4: a new critical check delays for 10 s, and maintenance does nothing',
  5: 'rollouts, rule 5: a rollout ends, and then all datacenters have its result',
  6: 'rollouts, rule 6: both sides give up after 10 s without contact',
  7: 'rollouts, rule 7: a wave opens only after a whole healthy hold time',
  8: 'rollouts, rule 8: every datacenter of an open wave is watched, or listed as not watched',
  9: 'rollouts, rule 9: other writes of its items are refused at once, and no others',
  11: 'rollouts, rule 11: abort works from any datacenter',
  12: 'rollouts, rule 12: starting and steering need the rights',
  13: 'rollouts, rule 13: tokens cannot be rolled out, and a revocation never waits',
  14: 'rollouts, rule 14: indexes never fall, and the final write wakes no reader',
  effect: "rollouts: an acknowledged write of a rollout's item takes effect",
  denial: 'rollouts: a denial never waits',
  link: 'rollouts: a token keeps a policy whose deletion was rolled back',
  restore: 'rollouts: a restored datacenter rolls back the rollouts in its backup',
} as const;

export type Rule = keyof typeof PROMISES;

export function broken(rule: Rule, detail: string, ...calls: (Call | undefined)[]): Violation {
  return { promise: PROMISES[rule], detail, calls: calls.filter((call) => call !== undefined) };
}
