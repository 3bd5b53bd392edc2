import { type ByteString, tableKey } from '../../../store/byte-string.js';
import { type State, treeOf } from '../../../store/state.js';
import { GLOBAL_PREFIX } from '../kv/global-keys.js';
import { kvTable, lockTable } from '../kv/table.js';
import type { KeyGuard } from '../kv/write-guard.js';
import { isAdopting } from './adoption.js';
import { quoted } from './definition.js';
import { refusalOf } from './refusal.js';
import { type Copy, copyTable } from './table.js';

/** Bounds the copies of a pattern, since neighbours can announce any number of datacenters. */
export const COPY_COUNT_MAX = 1000;

/** The copy whose folder holds a key. */
export function copyAround(state: State, key: ByteString): Copy | undefined {
  const copies = treeOf(state, copyTable);
  if (copies.size === 0) return undefined;
  for (let end = key.indexOf('/') + 1; end > 0; end = key.indexOf('/', end) + 1) {
    const folder = key.slice(0, end);
    const last = copies.last(folder);
    if (last === undefined || last.key === folder) return last;
  }
  return undefined;
}

function copyOverlapping(state: State, prefix: ByteString): Copy | undefined {
  return copyAround(state, prefix) ?? treeOf(state, copyTable).last(prefix);
}

/** Refuses every change of a copy that does not come from its mirror. */
export const guardCopies: KeyGuard = (state, key, isTree) => {
  const copy = isTree ? copyOverlapping(state, key) : copyAround(state, key);
  return copy && refusalOf(copy);
};

/** Says why a mirror cannot begin a copy in a folder. */
export function copyBlocker(
  state: State,
  mirrorId: string,
  key: ByteString,
  mayAdopt: boolean = isAdopting(state, mirrorId),
): string | undefined {
  if (key.startsWith(GLOBAL_PREFIX)) return `${quoted(key)} belongs to the federation`;
  const other = copyOverlapping(state, key);
  if (other !== undefined) {
    return `${quoted(key)} overlaps ${quoted(other.key)}, the copy of mirror ${other.mirrorId}`;
  }
  const keyCount = treeOf(state, kvTable).count(key);
  if (keyCount > 0 && !mayAdopt) {
    return `${quoted(key)} is not empty; move or delete its ${keyCount === 1 ? 'key' : `${keyCount} keys`} first, or create the mirror with -adopt (Adopt)`;
  }
  // The end of a session changes its keys, and nothing but the mirror may change a copy.
  const lock = treeOf(state, lockTable).last(key);
  if (lock !== undefined) {
    return `${quoted(lock.key)} is locked, and a copy has no locks; release the locks below ${quoted(key)} first`;
  }
  if (treeOf(state, copyTable, 'mirror').count(tableKey(mirrorId)) < COPY_COUNT_MAX)
    return undefined;
  return `a mirror has at most ${COPY_COUNT_MAX} copies`;
}
