import { itemKinds, type WriteOperation } from '@konsul/replicator/core/internal';
import { seededRng, writeFileAtomically } from '@konsul/runtime';
import { VirtualDisk } from '@konsul/simulation';
import { expect, test, vi } from 'vitest';
import { finish, pass } from '../../../../test/support/steps.js';
import { aclAuthorizer } from '../../src/features/access/acl/authorizer.js';
import { emptyToken } from '../../src/features/access/acl/built-in.js';
import { TokenArrivals } from '../../src/features/access/acl/server/token-arrivals.js';
import { ChangeFollower } from '../../src/features/access/acl/server/token-changes/change-follower.js';
import { ChangeSource } from '../../src/features/access/acl/server/token-changes/change-source.js';
import {
  globalTokenKey,
  policyDefinitionCodec,
  policyKey,
  roleDefinitionCodec,
  roleKey,
  tokenDefinitionCodec,
} from '../../src/features/access/acl/table.js';
import { type SealedMessage, tokenChanges } from '../../src/features/access/acl/token-changes.js';
import { globalKindsOf } from '../../src/features/global/federation/kinds.js';
import { stageItem } from '../../src/features/global/federation/staged-items.js';
import { versionTable } from '../../src/features/global/federation/table.js';
import { Datacenter, serveBy } from './datacenter.js';

const ROUND_MS = 2000;
const FOLDER = '/data/token-changes';

function token(accessorId: string, secretId = `secret-${accessorId}`): WriteOperation {
  const policies = [{ id: 'p', name: '' }];
  const value = tokenDefinitionCodec.encode({ ...emptyToken, accessorId, secretId, policies });
  return { type: 'set', key: globalTokenKey(accessorId), kind: itemKinds.aclToken, value };
}

function deletion(accessorId: string): WriteOperation {
  return { type: 'delete', key: globalTokenKey(accessorId) };
}

function policy(access: string, description = '', id = 'p') {
  const rules = `key "a" { policy = "${access}" }`;
  const content = { id, name: id, description, rules, datacenters: [] };
  const value = policyDefinitionCodec.encode(content);
  return { type: 'set', key: policyKey(id), kind: itemKinds.aclPolicy, value } as const;
}

/** The primary dc1, and a server of dc2 whose copy stands still. Both have the tokens `a` and `b`. */
function pair(...more: readonly WriteOperation[]) {
  const [primary, copy] = [new Datacenter({}), new Datacenter()];
  const { clock } = copy;
  primary.write(policy('read'), token('a'), token('b'), ...more);
  const catchUp = () => copy.abandon(primary.state, primary.appliedIndex);
  catchUp();
  const source = new ChangeSource({ holder: primary, context: copy.context() });
  const answer = (message: SealedMessage) =>
    serveBy(source, tokenChanges.name, message) as Promise<SealedMessage>;
  const link = { lagSeconds: 60, heldIndex: 1000, call: vi.fn(answer) };
  const serve = async (endpoint: unknown, message: SealedMessage) =>
    endpoint === tokenChanges ? await link.call(message) : link;
  const disk = new VirtualDisk({ rng: seededRng(1) });
  const parts = {
    holder: copy,
    dataDirectory: { disk, path: '/data' } as never,
    context: copy.context({ datacenter: 'dc2', acl: { isEnabled: true } }),
    requester: () => ({ serve }) as never,
  };
  let follower = new ChangeFollower(parts);
  follower.start();
  const authorizer = aclAuthorizer({
    datacenter: 'dc2',
    defaultPolicy: 'deny',
    state: () => copy.state,
    viewFor: (state, secret) => follower.viewFor(state, secret),
    wallMs: () => 0,
  });
  const accessOf = (name: string): string => {
    try {
      const may = authorizer.permissionsOf(`secret-${name}`);
      const granted = (['write', 'read'] as const).find((access) =>
        may({ resource: 'key', name: 'a', access }),
      );
      return granted ?? 'none';
    } catch {
      return 'refused';
    }
  };
  return {
    primary,
    copy,
    link,
    answer,
    authorizer,
    catchUp,
    accessOf,
    disk,
    files: () => disk.list(FOLDER),
    /** Starts the server again without its link, and with an empty state until `replay` has run. */
    async restart(replay?: () => void) {
      await follower.stop();
      link.call.mockImplementation(failing(new Error('the link is down')));
      const { state, appliedIndex } = copy;
      copy.abandon(new Datacenter().state, 0);
      follower = new ChangeFollower(parts);
      await follower.prepare();
      if (replay === undefined) copy.abandon(state, appliedIndex);
      else replay();
      follower.start();
    },
    arrivals: new TokenArrivals(parts, follower),
    round: (count = 1) => pass(clock, count * ROUND_MS),
    resolve: (...names: readonly string[]) =>
      finish(clock, follower.resolve(names.map((name) => `secret-${name}`))),
  };
}

