import type { Tree, TreeTransaction } from '@konsul/runtime/tree';
import type { ByteString } from './byte-string.js';
import type { Hooks } from './hooks.js';
import type { State } from './state.js';
import type { Table } from './table.js';
import { type OpenTrees, TableChange } from './table-change.js';
import type { TouchedKeys } from './watch-set.js';

/** The result of a committed transaction. */
export interface StateCommit {
  readonly state: State;
  readonly touched: readonly TouchedKeys[];
}

/**
 * A change to the state by one log entry. If the transaction is dropped without a commit, nothing
 * has changed.
 */
export class StateTransaction implements OpenTrees {
  /** The index of the command that is being applied, as clients see it. */
  readonly index: number;
  /** The state before the command. */
  readonly base: State;
  readonly #open: Map<string, TreeTransaction<unknown>> = new Map();
  readonly #bumped: Set<string> = new Set();
  readonly #changes: Map<string, TableChange<unknown, string>> = new Map();
  #putOff: Iterable<unknown>[] = [];

  constructor(base: State, index: number) {
    this.base = base;
    this.index = index;
  }

  get hooks(): Hooks {
    return this.base.hooks;
  }

  /** Returns an object that reads and changes a table. */
  table<Value, Further extends string>(table: Table<Value, Further>): TableChange<Value, Further> {
    const begun = this.#changes.get(table.name);
    if (begun !== undefined) return begun as unknown as TableChange<Value, Further>;
    const change = new TableChange(table, this);
    this.#changes.set(table.name, change as unknown as TableChange<unknown, string>);
    return change;
  }

  /**
   * Returns a tree for reading, with this transaction's changes. Only {@link TableChange} calls
   * this.
   */
  current<Value>(empty: Tree<Value>): TreeTransaction<Value> | Tree<Value> {
    return (
      (this.#open.get(empty.name) as TreeTransaction<Value> | undefined) ?? this.#treeOf(empty)
    );
  }

  find<Value, Further extends string>(
    table: Table<Value, Further>,
    key: ByteString,
  ): Value | undefined {
    return this.current(table.emptyTree).get(key);
  }

  /** Returns a tree for writing. Only {@link TableChange} calls this. */
  open<Value>(empty: Tree<Value>): TreeTransaction<Value> {
    const open = this.#open.get(empty.name);
    if (open !== undefined) return open as TreeTransaction<Value>;
    const begun = this.#treeOf(empty).begin();
    this.#open.set(empty.name, begun as TreeTransaction<unknown>);
    return begun;
  }

  /**
   * Marks a table as changed, so that the commit updates its index. Only {@link TableChange} calls
   * this.
   */
  touch(table: string): void {
    this.#bumped.add(table);
  }

  /**
   * Defers long-running work until just before the commit. Code that depends on its results must
   * call {@link settle} first. The work runs in steps, so that other work can run in between: see
   * {@link rest}.
   *
   * @param work an iterable that executes one step each time that it is advanced.
   */
  later(work: Iterable<unknown>): void {
    this.#putOff.push(work);
  }

  /** Executes the work that {@link later} has deferred, and yields after each step. */
  *rest(): Generator<undefined> {
    for (let work = this.#putOff.shift(); work !== undefined; work = this.#putOff.shift()) {
      for (const _ of work) yield;
    }
  }

  /**
   * Executes all scheduled work at once. Call it before reading anything that this work changes.
   */
  settle(): void {
    for (const _ of this.rest());
  }

  /** Drops all changes of the transaction. */
  undo(): void {
    this.#putOff = [];
    this.#open.clear();
    this.#bumped.clear();
  }

  /** Ends the transaction. The result is the next state, and its differences from the last one. */
  commit(): StateCommit {
    this.settle();
    const touched: TouchedKeys[] = [];
    let trees: Record<string, Tree<unknown>> = { ...this.base.trees };
    for (const [name, open] of this.#open) {
      const { tree, keys, dropped } = open.commit();
      if (keys.length === 0 && dropped.length === 0) continue;
      touched.push({ table: name, keys, dropped });
      const isNew = !(name in trees);
      if (tree.size > 0) trees[name] = tree;
      else delete trees[name];
      if (isNew) trees = byName(trees);
    }
    if (touched.length === 0) return { state: this.base, touched };
    const isFirst = Array.from(this.#bumped).some((name) => !(name in this.base.tableIndexes));
    const tableIndexes: Record<string, number> = { ...this.base.tableIndexes };
    for (const table of this.#bumped) tableIndexes[table] = this.index;
    return {
      state: {
        trees,
        tableIndexes: isFirst ? byName(tableIndexes) : tableIndexes,
        hooks: this.hooks,
      },
      touched,
    };
  }

  #treeOf<Value>(empty: Tree<Value>): Tree<Value> {
    return (this.base.trees[empty.name] as Tree<Value> | undefined) ?? empty;
  }
}

/** Sorts by name, so that equal states are also equal in the order of their tables. */
export function byName<Value>(things: Readonly<Record<string, Value>>): Record<string, Value> {
  return Object.fromEntries(
    Object.entries(things).sort(([left], [right]) => (left < right ? -1 : 1)),
  );
}
