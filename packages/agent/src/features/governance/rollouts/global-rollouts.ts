import { itemKinds } from '@konsul/replicator/core/internal';
import { recordKind } from '../../global/federation/record-kind.js';
import type { GlobalKind } from '../../global-kind.js';
import { writeBlocker } from './blockers.js';
import { itemTypeOf } from './item-types.js';
import { ROLLOUT_STATES, type Rollout, type RolloutPrefix, type RolloutRecord } from './model.js';
import { settingProblem } from './prefixes.js';
import { recordDemands } from './rights.js';
import {
  PREFIX_KEYS,
  prefixSettingCodec,
  prefixTable,
  ROLLOUT_FORMAT,
  ROLLOUT_KEYS,
  rolloutRecordCodec,
  rolloutTable,
} from './table.js';

/**
 * Rollouts as global data. Every datacenter stores them, but serves a rollout's values only once
 * its own wave has opened.
 */
export const globalRollouts: GlobalKind<Rollout> = {
  ...recordKind({
    number: itemKinds.rollout,
    place: 10,
    format: ROLLOUT_FORMAT,
    prefix: ROLLOUT_KEYS,
    table: rolloutTable,
    content: rolloutRecordCodec,
    problemOf: recordProblem,
    view: ({ id, state, reason, changes }) => ({
      ID: id,
      State: state,
      Reason: reason,
      Changes: changes.map(({ name }) => name),
    }),
  }),
  writeBlocker,
  operationDemands: recordDemands,
};

/** Rollout prefixes as global data. Keys below such a prefix can be changed only by a rollout. */
export const globalRolloutPrefixes: GlobalKind<RolloutPrefix> = recordKind({
  number: itemKinds.rolloutPrefix,
  place: 11,
  format: ROLLOUT_FORMAT,
  prefix: PREFIX_KEYS,
  table: prefixTable,
  content: prefixSettingCodec,
  problemOf: settingProblem,
  demands: () => [{ resource: 'operator', name: '', access: 'write' }],
  view: ({ waves, holdMs }) => ({ Waves: waves, HoldMs: holdMs }),
});

function recordProblem({ state, changes }: RolloutRecord): string | undefined {
  if (!ROLLOUT_STATES.includes(state)) return 'this release does not know its state';
  return changes.every(({ key }) => itemTypeOf(key) !== undefined)
    ? undefined
    : 'only keys, config entries, policies and roles change in waves';
}
