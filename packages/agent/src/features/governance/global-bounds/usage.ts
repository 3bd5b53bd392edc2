import type { ItemHead, WriteOperation } from '@konsul/replicator/core';
import type { State } from '../../../store/state.js';
import { type GlobalItems, stateReader } from '../../global/federation/global-items.js';
import { globalKinds } from '../../global/federation/kinds.js';
import { isUsersItem } from '../../global/federation/replace-items.js';
import { activeRollouts, rolloutIn } from '../rollouts/claims.js';
import { isActive, type RolloutRecord } from '../rollouts/model.js';
import { ROLLOUT_KEYS } from '../rollouts/table.js';

/** An amount of global data, or a difference between two amounts. */
export interface Usage {
  /** The bytes of keys and values. */
  readonly bytes: number;
  readonly items: number;
}

/** No data. */
export const NO_USAGE: Usage = { bytes: 0, items: 0 };

/** The recommended maximum amounts of global data. Warnings use them if no quota is set. */
const ADVISED: Usage = { bytes: 1_073_741_824, items: 1_000_000 };

/** The operator is warned once this fraction of a quota is used. */
export const WARNING_RATIO = 0.8;

/** The quotas of the configuration; 0: none. */
export interface Quotas {
  readonly maxBytes: number;
  readonly maxItems: number;
}

/** The sum of two amounts; a `sign` of -1 gives their difference. */
export function addUsage(one: Usage, other: Usage, sign: 1 | -1 = 1): Usage {
  return { bytes: one.bytes + sign * other.bytes, items: one.items + sign * other.items };
}

/**
 * The amount that one item counts towards the quota. Tombstones, history entries and rollout
 * records count as zero.
 */
export function usageOf(head: Pick<ItemHead, 'key' | 'isDeleted' | 'bytes'> | undefined): Usage {
  if (head === undefined || head.isDeleted || !isUsersItem(globalKinds, head.key)) return NO_USAGE;
  if (head.key.startsWith(ROLLOUT_KEYS)) return NO_USAGE;
  return { bytes: head.key.length + head.bytes, items: 1 };
}

/** The growth that a write causes. Deletions of prefixes are not subtracted: counting them is slow. */
export function growthOf(operations: readonly WriteOperation[], items: GlobalItems): Usage {
  const after = new Map<string, Usage>();
  for (const operation of operations) {
    if (operation.type === 'delete') after.set(operation.key, NO_USAGE);
    if (operation.type !== 'set') continue;
    const { key, value } = operation;
    after.set(key, usageOf({ key, isDeleted: false, bytes: value.length }));
  }
  const started = operations.flatMap((operation) => rolloutIn(operation) ?? []).filter(isActive);
  const isNew = ({ id }: RolloutRecord): boolean =>
    items.head(ROLLOUT_KEYS + id)?.isDeleted !== false;
  let growth = started
    .filter(isNew)
    .map(rolloutGrowth)
    .reduce((sum, one) => addUsage(sum, one), NO_USAGE);
  for (const [key, usage] of after) {
    growth = addUsage(addUsage(growth, usage), usageOf(items.head(key)), -1);
  }
  return growth;
}

/** The growth that a rollout causes when it is done. */
export function rolloutGrowth({ changes }: RolloutRecord): Usage {
  return changes.reduce((sum, { key, isDeletion, value, base, before }) => {
    const next = usageOf({ key, isDeleted: isDeletion, bytes: value.length });
    const old = usageOf({ key, isDeleted: base === undefined, bytes: before.length });
    return addUsage(addUsage(sum, next), old, -1);
  }, NO_USAGE);
}

/**
 * The space that active rollouts will need when they finish. Space that they would free is not
 * subtracted.
 */
export function pendingGrowth(state: State): Usage {
  return activeRollouts(stateReader(state))
    .map(rolloutGrowth)
    .reduce(
      (sum, { bytes, items }) =>
        addUsage(sum, { bytes: Math.max(0, bytes), items: Math.max(0, items) }),
      NO_USAGE,
    );
}

/**
 * The fraction of each quota that is in use. If no quota is set, the recommended maximum takes its
 * place.
 */
export function usedRatios({ bytes, items }: Usage, { maxBytes, maxItems }: Quotas): Usage {
  return { bytes: bytes / (maxBytes || ADVISED.bytes), items: items / (maxItems || ADVISED.items) };
}

/**
 * Returns why the quotas forbid a write, or undefined if they allow it. A write that does not grow
 * the data is allowed even above a quota, so that data written before the quota was set can still
 * be changed.
 */
export function quotaRefusal(used: Usage, growth: Usage, quotas: Quotas): string | undefined {
  const limits = { bytes: quotas.maxBytes, items: quotas.maxItems };
  const unit = (['bytes', 'items'] as const).find(
    (one) => limits[one] > 0 && growth[one] > 0 && used[one] + growth[one] > limits[one],
  );
  if (unit === undefined) return undefined;
  return `the quota for global data is reached: ${used[unit]} of ${limits[unit]} ${unit} are used, and this write adds ${growth[unit]}; delete global data, or raise global_data.max_${unit} on the servers of the primary`;
}