/** A pair whose secondary refuses `a`. */
async function afterDeletion() {
  const made = pair();
  made.primary.write(deletion('a'));
  await made.round();
  expect(['a', 'b'].map(made.accessOf)).toEqual(['refused', 'read']);
  return made;
}

const failing = (error: Error) => () => Promise.reject(error);

test('a deletion ends the cached answers of its token, and of no other', async () => {
  const { primary, copy, authorizer, round } = pair();
  const ended: string[] = [];
  for (const name of ['a', 'b']) {
    const watch = copy.createWatchSet();
    authorizer.watchRights?.(`secret-${name}`, watch);
    watch.onFire(() => ended.push(name));
  }
  primary.write(deletion('a'));
  await round();
  expect(ended).toEqual(['a']);
});

test('an undone deletion lifts the refusal', async () => {
  const { primary, round, accessOf } = await afterDeletion();
  primary.write(token('a'));
  await round();
  expect(accessOf('a')).toBe('read');
});

test('a token that is created again counts by its new secret or accessor', async () => {
  const { primary, round, resolve, accessOf } = pair();
  primary.write(deletion('a'), deletion('b'));
  primary.write(token('a', 'secret-new'), token('other', 'secret-b'));
  await round();
  await resolve('b', 'new');
  expect(['a', 'b', 'new'].map(accessOf)).toEqual(['refused', 'read', 'read']);
});

test('a failed call changes nothing', async () => {
  const { primary, link, round, accessOf } = await afterDeletion();
  link.call.mockImplementation(failing(new Error('the link is down')));
  primary.write(deletion('b'));
  await round(5);
  expect(['a', 'b'].map(accessOf)).toEqual(['refused', 'read']);
});

test('a copy that has caught up decides alone, and asks nothing more', async () => {
  const { primary, link, catchUp, round, accessOf } = await afterDeletion();
  primary.write(token('a'));
  catchUp();
  expect(accessOf('a')).toBe('read');
  link.lagSeconds = 1;
  link.call.mockClear();
  await round(5);
  expect(link.call).not.toHaveBeenCalled();
});

test('a piece of the copy that is newer than the answer decides', async () => {
  const { primary, copy, accessOf } = await afterDeletion();
  const { version } = primary.write(token('a'));
  const row = { key: globalTokenKey('a'), kind: itemKinds.aclToken, isDeleted: false, atIndex: 1 };
  copy.edit((transaction) => transaction.table(versionTable).put({ ...row, ...version! }));
  expect(accessOf('a')).toBe('read');
});

test('a primary that has lost a deletion lifts the refusal', async () => {
  const { primary, copy, round, accessOf } = await afterDeletion();
  primary.abandon(copy.state, copy.appliedIndex);
  await round();
  expect(accessOf('a')).toBe('read');
});

test.each([
  ['dc2', 0],
  ['dc3', 3],
])('the refusal ends when %s is the primary and confirms nothing', async (next, roundCount) => {
  const { copy, link, round, accessOf } = await afterDeletion();
  link.call.mockImplementation(failing(new Error('the link is down')));
  copy.setRecord({ primary: next, epoch: 2 });
  await round(roundCount);
  expect(accessOf('a')).toBe('read');
});

test('a primary that still collects data says nothing', async () => {
  const { primary, round, accessOf } = pair();
  primary.write(deletion('a'));
  const closed = { question: 'q', reason: 'restored', line: [], heard: [], without: 'nobody' };
  primary.setRole({ closed: closed as never });
  await round();
  expect(accessOf('a')).toBe('read');
});

/** Makes the copy that of a restored primary, and the source a secondary. */
function restored({ primary, copy }: ReturnType<typeof pair>): void {
  for (const one of [primary, copy]) one.setRecord({ primary: 'dc2', members: ['dc1', 'dc2'] });
  const closed = { question: 'q', reason: 'restored', line: [], heard: [], without: 'nobody' };
  copy.setRole({ closed: closed as never });
}

