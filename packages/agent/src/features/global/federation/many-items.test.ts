import type { RoleAction } from '@konsul/replicator/core';
import { beforeEach, describe, expect, it } from 'vitest';
import { type Command, encodeCommand } from '../../../../test/support/commands.js';
import { applyInSteps } from '../../../store/apply-entry.js';
import { emptyState, type State, treeOf } from '../../../store/state.js';
import type { TouchedKeys } from '../../../store/watch-set.js';
import { globalValue } from '../../data/kv/global-keys.js';
import { kvTable, tombstoneTable } from '../../data/kv/table.js';
import { globalKinds } from '../../registry.js';
import { applyCommand, stateSchema } from '../../state-machine.js';
import { GlobalItems, stateReader } from './global-items.js';
import { NAMED_MAX } from './reduce.js';
import { versionAt } from './requests/indexes.js';
import { roleOf, versionTable } from './table.js';

const COUNT = 4 * NAMED_MAX;
const VALUE = new Uint8Array(1);

let state: State;
let index: number;

/**
 * Applies a command.
 * @returns the number of rows that it changed individually, rather than by prefix.
 */
function apply(command: Command): number {
  index += 1;
  const applied = applyCommand(state, encodeCommand(command), index);
  expect(applied.result).not.toMatchObject({ type: 'failure' });
  state = applied.state;
  return applied.touched.reduce((sum: number, { keys }: TouchedKeys) => sum + keys.length, 0);
}

function act(action: RoleAction): number {
  const random = (index + 1).toString(16).padStart(16, '0');
  return apply({ type: 'federation', datacenter: 'dc1', command: { action, random, pool: [] } });
}

function deletePrefix(prefix: string): number {
  const operations = [{ type: 'delete-prefix', prefix } as const];
  return act({ type: 'write', claim: undefined, id: undefined, operations });
}

function item(key: string): unknown {
  return new GlobalItems(globalKinds, stateReader(state)).get(key);
}

beforeEach(() => {
  state = emptyState(stateSchema);
  index = 0;
  for (let at = 0; at < COUNT; at += 1) {
    const key = `${at % 2 === 0 ? 'global/a' : 'own'}/${at}`;
    apply({ type: 'kv-set', key, value: VALUE, flags: 0n });
  }
  apply({ type: 'kv-set', key: 'global/b', value: VALUE, flags: 0n });
});

describe('with many global keys', () => {
  it('founding, reopening and leaving a federation changes only a few rows', () => {
    expect(act({ type: 'found', secret: 'f' })).toBeLessThan(5);
    const origin = { run: index.toString(16).padStart(16, '0'), index };
    expect(item('global/b')).toMatchObject({ version: origin });
    expect(act({ type: 'cold-start' })).toBeLessThan(5);
    expect(item('global/b')).toMatchObject({ version: origin });
    expect(versionAt(state, 'global/b', COUNT + 1)).toEqual(origin);
  });

  it('a copy of many items is stored in steps, between which the server does other work', () => {
    act({ type: 'found', secret: 'f' });
    const { record, line } = roleOf(state);
    if (record === undefined) throw new Error('no federation');
    const claim = { ...record, primary: 'dc2', epoch: 2, members: ['dc1', 'dc2'] };
    const beat = {
      type: 'beat',
      record: claim,
      last: undefined,
      seen: [],
      question: undefined,
    } as const;
    act({ type: 'hear', from: 'dc2', message: beat });
    const absent = Array.from({ length: COUNT / 2 }, (_, at) => `global/a/${2 * at}`);
    const { revision } = roleOf(state);
    const copy = { revision, claim, line, members: claim.members, gone: [], items: [], absent };
    const action = { type: 'apply', ...copy, isCompared: true, rest: undefined } as const;
    const command = { action, random: '', pool: [] };
    const bytes = encodeCommand({ type: 'federation', datacenter: 'dc1', command });
    const steps = applyInSteps(stateSchema, { state, bytes, raftIndex: index + 1 });
    let step = steps.next();
    let stepCount = 0;
    for (; step.done !== true; step = steps.next()) stepCount += 1;
    expect(stepCount).toBeGreaterThanOrEqual(absent.length);
    expect(treeOf(step.value.state, kvTable).count('global/')).toBe(1);
    expect(roleOf(step.value.state).revision).toBe(revision + 1);
  });

  it('deleting many keys writes no tombstones, and datacenters that missed the deletion compare all keys', () => {
    act({ type: 'found', secret: 'f' });
    expect(deletePrefix('global/a')).toBeLessThan(5);
    expect(treeOf(state, kvTable).count('global/')).toBe(1);
    expect(treeOf(state, versionTable).size).toBe(0);
    expect(roleOf(state).horizon).toMatchObject({ index });
  });

  it('deleting a few keys writes a tombstone for each', () => {
    act({ type: 'found', secret: 'f' });
    deletePrefix('global/a/10');
    expect(item('global/a/10')).toMatchObject({ value: undefined, version: { index } });
    expect(roleOf(state).horizon).toBeUndefined();
  });

  it('a key that is written after such a deletion, in the same write, stays', () => {
    act({ type: 'found', secret: 'f' });
    const value = globalValue(0n, VALUE);
    const operations = [
      { type: 'delete-prefix', prefix: 'global/' },
      { type: 'set', key: 'global/a/0', kind: 0, value },
    ] as const;
    act({ type: 'write', claim: undefined, id: undefined, operations });
    expect(Array.from(treeOf(state, kvTable).entries('global/'), ({ key }) => key)).toEqual([
      'global/a/0',
    ]);
  });

  it("deleting all of the datacenter's own keys leaves the global keys", () => {
    act({ type: 'found', secret: 'f' });
    for (const key of ['', 'glob', 'global', 'global0']) {
      apply({ type: 'kv-set', key: `${key}`, value: VALUE, flags: 0n });
    }
    expect(apply({ type: 'kv-delete-tree', prefix: '' })).toBeLessThan(20);
    expect(treeOf(state, kvTable).size).toBe(treeOf(state, kvTable).count('global/'));
    expect(treeOf(state, kvTable).size).toBe(COUNT / 2 + 1);
    expect(treeOf(state, tombstoneTable).newestIndex('own/1')).toBe(0);
    expect(treeOf(state, tombstoneTable).newestIndex('o')).toBe(index);
  });
});
