import {
  type Digest,
  emptyRoleState,
  headOf,
  type Item,
  type ItemHead,
  type ItemReader,
  type Version,
} from '@konsul/replicator/core/internal';
import type { TreeEntry } from '@konsul/runtime/tree';
import type { ByteString } from '../../../store/byte-string.js';
import { type State, treeOf } from '../../../store/state.js';
import type { StateTransaction } from '../../../store/state-transaction.js';
import type { Table } from '../../../store/table.js';
import type { GlobalKind } from '../../global-kind.js';
import { cachedDigest, type DigestedRecord, digestRecord } from './item-digests.js';
import { globalKindsOf } from './kinds.js';
import {
  federationRoleTable,
  type ItemVersion,
  type StagedItem,
  stagedTable,
  type UnreadItem,
  unreadTable,
  versionTable,
  versionWithout,
} from './table.js';

/** Reads tables, either of a state or within a transaction. */
export interface TableReader {
  get<Value, Further extends string>(
    table: Table<Value, Further>,
    key: ByteString,
  ): Value | undefined;
  entries<Value, Further extends string>(
    table: Table<Value, Further>,
    prefix: ByteString,
  ): Iterable<TreeEntry<Value>>;
}

/** Reads a state. */
export function stateReader(state: State): TableReader {
  return {
    get: (table, key) => treeOf(state, table).get(key),
    entries: (table, prefix) => treeOf(state, table).entries(prefix),
  };
}

/**
 * Reads tables within a transaction, with its changes so far. Change nothing while a list is being
 * read.
 */
export function transactionReader(transaction: StateTransaction): TableReader {
  return {
    get: (table, key) => transaction.table(table).get(key),
    entries: (table, prefix) => transaction.table(table).scan(prefix),
  };
}

/**
 * A datacenter's global data as replication reads it: each item with its version, deleted items
 * included. An item that predates the federation has the version at which the federation was
 * created. Without a federation, versions have an empty `run`.
 */
export class GlobalItems implements ItemReader {
  readonly kinds: readonly GlobalKind[];
  readonly #reader: TableReader;

  constructor(kinds: readonly GlobalKind[], reader: TableReader) {
    this.kinds = kinds;
    this.#reader = reader;
  }

  get(key: ByteString): Item | undefined {
    const version = this.#reader.get(versionTable, key);
    if (version?.isDeleted === true) return itemOf(version, undefined);
    const found = this.#find(key, version);
    if (found !== undefined) return found.item();
    const unread = this.#reader.get(unreadTable, key);
    return unread && this.#asItCame(unread);
  }