test('a restored primary learns of deleted and new tokens from a secondary', async () => {
  const both = pair();
  both.primary.write(deletion('a'), token('c'));
  restored(both);
  await both.round(5);
  await both.resolve('c');
  expect(['a', 'b', 'c'].map(both.accessOf)).toEqual(['refused', 'read', 'read']);
});

test('an older copy of a secondary gives no deleted token back to a restored primary', async () => {
  const both = pair();
  const { primary, copy, round, accessOf } = both;
  primary.write(deletion('a'));
  restored(both);
  await round();
  primary.abandon(copy.state, copy.appliedIndex);
  primary.setRole({ closed: undefined });
  await round(5);
  expect(accessOf('a')).toBe('refused');
});

test('the policies of a new token count for it alone, and no secret is sent', async () => {
  const { primary, link, authorizer, resolve, round, accessOf } = pair();
  primary.write(policy('write'), token('c'), token('d'));
  await resolve('c', 'unknown');
  expect(['a', 'c', 'd', 'unknown'].map(accessOf)).toEqual(['read', 'write', 'refused', 'refused']);
  expect(Buffer.from(link.call.mock.calls[0]![0].content).includes('secret-')).toBe(false);
  primary.write(deletion('a'));
  await round();
  expect(['secret-a', 'secret-c'].map((one) => authorizer.mayBeOwn?.(one))).toEqual([true, true]);
  primary.write(deletion('c'));
  await round();
  expect(accessOf('c')).toBe('refused');
});

test('a new token gets its new role, and nothing from a policy that is deleted', async () => {
  // A datacenter without any policy would count as one that awaits its tokens.
  const { primary, resolve, accessOf } = pair(policy('deny', '', 'other'));
  const grants = { serviceIdentities: [], nodeIdentities: [], templatedPolicies: [] };
  const policies = [{ id: 'p', name: '' }];
  const role = roleDefinitionCodec.encode({
    id: 'r',
    name: 'r',
    description: '',
    policies,
    ...grants,
  });
  const roles = [{ id: 'r', name: '' }];
  const value = tokenDefinitionCodec.encode({
    ...emptyToken,
    accessorId: 'c',
    secretId: 'secret-c',
    roles,
  });
  primary.write(
    { type: 'set', key: roleKey('r'), kind: itemKinds.aclRole, value: role },
    { type: 'set', key: globalTokenKey('c'), kind: itemKinds.aclToken, value },
  );
  await resolve('c');
  expect(accessOf('c')).toBe('read');
  primary.write(token('d'), { type: 'delete', key: policyKey('p') });
  await resolve('d');
  expect(accessOf('d')).toBe('none');
});

test('a new token follows the copy as soon as that has caught up', async () => {
  const { primary, authorizer, catchUp, resolve, accessOf } = pair();
  primary.write(policy('write'), token('c'));
  await resolve('c');
  expect(authorizer.rightsIndexOf?.('secret-c')).toBe(Infinity);
  primary.write(policy('deny'));
  catchUp();
  expect(accessOf('c')).toBe('none');
});

test('a new token is refused after its deletion, also without a tombstone', async () => {
  const { primary, round, resolve, accessOf } = pair();
  primary.write(token('c'));
  await resolve('c');
  primary.write(deletion('c'));
  primary.act({ type: 'reap', keys: [globalTokenKey('c')] });
  await round();
  expect(accessOf('c')).toBe('refused');
});

test('a copy that goes back is told of deletions again', async () => {
  const { copy, catchUp, round, accessOf } = await afterDeletion();
  const { state, appliedIndex } = copy;
  catchUp();
  await round();
  copy.abandon(state, appliedIndex);
  await round();
  expect(accessOf('a')).toBe('refused');
});

test('a new token works at once in a crowd of calls with the deleted one', async () => {
  const { primary, copy, arrivals, accessOf } = await afterDeletion();
  primary.write(token('c'));
  for (let count = 0; count < 2000; count += 1) void arrivals.awaitToken('secret-a');
  await finish(copy.clock, Promise.resolve(arrivals.awaitToken('secret-c')));
  expect(accessOf('c')).toBe('read');
});

test('a new token works before the lag is noticed, and soon after a failed call', async () => {
  const { primary, copy, link, arrivals, round, accessOf } = pair();
  const use = async (name: string): Promise<string> => {
    await finish(copy.clock, Promise.resolve(arrivals.awaitToken(`secret-${name}`)));
    return accessOf(name);
  };
  primary.write(token('c'), token('d'));
  expect(await use('c')).toBe('read');
  link.call.mockImplementationOnce(failing(new Error('the link is down')));
  expect(await use('d')).toBe('refused');
  await round();
  expect(await use('d')).toBe('read');
});

