import { type ByteString, byteStringOf, tableKey } from '../../../store/byte-string.js';
import { type State, treeOf } from '../../../store/state.js';
import { kvTable } from '../kv/table.js';
import { adoptingTable, type Content, type CopyProgress, type Position } from './table.js';

/**
 * The source of keys that were in a folder before its copy. No cluster continues it, so the real source
 * is met like a rebuilt one: recorded as the successor, and followed only if it fits or is accepted.
 */
const FORMER_WRITER: Position = { clusterId: 'adopted', index: 0 };
const STATUS = /^\{"ID":"[\w-]+","From":"[^"]+","Prefix":"/;
const STATUS_BYTES_READ = 256;

/** Whether a key is worth keeping. A folder key is not if it is empty, or the status of a former copy. */
export function holdsData(key: ByteString, { value }: Content): boolean {
  if (!key.endsWith('/')) return true;
  return value.length > 0 && !STATUS.test(byteStringOf(value.subarray(0, STATUS_BYTES_READ)));
}

export function isAdopting(state: State, mirrorId: string): boolean {
  return treeOf(state, adoptingTable).get(tableKey(mirrorId)) !== undefined;
}

/** The progress of a copy that begins in a folder with keys; undefined if the folder is empty. */
export function adoptedProgress(
  state: State,
  key: ByteString,
): Pick<CopyProgress, 'source' | 'folder'> | undefined {
  const pairs = treeOf(state, kvTable);
  if (pairs.count(key) === 0) return undefined;
  const pair = pairs.get(key);
  const folder =
    pair && holdsData(key, pair) ? { value: pair.value, flags: pair.flags } : undefined;
  return { source: FORMER_WRITER, folder };
}

/** Whether a copy has adopted its keys, and has neither followed nor accepted a source yet. */
export function hasAdoptedKeys({ source }: Pick<CopyProgress, 'source'>): boolean {
  return source?.clusterId === FORMER_WRITER.clusterId;
}
