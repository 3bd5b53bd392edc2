import type { Digest } from './digest.js';
import type { Version } from './version.js';
import { isSameVersion } from './version.js';

/** The kind of an item. The host gives each of its tables a number. */
export type ItemKind = number;

type KnownKind =
  | 'kv'
  | 'aclPolicy'
  | 'aclToken'
  | 'caCert'
  | 'intention'
  | 'aclRole'
  | 'preparedQuery'
  | 'rollout'
  | 'rolloutPrefix';

/** The numbers that stand for the known kinds in messages. */
export const itemKinds: Readonly<Record<KnownKind, ItemKind>> = {
  kv: 0,
  aclPolicy: 1,
  aclToken: 2,
  caCert: 3,
  intention: 4,
  aclRole: 5,
  preparedQuery: 6,
  rollout: 7,
  rolloutPrefix: 8,
};

/** A key with its newest version and value, or its deletion. */
export interface Item {
  /** The key, unique over all kinds. */
  readonly key: string;
  readonly kind: ItemKind;
  readonly version: Version;
  /**
   * The value, or undefined if this version deleted the key. Equal values must always have equal
   * bytes, since digests are computed from them.
   */
  readonly value: Uint8Array | undefined;
}

/** An item without its value. This is enough to compare, count and delete it. */
export interface ItemHead extends Pick<Item, 'key' | 'kind' | 'version'> {
  /** Whether this is a tombstone: the record of a deletion. */
  readonly isDeleted: boolean;
  /** The size of the value. */
  readonly bytes: number;
  /** How many bytes {@link digest} must read; 0 if the digest is known already. */
  readonly unreadBytes: number;
  /** The digest of key, version and value. */
  digest(): Digest;
}

/** Reads the items of a datacenter as of one commit. */
export interface ItemReader {
  /** An item or its tombstone. */
  get(key: string): Item | undefined;
  /**
   * All items and tombstones, in any order. With a prefix, the caller only needs keys that begin
   * with it; a reader that cannot find those quickly may return all.
   */
  items(prefix?: string): Iterable<Item>;
  /**
   * The same as {@link get} without the value, for readers that read values slowly. Default:
   * computed from the item.
   */
  head?(key: string): ItemHead | undefined;
  /**
   * The same as {@link items} without the values. A reader must have both `head` and `heads`, or
   * neither.
   */
  heads?(prefix?: string): Iterable<ItemHead>;
}

export function isSameValue(one: Uint8Array | undefined, other: Uint8Array | undefined): boolean {
  if (one === other) return true;
  if (one === undefined || other === undefined || one.length !== other.length) return false;
  for (let at = 0; at < one.length; at += 1) if (one[at] !== other[at]) return false;
  return true;
}

/** Whether two items have the same version and value. */
export function isSameItem(one: Item | undefined, other: Item | undefined): boolean {
  if (one === undefined || other === undefined) return one === other;
  return isSameVersion(one.version, other.version) && isSameValue(one.value, other.value);
}
