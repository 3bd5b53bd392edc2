import type { WriteOperation } from '@konsul/replicator/core';
import type { State } from '../../../store/state.js';
import { type GlobalItems, stateReader } from '../../global/federation/global-items.js';
import {
  addUsage,
  type DeferredWrites,
  NO_USAGE,
  sizeOf,
  type Usage,
} from '../global-bounds/usage.js';
import { activeRollouts, rolloutIn } from './claims.js';
import { isActive, type RolloutRecord } from './model.js';
import { ROLLOUT_KEYS } from './table.js';

/** A rollout counts towards the quota from its start, by the growth that it causes when it is done. */
export const rolloutQuota: DeferredWrites = {
  recordPrefix: ROLLOUT_KEYS,
  growthOf: (operations, items) =>
    operations
      .flatMap((operation) => rolloutIn(operation) ?? [])
      .filter((one) => isActive(one) && items.head(ROLLOUT_KEYS + one.id)?.isDeleted !== false)
      .reduce((sum, one) => addUsage(sum, rolloutGrowth(one)), NO_USAGE),
  pendingGrowth,
  isStop: stopsRollout,
};

/** The growth that a rollout causes when it is done. */
export function rolloutGrowth({ changes }: RolloutRecord): Usage {
  return changes.reduce((sum, { key, isDeletion, value, base, before }) => {
    const next = sizeOf({ key, isDeleted: isDeletion, bytes: value.length });
    const old = sizeOf({ key, isDeleted: base === undefined, bytes: before.length });
    return addUsage(addUsage(sum, next), old, -1);
  }, NO_USAGE);
}

/**
 * The space that active rollouts will need when they finish. Space that they would free is not
 * subtracted.
 */
function pendingGrowth(state: State): Usage {
  return activeRollouts(stateReader(state))
    .map(rolloutGrowth)
    .reduce(
      (sum, { bytes, items }) =>
        addUsage(sum, { bytes: Math.max(0, bytes), items: Math.max(0, items) }),
      NO_USAGE,
    );
}

/** Whether an operation aborts a rollout, or pauses a running one. */
function stopsRollout(
  operation: Extract<WriteOperation, { type: 'set' }>,
  items: GlobalItems,
): boolean {
  const next = rolloutIn(operation)?.state;
  const value = next === undefined ? undefined : items.get(operation.key)?.value;
  if (value === undefined || next === 'open') return false;
  return next !== 'paused' || rolloutIn({ ...operation, value })?.state === 'open';
}
