import { emptyTree, type Tree, TreeLoader } from '@konsul/runtime/tree/internal';
import { tableKey } from './byte-string.js';
import type { FieldKeys } from './field-keys.js';

/** The rows that are handled between two chances to pause. */
const STEP_COUNT = 256;
/** A larger map would stop the process for long when it grows. */
const NAME_COUNT_MAX = 65_536;

/**
 * Builds, in short steps, a tree with the rows of another tree. It groups the rows by the first
 * field of the new key, and keeps their order within each group. If the other fields are those of
 * the source's key, that sorts the rows without comparing them.
 *
 * @param empty the new tree without rows. Its format must be {@link FieldKeys}.
 */
export function* reorder<Value>(
  source: Tree<Value>,
  empty: Tree<Value>,
): Generator<undefined, Tree<Value>> {
  const [field = ''] = (empty.shape.format as FieldKeys<Value>).fields;
  const groups = emptyTree<Value[]>('groups').begin();
  const byName = new Map<string, Value[]>();
  const groupOf = (name: string): Value[] => {
    const key = tableKey(name);
    const group = groups.get(key) ?? [];
    if (group.length === 0) groups.put(key, group);
    if (byName.size === NAME_COUNT_MAX) byName.clear();
    byName.set(name, group);
    return group;
  };
  let count = 0;
  for (const { value } of source.entries()) {
    const name = (value as Readonly<Record<string, string>>)[field] as string;
    (byName.get(name) ?? groupOf(name)).push(value);
    if (++count % STEP_COUNT === 0) yield;
  }
  const loader = new TreeLoader(empty);
  for (const { value: rows } of groups.scan('')) {
    for (let at = 0; at < rows.length; at += 1) {
      loader.put('', rows[at] as Value);
      if (++count % STEP_COUNT === 0) yield;
    }
  }
  return loader.finish();
}
