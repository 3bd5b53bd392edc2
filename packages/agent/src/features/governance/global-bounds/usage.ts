import type { ItemHead, WriteOperation } from '@konsul/replicator/core';
import { defineHook, type Hook } from '../../../store/hooks.js';
import type { State } from '../../../store/state.js';
import type { GlobalItems } from '../../global/federation/global-items.js';
import { globalItemsOf } from '../../global/federation/global-items.js';
import { globalKindsOf } from '../../global/federation/kinds.js';
import { isUsersItem } from '../../global/federation/replace-items.js';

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

/** The part in the limits of a feature whose writes take effect later, as those of rollouts do. */
export interface DeferredWrites {
  /** The key prefix of the feature's own records, which count as zero. */
  readonly recordPrefix: string;
  /** The growth that a write will cause later. */
  growthOf(operations: readonly WriteOperation[], items: GlobalItems): Usage;
  /** The space that accepted writes still need. */
  pendingGrowth(state: State): Usage;
  /** Whether an operation stops a deferred write, and so exempts its whole write from the limits. */
  isStop(operation: Extract<WriteOperation, { type: 'set' }>, items: GlobalItems): boolean;
}

/** Tells the limits about deferred writes. */
export const deferredWritesHook: Hook<DeferredWrites> = defineHook('deferredWrites');

type Sized = Pick<ItemHead, 'key' | 'isDeleted' | 'bytes'>;

/** The size of an item; zero for a tombstone. */
export function sizeOf(head: Sized): Usage {
  return head.isDeleted ? NO_USAGE : { bytes: head.key.length + head.bytes, items: 1 };
}

/**
 * The amount that one item counts towards the quota. History entries and rollout records count as
 * zero.
 */
export function usageOf(state: State, head: Sized | undefined): Usage {
  if (head === undefined || !isUsersItem(globalKindsOf(state), head.key)) return NO_USAGE;
  const deferred = state.hooks.only(deferredWritesHook);
  return deferred && head.key.startsWith(deferred.recordPrefix) ? NO_USAGE : sizeOf(head);
}

/** The growth that a write causes. Deletions of prefixes are not subtracted: counting them is slow. */
export function growthOf(operations: readonly WriteOperation[], state: State): Usage {
  const items = globalItemsOf(state);
  const after = new Map<string, Usage>();
  for (const operation of operations) {
    if (operation.type === 'delete') after.set(operation.key, NO_USAGE);
    if (operation.type !== 'set') continue;
    const { key, value } = operation;
    after.set(key, usageOf(state, { key, isDeleted: false, bytes: value.length }));
  }
  let growth = state.hooks.only(deferredWritesHook)?.growthOf(operations, items) ?? NO_USAGE;
  for (const [key, usage] of after) {
    growth = addUsage(addUsage(growth, usage), usageOf(state, items.head(key)), -1);
  }
  return growth;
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
