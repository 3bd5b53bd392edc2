import type { Tree } from '@konsul/runtime/tree';
import type { HasHooks, Hooks } from './hooks.js';
import type { Table } from './table.js';

/**
 * Everything that is replicated through Raft, at one log index. A state is immutable: to keep a
 * snapshot, keep the object.
 */
export interface State {
  /**
   * The trees of all tables. Each table has one tree for its primary key and one for each
   * further (secondary) key. Empty trees are left out.
   */
  readonly trees: Readonly<Record<string, Tree<unknown>>>;
  /** The log index of the last change to each table. Tables that never changed are missing. */
  readonly tableIndexes: Readonly<Record<string, number>>;
  /** The hooks of the state's schema. They are the same in all states, and never stored. */
  readonly hooks: Hooks;
}

/** The answer to a query. */
export interface QueryAnswer<Value> {
  /**
   * The log index of the newest change that affects the value, or a later index, such as that of
   * the whole table; at least 1.
   */
  readonly index: number;
  readonly value: Value;
}

/** The state before the first command. */
export function emptyState({ hooks }: HasHooks): State {
  return { trees: {}, tableIndexes: {}, hooks };
}

/**
 * Returns the tree that holds a table's values by primary key, or by one of its further (secondary)
 * keys.
 */
export function treeOf<Value, Further extends string>(
  { trees }: Pick<State, 'trees'>,
  table: Table<Value, Further>,
  further?: NoInfer<Further>,
): Tree<Value> {
  const empty = further === undefined ? table.emptyTree : table.emptyTrees[further];
  return (trees[empty.name] as Tree<Value> | undefined) ?? empty;
}

/**
 * The log index of the last change to any of these tables.
 *
 * @returns at least 1: a client that got index 0 would send its next read without waiting.
 */
export function tablesIndex(state: State, ...tables: readonly { readonly name: string }[]): number {
  let index = 1;
  for (const { name } of tables) index = Math.max(index, state.tableIndexes[name] ?? 0);
  return index;
}
