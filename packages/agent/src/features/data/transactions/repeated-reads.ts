import { type State, treeOf } from '../../../store/state.js';
import { kvTable } from '../kv/table.js';
import type { TxnOperation } from './messages.js';

/** The most bytes that a transaction may return a second time or more often. */
export const REPEATED_BYTES_MAX: number = 16 * 1024 * 1024;
/** About the size of the other fields of a key in the answer. It also bounds the keys that are counted. */
const BYTES_PER_KEY = 128;
const VALUE_VERBS: ReadonlySet<string> = new Set(['get', 'get-or-empty', 'get-tree']);

/**
 * The position of the operation with which a transaction repeats too much data; undefined if there is
 * none. Only the repeated keys are visited, so a tree that is read once may have any size.
 */
export function excessiveRepetition(
  state: State,
  operations: readonly TxnOperation[],
): number | undefined {
  const reads = operations.flatMap(({ verb, kv }, at) =>
    kv !== undefined && VALUE_VERBS.has(verb)
      ? { at, key: kv.key, isTree: verb === 'get-tree' }
      : [],
  );
  const keys = treeOf(state, kvTable);
  let bytesLeft = REPEATED_BYTES_MAX;
  for (const { at, key, isTree } of reads) {
    const isRepeated = reads.some((other) =>
      other.key === key && other.isTree === isTree
        ? other.at < at
        : other.isTree && key.startsWith(other.key),
    );
    if (!isRepeated) continue;
    for (const { value: pair } of isTree ? keys.entries(key) : [{ value: keys.get(key) }]) {
      bytesLeft -= BYTES_PER_KEY + (pair ? pair.key.length + pair.value.length : 0);
      if (bytesLeft < 0) return at;
    }
  }
  return undefined;
}
