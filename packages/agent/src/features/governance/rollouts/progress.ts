import { isSameValue, isSameVersion } from '@konsul/replicator/core/internal';
import type { GlobalItems } from '../../global/federation/global-items.js';
import { describeItem } from './item-types.js';
import type { RolloutChange } from './model.js';

/**
 * The result of comparing a rollout's change with the item that the federation holds:
 *
 * - `base`: the item still has the version that the change replaces.
 * - `written`: the item already has the new value. This can be seen before the rollout is done,
 *   because the final write of a large rollout is replicated in parts.
 * - `other`: somebody else wrote the item, or this datacenter does not have the base version yet.
 */
export type Progress = 'base' | 'written' | 'other';

/** Compares a change with the item that the federation holds, as far as this datacenter knows. */
export function progressOf(items: GlobalItems, change: RolloutChange): Progress {
  const { key, base, isDeletion, value } = change;
  const head = items.head(key);
  if (head === undefined || head.isDeleted) {
    if (base === undefined) return 'base';
    return isDeletion ? 'written' : 'other';
  }
  if (base !== undefined && isSameVersion(head.version, base)) return 'base';
  return !isDeletion && isSameValue(items.get(key)?.value, value) ? 'written' : 'other';
}

/**
 * The reason that is given for reverting a rollout when somebody else has written one of its items.
 */
export function rivalText(change: RolloutChange): string {
  return `${describeItem(change)} was written by somebody else`;
}
