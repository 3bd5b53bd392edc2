import { emptyRoleState, type RoleState, type Version } from '@konsul/replicator/core';
import { roleCodec } from '@konsul/replicator/wire';
import type { ByteString } from '../../../store/byte-string.js';
import {
  bytes,
  count,
  flag,
  maybe,
  maybeNested,
  messageCodec,
  nested,
  text,
} from '../../../store/message.js';
import { ownBytesCodec } from '../../../store/own-bytes-codec.js';
import { type State, treeOf } from '../../../store/state.js';
import type { StateTransaction } from '../../../store/state-transaction.js';
import { defineTable, type Table } from '../../../store/table.js';

const versionCodec = messageCodec<Version>({ run: text(1), index: count(2) });

const ONLY = '';
const INDEX_DIGITS = 16;

/**
 * This datacenter's role in its federation. Outside a federation, the table is empty or its row has
 * no `record`.
 */
export const federationRoleTable: Table<RoleState> = defineTable({
  name: 'federation',
  number: 17,
  record: roleCodec,
  key: () => ONLY,
  keys: {},
});

/**
 * The version of a global item. It identifies the write that produced the item, by the primary's
 * run (its series of versions) and the index in that primary's log. Deleted items have a version,
 * too.
 */
export interface ItemVersion extends Version {
  readonly key: ByteString;
  readonly kind: number;
  readonly isDeleted: boolean;
  /** The index in this datacenter's own log at which the item was written. */
  readonly atIndex: number;
}

/** Versions of global items by their keys. */
export const versionTable: Table<ItemVersion> = defineTable({
  name: 'globalVersions',
  number: 18,
  isIndexed: false,
  indexFields: ['atIndex'],
  record: messageCodec({
    key: text(1),
    kind: count(2),
    run: text(3),
    index: count(4),
    isDeleted: flag(5),
    atIndex: count(6),
  }),
  key: 'key',
  keys: {},
});

/** An item that this release cannot read, as raw bytes. */
export interface UnreadItem {
  readonly key: ByteString;
  readonly kind: number;
  readonly value: Uint8Array;
  readonly modifyIndex: number;
}

/** Items that this release cannot decode: damaged ones, and kinds that came with later releases. */
export const unreadTable: Table<UnreadItem> = defineTable({
  name: 'globalUnread',
  number: 41,
  isIndexed: false,
  record: messageCodec({
    key: text(1),
    kind: count(2),
    value: nested(3, ownBytesCodec),
    modifyIndex: count(4),
  }),
  key: 'key',
  keys: {},
});

/**
 * The federation's value of an item, saved while a rollout's value replaces it in the item's table.
 * Replication and digests read this saved value instead of the one in the table.
 */
export interface StagedItem {
  readonly key: ByteString;
  readonly kind: number;
  /** The id of the rollout. */
  readonly owner: string;
  /** Whether the table had no row for the key. */
  readonly isAbsent: boolean;
  readonly value: Uint8Array;
  readonly modifyIndex: number;
}

/** Staged items by their keys. */
export const stagedTable: Table<StagedItem> = defineTable({
  name: 'globalStaged',
  number: 61,
  isIndexed: false,
  record: messageCodec({
    key: text(1),
    kind: count(2),
    owner: text(3),
    isAbsent: flag(4),
    value: nested(5, ownBytesCodec),
    modifyIndex: count(6),
  }),
  key: 'key',
  keys: {},
});

/**
 * An item that replication removed from this datacenter, although no record shows that anybody
 * deleted it. It is kept ("set aside") so that an operator can restore it.
 */
export interface SetAsideItem extends Version {
  /**
   * The log index at which the item was set aside. `place` is its position among the items that
   * this log entry set aside.
   */
  readonly atIndex: number;
  readonly place: number;
  readonly key: ByteString;
  readonly kind: number;
  readonly reason: string;
  readonly isDeleted: boolean;
  readonly value: Uint8Array;
  /** When the item was set aside, in milliseconds since 1970; 0: unknown. */
  readonly setAsideMs: number;
  /**
   * The last write that both sides of the split had. Its run is empty if there was none. Undefined
   * in a log of a format before 4.
   */
  readonly shared?: Version | undefined;
}

