import {
  claimOf,
  type FederationRecord,
  type RoleAction,
  syncedVersionOf,
} from '@konsul/replicator/core/internal';
import { sealsOf } from '@konsul/replicator/internal';
import { commandCodec } from '@konsul/replicator/wire';
import { RpcError } from '@konsul/rpc';
import { describe, expect, test, vi } from 'vitest';
import { finish, held, outcomeOf } from '../../../../test/support/steps.js';
import {
  policyDelete,
  policyUpdate,
  roleDelete,
  roleUpdate,
  tokenDelete,
  tokenUpdate,
} from '../../src/features/access/acl/write-endpoints.js';
import { kvApply } from '../../src/features/data/kv/endpoints.js';
import { kvTable } from '../../src/features/data/kv/table.js';
import { federationWrite } from '../../src/features/global/federation/endpoints.js';
import { setMark } from '../../src/features/global/federation/requests/execution-mark.js';
import { indexesOf, OUTDATED } from '../../src/features/global/federation/requests/indexes.js';
import { FederationStore } from '../../src/features/global/federation/server/federation-store.js';
import {
  type Delivery,
  GlobalWriter,
} from '../../src/features/global/federation/server/global-writer.js';
import { PrimaryChecks } from '../../src/features/global/federation/server/primary-checks.js';
import { ReadConfirmer } from '../../src/features/global/federation/server/read-confirmer.js';
import { RequestSender } from '../../src/features/global/federation/server/request-sender.js';
import { WriteExchange } from '../../src/features/global/federation/server/write-exchange.js';
import { globalEndpoints } from '../../src/features/registry.js';
import { Answer } from '../../src/request/answer.js';
import { RepeatedWrites } from '../../src/request/repeated-writes.js';
import { RequestError } from '../../src/request/request-error.js';
import { treeOf } from '../../src/store/state.js';
import { fallbackWrites, sentRequest } from '../support/global-requests.js';
import { keyWrite } from '../support/primary-log.js';
import { callOf, Datacenter, ELECTED, kvSet, SECRET } from './datacenter.js';

const KEY = 'global/a';
const CALLER = { token: '', datacenter: 'dc1' };
const DURABLE = { ...CALLER, isDurable: true };
const UNKNOWN = { code: 'UNKNOWN_OUTCOME' };
const NOT_READY = { code: 'NOT_READY' };
const ASYNCHRONOUS: object = { durableWrites: false };
const DONE = { refusal: '', run: 'r', index: 1 };

/**
 * The path of a global write at dc1's leader. `facts` stands for the replicator. By default the leader
 * has `durable_writes = false`, so that a write is durable only for the reason that a test gives.
 */
function leader(
  record: Partial<FederationRecord> = ELECTED,
  { globalData = ASYNCHRONOUS, executes = true } = {},
) {
  const holder = new Datacenter({});
  if (executes) holder.write(setMark);
  holder.setRecord(record);
  const facts = { hasLease: true, isDurable: true, isHeld: true, isLeading: true, onPropose() {} };
  const whenDurable = vi.fn(async (_version: unknown) => facts.isDurable);
  const replicator = {
    hasLease: () => facts.hasLease,
    refusalOf: () => (facts.hasLease ? undefined : 'no-majority'),
    writeDelay: () => undefined,
    status: () => ({}),
    whenDurable,
  };
  const context = holder.context({ globalData });
  const serve = vi.fn(async () => DONE);
  const confirmLeadership = vi.fn(async () => {});
  const serving = new AbortController();
  const parts = {
    ...context,
    context,
    holder,
    serving,
    confirmLeadership,
    datacenter: 'dc1',
    gates: [],
    isLeading: () => facts.isLeading,
    requester: () => ({ serve }) as never,
    async propose(entry: Uint8Array) {
      facts.onPropose();
      return holder.apply(entry, holder.appliedIndex + 1);
    },
  };
  const store = new FederationStore(parts);
  const checks = new PrimaryChecks({ ...parts, store, replicator: () => replicator as never });
  const propose = (action: RoleAction) =>
    store.commit({ action, random: '2'.repeat(16), pool: [] });
  const exchange = new WriteExchange({ ...parts, store, checks, propose });
  const writer = new GlobalWriter({
    ...parts,
    store,
    holdTimeoutMs: 1_000,
    send: (write) => exchange.send(write),
    whenHeld: async () => facts.isHeld,
  });
  const sender = new RequestSender({ ...parts, writer, exchange, checks });
  const run = <Value>(work: Promise<Value>) => finish(holder.clock, work);
  const set = (caller = CALLER) => run(sender.write(kvApply, kvSet(KEY), caller));
  return {
    holder,
    facts,
    store,
    checks,
    exchange,
    writer,
    sender,
    serve,
    serving,
    whenDurable,
    confirmLeadership,
    run,
    set,
  };
}

