import { StoredKeys, type Tree, TreeLoader } from '@konsul/runtime/tree/internal';
import type { ByteString } from './byte-string.js';
import { FieldKeys } from './field-keys.js';
import { reorder } from './reorder.js';
import type { State } from './state.js';
import { byName } from './state-transaction.js';
import type { AnyTable, RowFinder, Table } from './table.js';

/**
 * Builds the trees of a state from rows. The result is that of putting each row in a transaction,
 * whatever their order, but rows in the order of their primary keys load much faster.
 */
export class StateLoader implements RowFinder {
  readonly #tables: Map<object, TableLoader> = new Map();

  put(table: AnyTable, row: unknown): void {
    let loader = this.#tables.get(table);
    if (loader === undefined) {
      loader = new TableLoader(table);
      this.#tables.set(table, loader);
    }
    loader.put(table.pack(row, this));
  }

  find<Value, Further extends string>(
    table: Table<Value, Further>,
    key: ByteString,
  ): Value | undefined {
    return this.#tables.get(table)?.primary.get(key) as Value | undefined;
  }

  /** Completes the trees, in short steps. */
  *finish(): Generator<undefined, State['trees']> {
    const trees: Record<string, Tree<unknown>> = {};
    for (const loader of this.#tables.values()) {
      for (const tree of yield* loader.finish()) if (tree.size > 0) trees[tree.name] = tree;
    }
    return byName(trees);
  }
}

/** Takes rows as a {@link StateLoader} does, and throws where that would, but keeps none. */
export class RowChecker implements RowFinder {
  put(table: AnyTable, row: unknown): void {
    const packed = table.pack(row, this);
    table.key(packed);
    for (const further in table.emptyTrees) table.furtherKeys(further, packed);
  }

  find(): undefined {
    return undefined;
  }

  finish(): Generator<undefined, State['trees']> {
    return new StateLoader().finish();
  }
}

class TableLoader {
  readonly primary: TreeLoader<unknown>;
  readonly #table: AnyTable;
  /** Rows may compete for a key that a function gives, so these trees follow each row. */
  readonly #computed: (readonly [further: string, loader: TreeLoader<unknown>])[] = [];
  /** Keys of fields include the primary key, so these trees depend only on the final rows. */
  readonly #derived: Tree<unknown>[] = [];

  constructor(table: AnyTable) {
    this.#table = table;
    this.primary = new TreeLoader(table.emptyTree);
    for (const [further, empty] of Object.entries(table.emptyTrees)) {
      if (empty.shape.format instanceof FieldKeys) this.#derived.push(empty);
      else this.#computed.push([further, new TreeLoader(empty)]);
    }
  }

  put(row: unknown): void {
    const table = this.#table;
    const isKeyStored = table.emptyTree.shape.format instanceof StoredKeys;
    const former = this.primary.put(isKeyStored ? table.key(row) : '', row);
    for (const [further, loader] of this.#computed) {
      if (former !== undefined) {
        for (const key of table.furtherKeys(further, former)) loader.delete(key);
      }
      for (const key of table.furtherKeys(further, row)) loader.put(key, row);
    }
  }

  *finish(): Generator<undefined, readonly Tree<unknown>[]> {
    const primary = this.primary.finish();
    const trees = [primary, ...this.#computed.map(([, loader]) => loader.finish())];
    for (const empty of this.#derived) trees.push(yield* reorder(primary, empty));
    return trees;
  }
}
