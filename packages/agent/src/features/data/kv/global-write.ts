import { itemKinds, type WriteOperation } from '@konsul/replicator/core/internal';
import type { GlobalRule } from '../../global-rule.js';
import type { KvCommand } from './commands.js';
import { GLOBAL_PREFIX, globalValue } from './global-keys.js';
import type { LockCommand } from './locks.js';
import { casKv, deleteKv, deleteKvCas, deleteKvTree, type KvWrite, setKv } from './pairs.js';

/** Writes of global keys. Locks exist only in the primary, and go directly into its log. */
export const globalKvRule: GlobalRule<KvCommand | LockCommand, boolean> = {
  isGlobal: (command) =>
    !['kv-acquire', 'kv-release'].includes(command.type) &&
    ('prefix' in command ? command.prefix : command.key).startsWith(GLOBAL_PREFIX),
  isAboutLock: (command) =>
    (command.type === 'kv-acquire' || command.type === 'kv-release') &&
    command.key.startsWith(GLOBAL_PREFIX),
  takesLock: ({ type }) => type === 'kv-acquire',
  subjects: (command) => [
    'prefix' in command
      ? { type: 'delete-tree', prefix: command.prefix }
      : { type: 'expectedIndex' in command ? 'change' : 'overwrite', key: command.key },
  ],
  run(transaction, command) {
    if (command.type === 'kv-cas') return casKv(transaction, command, command.expectedIndex);
    if (command.type === 'kv-delete-cas') {
      return deleteKvCas(transaction, command.key, command.expectedIndex);
    }
    if (command.type === 'kv-set') setKv(transaction, command);
    if (command.type === 'kv-delete') deleteKv(transaction, command.key);
    if (command.type === 'kv-delete-tree') deleteKvTree(transaction, command.prefix);
    return true;
  },
  isMet: (isMet) => isMet,
  mapIndexes: (command, map) =>
    command.type === 'kv-cas' || command.type === 'kv-delete-cas'
      ? { ...command, expectedIndex: map(command.key, command.expectedIndex) }
      : command,
};

/**
 * Returns the global write for the value that a lock operation sets. The list is empty for a local
 * key.
 */
export function lockedWriteOf({ key, flags, value }: KvWrite): readonly WriteOperation[] {
  if (!key.startsWith(GLOBAL_PREFIX)) return [];
  return [{ type: 'set', key, kind: itemKinds.kv, value: globalValue(flags, value) }];
}