describe.each([
  ['that the primary executes', true],
  ['that is planned on a copy', false],
])('a write %s', (_, executes) => {
  const start = (globalData = ASYNCHRONOUS) => leader(ELECTED, { executes, globalData });

  test('changes nothing without the lease', async () => {
    const { facts, store, set } = start();
    facts.hasLease = false;
    await expect(set()).rejects.toMatchObject(NOT_READY);
    expect(store.get(KEY)).toBeUndefined();
  });

  test('has an unknown outcome if the lease ends before the answer', async () => {
    const { facts, set } = start();
    facts.onPropose = () => Object.assign(facts, { hasLease: false });
    await expect(set()).rejects.toMatchObject(UNKNOWN);
  });

  test('is durable once a majority holds its own version, also in a repetition', async () => {
    const { store, whenDurable, set } = start();
    whenDurable.mockResolvedValueOnce(false);
    expect(await set(DURABLE)).toMatchObject({ answer: true, isDurable: true });
    const { version } = store.get(KEY)!;
    expect(whenDurable.mock.calls.map(([asked]) => asked)).toEqual([version, version]);
  });

  test.each([
    ['its caller', DURABLE, ASYNCHRONOUS],
    ['automatic failover', CALLER, {}],
    ['the setting', CALLER, { durableWrites: true }],
  ])('stays in doubt without the majority that %s asks for', async (_, caller, settings) => {
    const { facts, whenDurable, set } = start(settings);
    whenDurable.mockImplementation(async () => {
      facts.hasLease = false;
      return false;
    });
    await expect(set(caller)).rejects.toMatchObject({ ...UNKNOWN, reason: 'NOT_DURABLE' });
  });

  test('confirms the data on which its condition has failed, if it is durable', async () => {
    const { facts, sender, run } = start();
    facts.isDurable = false;
    const swap = { ...kvSet(KEY), type: 'kv-cas', expectedIndex: 7 } as const;
    await expect(run(sender.write(kvApply, swap, DURABLE))).rejects.toMatchObject(UNKNOWN);
  });

  test('waits for a majority if it may revoke a right', async () => {
    const { facts, sender, run } = start();
    facts.isDurable = false;
    const revoking = { ...kvApply, global: { ...kvApply.global, mayRevoke: () => true } };
    await expect(run(sender.write(revoking, kvSet(KEY), CALLER))).rejects.toMatchObject(UNKNOWN);
  });

  test('fails its check-and-set if another write overtakes it', async () => {
    const { holder, facts, sender, run, set } = start();
    await set();
    const expectedIndex = treeOf(holder.state, kvTable).get(KEY)!.modifyIndex;
    facts.onPropose = () => void holder.write(keyWrite(KEY, 'other'));
    const swap = { ...kvSet(KEY), type: 'kv-cas', flags: 1n, expectedIndex } as const;
    const checkAgain = vi.fn();
    expect(await run(sender.write(kvApply, swap, { ...CALLER, checkAgain }))).toMatchObject({
      answer: false,
    });
    expect(checkAgain).toHaveBeenCalledTimes(executes ? 0 : 1);
  });

  test("says so if the caller's datacenter lacks it", async () => {
    const { facts, set } = start();
    facts.isHeld = false;
    expect(await set()).toMatchObject({ isHeld: false });
  });

  test("goes to no other primary if it is the server's own", async () => {
    const { sender, serve, run } = leader({ primary: 'dc2' }, { executes });
    await expect(run(sender.writeOwn(kvApply, kvSet(KEY)))).rejects.toMatchObject(NOT_READY);
    await expect(run(sender.writeAsHome(kvApply, kvSet(KEY)))).rejects.toMatchObject(NOT_READY);
    expect(serve).not.toHaveBeenCalled();
  });
});

test('each change and deletion of a token, role or policy may revoke a right', () => {
  for (const endpoint of [
    policyDelete,
    policyUpdate,
    roleDelete,
    roleUpdate,
    tokenDelete,
    tokenUpdate,
  ])
    expect(endpoint.global.mayRevoke?.({} as never), endpoint.name).toBe(true);
});

