import type { Raft } from '@konsul/raft';
import { seededRng, silentLogger, silentMetrics } from '@konsul/runtime';
import { VirtualClock } from '@konsul/simulation';
import { beforeEach, expect, it } from 'vitest';
import { encodeCommand } from '../../../../../test/support/commands.js';
import { encodeServerTags } from '../../../../cluster/gossip/member-tags.js';
import type { PoolMember, PoolMemberStatus } from '../../../../cluster/gossip/pool-member.js';
import { StateHolder } from '../../../../store/state-holder.js';
import { stateSchema } from '../../../state-machine.js';
import { autopilotApply } from '../endpoints.js';
import { Autopilot } from './autopilot.js';

const NAMES = ['leader', 'second', 'third'];

let clock: VirtualClock;
let holder: StateHolder;
let members: PoolMember[];
let voters: { readonly id: string; readonly address: string }[];
let learners: typeof voters;
let expectCount: number;
let stabilizationMs: number;
let left: string[];
let autopilot: Autopilot;
let reconfigure: () => void;
/** The addresses of the servers that say they cannot serve. */
let loading: string[];
let elect: (change: { readonly leader: string | undefined; term: number }) => void;

function memberOf(name: string, status: PoolMemberStatus = 'alive'): PoolMember {
  const tags = encodeServerTags({
    datacenter: 'dc1',
    id: `id-${name}`,
    rpcPort: 8300,
    wanJoinPort: undefined,
    isBootstrap: false,
    expectCount,
    build: '1.0.0',
    raftVersion: 3,
    isNonVoter: false,
    usesTls: false,
    segment: '',
    clusterId: undefined,
    logFormat: 2,
    hasAcls: false,
  });
  return { name, status, tags, endpoint: { host: '10.0.0.1', port: 8301 } };
}

/** Advances the clock second by second, so that autopilot can decide in each. */
async function pass(seconds: number): Promise<void> {
  for (let at = 0; at < seconds; at += 1) {
    clock.advanceBy(1000);
    await new Promise((resolve) => setImmediate(resolve));
  }
}

beforeEach(() => {
  clock = new VirtualClock();
  holder = new StateHolder(stateSchema);
  expectCount = 0;
  stabilizationMs = 10_000;
  learners = [];
  members = NAMES.map((name) => memberOf(name));
  voters = NAMES.map((name) => ({ id: `id-${name}`, address: `${name}:8300` }));
  left = [];
  loading = [];
  const raft = {
    id: 'id-leader',
    status: () => ({
      configuration: { voters, votersOutgoing: [], learners },
      peers: members
        .filter(({ status }) => status === 'alive')
        .map(({ name }) => ({ id: `id-${name}`, lastContactMs: 0, matchIndex: 1 })),
      role: 'leader',
      lastIndex: 1,
      term: 1,
    }),
    removeServer: async (id: string) => {
      voters = voters.filter((voter) => voter.id !== id);
    },
    promote: async (id: string) => {
      voters = [...voters, ...learners.filter((learner) => learner.id === id)];
      learners = learners.filter((learner) => learner.id !== id);
    },
    on: (name: string, listener: typeof elect & typeof reconfigure) => {
      if (name === 'leader-changed') elect = listener;
      else reconfigure = listener;
    },
  };
  autopilot = new Autopilot({
    config: {
      datacenter: 'dc1',
      performance: { raftMultiplier: 1, leaveDrainTimeMs: 0, rpcHoldTimeoutMs: 0 },
      autopilot: {
        cleanupDeadServers: true,
        lastContactThresholdMs: 200,
        trailingLogCountMax: 250,
        minQuorum: 0,
        redundancyZoneTag: '',
        upgradeVersionTag: '',
        disableUpgradeMigration: false,
        get serverStabilizationTimeMs() {
          return stabilizationMs;
        },
      },
    },
    raft: raft as unknown as Raft<unknown>,
    state: () => holder.state,
    lanServers: () => members,
    servingReports: {
      stateOf: (address) => (loading.includes(address) ? 'not-serving' : 'serving'),
      refresh: () => undefined,
    },
    askOpinion: async () => undefined,
    forceLeave: async (name) => {
      left.push(name);
      members = members.map((member) => (member.name === name ? memberOf(name, 'left') : member));
    },
    clock,
    rng: seededRng(1),
    logger: silentLogger,
    metrics: silentMetrics,
  });
  autopilot.begin();
});

