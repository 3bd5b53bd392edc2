import type {
  Item,
  ItemReader,
  RoleAction,
  RoleState,
  WriteOperation,
} from '@konsul/replicator/core';
import type { AclDemand } from '../../../request/access-rule.js';
import type { ByteString } from '../../../store/byte-string.js';
import type { StateTransaction } from '../../../store/state-transaction.js';
import type { AnyTable, Table } from '../../../store/table.js';

/**
 * A kind of data that is the same in every datacenter of a federation. The feature that owns the
 * table converts values to bytes and back; replication handles versions, deletions and transport.
 * `recordKind` makes a kind from a table.
 */
export interface GlobalKind<Value = unknown> {
  /**
   * The number that identifies the kind in messages between datacenters. Never reuse a number. See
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
  /** The table that holds the items of this kind. An item's key is also its key in the table. */
  readonly table: Table<Value, string> | AnyTable;
  /**
   * Keys of the built-in items that every datacenter creates for itself. They do not count as data
   * that a datacenter would lose by joining a federation.
   */
  readonly commonKeys?: readonly ByteString[];
  /**
   * Whether the items are only metadata about other items. They do not count as user data, and
   * replication discards them instead of setting them aside for operators to review.
   */
  readonly isIncidental?: boolean;
  /** Encodes a value. The same value must always give the same bytes. */
  encode(value: Value): Uint8Array;
  /**
   * Validates an item from another datacenter, whose bytes may be invalid. Returns why this
   * datacenter cannot store the item, or undefined if it can.
   */
  objectionTo(key: string, bytes: Uint8Array): string | undefined;
  /**
   * The rights needed to write an item with the value `bytes`, or to delete an item that has this
   * value. `bytes` is valid, or undefined if the item to delete does not exist. If the method is
   * absent or returns undefined, writing and deleting need `acl:write`.
   */
  writeDemands?(key: string, bytes: Uint8Array | undefined): readonly AclDemand[] | undefined;
  /** The rights on what a valid value refers to. Writing the value needs them; removing it does not. */
  referenceDemands?(bytes: Uint8Array): readonly AclDemand[];
  /** The rights needed to delete everything below a prefix. */
  treeDemands?(prefix: string): readonly AclDemand[];
  /**
   * Extracts the content that is shown to users from an item's bytes. Only called for valid bytes.
   */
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
   * Deletes all items below a prefix, at the cost of a single deletion. `prefix` always begins with
   * this kind's prefix.
   */
  deletePrefix(transaction: StateTransaction, prefix: ByteString): void;
  /**
   * Lets this kind veto a write, even a write to items of other kinds. Returns the error text for
   * the writer, or undefined to allow the write. Called while the primary applies the log entry,
   * before anything is changed.
   */
  objectionToWrite?(
    transaction: StateTransaction,
    operations: readonly WriteOperation[],
  ): string | undefined;
  /**
   * Returns extra items of this kind to store together with an accepted write, under the same
   * version. Called while the primary applies the log entry, before anything is changed, and only
   * if the log already uses the kind's format.
   */
  companionsOf?(transaction: StateTransaction, write: AcceptedWrite): readonly Companion[];
  /** Called in every datacenter at the end of each log entry about the federation. */
  afterChange?(transaction: StateTransaction, change: AppliedChange): void;
}

/** A write that the primary is about to apply. */
export interface AcceptedWrite {
  /** The new items and tombstones by their keys. */
  readonly changes: ReadonlyMap<string, Item | undefined>;
  /** Deleted prefixes that had too many items to list individually in `changes`. */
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
  /**
   * Keys of the items that were written, deleted or decoded individually, rather than by prefix.
   */
  readonly keys: readonly ByteString[];
  /** Prefixes below which all items were deleted. */
  readonly cleared: readonly ByteString[];
}
