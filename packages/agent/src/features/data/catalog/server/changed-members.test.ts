import { seededRng, silentLogger, silentMetrics } from '@konsul/runtime';
import type { VirtualClock } from '@konsul/simulation';
import { beforeEach, expect, test } from 'vitest';
import { clientMember } from '../../../../../test/support/pool-members.js';
import { stillClock } from '../../../../../test/support/still-clock.js';
import type { PoolMember } from '../../../../cluster/gossip/pool-member.js';
import { PrunedMembers } from '../../../../cluster/gossip/pruned-members.js';
import { StateHolder } from '../../../../store/state-holder.js';
import { silentConditions } from '../../../../telemetry/conditions.js';
import { stateSchema } from '../../../state-machine.js';
import { CatalogReconciler, catalogViewOf, gossipNodes } from './catalog-reconciler.js';

let clock: VirtualClock;
let holder: StateHolder;
let members: Map<string, PoolMember>;
let pruned: PrunedMembers;
let reconciler: CatalogReconciler;
let compared: string[];
let isRefused: (command: Uint8Array) => boolean;

const settled = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));
const nodes = (): string[] => [...gossipNodes(holder.state)].map(({ node }) => node);

async function change(member: PoolMember, { isForgotten = false } = {}): Promise<void> {
  members.set(member.name, member);
  if (isForgotten) {
    members.delete(member.name);
    pruned.forgotten([member]);
  }
  reconciler.clientsChanged([member]);
  await settled();
}

async function pass(durationMs: number): Promise<void> {
  clock.advanceBy(durationMs);
  await settled();
}

beforeEach(async () => {
  clock = stillClock();
  holder = new StateHolder(stateSchema);
  members = new Map(['a', 'b'].map((name) => [name, clientMember(name)]));
  pruned = new PrunedMembers(clock);
  compared = [];
  isRefused = () => false;
  let index = 0;
  reconciler = new CatalogReconciler({
    context: {
      config: { datacenter: 'dc1', nodeName: 'leader' },
      clock,
      logger: silentLogger,
      metrics: silentMetrics,
      conditions: silentConditions,
      rng: seededRng(1),
    },
    consensus: {
      async propose(command) {
        if (isRefused(command)) throw new Error('refused');
        index += 1;
        return holder.apply(command, index);
      },
    },
    holder,
    pruned,
    lanMembers: () => [...members.values()],
    lanMember: (name) => members.get(name),
    isBelieved: ({ name }) => compared.push(name) > 0,
    backupCount: () => 0,
    announceRestore: async () => undefined,
  });
  reconciler.begin();
  await settled();
  compared = [];
});

test('only the clients that have changed are compared', async () => {
  await change(clientMember('c'));
  await change(clientMember('a', { status: 'failed' }));
  expect(compared).toEqual(['c', 'a']);
  expect(nodes()).toEqual(['a', 'b', 'c']);
  expect(catalogViewOf(holder.state, 'a')?.serfStatus).toBe('critical');
});

test('a clone stays out, and gets the node when the original leaves', async () => {
  await change({ ...clientMember('a'), name: 'clone', endpoint: { host: '10.0.0.7', port: 8301 } });
  expect(nodes()).toEqual(['a', 'b']);
  await change(clientMember('a', { status: 'left' }));
  expect(nodes()).toEqual(['b', 'clone']);
});

test('a pruned member is removed at once, and no other with it', async () => {
  await change(clientMember('a', { status: 'left' }), { isForgotten: true });
  expect(nodes()).toEqual(['b']);
});

test('a forgotten member is removed, unless its name lives on in another case', async () => {
  await pass(60_000);
  await change(clientMember('A', { status: 'failed' }), { isForgotten: true });
  await change(clientMember('b', { status: 'failed' }), { isForgotten: true });
  expect(nodes()).toEqual(['a']);
});

test('a change that could not be written is not lost', async () => {
  isRefused = () => true;
  await change(clientMember('c'));
  isRefused = () => false;
  await change(clientMember('d'));
  expect(nodes()).toEqual(['a', 'b', 'c', 'd']);
});

test('many new members that are refused do not hide the failure of another', async () => {
  isRefused = (command) => Buffer.from(command).includes('newcomer');
  members.delete('a');
  for (let count = 0; count < 200; count += 1) {
    members.set(`newcomer${count}`, clientMember(`newcomer${count}`));
  }
  members.set('a', clientMember('a', { status: 'failed' }));
  reconciler.membersChanged();
  await settled();
  expect(catalogViewOf(holder.state, 'a')?.serfStatus).toBe('critical');
});

test('steady changes do not put off the comparison of everything', async () => {
  await pass(40_000);
  await change(clientMember('c'));
  await pass(20_000);
  expect(compared).toEqual(['c', 'a', 'b', 'c']);
});
