// Tests what the HTTP API does not show, and requests between servers that it cannot send.
import { commandCodec } from '@konsul/replicator/wire';
import { expect, test } from 'vitest';
import { tokenDelete } from '../../src/features/access/acl/write-endpoints.js';
import { kvGet, kvList } from '../../src/features/data/kv/endpoints.js';
import { stagedTable } from '../../src/features/global/federation/table.js';
import { globalWriteRule } from '../../src/features/global/federation/write-rights.js';
import { isExempt } from '../../src/features/governance/global-bounds/exemptions.js';
import { damageOf } from '../../src/features/governance/rollouts/damage.js';
import { convertWrite } from '../../src/features/governance/rollouts/plain-writes.js';
import {
  rivalOf,
  startOperations,
  updateOperation,
} from '../../src/features/governance/rollouts/records.js';
import {
  operationsOf,
  requestedWrite,
} from '../../src/features/governance/rollouts/requested-writes.js';
import { Surveyor } from '../../src/features/governance/rollouts/server/surveyor.js';
import { shorten } from '../../src/features/governance/rollouts/shorten.js';
import {
  localStatusTable,
  PREFIX_KEYS,
  prefixSettingCodec,
} from '../../src/features/governance/rollouts/table.js';
import { WaveCore } from '../../src/features/governance/rollouts/wave-core.js';
import type { AclDemand } from '../../src/request/access-rule.js';
import { type State, treeOf } from '../../src/store/state.js';
import { ignoredWatches } from '../../src/store/watch-set.js';
import { encodeCommand } from '../support/commands.js';
import { checkWith, serviceWith } from '../support/definitions.js';
import { keyWrite } from '../support/primary-log.js';
import { newRollout, openedLogs, partsOf, primaryLog } from './logs.js';

// The datacenter that forwards a start may have no access control.
test('12: the primary demands the rights to write each change of a forwarded rollout', () => {
  const dc1 = primaryLog();
  const operations = startOperations(newRollout(dc1));
  const action = { type: 'write', claim: undefined, id: undefined, operations } as const;
  const command = commandCodec.encode({ action, random: '1'.repeat(16), pool: [] });
  const may = ({ resource, name }: AclDemand): boolean =>
    resource === 'operator' || name === 'global/b';
  expect(globalWriteRule.authorise({ from: 'dc3', command, seals: [] }, dc1.state, may)).toContain(
    `'key:write' on "global/app"`,
  );
});

test('13: neither a request nor a record can put a token into a rollout', () => {
  const dc1 = primaryLog();
  expect(operationsOf([requestedWrite(tokenDelete, { accessorId: 'x' })], dc1.state)).toContain(
    'only keys, config entries, policies and roles',
  );
  const rollout = newRollout(dc1);
  const changes = rollout.changes.map((one) => ({ ...one, key: 'acl-token/x\0', base: undefined }));
  expect(dc1.write(...startOperations({ ...rollout, changes })).refusal).toBe('unfit');
});

test('15: reads use the same tables with and without a rollout, and none of its own', () => {
  const tablesRead = (state: State): readonly string[] => {
    const names = new Set<string>();
    const trees = new Proxy(state.trees, {
      get: (all, name: string) => names.add(name) && all[name],
    });
    kvGet.read({ ...state, trees }, { key: 'global/app' }, ignoredWatches);
    kvList.read({ ...state, trees }, { prefix: 'global/', separator: '' }, ignoredWatches);
    return [...names];
  };
  const without = tablesRead(primaryLog().state);
  const { dc2 } = openedLogs();
  expect(treeOf(dc2.state, stagedTable).size).toBe(2);
  expect(tablesRead(dc2.state)).toEqual(without);
  expect(without.filter((name) => /rollout|staged/i.test(name))).toEqual([]);
  expect(without).not.toEqual([]);
});

test('a datacenter reports its health only to members of the federation', () => {
  const surveyor = new Surveyor(partsOf(openedLogs().dc2, {}), () => expect.unreachable());
  expect(() => surveyor.admit({ from: 'dc1', seals: [] })).toThrow('no member of the federation');
});

test('a write of items below a prefix becomes a rollout only if its conditions hold', () => {
  const dc1 = primaryLog();
  const value = prefixSettingCodec.encode({ prefix: 'global/app', waves: [['dc2']], holdMs: 1 });
  dc1.write({ type: 'set', key: `${PREFIX_KEYS}global/app`, kind: 0, value });
  const send = (condition: object): unknown => {
    const write = { ...keyWrite('global/app', 'new'), ...condition };
    const conversion = convertWrite(dc1.state, [write], () => newRollout(dc1));
    return typeof conversion === 'object'
      ? dc1.write(...conversion.operations).refusal
      : conversion;
  };
  expect(send({ expected: 'absent' })).toBe('conflict');
  expect(send({})).toBeUndefined();
  expect([dc1.value(), dc1.rollout]).toMatchObject([
    'old',
    { state: 'open', prefix: 'global/app' },
  ]);
});

test('the health is compared again only after the catalogue has changed', () => {
  const { dc1, dc2 } = openedLogs();
  const look = (): unknown => {
    const localStatus = treeOf(dc2.state, localStatusTable).get('r');
    return localStatus && damageOf(dc2.state, localStatus);
  };
  const register = (id: string): void => {
    const place = { id: '', address: '10.0.0.1', datacenter: '', taggedAddresses: {}, meta: {} };
    const entry = encodeCommand({
      type: 'register',
      node: { node: 'n1', ...place },
      skipNodeUpdate: false,
      service: serviceWith({ id, service: id }),
      checks: [checkWith({ node: 'n1', checkId: id, serviceId: id })],
    });
    dc2.applyEntry(entry);
  };
  register('web');
  const first = look();
  dc1.write(keyWrite('global/other', 'x'));
  dc2.follow(dc1);
  expect(look()).toBe(first);
  register('db');
  expect(look()).not.toBe(first);
});

test('only a pause of an open rollout and an abort are exempt from the write limit', () => {
  const { dc1 } = openedLogs();
  const exempt = (): readonly string[] =>
    (['open', 'paused', 'aborted'] as const).filter((state) =>
      isExempt([updateOperation(dc1.state, { ...dc1.rollout, state })], dc1.state),
    );
  expect(exempt()).toEqual(['paused', 'aborted']);
  dc1.write(updateOperation(dc1.state, { ...dc1.rollout, state: 'paused' }));
  expect(exempt()).toEqual(['aborted']);
});

test('a long reason is cut after a word', () => {
  expect(shorten('look whether\nits agent runs', 20)).toBe('look whether its...');
});

test('10: a staged value gives way to any other version, and the rollout ends', () => {
  const { dc1, dc2 } = openedLogs();
  expect([dc2.value(), dc2.value('global/b')]).toEqual(['new', 'new']);
  dc1.kinds = dc1.kinds.map(({ writeBlocker: _, ...kind }) => kind);
  expect(dc1.write(keyWrite('global/app', 'rival')).refusal).toBeUndefined();
  dc2.follow(dc1);
  for (const log of [dc1, dc2]) {
    expect([log.value(), log.value('global/b')]).toEqual(['rival', undefined]);
  }
  const members = ['dc1', 'dc2', 'dc3', 'dc4'];
  const active = [{ rollout: dc1.rollout, rival: rivalOf(dc1.state, dc1.rollout) }];
  expect(new WaveCore().step({ type: 'look', members, active }, 0)[0]).toMatchObject({
    decision: { type: 'halt', reason: 'key "global/app" was written by somebody else' },
  });
});