test("a rollout's value counts for a new token only where it is staged", async () => {
  const { primary, copy, resolve, accessOf } = pair();
  const stage = (at: Datacenter, access: string) =>
    at.edit((transaction) =>
      stageItem(transaction, globalKindsOf(at.state), { ...policy(access), owner: 'r' }),
    );
  primary.write(policy('read', 'changed'), token('c'));
  stage(primary, 'write');
  await resolve('c');
  expect(accessOf('c')).toBe('read');
  stage(copy, 'deny');
  expect(accessOf('c')).toBe('none');
});

test('many changes come in small answers, and deletions do not wait for new tokens', async () => {
  const names = (prefix: string) => Array.from({ length: 300 }, (_, at) => `${prefix}${at}`);
  const padded = names('n'.repeat(40));
  const { primary, link, round, resolve, accessOf } = pair(...names('o').map((one) => token(one)));
  primary.write(...padded.map((one) => token(one)));
  primary.write(...names('o').map(deletion));
  await round();
  expect(new Set(names('o').map(accessOf))).toEqual(new Set(['refused']));
  expect(link.call).toHaveBeenCalledTimes(2);
  await resolve(...padded);
  expect(new Set(padded.map(accessOf))).toEqual(new Set(['read']));
  expect(link.call).toHaveBeenCalledTimes(4);
});

test('without a tombstone, only a token that the primary once had counts as deleted', async () => {
  const names = Array.from({ length: 200 }, (_, at) => `o${at}`);
  const { primary, copy, round, accessOf } = pair(...names.map((one) => token(one)));
  const gone = ['a', 'b', 'o99'];
  primary.write(...gone.map(deletion));
  primary.act({ type: 'reap', keys: gone.map(globalTokenKey) });
  const row = { key: globalTokenKey('b'), kind: itemKinds.aclToken, isDeleted: false, atIndex: 1 };
  copy.edit((transaction) => transaction.table(versionTable).put({ ...row, run: 'x', index: 1 }));
  await round();
  expect(['a', 'b', ...names].filter((one) => accessOf(one) === 'refused')).toEqual(['a', 'o99']);
});

test('only members get answers, and only their answers to this very request count', async () => {
  const { primary, link, answer, resolve, accessOf } = pair();
  primary.write(token('c'));
  const seals = [new Uint8Array(32)];
  link.call.mockImplementation(async (message) => ({ ...(await answer(message)), seals }));
  expect(await resolve('c')).toBe(false);
  const [first] = link.call.mock.calls[0]!;
  await expect(answer({ ...first, seals })).rejects.toThrow(/no member/);
  link.call.mockImplementation(() => answer(first));
  expect(await resolve('c')).toBe(false);
  expect(accessOf('c')).toBe('refused');
});

/** A pair whose secondary refuses `a`, and has let its successor `c` in. */
async function afterRotation() {
  const made = await afterDeletion();
  made.primary.write(token('c'));
  await made.resolve('c');
  return { ...made, accesses: () => ['a', 'b', 'c'].map(made.accessOf) };
}

test('a rotation outlasts restarts without the primary, and its files end with the lag', async () => {
  const { restart, round, accesses, catchUp, files } = await afterRotation();
  for (let count = 0; count < 2; count += 1) {
    await restart();
    expect(accesses()).toEqual(['refused', 'read', 'read']);
    await round(5);
  }
  expect(await files()).toHaveLength(2);
  catchUp();
  await round();
  expect(await files()).toEqual([]);
});

test('a restart revives no new token that was deleted, even if that file is damaged', async () => {
  const { primary, restart, round, accesses, disk, files } = await afterRotation();
  primary.write(deletion('c'));
  await round();
  await restart();
  expect(accesses()).toEqual(['refused', 'read', 'refused']);
  await writeFileAtomically(disk, FOLDER, (await files()).at(-1)!, new Uint8Array(0));
  for (let count = 0; count < 2; count += 1) {
    await restart();
    await round();
    expect(accesses()).toEqual(['refused', 'read', 'refused']);
  }
});

