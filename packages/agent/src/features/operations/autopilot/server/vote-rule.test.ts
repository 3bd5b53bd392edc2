import { describe, expect, test } from 'vitest';
import { groupsUntilRest } from '../../../../../test/support/vote-model.js';
import { defaultSettings } from '../../../../config/defaults.js';
import type { ObservedServer } from './autopilot-rule.js';
import { placementWarnings, upgradeProgress } from './placement-report.js';
import { candidatesOf, followLabels, isMeantAsStandby, NO_LABELS, planVotes } from './vote-rule.js';
import type { Candidate } from './voter-choice.js';

const settings = {
  ...defaultSettings.autopilot,
  redundancyZoneTag: 'zone',
  upgradeVersionTag: 'build',
  minQuorum: 3,
};

/**
 * Reads servers such as `A1* a2 B3! c4@2`. The letter is the zone (`x`: none), in upper case for a
 * voter. `@2` is the version (default 1), `*` marks the leader, `!` a failed server, and `?` one
 * that has just become unhealthy.
 */
function groupOf(text: string): Candidate[] {
  return text.split(' ').map((word) => ({
    id: word.slice(0, 2).toLowerCase(),
    zone: word.charAt(0).toLowerCase().replace('x', ''),
    version: /@(\d)/.exec(word)?.[1] ?? '1',
    isLeader: word.includes('*'),
    isVoter: /^[A-Z]/.test(word),
    isHealthy: !/[!?]/.test(word),
    isFit: !word.includes('!') && (/^[A-Z]/.test(word) || !word.includes('?')),
  }));
}

function observed(group: readonly Candidate[]): ObservedServer[] {
  return group.map((server) => ({
    ...server,
    ...{ name: server.id, address: '', meta: {}, lastIndex: 0, isVoteWanted: true },
    status: server.isFit ? 'alive' : 'failed',
    lastContactMs: server.isHealthy ? 0 : 5000,
    upgradeVersion: server.version,
  }));
}

function votersOf(group: readonly Candidate[] = []): string {
  const voters = group.filter(({ isVoter }) => isVoter);
  return voters.map(({ id, isLeader }) => (isLeader ? `${id}*` : id)).join(' ');
}

const restingVoters = (text: string, countMin = 3): string =>
  votersOf(groupsUntilRest(groupOf(text), countMin).at(-1));

test.each([
  ['six founders become three voters', 'A1 A2* B3 B4 C5 C6', 'a2* b3 c5'],
  ['a standby of the same zone replaces a voter', 'A1* a2 B3! b4 C5 c6', 'a1* b4 c5'],
  ['a short disturbance moves no vote', 'A1* a2 B3? b4 C5 c6', 'a1* b3 c5'],
  ['a standby of another zone replaces a lost zone', 'A1* a2 B3 b4 C5! c6!', 'a1* a2 b3'],
  ['a returning zone gets its vote back', 'A1 A2* B3 b4 c5 c6', 'a2* b3 c5'],
  ['but not while a voter is disturbed', 'A1 A2* B3? c5', 'a1 a2* b3'],
  ['a failed voter without a standby keeps its vote', 'A1* B2 C3!', 'a1* b2 c3'],
  ['a voter that has left is replaced', 'A1* a2 B3', 'a1* a2 b3'],
  ['one zone has three voters', 'A1* a2 a3 a4', 'a1* a2 a3'],
  ['four zones have four voters', 'A1* a2 B3 C4 d5', 'a1* b3 c4 d5'],
  ['five zones keep five voters', 'A1* a2 B3 C4 D5 E6!', 'a1* a2 b3 c4 d5'],
  ['servers without a zone all vote', 'A1* a2 B3 C4 x5 x6', 'a1* b3 c4 x5 x6'],
])('zones: %s', (_, group, voters) => {
  expect(restingVoters(group)).toBe(voters);
});

test('standbys get votes up to min_quorum', () => {
  expect(restingVoters('A1* a2 B3 b4 C5 c6', 5)).toBe('a1* a2 b3 b4 c5');
});

test.each([
  ['too few new servers wait', 'X1* X2 X3 x4@2 x5@2', 'x1* x2 x3'],
  ['an unstable one does not count', 'X1* X2 X3 x4@2 x5@2 x6@2?', 'x1* x2 x3'],
  ['five voters need five', 'X1* X2 X3 X4 X5 x6@2 x7@2 x8@2', 'x1* x2 x3 x4 x5'],
  ['all new servers vote', 'X1* X2 X3 x4@2 x5@2 x6@2 x7@2 x8@2', 'x4 x5* x6 x7 x8'],
  ['old voters beside enough new ones are demoted', 'X1* X2 X3 X4@2 X5@2 X6@2', 'x4* x5 x6'],
  ['voters that are upgraded in place keep their votes', 'X1* X2@2 X3@2', 'x1* x2 x3'],
  ['a new server replaces a failed voter if no old one can', 'X1* X2 X3! x4@2', 'x1* x2 x4'],
  ['an old server replaces a new voter that dies', 'x1 x2 x3 X4@2* X5@2 X6@2!', 'x1 x4* x5'],
  ['further old servers get no vote', 'x1 x2 x3 x7 X4@2* X5@2 X6@2', 'x4* x5 x6'],
  ['the next upgrade gives none to the oldest', 'x1 x2 x3 X4@2* X5@2 X6@2 x7@3', 'x4* x5 x6'],
  ['every zone needs a new server', 'A1* B2 C3 a4@2 a5@2 b6@2', 'a1* b2 c3'],
  ['one new server in each zone is enough', 'A1* a2 B3 b4 C5 c6 a7@2 b8@2 c9@2', 'a7 b8* c9'],
  ['new servers may be in other zones', 'A1* B2 C3 d4@2 e5@2 f6@2', 'd4* e5 f6'],
  ['an old standby comes before a new one', 'A1* B2 C3! c4@2 c5', 'a1* b2 c5'],
  ['a zone comes before a version', 'A1@2* a2@2 B3@2 C4@2! c5 a6 b7', 'a1* b3 c5'],
])('upgrades: %s', (_, group, voters) => {
  expect(restingVoters(group)).toBe(voters);
});

