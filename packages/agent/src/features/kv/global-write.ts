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
 * Converts a KV command into the writes to send to the primary. Returns undefined if the command
 * changes only local keys, or takes or releases a lock.
 *
 * A check-and-set names an index of the client's own datacenter. That index means nothing in other
 * datacenters, so the writes carry the key's global version instead. Returns `conflict` if the key
 * has changed since the client read it.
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

/**
 * Returns the global write for the value that a lock operation sets. The list is empty for a local
 * key.
 */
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
 * Translates the check-and-set index of a global key into the version that the primary must check.
 * Returns undefined if the key's modify index is not `expectedIndex`.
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
