import { seededRng } from '@konsul/runtime';
import { expect, test } from 'vitest';
import {
  type Beat,
  defaultReplicatorConfig,
  emptyRoleState,
  type FederationRecord,
  type Item,
  ItemIndex,
  ReplicatorCore,
  type ReplicatorEffect,
  type RoleState,
} from './index.js';

const claim = { cuts: 0, epoch: 1, primary: 'dc1' };
const record: FederationRecord = {
  ...claim,
  id: 'f1',
  secrets: ['s1'],
  members: ['dc1', 'dc2'],
  gone: [],
};
const item: Item = { key: 'a', kind: 0, value: new Uint8Array(1), version: { run: '', index: 1 } };

/** The core of dc1, which has one item. */
function coreOf(state: RoleState): ReplicatorCore {
  const items = new Map([[item.key, item]]);
  const store = { state, get: (key: string) => items.get(key), items: () => items.values() };
  const index = new ItemIndex();
  index.refresh(item.key, item);
  const rng = seededRng(1);
  return new ReplicatorCore({
    datacenter: 'dc1',
    store,
    index,
    config: defaultReplicatorConfig,
    rng,
  });
}

function hearBeat(
  core: ReplicatorCore,
  heard: FederationRecord,
  from = 'dc2',
): readonly ReplicatorEffect[] {
  const message: Beat = {
    type: 'beat',
    record: heard,
    last: undefined,
    seen: [],
    question: undefined,
  };
  return core.step({ type: 'request', requestId: 1, from, message }, 0);
}

test('a datacenter that lost its data, and may not return by itself, knows which datacenters list it', () => {
  const core = coreOf(emptyRoleState);
  expect(core.status(0).listedBy).toBeUndefined();
  hearBeat(core, record);
  expect(core.status(0).listedBy).toBe('dc2');
});

test.each([
  ['is not among the members', { ...record, members: ['dc2'] }, emptyRoleState],
  ['was removed', { ...record, gone: ['dc1'] }, emptyRoleState],
  [
    'was removed, and that is not yet known there',
    record,
    { ...emptyRoleState, removal: { id: 'f1', cuts: 1, epoch: 2, primary: 'dc2' } },
  ],
])('no datacenter lists this one if it %s', (_, heard, state) => {
  const core = coreOf(state);
  hearBeat(core, heard);
  expect(core.status(0).listedBy).toBeUndefined();
});

test('a list from before the removal of this datacenter does not count', () => {
  const core = coreOf(emptyRoleState);
  hearBeat(core, record);
  hearBeat(core, { ...record, members: ['dc2', 'dc3'], gone: ['dc1'], cuts: 1 }, 'dc3');
  expect(core.status(0).listedBy).toBeUndefined();
});

test('another federation is reported once', () => {
  const core = coreOf({ ...emptyRoleState, record });
  const other = { ...record, id: 'f2', primary: 'dc2' };
  const reports = [record, other, other].map((heard) =>
    hearBeat(core, heard).filter(({ type }) => type === 'report'),
  );
  const report = { type: 'other-federation', datacenter: 'dc2', primary: 'dc2' };
  expect(reports).toEqual([[], [{ type: 'report', report }], []]);
});

test('a member counts as silent after four heartbeats, even if it was never heard', () => {
  const core = coreOf({ ...emptyRoleState, record });
  core.flush(10_000);
  expect(core.status(10_000).silent).toEqual([]);
  expect(core.status(14_001).silent).toEqual(['dc2']);
  const message: Beat = { type: 'beat', record, last: undefined, seen: [], question: undefined };
  core.step({ type: 'request', requestId: 1, from: 'dc2', message }, 15_000);
  expect(core.status(19_000).silent).toEqual([]);
  expect(core.status(19_001).silent).toEqual(['dc2']);
});
