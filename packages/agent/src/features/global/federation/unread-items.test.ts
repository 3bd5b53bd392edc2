import { type Item, ItemIndex, type RoleAction, type TakeOver } from '@konsul/replicator/core';
import { beforeEach, describe, expect, it } from 'vitest';
import { count, messageCodec, text } from '../../../store/message.js';
import { emptyState, type State, treeOf } from '../../../store/state.js';
import { StateTransaction } from '../../../store/state-transaction.js';
import { defineTable } from '../../../store/table.js';
import { globalKeys, globalValue } from '../../data/kv/global-keys.js';
import { kvTable } from '../../data/kv/table.js';
import type { GlobalKind } from '../../global-kind.js';
import { stateSchema } from '../../state-machine.js';
import { GlobalItems, stateReader } from './global-items.js';
import { type FederationChange, reduceFederation } from './reduce.js';
import { roleOf, setAsideTable, unreadTable } from './table.js';

interface Lamp {
  readonly key: string;
  readonly modifyIndex: number;
}

const lampTable = defineTable<Lamp>({
  name: 'lamps',
  number: 99,
  record: messageCodec({ key: text(1), modifyIndex: count(2) }),
  key: ({ key }) => key,
  keys: {},
});

/** A kind of global data that log format 3 introduces. */
const lamps: GlobalKind<Lamp> = {
  number: 77,
  place: 99,
  format: 3,
  prefix: 'lamp/',
  table: lampTable,
  encode: () => new Uint8Array([1]),
  problemOf: () => undefined,
  contentOf: (value) => ({ flags: 0n, value }),
  put: (transaction, key) =>
    transaction.table(lampTable).put({ key, modifyIndex: transaction.index }),
  delete: (transaction, key) => void transaction.table(lampTable).delete(key),
  deletePrefix: (transaction, prefix) => void transaction.table(lampTable).deletePrefix(prefix),
};

const older = [globalKeys as GlobalKind];
const newer = [...older, lamps as GlobalKind];

const run = { run: '00000000000000aa', start: 1, end: 9, cuts: 0, epoch: 1, primary: 'dc1' };
const record = {
  id: 'f',
  secrets: ['s'],
  members: ['dc1', 'dc2'],
  gone: [],
  cuts: 0,
  epoch: 1,
  primary: 'dc1',
};
const itemOf = (key: string, kind: number, value: Uint8Array): Item => ({
  key,
  kind,
  value,
  version: { run: run.run, index: 5 },
});
const lamp = itemOf('lamp/1', lamps.number, new Uint8Array([1]));
const pair = itemOf('global/a', 0, globalValue(0n, new Uint8Array(1)));

/** The log of a secondary, applied by servers of one release. */
class Replica {
  state: State = emptyState(stateSchema);
  readonly kinds: readonly GlobalKind[];
  #index = 0;

  constructor(kinds: readonly GlobalKind[]) {
    this.kinds = kinds;
  }

  act(action: RoleAction, parts: Partial<FederationChange> = {}): string | undefined {
    this.#index += 1;
    const transaction = new StateTransaction(this.state, this.#index);
    const command = { action, random: '00000000000000bb', pool: [] };
    const change = { datacenter: 'dc2', command, format: 2, ...parts };
    const { refusal } = reduceFederation(transaction, this.kinds, change);
    this.state = transaction.commit().state;
    return refusal;
  }

  take(items: readonly Item[], parts: Partial<FederationChange> = {}): string | undefined {
    const takeOver: TakeOver = {
      revision: roleOf(this.state).revision,
      claim: record,
      line: [run],
      members: record.members,
      gone: [],
      items,
      absent: [],
      isCompared: false,
      rest: undefined,
    };
    return this.act({ type: 'apply', ...takeOver }, parts);
  }

  digest(kinds: readonly GlobalKind[] = this.kinds): Uint8Array {
    const index = new ItemIndex();
    for (const item of new GlobalItems(kinds, stateReader(this.state)).items()) {
      index.refresh(item.key, item);
    }
    return index.rootDigest();
  }
}

let replicas: readonly Replica[];
beforeEach(() => {
  replicas = [new Replica(older), new Replica(newer)];
  for (const replica of replicas) {
    replica.act({ type: 'join', record });
    expect(replica.take([lamp, pair])).toBeUndefined();
  }
});

describe('global items of a kind that this release does not know', () => {
  it('are stored unchanged and proven equal, and do not stop the replication of others', () => {
    const source = new ItemIndex();
    for (const item of [lamp, pair]) source.refresh(item.key, item);
    for (const { state, kinds, digest } of replicas.map((replica) => ({
      state: replica.state,
      kinds: replica.kinds,
      digest: replica.digest(),
    }))) {
      expect(digest).toEqual(source.rootDigest());
      expect(new GlobalItems(kinds, stateReader(state)).get('lamp/1')).toEqual(lamp);
      expect(treeOf(state, kvTable).size).toBe(1);
    }
  });

  it('are the same on all servers during an upgrade, and are used once all servers know them', () => {
    const [old, next] = replicas;
    expect(next?.state).toEqual(old?.state);
    const digest = next?.digest();
    next?.act({ type: 'reap', keys: [] }, { format: 3, readKeys: ['lamp/1'] });
    expect(treeOf(next?.state ?? emptyState(stateSchema), unreadTable).size).toBe(0);
    expect(treeOf(next?.state ?? emptyState(stateSchema), lampTable).size).toBe(1);
    expect(next?.digest()).toEqual(digest);
  });

  it('are deleted like all others', () => {
    for (const replica of replicas) {
      replica.take([{ ...lamp, value: undefined, version: { run: run.run, index: 8 } }]);
      expect(treeOf(replica.state, unreadTable).size).toBe(0);
    }
  });
});

describe('the list of items that were set aside', () => {
  const foreign = { ...run, run: '00000000000000cc' };

  it('is the same on old and new servers, even for a kind that new servers never list', () => {
    const incidental = [...older, { ...lamps, isIncidental: true } as GlobalKind];
    const [old, next] = [older, incidental].map((kinds) => {
      const replica = new Replica(kinds);
      replica.act({ type: 'join', record });
      replica.take([lamp]);
      const { revision } = roleOf(replica.state);
      const parts = { revision, claim: record, line: [foreign], members: record.members, gone: [] };
      const rest = { items: [], absent: [lamp.key], isCompared: true, rest: undefined };
      replica.act({ type: 'apply', ...parts, ...rest });
      return [...treeOf(replica.state, setAsideTable).entries()];
    });
    expect(old).toHaveLength(1);
    expect(next).toEqual(old);
  });

  it('accepts an item only if there is room; otherwise no item is replaced', () => {
    const [replica] = replicas;
    if (replica === undefined) throw new Error('there are two');
    const other: Item = { ...pair, value: globalValue(0n, new Uint8Array(2)) };
    const takeOther = (setAsideMax: number): string | undefined => {
      const line = [{ ...foreign }];
      const { revision } = roleOf(replica.state);
      const item = { ...other, version: { run: foreign.run, index: 7 } };
      const parts = { revision, claim: record, line, members: record.members, gone: [] };
      const rest = { absent: [], isCompared: true, rest: undefined };
      return replica.act({ type: 'apply', ...parts, ...rest, items: [item] }, { setAsideMax });
    };
    const before = replica.state;
    expect(takeOther(0)).toBe('list-full');
    expect(replica.state).toBe(before);
    expect(takeOther(1)).toBeUndefined();
    expect(treeOf(replica.state, setAsideTable).size).toBe(1);
  });
});
