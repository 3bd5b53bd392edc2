import type { Configuration, MembershipChange } from '@konsul/raft';
import { seededRng, silentLogger, silentMetrics, turnsOf } from '@konsul/runtime/internal';
import type { VirtualClock } from '@konsul/simulation';
import { beforeEach, describe, expect, test } from 'vitest';
import { clientMember, serverMember } from '../../../../../test/support/pool-members.js';
import { stillClock } from '../../../../../test/support/still-clock.js';
import type { PoolMember, PoolMemberStatus } from '../../../../cluster/gossip/pool-member.js';
import { PrunedMembers } from '../../../../cluster/gossip/pruned-members.js';
import { RaftMembers, type RaftMembersOptions } from '../../../../cluster/raft-members.js';
import { defaultSettings } from '../../../../config/defaults.js';
import type { CommandResult } from '../../../../store/command-failure.js';
import { allOf } from '../../../../store/filtered.js';
import { StateHolder } from '../../../../store/state-holder.js';
import { ignoredWatches } from '../../../../store/watch-set.js';
import { silentConditions } from '../../../../telemetry/conditions.js';
import { stateSchema } from '../../../state-machine.js';
import { TombstoneReaper } from '../../kv/server/kv-server.js';
import { dumpNodes } from '../nodes.js';
import { CatalogReconciler, catalogViewOf } from './catalog-reconciler.js';

const LEADER = 'leader';

function server(
  name: string,
  host: string,
  { status = 'alive', clusterId }: { status?: PoolMemberStatus; clusterId?: string } = {},
): PoolMember {
  return serverMember(name, { clusterId }, { status, endpoint: { host, port: 8301 } });
}

/**
 * A Raft group of one server that accepts or refuses changes as the test demands, and keeps a real
 * state.
 */
