import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { afterStep, groupsUntilRest } from '../../../../../test/support/vote-model.js';
import { planVotes } from './vote-rule.js';
import type { Candidate } from './voter-choice.js';

const RUNS = { numRuns: 2000 };
const countMins = fc.constantFrom(0, 3, 4, 5);

const votersOf = (group: readonly Candidate[]): Candidate[] => group.filter((one) => one.isVoter);
const healthyOf = (group: readonly Candidate[]): Candidate[] =>
  group.filter((one) => one.isHealthy);
const hasQuorum = (group: readonly Candidate[]): boolean =>
  healthyOf(votersOf(group)).length * 2 > votersOf(group).length;
const zonesOf = (group: readonly Candidate[]): number => new Set(group.map((one) => one.zone)).size;

/** Groups with a leader and a quorum. A server in between is a disturbed voter or a new standby. */
function groups(
  zones: string[],
  versions: string[],
  states = ['well', 'well', 'between', 'failed'],
): fc.Arbitrary<Candidate[]> {
  const server = fc.record({
    zone: fc.constantFrom(...zones),
    version: fc.constantFrom(...versions),
    isVoter: fc.boolean(),
    state: fc.constantFrom(...states),
  });
  return fc
    .array(server, { minLength: 1, maxLength: 12, size: 'max' })
    .map((servers) =>
      servers.map(({ state, ...one }, at): Candidate => {
        const isLeader = at === 0;
        const isVoter = isLeader || one.isVoter;
        const isWell = isLeader || state === 'well';
        const isHealthy = isWell || (state === 'between' && !isVoter);
        const isFit = isWell || (state === 'between' && isVoter);
        return { ...one, id: `s${at}`, isLeader, isVoter, isHealthy, isFit };
      }),
    )
    .filter(hasQuorum);
}

const anyGroups = fc.oneof(
  groups(['', 'a', 'b', 'c', 'd', 'e'], ['', '1', '2', '3']),
  groups(['a', 'b', 'c'], ['1', '2']),
  groups([''], ['1', '2']),
);

test('a step keeps the quorum, the vote of the leader and the smallest number of voters', async () => {
  await fc.assert(
    fc.property(anyGroups, countMins, fc.boolean(), (before, countMin, isSettled) => {
      const after = afterStep(before, planVotes(before, { countMin, isSettled }));
      const promoted = after.filter((one, at) => one.isVoter && !before[at]?.isVoter);
      expect(hasQuorum(after)).toBe(true);
      expect(after.filter((one) => one.isLeader)).toMatchObject([
        { isVoter: true, isHealthy: true },
      ]);
      expect(promoted.every((one) => one.isFit && one.isHealthy)).toBe(true);
      expect(votersOf(after).length).toBeGreaterThanOrEqual(
        Math.min(countMin, votersOf(before).length),
      );
    }),
    RUNS,
  );
});

test('a group that survives a failure still does after a step', async () => {
  const survives = (group: readonly Candidate[]): boolean =>
    (healthyOf(votersOf(group)).length - 1) * 2 > votersOf(group).length;
  await fc.assert(
    fc.property(anyGroups.filter(survives), countMins, (before, countMin) => {
      expect(groupsUntilRest(before, countMin).every(survives)).toBe(true);
    }),
    RUNS,
  );
});

test('autopilot comes to rest in a few steps, and never returns to a former group', async () => {
  await fc.assert(
    fc.property(anyGroups, countMins, (first, countMin) => {
      const passed = groupsUntilRest(first, countMin).map((group) => JSON.stringify(group));
      expect(new Set(passed).size).toBe(passed.length);
    }),
    RUNS,
  );
});

test('at rest, another leader or order of the servers moves no vote', async () => {
  await fc.assert(
    fc.property(anyGroups, countMins, fc.nat(), (first, countMin, pick) => {
      const rest = groupsUntilRest(first, countMin).at(-1) ?? [];
      const able = healthyOf(votersOf(rest));
      const to = able[pick % able.length]?.id ?? '';
      const led = [...afterStep(rest, { type: 'transfer', to })].reverse();
      expect(planVotes(led, { countMin, isSettled: true })).toEqual({ type: 'none' });
    }),
    RUNS,
  );
});

test('at rest, every zone with a healthy server votes, and three healthy servers do', async () => {
  await fc.assert(
    fc.property(groups(['a', 'b', 'c'], [''], ['well', 'well', 'failed']), (first) => {
      const voters = votersOf(groupsUntilRest(first, 3).at(-1) ?? []);
      expect(voters.length).toBeLessThanOrEqual(3);
      expect(zonesOf(healthyOf(voters))).toBe(zonesOf(healthyOf(first)));
      expect(healthyOf(voters)).toHaveLength(Math.min(3, healthyOf(first).length));
    }),
    RUNS,
  );
});
