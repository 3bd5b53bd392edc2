import { EventEmitter } from 'node:events';
import { createFederationRouter } from '@konsul/federation-router';
import type { RaftServer } from '@konsul/raft';
import type { ConnectionPool } from '@konsul/rpc';
import { seededRng, silentLogger, systemClock } from '@konsul/runtime';
import { VirtualClock } from '@konsul/simulation';
import { expect, test } from 'vitest';
import { Consensus } from '../src/cluster/consensus.js';
import { emptyToken } from '../src/features/access/acl/built-in.js';
import { rulesOfToken } from '../src/features/access/acl/caller-rules.js';
import { policyKey, policyTable } from '../src/features/access/acl/table.js';
import { kvList } from '../src/features/data/kv/endpoints.js';
import { OwnSummary } from '../src/features/data/summary/server/own-summary.js';
import { stateEndpoints } from '../src/features/registry.js';
import { stateSchema } from '../src/features/state-machine.js';
import { Validity } from '../src/request/cache/cache-validator.js';
import { Subscription } from '../src/request/cache/subscription.js';
import type { Endpoint } from '../src/request/endpoint.js';
import { RequestPath } from '../src/request/request-path.js';
import type { ServerRole } from '../src/request/server-role.js';
import type { CommandResult } from '../src/store/command-failure.js';
import { treeOf } from '../src/store/state.js';
import { StateHolder } from '../src/store/state-holder.js';
import { encodeCommand } from './support/commands.js';
import { serviceWith } from './support/definitions.js';
import { isCollected } from './support/is-collected.js';
import { StateLog } from './support/state-log.js';

const putting = (key: string, length = 1): Uint8Array =>
  encodeCommand({ type: 'kv-set', key, value: new Uint8Array(length), flags: 0n });

function leaderOf(holder: StateHolder): RequestPath {
  const world = { clock: new VirtualClock(), rng: seededRng(1) };
  const role = {
    callRules: [],
    isReadyLeader: true,
    get state() {
      return holder.state;
    },
    createWatchSet: () => holder.createWatchSet(),
    onLeaderChanged: () => () => undefined,
  } as unknown as ServerRole;
  return new RequestPath({
    ...world,
    datacenter: 'dc1',
    endpoints: stateEndpoints as ReadonlyMap<string, Endpoint>,
    role,
    router: createFederationRouter({ ...world, localDatacenter: 'dc1', ping: async () => true }),
    connections: {} as ConnectionPool,
    holdTimeoutMs: 0,
    callTimeoutMs: () => 1000,
    usesTls: false,
    authorizer: {
      // Rights refer to their state in a secondary datacenter, and at the border of a region.
      permissionsOf() {
        const { state } = holder;
        return () => state !== undefined;
      },
    },
  });
}

test('a blocking query keeps no former state in memory while it waits', async () => {
  const holder = new StateHolder(stateSchema);
  holder.apply(putting('a/1'), 1);
  const former = new WeakRef(holder.state.trees);
  const answer = leaderOf(holder).read(kvList, { prefix: 'a/', separator: '' }, { minIndex: 1 });
  await expect.poll(() => holder.waiterCount).toBe(1);
  holder.apply(putting('b'), 2);
  expect(await isCollected(former)).toBe(true);
  holder.apply(putting('a/2'), 3);
  expect((await answer).value).toHaveLength(2);
});

test('a token that was used once keeps no deleted policy in memory', async () => {
  const log = new StateLog();
  const id = '33333333-3333-4333-8333-333333333333';
  log.apply({
    type: 'acl-policy-create',
    id,
    name: 'p',
    description: '',
    rules: '',
    datacenters: [],
  });
  const policy = new WeakRef(treeOf(log.state, policyTable).get(policyKey(id))!);
  const token = { ...emptyToken, policies: [{ id, name: '' }], createIndex: 1, modifyIndex: 1 };
  const rules = rulesOfToken(log.state, token, 'dc1');
  expect(rulesOfToken(log.state, token, 'dc1')).toBe(rules);
  log.apply({ type: 'acl-policy-delete', id });
  expect(await isCollected(policy)).toBe(true);
  expect(rulesOfToken(log.state, token, 'dc1')).not.toBe(rules);
});

test("small entries in Raft's memory hold no buffers of other messages", async () => {
  const held: Uint8Array[] = [];
  const raft = Object.assign(new EventEmitter(), {
    status: () => ({ term: 1 }),
    isInDoubt: () => false,
    barrier: async () => {},
    propose: async (entry: Uint8Array) => held.push(entry),
  });
  const consensus = new Consensus({
    raft: raft as unknown as RaftServer<CommandResult>,
    serverPort: 8300,
    logger: silentLogger,
    clock: new VirtualClock(),
    handlers: { established: () => undefined, lost: () => undefined },
  });
  raft.emit('role-changed', { role: 'leader', term: 1 });
  await new Promise<void>((resolve) => consensus.onLeaderChanged(resolve));
  const sent = Array.from({ length: 500 }, (_, at) => {
    // Other messages fill the rest of the encoder's buffer.
    putting('other', 3000);
    return putting(`key-${at}`, at % 50);
  });
  for (const entry of sent) await consensus.propose(entry);
  expect(held.map((entry) => [...entry])).toEqual(sent.map((entry) => [...entry]));
  const buffers = [...new Set(held.map(({ buffer }) => buffer))];
  expect(buffers.reduce((sum, { byteLength }) => sum + byteLength, 0)).toBeLessThan(500 * 100);
});

test('a server hears of dropped answers, also if the cache never holds two at a time', async () => {
  const clock = new VirtualClock();
  let toldCount = 0;
  const subscription = new Subscription({
    isStale: false,
    async ask({ forgotten }) {
      toldCount += forgotten.length;
      const reports = { reportCount: 0, changed: [], outdated: [] };
      return { ...reports, isTracked: true, lastContactMs: 0, isLeaderKnown: true };
    },
    now: () => ({ atMs: 0, writeCount: 0 }),
    onEnded: () => undefined,
    clock,
    rng: seededRng(1),
  });
  subscription.accept('session');
  for (let count = 0; count < 300; count += 1)
    subscription.forget(subscription.add(new Validity()));
  clock.runNext();
  expect(toldCount).toBe(300);
});

test('the names of removed services do not pile up when no datacenter asks for the summary', async () => {
  const holder = new StateHolder(stateSchema);
  const node = {
    node: 'a',
    id: '',
    address: '10.0.0.1',
    datacenter: '',
    taggedAddresses: {},
    meta: {},
  };
  const rename = (index: number): void => {
    const service = serviceWith({ id: 'one', service: `web-${index}` });
    const command = { type: 'register', node, skipNodeUpdate: false, service, checks: [] } as const;
    holder.apply(encodeCommand(command), index);
  };
  rename(1);
  const summary = new OwnSummary({ holder, clock: systemClock }, 10);
  const { upTo } = await summary.pageAfter({ index: 0, key: '', goneUpTo: 0 });
  for (let index = 2; index <= 20; index += 1) rename(index);
  const page = await summary.pageAfter(upTo);
  expect(page).toMatchObject({ isFirst: true, entries: [{ key: 'web-20' }] });
});