class FakeConsensus {
  readonly holder = new StateHolder(stateSchema);
  readonly changes: MembershipChange[] = [];
  readonly removed: string[] = [];
  isRefusingChanges = false;
  proposing: () => Promise<void> = () => Promise.resolve();
  #index = 0;
  #configuration: Configuration = {
    voters: [{ id: `id-${LEADER}`, address: '10.0.0.1:8300' }],
    votersOutgoing: [],
    learners: [],
  };

  readonly raft = {
    id: `id-${LEADER}`,
    configuration: (): Configuration => this.#configuration,
    changeMembership: async (changes: readonly MembershipChange[]): Promise<void> => {
      if (this.isRefusingChanges) throw new Error('a change is under way');
      this.changes.push(...changes);
      const added = changes.flatMap((change) => (change.type === 'add-voter' ? [change] : []));
      const voters = [...this.#configuration.voters, ...added];
      this.#configuration = { ...this.#configuration, voters };
    },
    removeServer: async (id: string): Promise<void> => {
      this.removed.push(id);
      const voters = this.#configuration.voters.filter((server) => server.id !== id);
      this.#configuration = { ...this.#configuration, voters };
    },
  };

  async propose(command: Uint8Array): Promise<CommandResult> {
    await this.proposing();
    this.#index += 1;
    return this.holder.apply(command, this.#index);
  }
}

let clock: VirtualClock;
let acl: typeof defaultSettings.acl;
let consensus: FakeConsensus;
let members: PoolMember[];
let pruned: PrunedMembers;
let restores: { count: number; announcedCount: number };
let duties: Record<'begin' | 'end' | 'stop' | 'memberChanged', () => void>;

beforeEach(() => {
  clock = stillClock();
  consensus = new FakeConsensus();
  members = [server(LEADER, '10.0.0.1')];
  pruned = new PrunedMembers(clock);
  restores = { count: 0, announcedCount: 0 };
  acl = { ...defaultSettings.acl };
  const config = { datacenter: 'dc1', nodeName: LEADER, tombstoneTtlMs: 60_000, acl };
  const context = {
    config,
    clock,
    rng: seededRng(1),
    logger: silentLogger,
    metrics: silentMetrics,
    conditions: silentConditions,
  };
  const parts = {
    context,
    consensus,
    holder: consensus.holder,
    clusterId: () => 'ours',
    lanMembers: () => members,
    lanServers: () => members,
    pruned,
    isBelieved: ({ name }: PoolMember) => name !== 'impostor',
  };
  const raft = consensus.raft as unknown as RaftMembersOptions['raft'];
  const reconciler = new CatalogReconciler({
    ...parts,
    lanMember: (name) => members.find((member) => member.name === name),
    backupCount: () => restores.count,
    async announceRestore() {
      restores.announcedCount += 1;
    },
  });
  const servers = new RaftMembers({ ...parts, raft, isProbationWanted: () => false });
  const reaper = new TombstoneReaper(parts);
  duties = {
    begin: () => [reconciler, servers, reaper].forEach((part) => void part.begin()),
    end: () => [reconciler, servers, reaper].forEach((part) => void part.end()),
    stop: () => {
      duties.end();
      for (const part of [reconciler, servers]) part.stop();
    },
    memberChanged: () => [reconciler, servers].forEach((part) => void part.membersChanged()),
  };
});

const settled = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

const nodesInCatalog = (): string[] =>
  allOf(dumpNodes(consensus.holder.state, ignoredWatches).value).map(({ node }) => node.node);

describe('a leader', () => {
  test('registers members in the catalogue and adds servers to the Raft group', async () => {
    members.push(server('b', '10.0.0.2'), clientMember('c'));
    duties.begin();
    await settled();
    expect(nodesInCatalog()).toEqual(['b', 'c', LEADER]);
    expect(consensus.changes).toEqual([
      { type: 'add-voter', id: 'id-b', address: '10.0.0.2:8300' },
    ]);
  });

  test('keeps a server of another cluster out of the Raft group, whatever its datacenter is called', async () => {
    members.push(
      server('stranger', '10.0.0.2', { clusterId: 'theirs' }),
      server('new', '10.0.0.3'),
      server('known', '10.0.0.4', { clusterId: 'ours' }),
    );
    duties.begin();
    await settled();
    expect(consensus.changes).toMatchObject([{ id: 'id-new' }, { id: 'id-known' }]);
  });

  test.each([
    { isEnabled: true, defaultPolicy: 'deny', added: ['id-guarded'] },
    { isEnabled: true, defaultPolicy: 'allow', added: ['id-open', 'id-guarded'] },
    { isEnabled: false, defaultPolicy: 'deny', added: ['id-open', 'id-guarded'] },
  ])('admits a server without access control unless it denies: %j', async ({ added, ...own }) => {
    Object.assign(acl, own);
    members.push(server('open', '10.0.0.2'), serverMember('guarded', { hasAcls: true }));
    duties.begin();
    await settled();
    expect(consensus.changes).toMatchObject(added.map((id) => ({ id })));
  });

  test('that denies still follows a server in Raft that has no access control', async () => {
    members.push(server('b', '10.0.0.2'));
    duties.begin();
    await settled();
    Object.assign(acl, { isEnabled: true, defaultPolicy: 'deny' });
    members[1] = server('b', '10.0.0.3');
    duties.memberChanged();
    await settled();
    expect(consensus.changes.at(-1)).toMatchObject({ type: 'set-address', id: 'id-b' });
    members[1] = server('b', '10.0.0.3', { status: 'left' });
    duties.memberChanged();
    await settled();
    expect(consensus.removed).toEqual(['id-b']);
  });

  test('does not admit a member that falsely claims to be a server, and does not replace a real server by it', async () => {
    members.push(server('b', '10.0.0.2'));
    duties.begin();
    await settled();
    // Add two impostors: one has the id of server `b`, the other has the leader's address. Both
    // must be ignored.
    members.push({ ...server('b', '10.0.0.6'), name: 'impostor' }, server('impostor', '10.0.0.1'));
    duties.memberChanged();
    await settled();
    expect(nodesInCatalog()).toEqual(['b', LEADER]);
    expect([consensus.changes.length, consensus.removed]).toEqual([1, []]);
  });

  test('removes a server that left', async () => {
    members.push(server('b', '10.0.0.2'));
    duties.begin();
    await settled();
    members[1] = server('b', '10.0.0.2', { status: 'left' });
    duties.memberChanged();
    await settled();
    expect(consensus.removed).toEqual(['id-b']);
    expect(nodesInCatalog()).toEqual([LEADER]);
  });

  test('gives the name of a machine that lost its data to its replacement', async () => {
    members.push(clientMember('c'));
    duties.begin();
    await settled();
    members[1] = clientMember('c', { tags: { ...members[1]?.tags, id: 'id-new' } });
    duties.memberChanged();
    await settled();
    const { value } = dumpNodes(consensus.holder.state, ignoredWatches);
    expect(allOf(value).find(({ node }) => node.node === 'c')?.node.id).toBe('id-new');
  });

  test.each<PoolMemberStatus>(['left', 'failed'])(
    'keeps a server that came back under another name, whose former one has %s',
    async (status) => {
      members.push(server('b', '10.0.0.2'));
      duties.begin();
      await settled();
      const renamed = { ...server('b', '10.0.0.2'), name: 'z' };
      members.splice(1, 1, renamed, server('b', '10.0.0.2', { status }));
      duties.memberChanged();
      await settled();
      expect(consensus.removed).toEqual([]);
      expect(nodesInCatalog()).toEqual([LEADER, 'z']);
      // The renamed server fails for a moment, as it does while it restarts.
      members.splice(1, 1, { ...renamed, status: 'failed' });
      duties.memberChanged();
      await settled();
      expect(consensus.removed).toEqual([]);
    },
  );

  test("keeps a server's node and its address in Raft when a clone of it has got into gossip", async () => {
    members.push(server('b', '10.0.0.2'));
    duties.begin();
    await settled();
    members.unshift({ ...server('b', '10.0.0.3'), name: 'copy' });
    duties.memberChanged();
    await settled();
    expect(consensus.changes).toMatchObject([{ type: 'add-voter', address: '10.0.0.2:8300' }]);
    expect(nodesInCatalog()).toEqual(['b', LEADER]);
  });

  test('keeps the catalogue up to date while the Raft group cannot be changed, and tries the change again soon', async () => {
    members.push(server('b', '10.0.0.2'), clientMember('c'));
    consensus.isRefusingChanges = true;
    duties.begin();
    await settled();
    expect(nodesInCatalog()).toEqual(['b', 'c', LEADER]);
    consensus.isRefusingChanges = false;
    clock.advanceBy(1000);
    await settled();
    expect(consensus.changes).toHaveLength(1);
  });

  test('adds a server even if another one cannot be removed', async () => {
    members.push(server('new', '10.0.0.1'), server('b', '10.0.0.2'));
    consensus.raft.removeServer = () => Promise.reject(new Error('not now'));
    duties.begin();
    await settled();
    expect(consensus.changes).toMatchObject([{ id: 'id-b' }]);
  });

  test('repeats its comparison if something changes meanwhile, also after a failure', async () => {
    let fail = (): void => undefined;
    consensus.proposing = () =>
      new Promise((_, reject) => {
        fail = () => reject(new Error('leadership shakes'));
      });
    duties.begin();
    await settled();
    members.push(clientMember('c'));
    duties.memberChanged();
    consensus.proposing = () => Promise.resolve();
    fail();
    await settled();
    expect(nodesInCatalog()).toEqual(['c', LEADER]);
  });

  test('removes the service of a server from a machine that came back as a client', async () => {
    members.push(server('b', '10.0.0.2'));
    duties.begin();
    await settled();
    members[1] = clientMember('b');
    for (let round = 0; round < 2; round += 1) {
      duties.memberChanged();
      await settled();
    }
    const [b] = allOf(dumpNodes(consensus.holder.state, ignoredWatches).value);
    expect(b).toMatchObject({ node: { node: 'b' }, services: [] });
    const before = consensus.holder.appliedIndex;
    duties.memberChanged();
    await settled();
    expect(consensus.holder.appliedIndex).toBe(before);
  });

  test.each([
    [5000, 1],
    [3_600_000, 0],
  ])('that takes over %d ms after a restore announces it %d times', async (laterMs, count) => {
    restores.count += 1;
    consensus.holder.abandon(consensus.holder.state, 1);
    clock.advanceBy(laterMs);
    duties.begin();
    await settled();
    duties.memberChanged();
    await settled();
    expect(restores.announcedCount).toBe(count);
  });

  // A failed check would end the restored sessions of an agent that has yet to find the new servers.
  test('keeps a restored node passing while it has yet to meet all members', async () => {
    members.push(clientMember('c'));
    duties.begin();
    await settled();
    members.splice(1);
    restores.count += 1;
    consensus.holder.abandon(consensus.holder.state, consensus.holder.appliedIndex);
    await settled();
    expect(restores.announcedCount).toBe(1);
    expect(catalogViewOf(consensus.holder.state, 'c')?.serfStatus).toBe('passing');
  });

  test('leaves turns of the event loop to others while it compares thousands of members', async () => {
    members.push(...Array.from({ length: 1100 }, (_, at) => clientMember(`client-${at}`)));
    duties.begin();
    while (nodesInCatalog().length === 0) await settled();
    // One turn ends while the members are recorded, and one while they are grouped by id.
    expect(turnsOf(clock).count).toBe(2);
  });

  test('removes members that gossip forgot, once it had the time to meet them', async () => {
    members.push(clientMember('c'));
    duties.begin();
    await settled();
    members.pop();
    duties.memberChanged();
    await settled();
    expect(nodesInCatalog()).toEqual(['c', LEADER]);
    clock.advanceBy(60_000);
    await settled();
    expect(nodesInCatalog()).toEqual([LEADER]);
  });

  test('removes a pruned member at once, also in its first minute', async () => {
    members.push(server('b', '10.0.0.2'), clientMember('c'), clientMember('not-met'));
    duties.begin();
    await settled();
    members.splice(1);
    pruned.forgotten([
      server('b', '10.0.0.2', { status: 'left' }),
      clientMember('c', { status: 'left' }),
    ]);
    duties.memberChanged();
    await settled();
    expect(nodesInCatalog()).toEqual([LEADER, 'not-met']);
    expect(consensus.removed).toEqual(['id-b']);
  });

  test('removes a member that was pruned during a comparison', async () => {
    members.push(clientMember('c'));
    duties.begin();
    await settled();
    const listedBefore = [...members];
    members.pop();
    pruned.forgotten([clientMember('c', { status: 'left' })]);
    // A comparison that has listed the members, and then paused, goes on with its old list.
    expect(pruned.missingFrom(listedBefore)).toEqual([]);
    duties.memberChanged();
    await settled();
    expect(nodesInCatalog()).toEqual([LEADER]);
  });

  test.each(['b', 'renamed'])('keeps a pruned server that came back as %s', async (name) => {
    members.push(server('b', '10.0.0.2'));
    duties.begin();
    await settled();
    pruned.forgotten([server('b', '10.0.0.2', { status: 'left' })]);
    members[1] = { ...server('b', '10.0.0.2'), name };
    duties.memberChanged();
    await settled();
    expect(nodesInCatalog()).toEqual([LEADER, name].sort());
    expect(consensus.removed).toEqual([]);
  });

  test('keeps a server in the Raft group that gossip forgot because it failed long ago', async () => {
    members.push(server('b', '10.0.0.2'));
    duties.begin();
    await settled();
    members.pop();
    pruned.forgotten([server('b', '10.0.0.2', { status: 'failed' })]);
    duties.memberChanged();
    await settled();
    expect(consensus.removed).toEqual([]);
  });

  test('removes tombstones once they are old enough', async () => {
    duties.begin();
    await settled();
    const before = consensus.holder.appliedIndex;
    clock.advanceBy(60_000);
    await settled();
    expect(consensus.holder.appliedIndex).toBe(before);
    clock.advanceBy(12_000);
    await settled();
    expect(consensus.holder.appliedIndex).toBe(before + 1);
  });
});

describe('a server that does not lead', () => {
  test('does nothing, before and after its leadership', async () => {
    duties.memberChanged();
    await settled();
    expect(nodesInCatalog()).toEqual([]);
    duties.begin();
    await settled();
    duties.end();
    members.push(clientMember('c'));
    duties.memberChanged();
    clock.advanceBy(120_000);
    await settled();
    expect(nodesInCatalog()).toEqual([LEADER]);
  });

  test('has no timer left once it is stopped', async () => {
    duties.begin();
    await settled();
    duties.stop();
    expect(clock.pendingCount).toBe(0);
  });
});
