import type { WriteOperation } from '@konsul/replicator/core';
import type { ByteString } from '../../../../store/byte-string.js';
import type { State } from '../../../../store/state.js';
import type { GlobalItems } from '../global-items.js';
import { globalItemsOf } from '../global-items.js';
import { NAMED_MAX } from '../reduce.js';
import { type Plan, type PlanInput, targetsOf, writesBetween } from './plan.js';

/**
 * Turns a plan that was made on a copy into a write for the primary. The copy may be outdated, so
 * the write checks the version of each item that the request depends on, and repeats each overwrite
 * and each deletion of a tree, even if that changes nothing in the copy.
 */
export function guardedWrites(
  plan: Plan & PlanInput & { readonly after: State },
): readonly WriteOperation[] {
  const { state, after, subjects, operations } = plan;
  const items = globalItemsOf(state);
  const checked = new Set<ByteString>();
  const overwritten = new Set<ByteString>();
  const checkedTrees: ByteString[] = [];
  const deletions: WriteOperation[] = [];
  for (const subject of subjects) {
    if ('key' in subject) {
      (subject.type === 'overwrite' ? overwritten : checked).add(subject.key);
    } else if (subject.type === 'read-tree') {
      const keys = keysBelow(items, subject.prefix, NAMED_MAX - checked.size);
      for (const key of keys ?? []) checked.add(key);
      if (keys !== undefined) checkedTrees.push(subject.prefix);
    } else if (checkedTrees.some((prefix) => subject.prefix.startsWith(prefix))) {
      // Delete only the keys that were read: the primary cannot check that there are no others.
      for (const key of checked) if (key.startsWith(subject.prefix)) overwritten.add(key);
    } else deletions.push(...targetsOf([subject]));
  }
  const checks = Array.from(checked, (key): WriteOperation => {
    const head = items.head(key);
    return { type: 'check', key, expected: head?.isDeleted === false ? head.version : 'absent' };
  });
  const changes = operations.filter((one) => 'key' in one && !overwritten.has(one.key));
  const overwrites = Array.from(overwritten, (key): WriteOperation => {
    const [write] = writesBetween(state, after, [key]);
    return write?.type === 'set' ? { ...write, expected: undefined } : { type: 'delete', key };
  });
  return [...checks, ...deletions, ...changes, ...overwrites];
}

/** The keys of the items below a prefix; undefined if there are more than `countMax`. */
function keysBelow(
  items: GlobalItems,
  prefix: ByteString,
  countMax: number,
): readonly ByteString[] | undefined {
  const keys: ByteString[] = [];
  for (const { key, isDeleted } of items.heads(prefix)) {
    if (!isDeleted && keys.push(key) > countMax) return undefined;
  }
  return keys;
}
