import assert from 'node:assert/strict';
import { syncedVersionOf } from '../core/history.js';
import { emptyRoleState, type Item, type TakeOver, type WriteOperation } from '../core/index.js';
import type { ReplicationTarget } from '../store.js';
import { bytesOf, type ContractCase, commit, found, set, textOf, write } from './contract.js';

const claim = { cuts: 0, epoch: 1, primary: 'dc2' };
const run = { ...claim, run: '00000000000000aa', start: 1, end: 9 };
const record = { ...claim, id: 'federation', secrets: ['s'], members: ['dc1', 'dc2'], gone: [] };

const item = (key: string, text: string | undefined, index: number): Item => ({
  key,
  kind: 0,
  version: { run: run.run, index },
  value: text === undefined ? undefined : bytesOf(text),
});

/**
 * Builds a `TakeOver` (the changes from a source's answer) that is valid for the store's current
 * state.
 */
function takeOver(store: ReplicationTarget, parts: Partial<TakeOver>): TakeOver {
  return {
    revision: store.state.revision,
    claim,
    line: [run],
    members: record.members,
    gone: [],
    items: [],
    absent: [],
    isCompared: false,
    rest: undefined,
    ...parts,
  };
}

/** The rules of `ReplicationTarget` for writing. */
export const replicationTargetContract: readonly ContractCase[] = [
  {
    name: 'an empty store belongs to no federation',
    run: async (store) => {
      assert.deepEqual(store.state, emptyRoleState);
      assert.deepEqual([...store.items()], []);
      assert.equal((await write(store, [set('a', '1')])).refusal, 'not-federated');
    },
  },
  {
    name: "what is taken over has the source's versions, tombstones included",
    run: async (store) => {
      await commit(store, { type: 'join', record });
      const items = [item('a', '1', 3), item('b', undefined, 4)];
      const result = await commit(store, { type: 'apply', ...takeOver(store, { items }) });
      assert.equal(result.refusal, undefined);
      assert.deepEqual(store.get('a'), items[0]);
      assert.deepEqual(store.get('b'), items[1]);
      assert.deepEqual(syncedVersionOf(store.state.line), { run: run.run, index: 9 });
    },
  },
  {
    name: 'what was computed from an older state changes nothing',
    run: async (store) => {
      await commit(store, { type: 'join', record });
      const first = takeOver(store, { items: [item('a', '2', 5)] });
      const late = takeOver(store, { items: [item('a', '1', 3)] });
      await commit(store, { type: 'apply', ...first });
      assert.equal((await commit(store, { type: 'apply', ...late })).refusal, 'outdated');
      assert.equal((await commit(store, { type: 'apply', ...first })).refusal, 'outdated');
      assert.equal(textOf(store, 'a'), '2');
    },
  },
  {
    name: 'what is given up without a deletion is told, and gone together with its cause',
    run: async (store) => {
      await found(store);
      await write(store, [set('a', 'mine'), set('b', 'mine too')]);
      await commit(store, { type: 'join', record });
      const parts = { items: [item('a', 'theirs', 3)], absent: ['b'], isCompared: true };
      const { setAside } = await commit(store, { type: 'apply', ...takeOver(store, parts) });
      assert.deepEqual(setAside.map(({ item: { key }, reason }) => `${key} ${reason}`).sort(), [
        'a replaced',
        'b missing',
      ]);
      assert.equal(textOf(store, 'a'), 'theirs');
      assert.equal(store.get('b'), undefined, 'nothing is left of it, not even a tombstone');
    },
  },
  {
    name: 'a forwarded write is applied once, however often it arrives',
    run: async (store) => {
      await found(store);
      const parts = { id: 'write-1' };
      assert.equal((await write(store, [set('a', '1')], parts)).refusal, undefined);
      await write(store, [set('a', '2')]);
      assert.equal((await write(store, [set('a', '1')], parts)).refusal, 'repeated');
      assert.equal(textOf(store, 'a'), '2');
    },
  },
  {
    name: 'a refused write changes nothing, also where only one of its operations is refused',
    run: async (store) => {
      await found(store);
      await write(store, [set('a', '1')]);
      const value = bytesOf('2');
      const clash: WriteOperation = { type: 'set', key: 'a', kind: 0, value, expected: 'absent' };
      assert.equal((await write(store, [set('b', '2'), clash])).refusal, 'conflict');
      assert.equal(textOf(store, 'a'), '1');
      assert.equal(store.get('b'), undefined);
    },
  },
  {
    name: 'a write may depend on keys that it does not change',
    run: async (store) => {
      await found(store);
      await write(store, [set('a', '1')]);
      const expected = store.get('a')?.version ?? 'absent';
      const check: WriteOperation = { type: 'check', key: 'a', expected };
      const isAbsent: WriteOperation = { type: 'check', key: 'a', expected: 'absent' };
      assert.equal((await write(store, [isAbsent, set('b', '2')])).refusal, 'conflict');
      assert.equal((await write(store, [check, set('b', '2')])).refusal, undefined);
      assert.equal(textOf(store, 'b'), '2');
      assert.deepEqual(store.get('a')?.version, expected);
    },
  },
];
