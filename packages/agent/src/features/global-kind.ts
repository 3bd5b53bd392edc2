import type {
  Item,
  ItemReader,
  RoleAction,
  RoleOutcome,
  WriteOperation,
} from '@konsul/replicator/core';
import type { AclDemand, AclPermissions } from '../request/access-rule.js';
import type { ByteString } from '../store/byte-string.js';
import type { State } from '../store/state.js';
import type { StateTransaction } from '../store/state-transaction.js';
import type { AnyTable, Table } from '../store/table.js';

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
   * The position among the kinds, in which their items are listed and their methods are called. It
   * must be unique, and never change: log entries would give other results.
   */
  readonly place: number;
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
   * Whether servers on empty disks can come to hold this item although they accept no global write.
   * Default: they cannot.
   */
  isSelfMade?(value: Value): boolean;
  /**
   * Whether the items are only metadata about other items. They do not count as user data, and
   * replication discards them instead of setting them aside for operators to review.
   */
  readonly isIncidental?: boolean;
  /** Whether a primary with many secondaries may delay a change for a batch. Default: it may not. */
  readonly mayBatch?: boolean;
  /** Whether a request about items of this kind reads no other items than those that it names. */
  readonly isSelfContained?: boolean;
  /** Encodes a value. The same value must always give the same bytes. */
  encode(value: Value): Uint8Array;
  /**
   * Validates an item from another datacenter, whose bytes may be invalid. Returns why this
   * datacenter cannot store the item, or undefined if it can.
   */
  problemOf(key: string, bytes: Uint8Array): string | undefined;
  /**
   * The rights needed to write an item with the value `bytes`, or to delete an item that has this
   * value. `bytes` is valid, or undefined if the item to delete does not exist. If the method is
   * absent or returns undefined, writing and deleting need `acl:write`.
   */
  writeDemands?(key: string, bytes: Uint8Array | undefined): readonly AclDemand[] | undefined;
  /** The rights on what a valid value refers to. Writing the value needs them; removing it does not. */
  referenceDemands?(bytes: Uint8Array): readonly AclDemand[];
  /**
   * The rights needed for an operation whose rights depend on more than the item's values. If the
   * method is absent or returns undefined, {@link writeDemands} decides.
   *
   * @param demandsOf - gives the rights needed for an operation on another item.
   */
  operationDemands?(
    operation: WriteOperation,
    caller: { readonly state: State; readonly may: AclPermissions },
    demandsOf: (operation: WriteOperation) => readonly AclDemand[],
  ): readonly AclDemand[] | undefined;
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
  writeBlocker?(
    transaction: StateTransaction,
    operations: readonly WriteOperation[],
  ): string | undefined;
  /**
   * Returns extra items of this kind to store together with an accepted write, under the same
   * version. Called while the primary applies the log entry, before anything is changed, and only
   * if the log already uses the kind's format.
   */
  companionsOf?(transaction: StateTransaction, write: AcceptedWrite): readonly Companion[];
  /**
   * Returns the key of this kind's item that was stored with the last write of any other item, and
   * so has the version of that write.
   */
  lastCompanionOf?(state: State, key: ByteString): ByteString | undefined;
  /**
   * Completes a value that a gate has added to a request, once the request has become a rollout. The
   * leader could not know that when it proposed the request.
   */
  withRolloutId?(bytes: Uint8Array, rolloutId: string): Uint8Array;
  /** The keys of the items to which these operations would give a name that must be unique. */
  duplicateKeys?(
    transaction: StateTransaction,
    operations: readonly WriteOperation[],
  ): Iterable<ByteString>;
  /** Corrects the outcome of an action before it is applied, such as a merge that duplicates a name. */
  resolveConflicts?(
    transaction: StateTransaction,
    outcome: RoleOutcome,
    cause: { readonly action: RoleAction; readonly items: ItemReader },
  ): RoleOutcome;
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
