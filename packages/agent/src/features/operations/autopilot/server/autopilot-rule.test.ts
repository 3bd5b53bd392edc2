import { describe, expect, test } from 'vitest';
import type { AutopilotSettings } from '../../../../config/server-settings.js';
import {
  failureTolerance,
  followHealth,
  type HealthRecords,
  isHealthy,
  type ObservedServer,
  planAutopilot,
} from './autopilot-rule.js';

const settings: AutopilotSettings = {
  cleanupDeadServers: true,
  lastContactThresholdMs: 200,
  trailingLogCountMax: 250,
  minQuorum: 0,
  serverStabilizationTimeMs: 10_000,
  redundancyZoneTag: '',
  upgradeVersionTag: '',
  disableUpgradeMigration: false,
};
/**
 * The settings and the time for autopilot's decisions in these tests: the leader has been watching
 * the servers for a minute.
 */
const moment = { settings, nowMs: 60_000, beganAtMs: 0 };

function server(name: string, changes: Partial<ObservedServer> = {}): ObservedServer {
  return {
    id: `id-${name}`,
    address: `${name}:8300`,
    name,
    status: 'alive',
    version: '1.0.0',
    meta: {},
    zone: '',
    upgradeVersion: '',
    isLeader: name === 'leader',
    isVoter: true,
    isVoteWanted: true,
    lastContactMs: name === 'leader' ? 0 : 50,
    lastIndex: 1000,
    ...changes,
  };
}

const dead = { status: 'failed', lastContactMs: 5000 } as const;
const names = (servers: readonly ObservedServer[]): string[] => servers.map(({ name }) => name);

/** Health records in which each server has been healthy, or unhealthy, since `sinceMs`. */
function healthSince(servers: readonly ObservedServer[], sinceMs: number): HealthRecords {
  return followHealth(new Map(), servers, { settings, nowMs: sinceMs });
}

function removedOf(
  servers: readonly ObservedServer[],
  changes: Partial<AutopilotSettings> = {},
): string[] {
  const with_ = { ...moment, settings: { ...settings, ...changes } };
  return names(planAutopilot(servers, healthSince(servers, 0), with_).removed);
}

describe('the health of a server', () => {
  test.each<[string, Partial<ObservedServer>, boolean]>([
    ['when it is alive, in touch and up to date', {}, true],
    ['at the very limits', { lastContactMs: 200, lastIndex: 750 }, true],
    ['not when gossip misses it', { status: 'failed' }, false],
    ['not when the leader has not heard it for long', { lastContactMs: 201 }, false],
    ['not when it is far behind', { lastIndex: 749 }, false],
    ['always when it leads', { isLeader: true, lastIndex: 0 }, true],
  ])('%s', (_, changes, expected) => {
    expect(isHealthy(server('b', changes), settings, 1000)).toBe(expected);
  });

  test('counts from the moment at which it changed', () => {
    const first = followHealth(new Map(), [server('b'), server('c')], { settings, nowMs: 1000 });
    const second = followHealth(first, [server('b'), server('c', dead)], { settings, nowMs: 3000 });
    expect(second).toEqual(
      new Map([
        ['id-b', { isHealthy: true, sinceMs: 1000 }],
        ['id-c', { isHealthy: false, sinceMs: 3000 }],
      ]),
    );
    expect([...followHealth(second, [server('b')], { settings, nowMs: 5000 }).keys()]).toEqual([
      'id-b',
    ]);
  });
});

describe('a new server gets a vote', () => {
  const servers = [server('leader'), server('new', { isVoter: false })];
  const promotedAfter = (healthyMs: number, changes: Partial<typeof moment> = {}): string[] =>
    names(
      planAutopilot(servers, healthSince(servers, moment.nowMs - healthyMs), {
        ...moment,
        ...changes,
      }).promoted,
    );

  test('once it has been healthy for the stabilization time', () => {
    expect(promotedAfter(9999)).toEqual([]);
    expect(promotedAfter(10_000)).toEqual(['new']);
  });

  test('at once if the leader was elected too recently to know', () => {
    expect(promotedAfter(0, { beganAtMs: moment.nowMs - 10_999 })).toEqual(['new']);
    expect(promotedAfter(0, { beganAtMs: moment.nowMs - 11_000 })).toEqual([]);
  });

  test('never if its configuration forbids it, or while it is unhealthy', () => {
    const others = [
      server('leader'),
      server('reader', { isVoter: false, isVoteWanted: false }),
      server('slow', { isVoter: false, lastIndex: 0 }),
    ];
    expect(planAutopilot(others, healthSince(others, 0), moment).promoted).toEqual([]);
  });
});

