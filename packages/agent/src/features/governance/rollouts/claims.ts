import type { WriteOperation } from '@konsul/replicator/core';
import type { ByteString } from '../../../store/byte-string.js';
import { isMalformed } from '../../../store/codec.js';
import type { State } from '../../../store/state.js';
import { stateReader, type TableReader } from '../../global/federation/global-items.js';
import { describeItem } from './item-types.js';
import { isActive, type Rollout, type RolloutChange, type RolloutRecord } from './model.js';
import { ROLLOUT_KEYS, rolloutRecordCodec, rolloutTable } from './table.js';

/** The item or items that an operation writes. */
export type Target = { readonly key: ByteString } | { readonly prefix: ByteString };

/**
 * An active rollout's exclusive hold on an item that it changes. Nobody else may write the item
 * until the rollout ends.
 */
export interface Claim {
  readonly rollout: Rollout;
  readonly change: RolloutChange;
}

/**
 * Caches an index of each rollout's changes by key, so that checking a write costs one lookup for
 * each active rollout.
 */
const changesByKey = new WeakMap<Rollout, ReadonlyMap<ByteString, RolloutChange>>();

/** The active rollouts: those that are running (`open`) or paused. */
export function activeRollouts(reader: TableReader): readonly Rollout[] {
  return Array.from(reader.entries(rolloutTable, ''), ({ value }) => value).filter(isActive);
}

/**
 * Finds the first of these rollouts that changes the key in `target`, or a key below its prefix.
 */
export function claimOn(rollouts: readonly Rollout[], target: Target): Claim | undefined {
  for (const rollout of rollouts) {
    const change =
      'prefix' in target
        ? rollout.changes.find(({ key }) => key.startsWith(target.prefix))
        : changeOf(rollout, target.key);
    if (change !== undefined) return { rollout, change };
  }
  return undefined;
}

function changeOf(rollout: Rollout, key: ByteString): RolloutChange | undefined {
  const known = changesByKey.get(rollout) ?? new Map(rollout.changes.map((one) => [one.key, one]));
  changesByKey.set(rollout, known);
  return known.get(key);
}

/** Finds an active rollout that changes one of these items. */
export function firstClaim(state: State, targets: readonly Target[]): Claim | undefined {
  const active = activeRollouts(stateReader(state));
  return targets.flatMap((target) => claimOn(active, target) ?? [])[0];
}

/** Why these items must not be written, if an active rollout is changing one of them. */
export function claimConflict(state: State, targets: readonly Target[]): string | undefined {
  const claim = firstClaim(state, targets);
  return claim && claimText(claim);
}

/** The error text for a write to an item that an active rollout is changing. */
export function claimText({ rollout: { id }, change }: Claim): string {
  return `rollout "${id}" is changing ${describeItem(change)}: wait for its end, or run "konsul rollout abort ${id}"`;
}

/** The operations that change something, without those that only check a condition. */
export function targetsOf(operations: readonly WriteOperation[]): readonly Target[] {
  return operations.filter(({ type }) => type !== 'check');
}

/** Whether an operation writes or deletes the record of a rollout. */
export function isOnRollout(operation: WriteOperation): boolean {
  const isWrite = operation.type === 'set' || operation.type === 'delete';
  return isWrite && operation.key.startsWith(ROLLOUT_KEYS);
}

/** The rollout that an operation writes; undefined: it writes something else. */
export function rolloutIn(operation: WriteOperation): RolloutRecord | undefined {
  if (operation.type !== 'set' || !isOnRollout(operation)) return undefined;
  const record = rolloutRecordCodec.decode(operation.value);
  return isMalformed(record) ? undefined : record;
}
