import {
  type Digest,
  digestOf,
  isSameVersion,
  type Version,
} from '@konsul/replicator/core/internal';
import type { ByteString } from '../../../store/byte-string.js';

/**
 * The minimum size of a value whose digest is cached. For smaller values, hashing again is faster
 * than a cache lookup.
 */
const CACHED_BYTES_MIN = 4_096;

export interface CachedDigest {
  readonly version: Version;
  readonly digest: Digest;
  /** Length of the value. */
  readonly bytes: number;
}

/**
 * A cache of the digests of large values; an entry lives as long as its record. Each server fills
 * it while applying writes, so that a new leader need not hash all the data before comparing it
 * with other datacenters.
 */
const cache = new WeakMap<object, CachedDigest>();

/**
 * A table record, together with the key and version that it has as a global item; see `GlobalKind`.
 */
export interface DigestedRecord {
  readonly key: ByteString;
  readonly version: Version;
  readonly record: unknown;
}

/** The stored digest of a record; undefined: none is stored. */
export function cachedDigest({ version, record }: DigestedRecord): CachedDigest | undefined {
  const known = cache.get(record as object);
  return known !== undefined && isSameVersion(known.version, version) ? known : undefined;
}

/** Computes the digest of a record with these bytes, and stores it if the record is large. */
export function digestRecord({ key, version, record }: DigestedRecord, value: Uint8Array): Digest {
  const digest = digestOf({ key, version, value });
  if (value.length >= CACHED_BYTES_MIN) {
    const { run, index } = version;
    cache.set(record as object, { version: { run, index }, digest, bytes: value.length });
  }
  return digest;
}

/** Stores the digest of a record that was just written, if the record is large. */
export function noteRecord(written: DigestedRecord, value: Uint8Array): void {
  if (value.length >= CACHED_BYTES_MIN) digestRecord(written, value);
}