describe('the primary', () => {
  test.each(['', 'repeated', 'conflict'])(
    'checks its lease after the result "%s"',
    async (refusal) => {
      const { facts, checks } = leader();
      const answer = checks.around(async () => ({ ...DONE, refusal }), 'never');
      facts.hasLease = false;
      await expect(answer).rejects.toMatchObject(UNKNOWN);
    },
  );

  test("checks another datacenter's write, and tells it of a missing majority", async () => {
    const { facts, exchange } = leader(ELECTED, { globalData: { durableWrites: true } });
    const action = {
      type: 'write',
      claim: undefined,
      id: 'x',
      operations: [keyWrite(KEY, '1')],
    } as const;
    const command = commandCodec.encode({ action, random: '2'.repeat(16), pool: [] });
    const seals = sealsOf(command, [SECRET], { kind: 'write', from: 'dc2', to: 'dc1' });
    const call = { from: 'dc2', command, seals };
    const plain = leader();
    expect(await plain.exchange.take({ ...call, durability: 'always' }, '')).toMatchObject({
      isDurable: true,
    });
    facts.isDurable = false;
    expect(await exchange.take(call, '')).toHaveProperty('notDurableBecause');
    // The writer has been removed, so its secret is not the newest.
    plain.holder.setRecord({ secrets: ['6'.repeat(32), SECRET] });
    expect(await plain.exchange.take(call, '')).toMatchObject({ refusal: 'other-claim' });
  });

  test('answers about locks only with its lease, and a majority for its newest version', async () => {
    const { holder, facts, sender, whenDurable } = leader();
    const commit = vi.fn(async () => ({ answer: holder.write(keyWrite(KEY, '1')), isHeld: true }));
    facts.isDurable = false;
    await expect(sender.writeLocked(commit, {})).rejects.toMatchObject(UNKNOWN);
    expect(whenDurable.mock.calls[0]?.[0]).toEqual(syncedVersionOf(holder.role.line));
    expect(await sender.writeHere([keyWrite(KEY, '2')], CALLER)).toHaveProperty(
      'notDurableBecause',
    );
    expect(await sender.confirmHere()).toHaveProperty('notDurableBecause');
    facts.hasLease = false;
    await expect(sender.writeLocked(commit, {})).rejects.toMatchObject(NOT_READY);
    expect(commit).toHaveBeenCalledOnce();
  });

  test.each([
    ['other-claim', (one: Datacenter) => one.setRecord({ epoch: 2 })],
    ['frozen', (one: Datacenter) => one.setRole({ freeze: { to: 'dc2', token: 't' } })],
    [
      'closed',
      (one: Datacenter) => one.act({ type: 'restore', record: one.role.record, revision: 9 }),
    ],
  ])('refuses even a request that writes nothing as %s', async (refusal, change) => {
    const { holder, exchange } = leader();
    const claim = claimOf(holder.role.record!);
    const sent = sentRequest(
      kvApply,
      { type: 'kv-delete', key: KEY },
      { state: holder.state, id: 'a' },
    );
    change(holder);
    const logged = { sent, datacenter: 'dc1', accessorId: '', nowMs: 0, format: 0, added: [] };
    expect(holder.run({ type: 'global-request', ...logged })).toMatchObject({ refusal });
    expect(await exchange.send({ claim, id: 'b', operations: [], token: '' })).toMatchObject({
      refusal,
    });
  });
});

describe('a forwarded write', () => {
  test.each([
    [DURABLE, {}],
    [CALLER, { durableWrites: true }],
  ])('is not durable unless the primary says so', async (caller, globalData) => {
    const { set } = leader({ primary: 'dc2' }, { executes: false, globalData });
    await expect(set(caller)).rejects.toMatchObject({ reason: 'NOT_DURABLE' });
  });

  test('is not repeated under a later claim of the same primary, which may have lost its id', async () => {
    const { holder, serve, writer, run } = leader({ primary: 'dc2' });
    serve.mockImplementationOnce(async () => {
      holder.setRecord({ epoch: 3 });
      throw new RequestError('UNKNOWN_OUTCOME', 'no answer');
    });
    await expect(run(writer.write([]))).rejects.toMatchObject(UNKNOWN);
  });

  test('stays in doubt if its repetition is blocked', async () => {
    const { serve, writer, run } = leader({ primary: 'dc2' });
    serve.mockRejectedValue(new RequestError('UNKNOWN_OUTCOME', 'no answer'));
    const blockerOf = () =>
      serve.mock.lastCall && new RequestError('NO_LEADER', 'No cluster leader');
    await expect(run(writer.write([], '', { blockerOf }))).rejects.toMatchObject(UNKNOWN);
  });

  test('stays in doubt if a former leader stops waiting for it', async () => {
    const { facts, serve, serving, set } = leader();
    facts.isLeading = false;
    serve.mockImplementation(async () => {
      serving.abort();
      throw new RequestError('CANCELLED', 'the caller gave up');
    });
    await expect(set()).rejects.toMatchObject(UNKNOWN);
  });

  test.each([
    ['a lost answer', new Error('lost')],
    ['a closed connection', new RpcError('CONNECTION_CLOSED', 'lost', { mayHaveRun: true })],
    [
      "a relay's doubt",
      new RpcError('REMOTE', 'lost', { remote: { code: 'UNKNOWN_OUTCOME', message: 'lost' } }),
    ],
  ])('stays in doubt if a second server refuses it after %s', async (_, lost) => {
    const writes = new RepeatedWrites();
    const call = callOf(federationWrite, {});
    await expect(writes.attempt(call, Promise.reject(lost))).rejects.toThrow('lost');
    const refused = Answer.ofValue(call.endpoint, { ...DONE, refusal: 'closed' }, {} as never);
    await expect(writes.outcome(call, Promise.resolve(refused))).rejects.toMatchObject(UNKNOWN);
    const failed = Promise.reject(new RequestError('NO_LEADER', 'No cluster leader'));
    await expect(writes.outcome(call, failed)).rejects.toMatchObject(UNKNOWN);
  });
});

