import { itemKinds } from '@konsul/replicator/core/internal';
import { type ByteString, isByteString } from '../../../store/byte-string.js';
import type { GlobalKind } from '../../global-kind.js';
import { deleteKv, deleteKvTree, setKv, unlockAll } from './pairs.js';
import { type KvPair, kvTable } from './table.js';
import { noteAllUnlocked } from './unlocked-keys.js';

/** Prefix of the keys that are the same in every datacenter of a federation. */
export const GLOBAL_PREFIX: ByteString = 'global/';

const FLAG_BYTES = 8;

/**
 * The kind of global data that consists of keys. The bytes of an item are the key's flags (eight
 * little-endian bytes), then its value.
 */
export const globalKeys: GlobalKind<KvPair> = {
  number: itemKinds.kv,
  place: 1,
  format: 2,
  prefix: GLOBAL_PREFIX,
  table: kvTable,
  isSelfContained: true,
  mayBatch: true,
  encode: ({ flags, value }) => globalValue(flags, value),
  problemOf(key, bytes) {
    if (bytes.length < FLAG_BYTES) return 'the flags of a key are eight bytes';
    // glossary-ignore: it can become a rollout's reason in replicated state.
    return isByteString(key) ? undefined : 'a key is a text of one character for each byte';
  },
  writeDemands: (name) => [{ resource: 'key', name, access: 'write' }],
  treeDemands: (name) => [{ resource: 'key', name, access: 'write', isPrefix: true }],
  contentOf: readGlobalValue,
  put: (transaction, key, bytes) => setKv(transaction, { key, ...readGlobalValue(bytes) }),
  delete: (transaction, key) => deleteKv(transaction, key),
  follow(transaction) {
    noteAllUnlocked(transaction, GLOBAL_PREFIX);
    unlockAll(transaction, GLOBAL_PREFIX);
  },
  deletePrefix: (transaction, prefix) => deleteKvTree(transaction, prefix),
};

function readGlobalValue(bytes: Uint8Array): Pick<KvPair, 'flags' | 'value'> {
  const flags = new DataView(bytes.buffer, bytes.byteOffset, FLAG_BYTES).getBigUint64(0, true);
  return { flags, value: bytes.slice(FLAG_BYTES) };
}

/** The flags and value of a global key, as datacenters exchange them. */
export function globalValue(flags: bigint, value: Uint8Array): Uint8Array {
  const bytes = new Uint8Array(FLAG_BYTES + value.length);
  new DataView(bytes.buffer).setBigUint64(0, flags, true);
  bytes.set(value, FLAG_BYTES);
  return bytes;
}
