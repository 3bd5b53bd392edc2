import type { ItemHead, WriteOperation } from '@konsul/replicator/core';
import type { GlobalItems } from '../federation/global-items.js';
import { globalKinds } from '../federation/kinds.js';
import { isUsersItem } from '../federation/replace-items.js';

/** An amount of global data, or a difference between two amounts. */
export interface Usage {
  /** The bytes of keys and values. */
  readonly bytes: number;
  readonly items: number;
}

/** No data. */
export const NO_USAGE: Usage = { bytes: 0, items: 0 };

/** The amounts that warnings refer to where no quota is set. */
const ADVISED: Usage = { bytes: 1_073_741_824, items: 1_000_000 };

/** The part of a quota from which on the operator is warned. */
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

/** The amount of one item. Tombstones and the history count for nothing. */
export function usageOf(head: Pick<ItemHead, 'key' | 'isDeleted' | 'bytes'> | undefined): Usage {
  if (head === undefined || head.isDeleted || !isUsersItem(globalKinds, head.key)) return NO_USAGE;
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
  let growth = NO_USAGE;
  for (const [key, usage] of after) {
    growth = addUsage(addUsage(growth, usage), usageOf(items.head(key)), -1);
  }
  return growth;
}

/** The used part of each quota, or of the advised amount where no quota is set. */
export function usedRatios({ bytes, items }: Usage, { maxBytes, maxItems }: Quotas): Usage {
  return { bytes: bytes / (maxBytes || ADVISED.bytes), items: items / (maxItems || ADVISED.items) };
}

/**
 * Why the quotas forbid a write; undefined: they allow it. A write that does not grow the data passes
 * even above a quota, so that data from before the quota can still be changed.
 */
export function quotaRefusal(used: Usage, growth: Usage, quotas: Quotas): string | undefined {
  const limits = { bytes: quotas.maxBytes, items: quotas.maxItems };
  const unit = (['bytes', 'items'] as const).find(
    (one) => limits[one] > 0 && growth[one] > 0 && used[one] + growth[one] > limits[one],
  );
  if (unit === undefined) return undefined;
  return `the quota for global data is reached: ${used[unit]} of ${limits[unit]} ${unit} are used, and this write adds ${growth[unit]}; delete global data, or raise global_data.max_${unit} on the servers of the primary`;
}