describe('a dead server is removed from the group', () => {
  const group = (...others: ObservedServer[]): ObservedServer[] => [server('leader'), ...others];

  test('if it is one of three, so that the remaining servers survive another failure', () => {
    expect(removedOf(group(server('b'), server('c', dead)))).toEqual(['c']);
  });

  test.each<[number, number, number]>([
    [2, 1, 0],
    [3, 1, 1],
    [4, 2, 1],
    [5, 2, 2],
    [7, 3, 3],
  ])('of %i voters with %i dead, %i go at a time', (voterCount, deadCount, expected) => {
    const others = Array.from({ length: voterCount - 1 }, (_, at) =>
      server(`s${at}`, at < deadCount ? dead : {}),
    );
    expect(removedOf(group(...others))).toHaveLength(expected);
  });

  test('but not below the smallest quorum, and the plan names the servers that stay', () => {
    const servers = group(server('b'), server('c', dead));
    expect(removedOf(servers, { minQuorum: 3 })).toEqual([]);
    expect(removedOf(servers, { minQuorum: 2 })).toEqual(['c']);
    const plan = planAutopilot(servers, healthSince(servers, 0), {
      ...moment,
      settings: { ...settings, minQuorum: 3 },
    });
    expect(names(plan.kept)).toEqual(['c']);
  });

  test('always if it has no vote', () => {
    const learner = server('learner', { ...dead, isVoter: false });
    expect(removedOf(group(learner), { minQuorum: 5 })).toEqual(['learner']);
  });

  test('but not while it follows the leader, even if gossip calls it failed', () => {
    expect(removedOf(group(server('b'), server('c', { status: 'failed' })))).toEqual([]);
  });

  test('also if no member has its id, after a time in which it could have joined', () => {
    const lost = server('', { id: 'id-lost', status: 'unknown', lastContactMs: 60_000 });
    const servers = group(server('b'), lost);
    const plan = (sinceMs: number): unknown =>
      planAutopilot(servers, healthSince(servers, sinceMs), moment).removed.map(({ id }) => id);
    expect(plan(50_001)).toEqual([]);
    expect(plan(50_000)).toEqual(['id-lost']);
  });

  test('but never if that is switched off', () => {
    const servers = group(server('b'), server('c', dead));
    expect(removedOf(servers, { cleanupDeadServers: false })).toEqual([]);
  });
});

test('the failure tolerance is the number of voters that may fail while a majority of all voters stays', () => {
  const servers = ['leader', 'b', 'c', 'd', 'e'].map((name) => server(name));
  expect(failureTolerance(servers, healthSince(servers, 0))).toBe(2);
  const oneDead = [...servers.slice(1), server('f', dead)];
  expect(failureTolerance(oneDead, healthSince(oneDead, 0))).toBe(1);
  const alone = [server('leader')];
  expect(failureTolerance(alone, healthSince(alone, 0))).toBe(0);
});

test.each([
  ['abc', 'bc', 0],
  ['abcde', 'bc', 1],
  ['abcde', 'bc de', 1],
  ['abcde', 'eb ec ed', 1],
  // Without a, only b reaches a majority, and its log may be the oldest.
  ['abcde', 'cd ce de', 0],
  ['abcde', 'bd be cd ce', 0],
  ['abc', 'bx', 1],
])('the voters %s with the broken links %s survive %i failures', (all, pairs, count) => {
  const servers = [...all].map((name) => server(name));
  const broken = pairs.split(' ').map(([from = '', to = '']) => ({ from, to, failure: '' }));
  expect(failureTolerance(servers, healthSince(servers, 0), broken)).toBe(count);
});