test('a single server is replaced by a newer one', () => {
  expect(restingVoters('X1* x2@2', 1)).toBe('x2*');
});

test('an upgrade keeps one voter in each zone, and the leader hands over before it is demoted', () => {
  const phases = groupsUntilRest(groupOf('A1* B2 C3 a4@2 b5@2 c6@2'), 3).map(
    (group) =>
      `${upgradeProgress(observed(group), group, settings).upgradeStatus}: ${votersOf(group)}`,
  );
  expect(phases).toEqual([
    'promoting: a1* b2 c3',
    'leader-transfer: a1* b5 c6',
    'demoting: a1 b5* c6',
    'await-server-removal: a4 b5* c6',
  ]);
});

test.each([
  ['A1* B2 C3', {}, 'idle'],
  ['A1* B2 C3 a4@2', {}, 'await-new-voters'],
  ['A1@2* B2@2 C3@2 a4 a5 b6 c7', {}, 'await-new-servers'],
  ['A1* B2 C3 a4@2', { disableUpgradeMigration: true }, 'disabled'],
  ['A1* B2 C3 a4@2', { upgradeVersionTag: '' }, ''],
])('the upgrade of %s with %j has the status %j', (text, change, status) => {
  const group = groupOf(text);
  expect(upgradeProgress(observed(group), group, { ...settings, ...change }).upgradeStatus).toBe(
    status,
  );
});

describe('while labels change', () => {
  const unsettled = { countMin: 3, isSettled: false };

  test('only failed voters are replaced', () => {
    expect(planVotes(groupOf('A1* A2 B3 c4'), unsettled)).toEqual({ type: 'none' });
    expect(planVotes(groupOf('A1* a2 B3! b4 C5'), unsettled)).toEqual({
      type: 'change',
      promoted: ['b4'],
      demoted: ['b3'],
    });
  });

  test('a new label restarts the wait, and a server that leaves does not', () => {
    const first = followLabels(NO_LABELS, observed(groupOf('A1 B2')), 10);
    expect(followLabels(first, observed(groupOf('A1')), 20).changedAtMs).toBe(10);
    expect(followLabels(first, observed(groupOf('A1 B2@2')), 20).changedAtMs).toBe(20);
  });
});

test.each<[string, Partial<ObservedServer>, boolean, number, boolean]>([
  ['a voter that has just fallen behind', {}, false, 9999, true],
  ['a voter that stays behind', {}, false, 10_000, false],
  ['a dead voter', { status: 'failed', lastContactMs: 5000 }, false, 0, false],
  ['a voter that only gossip misses', { status: 'failed' }, false, 0, true],
  [
    'a voter that a new leader does not know yet',
    { status: 'unknown', lastContactMs: 5000 },
    false,
    0,
    true,
  ],
  ['a new standby', { isVoter: false }, true, 9999, false],
  ['a stable standby', { isVoter: false }, true, 10_000, true],
  ['a read replica', { isVoter: false, isVoteWanted: false }, true, 10_000, false],
])('whether %s is fit to vote', (_, change, isHealthy, lastedMs, isFit) => {
  const servers = observed(groupOf('A1')).map((server) => ({ ...server, ...change }));
  const health = new Map([['a1', { isHealthy, sinceMs: 60_000 - lastedMs }]]);
  const moment = { settings, nowMs: 60_000, beganAtMs: 0 };
  expect(candidatesOf(servers, health, moment)).toMatchObject([{ isFit }]);
});

test('a server that is about to get a vote is no standby', () => {
  const servers = observed(groupOf('A1 a2 B3 c4'));
  expect(['a2', 'c4'].map((id) => isMeantAsStandby(id, servers, settings))).toEqual([true, false]);
});

test('warnings name missing labels, a zone with too many votes, and an overridden tag', () => {
  const servers = observed(groupOf('A1 A2 X3')).map((one) =>
    one.id === 'a2' ? { ...one, upgradeVersion: 'blue' } : one,
  );
  expect(placementWarnings(servers, settings, { ...settings, redundancyZoneTag: 'az' })).toEqual([
    expect.stringMatching(/no node_meta "zone".*: x3$/),
    'zone a has 2 of 3 voters, so its loss stops all writes',
    expect.stringMatching(/no version .*"build".*: a2$/),
    expect.stringContaining('redundancy_zone_tag = "az" of the configuration has no effect'),
  ]);
  expect(placementWarnings(observed(groupOf('A1 B2 C3 c4')), settings, settings)).toEqual([]);
});
