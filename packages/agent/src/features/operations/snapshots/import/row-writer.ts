import type { WriteOperation } from '@konsul/replicator/core';
import type { ByteString } from '../../../../store/byte-string.js';
import type { CommandFailure } from '../../../../store/command-failure.js';
import type { HasHooks } from '../../../../store/hooks.js';
import type { Indexed } from '../../../../store/indexed.js';
import type { StateTransaction } from '../../../../store/state-transaction.js';
import { isSame } from '../../../../store/structural-equality.js';
import type { AnyTable, Table } from '../../../../store/table.js';
import { publish } from '../../../data/kv/global-locks.js';
import { globalKindsOf } from '../../../global/federation/kinds.js';
import { currentRole } from '../../../global/federation/table.js';
import type { GlobalKind } from '../../../global-kind.js';
import type { ImportRow, ImportTerms, RowRemark } from './batch.js';

/** The result of importing a row; undefined: it is stored as it was sent. */
export type Remark = Omit<RowRemark, 'position'> | undefined;

/** Merges the rows of one table into the state. It changes nothing for a row that it leaves out. */
export interface RowImporter {
  readonly table: AnyTable;
  run(writer: RowWriter, value: unknown, row: ImportRow): Remark;
}

/** Declares a {@link RowImporter}. */
export function importerOf<Value, Further extends string>(
  table: Table<Value, Further>,
  run: (writer: RowWriter, value: Value, row: ImportRow) => Remark,
): RowImporter {
  return { table, run } as unknown as RowImporter;
}

export function leftOut(text: string): Remark {
  return { isLeftOut: true, text };
}

export function changed(text: string): Remark {
  return { isLeftOut: false, text };
}

/** The kind of global data that a row belongs to; undefined: the row stays in its datacenter. */
export function globalKindOf(
  state: HasHooks,
  table: Pick<AnyTable, 'name'>,
  key: ByteString,
): GlobalKind | undefined {
  return globalKindsOf(state).find(
    (kind) => kind.table.name === table.name && key.startsWith(kind.prefix),
  );
}

/** Writes imported rows with their own indexes, and passes global ones on to the federation. */
export class RowWriter {
  readonly transaction: StateTransaction;
  readonly terms: ImportTerms;
  /** The index of the last change to any key before the import began. */
  readonly keyIndex: number;
  readonly #globalRows: Map<ByteString, GlobalKind> = new Map();

  constructor(transaction: StateTransaction, terms: ImportTerms, keyIndex: number) {
    this.transaction = transaction;
    this.terms = terms;
    this.keyIndex = keyIndex;
  }

  /** Stores a row. An existing row with the same content keeps its indexes. */
  put<Value extends Indexed, Further extends string>(
    table: Table<Value, Further>,
    value: Value,
  ): void {
    const rows = this.transaction.table(table);
    const existing = rows.get(table.key(value));
    rows.put(value);
    this.restamp(table, value, existing);
  }

  /**
   * Gives the indexes of the snapshot to a row that ordinary code has just stored. The index of a
   * replaced row never falls, or a check-and-set with a former index could succeed.
   */
  restamp<Value extends Indexed, Further extends string>(
    table: Table<Value, Further>,
    imported: Value,
    former: Value | undefined,
  ): void {
    const { index } = this.transaction;
    const rows = this.transaction.table(table);
    const key = table.key(imported);
    const stored = rows.get(key);
    if (stored === undefined) return;
    if (former !== undefined) {
      const { createIndex, modifyIndex } = former;
      if (isSame({ ...stored, createIndex, modifyIndex }, former)) return void rows.put(former);
    }
    const isUsable = (own: number): boolean => own > 0 && own < index;
    const isNewer = imported.modifyIndex > (former?.modifyIndex ?? 0);
    const modifyIndex = isUsable(imported.modifyIndex) && isNewer ? imported.modifyIndex : index;
    const createIndex = isUsable(imported.createIndex) ? imported.createIndex : modifyIndex;
    rows.put({ ...stored, createIndex, modifyIndex });
    this.#note(table, key);
  }

  delete<Value, Further extends string>(table: Table<Value, Further>, value: Value): void {
    this.transaction.table(table).delete(table.key(value));
    this.#note(table, table.key(value));
  }

  /** Makes the changes to global rows one write of the federation, if there is one. */
  publish(): CommandFailure | undefined {
    const { transaction } = this;
    if (this.#globalRows.size === 0 || currentRole(transaction).record === undefined) {
      return undefined;
    }
    const rows = Array.from(this.#globalRows, ([key, kind]) => {
      const table = transaction.table(kind.table as AnyTable);
      return { key, kind, table, value: table.get(key) };
    });
    const operations = rows.map(
      ({ key, kind, value }): WriteOperation =>
        value === undefined
          ? { type: 'delete', key }
          : { type: 'set', key, kind: kind.number, value: kind.encode(value) },
    );
    const failure = publish(transaction, operations, this.terms.datacenter);
    // The federation has stored the rows again, with the index of this log entry.
    for (const { table, value } of rows) if (value !== undefined) table.put(value);
    return failure;
  }

  #note(table: Pick<AnyTable, 'name'>, key: ByteString): void {
    const kind = globalKindOf(this.transaction, table, key);
    if (kind !== undefined) this.#globalRows.set(key, kind);
  }
}