/** Pads an index with zeros, so that keys sort by number. */
function indexKey(index: number): string {
  return String(index).padStart(INDEX_DIGITS, '0');
}

/** Prefixes that together cover all items that were set aside at this log index or before. */
export function* setAsideUpTo(index: number): Generator<string> {
  const end = indexKey(index + 1);
  for (let place = 0; place < end.length; place += 1) {
    for (let digit = 0; digit < Number(end[place]); digit += 1) yield end.slice(0, place) + digit;
  }
}

/** The set-aside items, oldest first. */
export const setAsideTable: Table<SetAsideItem> = defineTable({
  name: 'setAside',
  number: 19,
  indexFields: ['atIndex'],
  record: messageCodec<SetAsideItem>({
    atIndex: count(1),
    place: count(2),
    key: text(3),
    kind: count(4),
    run: text(5),
    index: count(6),
    reason: text(7),
    isDeleted: flag(8),
    value: nested(9, ownBytesCodec),
    setAsideMs: count(10),
    shared: maybeNested(11, versionCodec),
  }),
  // A backup from another datacenter may contain items with the same `atIndex` and `place`. The key
  // has further parts, so that such items do not overwrite each other.
  key: ({ atIndex, place, run, index, key }) =>
    `${indexKey(atIndex)}/${String(place).padStart(8, '0')}/${run}@${index}/${key}`,
  keys: {},
});

/** Prefix of the keys of all items that were set aside at this log index. */
export function setAsidePrefix(index: number): string {
  return `${indexKey(index)}/`;
}

/** Items that were set aside at this log index. */
export function* setAsideAt(state: State, index: number): Generator<SetAsideItem> {
  for (const { value } of treeOf(state, setAsideTable).entries(setAsidePrefix(index))) yield value;
}

/** The id of a forwarded write, stored so that a retry of the write is not applied twice. */
export interface KnownWrite {
  readonly id: string;
  readonly atIndex: number;
  /** The encoded result, if the write was a request that the primary executed. */
  readonly result?: Uint8Array | undefined;
}

/** Forwarded writes by id. */
export const knownWriteTable: Table<KnownWrite> = defineTable({
  name: 'globalWrites',
  number: 20,
  isIndexed: false,
  indexFields: ['atIndex'],
  record: messageCodec<KnownWrite>({ id: text(1), atIndex: count(2), result: maybe(bytes(3)) }),
  key: ({ id }) => id,
  keys: {},
});

/**
 * Returns the default version for a global item that has no stored version. This is the version at
 * which the federation was created. Outside a federation, the result consists of an empty `run` and
 * the item's modify index.
 */
export function versionWithout({ origin }: RoleState, modifyIndex: number): Version {
  return origin ?? { run: '', index: modifyIndex };
}

/** This datacenter's role. */
export function roleOf(state: State): RoleState {
  return treeOf(state, federationRoleTable).get(ONLY) ?? emptyRoleState;
}

/** The primary, if it is another datacenter than this one. */
export function otherPrimary(state: State, datacenter: string): string | undefined {
  const primary = roleOf(state).record?.primary;
  return primary === datacenter ? undefined : primary;
}

/**
 * The index of the primary's log up to which this datacenter holds all writes; 0: it holds none.
 */
export function heldIndexOf(state: State): number {
  return (
    roleOf(state)
      .line.filter(({ end }) => end > 0)
      .at(-1)?.end ?? 0
  );
}

/** This datacenter's role, within a transaction. */
export function currentRole(transaction: StateTransaction): RoleState {
  return transaction.table(federationRoleTable).get(ONLY) ?? emptyRoleState;
}

/** Whether global data belongs to a federation, and not to this datacenter alone. */
export function isFederated(state: State): boolean {
  return roleOf(state).record !== undefined;
}