  /** Like {@link get}, but without a copy of the item's value. */
  head(key: ByteString): ItemHead | undefined {
    const version = this.#reader.get(versionTable, key);
    if (version?.isDeleted === true) return headOf(itemOf(version, undefined));
    const found = this.#find(key, version);
    if (found !== undefined) return found;
    const unread = this.#reader.get(unreadTable, key);
    return unread && headOf(this.#asItCame(unread));
  }

  *items(prefix: ByteString = ''): Iterable<Item> {
    for (const found of this.#records(prefix)) yield found.item();
    yield* this.#others(prefix);
  }

  *heads(prefix: ByteString = ''): Iterable<ItemHead> {
    yield* this.#records(prefix);
    for (const item of this.#others(prefix)) yield headOf(item);
  }

  #find(key: ByteString, version: ItemVersion | undefined): FoundRecord | undefined {
    const staged = this.#reader.get(stagedTable, key);
    if (staged !== undefined) return this.#behind(staged);
    const kind = this.kinds.find(({ prefix }) => key.startsWith(prefix));
    const record = kind && this.#reader.get(kind.table, key);
    if (kind === undefined || record === undefined) return undefined;
    return new FoundRecord(version ?? this.#unversioned(key, kind.number, record), kind, record);
  }

  /**
   * Returns the federation's value of an item that a rollout currently overrides with a staged
   * value. Returns undefined if the federation has no value that this release can read.
   */
  #behind(staged: StagedItem): FoundRecord | undefined {
    if (staged.isAbsent) return undefined;
    const { key, kind, value } = staged;
    const version = this.#reader.get(versionTable, key) ?? this.#unversioned(key, kind, staged);
    return new FoundRecord(version, { encode: () => value }, staged);
  }

  *#records(prefix: ByteString): Iterable<FoundRecord> {
    const stagedKeys = new Set<ByteString>();
    for (const { key, value } of this.#reader.entries(stagedTable, prefix)) {
      stagedKeys.add(key);
      const found = this.#behind(value);
      if (found !== undefined) yield found;
    }
    for (const kind of this.kinds) {
      const isWithin = prefix.startsWith(kind.prefix);
      if (!isWithin && !kind.prefix.startsWith(prefix)) continue;
      const from = isWithin ? prefix : kind.prefix;
      for (const { key, value } of this.#reader.entries(kind.table, from)) {
        if (stagedKeys.has(key)) continue;
        const version =
          this.#reader.get(versionTable, key) ?? this.#unversioned(key, kind.number, value);
        yield new FoundRecord(version, kind, value);
      }
    }
  }

  /** Items that this release cannot read, and tombstones. */
  *#others(prefix: ByteString): Iterable<Item> {
    for (const { value } of this.#reader.entries(unreadTable, prefix)) yield this.#asItCame(value);
    for (const { value: version } of this.#reader.entries(versionTable, prefix)) {
      if (version.isDeleted) yield itemOf(version, undefined);
    }
  }

  #asItCame(unread: UnreadItem): Item {
    const { key, kind, value } = unread;
    const version = this.#reader.get(versionTable, key) ?? this.#unversioned(key, kind, unread);
    return itemOf(version, value);
  }

  #unversioned(key: ByteString, kind: number, value: unknown): ItemVersion {
    const { modifyIndex = 0 } = value as { readonly modifyIndex?: number };
    const version = versionWithout(
      this.#reader.get(federationRoleTable, '') ?? emptyRoleState,
      modifyIndex,
    );
    return { key, kind, ...version, isDeleted: false, atIndex: modifyIndex };
  }
}

/** The global items of a state. */
export function globalItemsOf(state: State): GlobalItems {
  return new GlobalItems(globalKindsOf(state), stateReader(state));
}

/** A row of a kind's table as an item. The row is only encoded when the value is needed. */
class FoundRecord implements ItemHead {
  readonly key: ByteString;
  readonly kind: number;
  readonly version: Version;
  readonly isDeleted = false;
  readonly #owner: Pick<GlobalKind, 'encode'>;
  readonly #record: unknown;
  #bytes: Uint8Array | undefined;

  constructor(
    { key, kind, run, index }: ItemVersion,
    owner: Pick<GlobalKind, 'encode'>,
    record: unknown,
  ) {
    this.key = key;
    this.kind = kind;
    this.version = { run, index };
    this.#owner = owner;
    this.#record = record;
  }

  get bytes(): number {
    return cachedDigest(this.#digested)?.bytes ?? this.#value.length;
  }

  get unreadBytes(): number {
    return cachedDigest(this.#digested) === undefined ? this.#value.length : 0;
  }

  digest(): Digest {
    return cachedDigest(this.#digested)?.digest ?? digestRecord(this.#digested, this.#value);
  }

  item(): Item {
    const { key, kind, version } = this;
    return { key, kind, version, value: this.#value };
  }

  get #value(): Uint8Array {
    this.#bytes ??= this.#owner.encode(this.#record);
    return this.#bytes;
  }

  get #digested(): DigestedRecord {
    return { key: this.key, version: this.version, record: this.#record };
  }
}

function itemOf({ key, kind, run, index }: ItemVersion, value: Uint8Array | undefined): Item {
  return { key, kind, version: { run, index }, value };
}
