import assert from 'node:assert/strict';
import { digestOf } from '../core/digest.js';
import { syncedVersionOf } from '../core/history.js';
import { isSameItem } from '../core/item.js';
import { headIn, headsIn } from '../core/item-head.js';
import { type ContractCase, commit, found, set, textOf, write } from './contract.js';

/** The rules of `ReplicationSource` for reading. */
export const replicationSourceContract: readonly ContractCase[] = [
  {
    name: 'an item is there with its kind, its value and the version of its write',
    run: async (store) => {
      await found(store);
      const operation = { ...set('a', 'one'), kind: 3 };
      const { version } = await write(store, [operation]);
      assert.ok(version !== undefined, 'a write has a version');
      assert.equal(textOf(store, 'a'), 'one');
      assert.deepEqual(store.get('a')?.version, version);
      assert.equal(store.get('a')?.kind, 3);
      assert.deepEqual(
        syncedVersionOf(store.state.line),
        version,
        'the state covers its newest write',
      );
    },
  },
  {
    name: 'a deleted item leaves a tombstone with the version of the deletion',
    run: async (store) => {
      await found(store);
      await write(store, [set('a', 'one')]);
      const { version } = await write(store, [{ type: 'delete', key: 'a' }]);
      const tombstone = store.get('a');
      assert.ok(tombstone !== undefined, 'the tombstone is there');
      assert.equal(tombstone.value, undefined);
      assert.deepEqual(tombstone.version, version);
    },
  },
  {
    name: 'items tells every item and tombstone once, the same as get',
    run: async (store) => {
      await found(store);
      await write(store, [set('a', '1'), set('b', '2'), set('ü/\u0000', '')]);
      await write(store, [{ type: 'delete', key: 'b' }]);
      const items = [...store.items()];
      assert.deepEqual(items.map(({ key }) => key).sort(), ['a', 'b', 'ü/\u0000']);
      for (const item of items) assert.ok(isSameItem(item, store.get(item.key)), item.key);
      assert.equal(store.get('ü/\u0000')?.value?.length, 0, 'an empty value is a value');
    },
  },
  {
    name: 'heads say the same as the items, however often a value was written',
    run: async (store) => {
      await found(store);
      const large = 'x'.repeat(10_000);
      await write(store, [set('a', large), set('b', '2'), set('c', '3')]);
      await write(store, [set('a', `${large}.`), { type: 'delete', key: 'b' }]);
      await write(store, [set('a', large)]);
      const heads = [...headsIn(store)];
      assert.deepEqual(heads.map(({ key }) => key).sort(), ['a', 'b', 'c']);
      for (const head of heads) {
        const item = store.get(head.key);
        assert.ok(item !== undefined, head.key);
        const reported = [head.kind, head.version, head.isDeleted];
        assert.deepEqual(reported, [item.kind, item.version, item.value === undefined]);
        assert.deepEqual(headIn(store, head.key)?.version, item.version);
        if (!head.isDeleted) assert.deepEqual(head.digest(), digestOf(item), head.key);
      }
      assert.equal(headIn(store, 'elsewhere'), undefined);
    },
  },
  {
    name: 'a listener hears which keys changed, once the change can be read, before commit resolves',
    run: async (store) => {
      await found(store);
      const heard: (readonly [string, string | undefined])[] = [];
      const cancel = store.watch((keys) => {
        for (const key of keys) heard.push([key, textOf(store, key)]);
      });
      await write(store, [set('a', '1'), set('b', '2')]);
      assert.deepEqual(heard.splice(0).sort(), [
        ['a', '1'],
        ['b', '2'],
      ]);
      await write(store, [{ type: 'delete', key: 'a' }]);
      assert.deepEqual(heard.splice(0), [['a', undefined]]);
      cancel();
      await write(store, [set('a', '3')]);
      assert.deepEqual(heard, [], 'a cancelled listener hears nothing');
    },
  },
  {
    name: 'a listener hears of a change of the role alone',
    run: async (store) => {
      let count = 0;
      const cancel = store.watch(() => {
        count += 1;
      });
      await found(store);
      await commit(store, { type: 'admit', datacenter: 'dc2' });
      cancel();
      assert.equal(count, 2);
    },
  },
];
