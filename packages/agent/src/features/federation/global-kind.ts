import type {
  Item,
  ItemReader,
  RoleAction,
  RoleState,
  WriteOperation,
} from '@konsul/replicator/core';
import type { AclDemand } from '../../request/access-rule.js';
import type { ByteString } from '../../store/byte-string.js';
import type { StateTransaction } from '../../store/state-transaction.js';
import type { AnyTable, Table } from '../../store/table.js';

/**
 * A kind of data that is the same in every datacenter of a federation. The feature that owns the
 * table converts values to bytes and back; replication handles versions, deletions and transport.
 * `recordKind` makes a kind from a table.
 */
export interface GlobalKind<Value = unknown> {
  /**
   * The number of the kind in messages between datacenters. Never use a number again. See
   * `itemKinds` of the replicator.
   */
  readonly number: number;
  /**
   * The log format that introduced the kind, or that changed which items count as readable. Until
   * every server of a datacenter reads this format, the datacenter keeps the items as raw bytes.
   */
  readonly format: number;
  /** Prefix of the keys of all items of this kind. No other kind uses it. */
  readonly prefix: ByteString;
  /** The table that holds its items under their own keys. */
  readonly table: Table<Value, string> | AnyTable;
  /**
   * Keys of items that every datacenter creates by itself. A datacenter that joins a federation
   * therefore loses none of them.
   */
  readonly commonKeys?: readonly ByteString[];
  /**
   * Whether the items only describe other items. They are not counted as users' data, and replication
   * drops them where it would set others aside.
   */
  readonly isIncidental?: boolean;
  /** Encodes a value. The same value must always give the same bytes. */
  encode(value: Value): Uint8Array;
  /**
   * Why this datacenter cannot store an item; undefined: it can. The bytes come from another
   * datacenter and may be invalid.
   */
  objectionTo(key: string, bytes: Uint8Array): string | undefined;
  /**
   * The rights needed to write an item with the value `bytes`, or to delete an item that has this
   * value; undefined: the item to delete does not exist. Only called for valid bytes. If the method
   * is absent or returns undefined, only managers may write and delete.
   */
  writeDemands?(key: string, bytes: Uint8Array | undefined): readonly AclDemand[] | undefined;
  /** The rights needed to delete everything below a prefix. */
  treeDemands?(prefix: string): readonly AclDemand[];
  /** The part of the bytes that people are shown. Only called for valid bytes. */
  contentOf(bytes: Uint8Array): { readonly flags?: bigint; readonly value: Uint8Array };
  /** Writes an item. Only called for valid bytes. */
  put(transaction: StateTransaction, key: ByteString, bytes: Uint8Array): void;
  delete(transaction: StateTransaction, key: ByteString): void;
  /**
   * Drops the data that only the primary keeps with its items. Called when this datacenter becomes
   * a secondary of another one.
   */
  follow?(transaction: StateTransaction): void;
  /**
   * Deletes everything below a prefix. The prefix begins with that of this kind. This costs as much
   * as one deletion.
   */
  deletePrefix(transaction: StateTransaction, prefix: ByteString): void;
  /**
   * Why the items of this kind forbid a write, which may concern items of any kind; undefined: they
   * do not. Called in the primary's log before anything is changed. The writer gets the text.
   */
  objectionToWrite?(
    transaction: StateTransaction,
    operations: readonly WriteOperation[],
  ): string | undefined;
  /**
   * Items of this kind to store together with an accepted write, with the same version. Called in the
   * primary's log before anything is changed, and only if the log has the kind's format.
   */
  companionsOf?(transaction: StateTransaction, write: AcceptedWrite): readonly Companion[];
  /** Called in every datacenter at the end of each log entry about the federation. */
  afterChange?(transaction: StateTransaction, change: AppliedChange): void;
}

/** A write that the primary is about to apply. */
export interface AcceptedWrite {
  /** The new items and tombstones by their keys. */
  readonly changes: ReadonlyMap<string, Item | undefined>;
  /** Prefixes with too many deleted items to name in `changes`. */
  readonly cleared: readonly string[];
  /** The items before the write. */
  readonly before: ItemReader;
}

/** An item that is added to a write; a value of undefined deletes it. */
export type Companion = Pick<Item, 'key' | 'value'>;

/** The changes that one log entry has made to the federation's data in a datacenter. */
export interface AppliedChange {
  readonly datacenter: string;
  readonly kinds: readonly GlobalKind[];
  readonly action: RoleAction;
  /** The datacenter's role before the entry. */
  readonly before: RoleState;
  /** Keys of the items that were written, deleted or decoded one by one. */
  readonly keys: readonly ByteString[];
  /** Prefixes below which all items were deleted. */
  readonly cleared: readonly ByteString[];
}