test('a plan on an outdated copy neither passes a condition nor skips an overwrite', () => {
  const holder = new Datacenter({});
  const planOf = (request: object) => fallbackWrites(kvApply, request as never, holder.state);
  const { version } = holder.write(...planOf(kvSet(KEY)));
  const expectedIndex = holder.appliedIndex;
  const [swap, set] = [
    planOf({ ...kvSet(KEY), type: 'kv-cas', expectedIndex }),
    planOf(kvSet(KEY)),
  ];
  holder.write(keyWrite(KEY, 'other'));
  expect(indexesOf([holder.state], KEY, version!)).toBe(OUTDATED);
  expect(holder.write(...swap).refusal).toBe('conflict');
  holder.write(...set);
  expect(treeOf(holder.state, kvTable).get(KEY)?.value).toHaveLength(1);
});

describe('a consistent read of global data', () => {
  test.each(['hasLease', 'isDurable', 'isHeld'] as const)('fails without %s', async (fact) => {
    const { facts, sender, run } = leader();
    await run(sender.confirmRead());
    facts[fact] = false;
    await expect(run(sender.confirmRead())).rejects.toMatchObject(NOT_READY);
  });

  test('without elections, asks the primary only from a secondary, and only for keys', async () => {
    const primary = leader({}, { globalData: { durableWrites: true } });
    primary.facts.isDurable = false;
    await primary.run(primary.sender.confirmRead(true));
    const { facts, sender, run } = leader({ primary: 'dc2' });
    await run(sender.confirmRead(true));
    facts.isHeld = false;
    await run(sender.confirmRead(false));
    await expect(run(sender.confirmRead(true))).rejects.toMatchObject(NOT_READY);
  });

  test('without elections, needs a confirmed leader of the primary, and no log entry', async () => {
    const { holder, exchange, confirmLeadership } = leader({});
    holder.write(keyWrite(KEY, '1'));
    const claim = claimOf(holder.role.record!);
    const action = { type: 'write', claim, id: 'x', operations: [] } as const;
    const command = commandCodec.encode({ action, random: '2'.repeat(16), pool: [] });
    const seals = sealsOf(command, [SECRET], { kind: 'write', from: 'dc2', to: 'dc1' });
    const call = { from: 'dc2', command, seals, isRead: true };
    const { appliedIndex, role } = holder;
    expect(await exchange.take(call, '')).toEqual({ refusal: '', ...syncedVersionOf(role.line) });
    expect(holder.appliedIndex).toBe(appliedIndex);
    confirmLeadership.mockRejectedValue(new Error('deposed'));
    await expect(exchange.take(call, '')).rejects.toThrow('deposed');
  });

  test('shares no confirmation that began before it', async () => {
    const write = held<Delivery>();
    const confirmer = new ReadConfirmer(new Datacenter(ELECTED), { write }, 'dc1');
    const reads = [outcomeOf(confirmer.confirm())];
    for (const round of [0, 1, 2]) {
      reads.push(outcomeOf(confirmer.confirm()));
      await write.calls[round]!.resolve({ isDone: true, isHeld: true, version: undefined });
      expect(reads.slice(round)).toStrictEqual([{ value: undefined }, {}]);
    }
  });
});

test.each([
  ['Intention.Apply', { type: 'intention-delete' }],
  ['Intention.Edit', { isMoved: true }],
  ['ConfigEntry.Delete', { kind: 'service-intentions', name: 'web' }],
  ['GlobalHistory.Undo', {}],
])('%s with %j may revoke a right', (name, request) => {
  expect(globalEndpoints.get(name)?.global.mayRevoke?.(request)).toBe(true);
});
