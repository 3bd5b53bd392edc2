import { type ByteString, byteStringOf, bytesOf, tableKey } from '../../../store/byte-string.js';
import type { Codec } from '../../../store/codec.js';
import type { Indexed } from '../../../store/indexed.js';
import {
  byteString,
  bytes,
  count,
  messageCodec,
  nested,
  text,
  wide,
} from '../../../store/message.js';
import { defineTable, type Table } from '../../../store/table.js';

/** A key of the KV store with its value. */
export interface KvPair extends Indexed {
  /** The key: any bytes, as a byte string (one code unit per byte). */
  readonly key: ByteString;
  readonly value: Uint8Array;
  /**
   * An unsigned 64-bit number for the client's own use. Clients that implement locks use all 64
   * bits.
   */
  readonly flags: bigint;
  /**
   * How many times the key was locked. It rises by one when a session takes the free lock, and
   * starts at 0 again only after the key was deleted.
   */
  readonly lockIndex: number;
  /**
   * The session that holds the lock; empty: the key is not locked. Invariant: it is set exactly
   * while `lockTable` has a row for the key, which names the same session.
   */
  readonly session: string;
}

/** Records the deletion of a key, or of everything with that prefix. */
export interface Tombstone {
  readonly key: ByteString;
  /** The log index of the deletion. */
  readonly modifyIndex: number;
}

/** Codec of a pair. */
export const kvPairCodec: Codec<KvPair> = messageCodec<KvPair>({
  key: byteString(1),
  value: bytes(2),
  flags: wide(3, 4),
  lockIndex: count(5),
  session: text(6),
  createIndex: count(14),
  modifyIndex: count(15),
});

/** Codec of a tombstone. */
export const tombstoneCodec: Codec<Tombstone> = messageCodec<Tombstone>({
  key: byteString(1),
  modifyIndex: count(2),
});

/** Codec of a key. */
export const keyCodec: Codec<ByteString> = { encode: bytesOf, decode: byteStringOf };

/** Pairs by key. Unlike the keys of other tables, these are case-sensitive. */
export const kvTable: Table<KvPair> = defineTable({
  name: 'kv',
  number: 5,
  record: kvPairCodec,
  key: 'key',
  keys: {},
});

/**
 * Tombstones of deleted keys and prefixes. Without them, the index of a prefix would go backwards.
 */
export const tombstoneTable: Table<Tombstone> = defineTable({
  name: 'tombstones',
  number: 6,
  record: tombstoneCodec,
  key: 'key',
  keys: {},
});

/**
 * A held lock. The pair contains the session, too; this row serves to find all keys that a session
 * has locked.
 */
export interface HeldLock {
  readonly key: ByteString;
  /**
   * Invariant: between log entries this session exists, since the entry that ends it also frees its
   * locks.
   */
  readonly session: string;
}

/** Held locks by key, and by session and key. */
export const lockTable: Table<HeldLock, 'session'> = defineTable({
  name: 'locks',
  number: 23,
  isIndexed: false,
  record: messageCodec({ key: nested(1, keyCodec), session: text(2) }),
  key: 'key',
  keys: { session: ({ session, key }) => tableKey(session) + key },
});
