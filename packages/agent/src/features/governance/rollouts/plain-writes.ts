import type { WriteOperation } from '@konsul/replicator/core';
import { type State, treeOf } from '../../../store/state.js';
import { stateReader } from '../../global/federation/global-items.js';
import type { Conversion } from '../../global/federation/requests/rollout-hook.js';
import { stagedTable } from '../../global/federation/table.js';
import { changesOf } from './changes.js';
import { activeRollouts, claimOn, claimText, isOnRollout, targetsOf } from './claims.js';
import type { RolloutRecord } from './model.js';
import { allPrefixes, inWavesText, prefixesOf } from './prefixes.js';
import { findRollout, startOperations } from './records.js';
import { wavesOf } from './waves.js';

/** The fields that say by whom and when a rollout was started. */
export type Origin = Pick<RolloutRecord, 'id' | 'description' | 'startedBy' | 'startedAtMs'>;

/** The fields of a rollout that has not opened a wave yet. */
export const NOT_BEGUN: Pick<RolloutRecord, 'openWaveCount' | 'state' | 'reason' | 'endedAtMs'> = {
  openWaveCount: 0,
  state: 'open',
  reason: '',
  endedAtMs: 0,
};

const DRAWN_ID_LENGTH = 10;

/** Derives a rollout's id from a random id, such as that of a write, whose retry gets the same one. */
export function rolloutIdOf(drawnId: string): string {
  return drawnId.slice(0, DRAWN_ID_LENGTH);
}

/**
 * Turns a write below a rollout prefix into the start of a rollout. The write's conditions are
 * checked in the log entry that records the rollout.
 *
 * @returns undefined if the write stays as it is, or a reason if it must be refused.
 */
export function convertWrite(
  state: State,
  operations: readonly WriteOperation[],
  originOf: () => Origin,
): Conversion | string | undefined {
  const reader = stateReader(state);
  const prefixes = allPrefixes(reader);
  if (prefixes.length === 0 || operations.some(isOnRollout)) return undefined;
  const targets = targetsOf(operations);
  const concerned = new Set(targets.flatMap((target) => prefixesOf(prefixes, target)));
  const setting = [...concerned].find((one) => one !== undefined);
  if (setting === undefined) return undefined;
  if (concerned.size > 1) {
    return `${inWavesText(setting)}: write or delete them without other keys in the same request`;
  }
  const origin = originOf();
  // If the rollout exists, this write is a retry. Pass it on unchanged: the log recognises its id
  // and answers without applying it again.
  if (findRollout(state, origin.id) !== undefined) return { operations, rolloutId: origin.id };
  const active = activeRollouts(reader);
  // If an active rollout is changing one of the keys, do not convert the write. The log then
  // refuses it with an error that names that rollout.
  if (targets.some((target) => claimOn(active, target) !== undefined)) return undefined;
  const changes = changesOf(state, operations);
  if (typeof changes === 'string') return `${inWavesText(setting)}, and ${changes}`;
  const conditions = operations.flatMap((operation): readonly WriteOperation[] =>
    operation.type === 'delete-prefix' || operation.expected === undefined
      ? []
      : [{ type: 'check', key: operation.key, expected: operation.expected }],
  );
  if (changes.length === 0) return { operations: conditions };
  const { prefix, holdMs } = setting;
  const record = { ...origin, ...NOT_BEGUN, changes, waves: wavesOf(setting), holdMs, prefix };
  return { operations: [...conditions, ...startOperations(record)], rolloutId: origin.id };
}

/**
 * Returns why a write must not be sent to the primary, if this datacenter is serving a rollout's
 * staged value for one of its items. The writer may have read that value. The check cannot be left
 * to the primary, where the rollout may have just ended.
 */
export function stagedBlocker(
  state: State,
  operations: readonly WriteOperation[],
): string | undefined {
  const staged = treeOf(state, stagedTable);
  if (staged.size === 0) return undefined;
  const active = activeRollouts(stateReader(state));
  for (const target of targetsOf(operations)) {
    const claim = claimOn(active, target);
    if (claim !== undefined && staged.get(claim.change.key) !== undefined) return claimText(claim);
  }
  return undefined;
}