it('a dead server is removed from the Raft group and from the pool', async () => {
  members = [memberOf('leader'), memberOf('second'), memberOf('third', 'failed')];
  await pass(12);
  expect(voters.map(({ id }) => id)).toEqual(['id-leader', 'id-second']);
  expect(left).toEqual(['third']);
});

/** Adds a healthy server without a vote, as the leader does with one that has joined. */
function join(name: string): void {
  members = [...members, memberOf(name)];
  learners = [{ id: `id-${name}`, address: `${name}:8300` }];
  reconfigure();
}

it('a dead voter stays until it is replaced, if bootstrap_expect needs it', async () => {
  expectCount = 3;
  members = [memberOf('leader'), memberOf('second'), memberOf('third', 'failed')];
  await pass(60);
  expect([voters.length, left]).toEqual([3, []]);
  join('fourth');
  await pass(14);
  expect(voters.map(({ id }) => id)).toEqual(['id-leader', 'id-second', 'id-fourth']);
});

it('a server that holds the log is unhealthy and gets no vote until it has loaded its snapshot', async () => {
  loading = ['fourth:8300'];
  join('fourth');
  await pass(60);
  const fourth = autopilot.report().servers.find(({ name }) => name === 'fourth');
  expect(fourth).toMatchObject({ lastIndex: 1, isHealthy: false, isVoter: false });
  loading = [];
  await pass(14);
  expect(voters.map(({ id }) => id)).toContain('id-fourth');
});

it("an operator's MinQuorum wins over bootstrap_expect", async () => {
  expectCount = 3;
  const change = { ...autopilot.settings, minQuorum: 2, isConditional: false, expectedIndex: 0 };
  holder.apply(autopilotApply.request.encode({ type: 'autopilot-configure', ...change }), 2);
  members = [memberOf('leader'), memberOf('second'), memberOf('third', 'failed')];
  await pass(12);
  expect(voters).toHaveLength(2);
});

it('a new server votes as soon as a short stabilization time is over', async () => {
  stabilizationMs = 1;
  await pass(12);
  join('fourth');
  await new Promise((resolve) => setImmediate(resolve));
  await pass(1);
  expect(voters).toHaveLength(4);
});

it('a dead server stays in the pool while its node has sessions, which would end with it', async () => {
  const place = { id: '', address: '10.0.0.3', datacenter: '', taggedAddresses: {}, meta: {} };
  const node = { node: 'third', ...place };
  const session = {
    id: 'lock-of-patroni',
    name: '',
    node: 'third',
    nodeChecks: [],
    serviceChecks: [],
    olderChecks: [],
    lockDelayNs: 0,
    isDeletingKeys: false,
    ttl: '30s',
  };
  holder.apply(encodeCommand({ type: 'register', node, skipNodeUpdate: false, checks: [] }), 1);
  holder.apply(encodeCommand({ type: 'session-create', ...session }), 2);
  members = [memberOf('leader'), memberOf('second'), memberOf('third', 'failed')];
  await pass(30);
  expect(voters).toHaveLength(2);
  expect(left).toEqual([]);
  holder.apply(encodeCommand({ type: 'session-end', ids: [session.id] }), 3);
  await pass(12);
  expect(left).toEqual(['third']);
});

it('counts no election when it finds the leader of the same term again', () => {
  for (let count = 0; count < 13; count += 1) {
    elect({ leader: undefined, term: 2 });
    elect({ leader: 'id-second', term: 2 });
  }
  expect(autopilot.report().warnings).toEqual([]);
});

it('reports repeated elections', () => {
  for (let term = 1; term <= 6; term += 1) {
    elect({ leader: undefined, term });
    expect(autopilot.report().warnings).toEqual([]);
    elect({ leader: 'id-second', term });
  }
  expect(autopilot.report().warnings).toEqual([expect.stringContaining('6 times')]);
});