test('a restart revives no new token whose deletion a full disk has refused', async () => {
  const { primary, restart, round, accesses, disk, files, catchUp } = await afterRotation();
  const open = disk.open.bind(disk);
  const full = vi.spyOn(disk, 'open').mockImplementation(async (path, options) => {
    const file = await open(path, options);
    vi.spyOn(file, 'write').mockRejectedValue(new Error('the disk is full'));
    return file;
  });
  primary.write(deletion('c'));
  await round();
  for (let count = 0; count < 2; count += 1) {
    await restart();
    full.mockRestore();
    await round();
    expect(accesses()).toEqual(['refused', 'read', 'refused']);
  }
  catchUp();
  await round();
  expect(await files()).toEqual([]);
});

test('a restart brings back no answer that was void', async () => {
  const { primary, copy, restart, round, accesses } = await afterRotation();
  primary.abandon(copy.state, copy.appliedIndex);
  await round();
  await restart();
  expect(accesses()).toEqual(['read', 'read', 'refused']);
});

test.each([
  ['another federation', { id: 'other' }],
  ['a datacenter that has become the primary', { primary: 'dc2', epoch: 2 }],
])('stored answers do not count in %s', async (_, record) => {
  const { copy, restart, accesses } = await afterRotation();
  const { state, appliedIndex } = copy;
  const changed = new Datacenter();
  changed.abandon(state, appliedIndex);
  changed.setRecord(record);
  await restart(() => copy.abandon(changed.state, changed.appliedIndex));
  expect(accesses()).toEqual(['read', 'read', 'refused']);
});

test('stored answers outlast the replay of an earlier primary, and a confirmed handover', async () => {
  const { copy, restart, round, accesses } = await afterRotation();
  const { state, appliedIndex } = copy;
  copy.setRecord({ epoch: 3 });
  await round();
  const earlier = new Datacenter();
  earlier.abandon(state, appliedIndex);
  earlier.setRecord({ primary: 'dc2', epoch: 2 });
  await restart(() => copy.abandon(earlier.state, earlier.appliedIndex));
  copy.setRecord({ primary: 'dc1', epoch: 3 });
  await round(5);
  expect(accesses()).toEqual(['refused', 'read', 'read']);
});

test('a new token does not count with the policies of an older copy', async () => {
  const { primary, copy, catchUp, resolve, accessOf } = pair(policy('write'));
  const { state, appliedIndex } = copy;
  primary.write(policy('read'));
  catchUp();
  primary.write(token('c'));
  await resolve('c');
  expect(accessOf('c')).toBe('read');
  copy.abandon(state, appliedIndex);
  expect(accessOf('c')).toBe('refused');
});

test('a failed write delays no refusal, and is repeated', async () => {
  const { primary, disk, restart, round, accessOf, files } = pair();
  vi.spyOn(disk, 'open').mockRejectedValueOnce(new Error('the disk is full'));
  primary.write(deletion('a'));
  await round();
  expect([accessOf('a'), await files()]).toEqual(['refused', []]);
  await round();
  await restart();
  expect(accessOf('a')).toBe('refused');
});

test('the unused successor of a deleted token is fetched once, and works when the link fails', async () => {
  const { primary, link, round, accessOf } = await afterDeletion();
  primary.write(token('c'), token('d'));
  link.call.mockClear();
  await round(3);
  expect([link.call.mock.calls.length, accessOf('c')]).toEqual([4, 'refused']);
  primary.write(deletion('d'), policy('write'), token('c'));
  await round();
  link.call.mockImplementation(failing(new Error('the link is down')));
  await round();
  expect(['a', 'b', 'c', 'd'].map(accessOf)).toEqual(['refused', 'read', 'write', 'refused']);
});

test('new tokens are not fetched unasked without a deletion, or in bulk', async () => {
  const { primary, link, round } = pair();
  primary.write(...Array.from({ length: 65 }, (_, at) => token(`n${at}`)));
  await round(2);
  primary.write(deletion('a'));
  await round(2);
  expect(link.call).toHaveBeenCalledTimes(4);
});

test('a fetched token that was deleted without a tombstone stays refused', async () => {
  const { primary, link, restart, round, accessOf } = await afterDeletion();
  primary.write(token('c'));
  await round();
  primary.write(deletion('c'));
  primary.act({ type: 'reap', keys: [globalTokenKey('c')] });
  await round();
  link.call.mockImplementation(failing(new Error('the link is down')));
  await round();
  expect(accessOf('c')).toBe('refused');
  await restart();
  expect(accessOf('c')).toBe('refused');
});

test('the files are secret', async () => {
  const { primary, disk, round } = pair();
  const open = vi.spyOn(disk, 'open');
  primary.write(deletion('a'));
  await round();
  expect(open.mock.calls.map(([, options]) => options?.isSecret)).toEqual([true]);
});
