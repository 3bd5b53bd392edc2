import { type Expectation, itemKinds, type WriteOperation } from '@konsul/replicator/core';
import type { ByteString } from '../../store/byte-string.js';
import { type State, treeOf } from '../../store/state.js';
import { isFederated, roleOf, versionTable, versionWithout } from '../federation/table.js';
import type { KvCommand } from './commands.js';
import { GLOBAL_PREFIX, globalValue } from './global-keys.js';
import type { LockCommand } from './locks.js';
import type { KvWrite } from './pairs.js';
import { kvTable } from './table.js';

/**
 * The writes to send to the primary for a command; undefined: the command changes keys of this
 * datacenter alone.
 *
 * A client states the index that it has seen in its own datacenter. Other datacenters do not know
 * this index, so the writes contain the key's version instead. `conflict`: the key was changed
 * after the client read it.
 */
export function globalWriteOf(
  command: KvCommand | LockCommand,
  state: State,
): readonly WriteOperation[] | 'conflict' | undefined {
  const key = command.type === 'kv-delete-tree' ? command.prefix : command.key;
  if (!key.startsWith(GLOBAL_PREFIX) || !isFederated(state)) return undefined;
  switch (command.type) {
    case 'kv-acquire':
    case 'kv-release':
      return undefined;
    case 'kv-set':
      return [setOperation(command, undefined)];
    case 'kv-cas': {
      const expected = expectationOf(state, key, command.expectedIndex);
      return expected === undefined ? 'conflict' : [setOperation(command, expected)];
    }
    case 'kv-delete':
      return [{ type: 'delete', key }];
    case 'kv-delete-cas': {
      const pair = treeOf(state, kvTable).get(key);
      if (pair === undefined) return [];
      const expected = expectationOf(state, key, command.expectedIndex);
      if (expected === undefined || expected === 'absent') return 'conflict';
      return [{ type: 'delete', key, expected }];
    }
    case 'kv-delete-tree':
      return [{ type: 'delete-prefix', prefix: key }];
  }
}

/** The write that a lock makes to global data; none for a key of this datacenter alone. */
export function lockedWriteOf(write: KvWrite): readonly WriteOperation[] {
  return write.key.startsWith(GLOBAL_PREFIX) ? [setOperation(write, undefined)] : [];
}

function setOperation(
  { key, flags, value }: KvWrite,
  expected: Expectation | undefined,
): WriteOperation {
  return { type: 'set', key, kind: itemKinds.kv, value: globalValue(flags, value), expected };
}

/**
 * The version of a global key that was last changed at this index; undefined: the key was last
 * changed at another index.
 */
export function expectationOf(
  state: State,
  key: ByteString,
  expectedIndex: number,
): Expectation | undefined {
  const pair = treeOf(state, kvTable).get(key);
  if ((pair?.modifyIndex ?? 0) !== expectedIndex) return undefined;
  if (pair === undefined) return 'absent';
  const version = treeOf(state, versionTable).get(key);
  return version === undefined
    ? versionWithout(roleOf(state), pair.modifyIndex)
    : { run: version.run, index: version.index };
}
