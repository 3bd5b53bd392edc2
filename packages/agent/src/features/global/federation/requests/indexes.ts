import { isSameVersion, type Version } from '@konsul/replicator/core/internal';
import type { ByteString } from '../../../../store/byte-string.js';
import type { Indexed } from '../../../../store/indexed.js';
import { type State, treeOf } from '../../../../store/state.js';
import { globalItemsOf } from '../global-items.js';
import { globalKindsOf } from '../kinds.js';
import { kindOf } from '../replace-items.js';
import { stagedTable } from '../table.js';

/** No item has this version. */
export const NO_VERSION: Version = { run: '', index: 0 };

/**
 * No row has these indexes, so a check-and-set fails and a blocking query returns at once. An index
 * of 0 would mean "create".
 */
export const OUTDATED: Indexed = { createIndex: 1, modifyIndex: 1 };

function find(state: State, key: ByteString): { row: Indexed; version: Version } | undefined {
  const kind = kindOf(globalKindsOf(state), key);
  const row = (kind && treeOf(state, kind.table).get(key)) as Indexed | undefined;
  const head = globalItemsOf(state).head(key);
  return row === undefined || head?.isDeleted !== false
    ? undefined
    : { row, version: head.version };
}

/** The version that an index of this datacenter stands for. Indexes are local; versions are not. */
export function versionAt(state: State, key: ByteString, modifyIndex: number): Version {
  const found = find(state, key);
  return found?.row.modifyIndex === modifyIndex ? found.version : NO_VERSION;
}

/** The indexes that a version has in the first of these states of one datacenter that shows it. */
export function indexesOf(states: readonly State[], key: ByteString, version: Version): Indexed {
  for (const state of states) {
    // The indexes of a staged row belong to the rollout's value, which has no version yet.
    const found = treeOf(state, stagedTable).get(key) === undefined ? find(state, key) : undefined;
    if (found === undefined || !isSameVersion(found.version, version)) continue;
    return { createIndex: found.row.createIndex, modifyIndex: found.row.modifyIndex };
  }
  return OUTDATED;
}
