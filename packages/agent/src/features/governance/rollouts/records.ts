import {
  type Expectation,
  isSameValue,
  itemKinds,
  type WriteOperation,
} from '@konsul/replicator/core/internal';
import { isMalformed } from '../../../store/codec.js';
import { type State, treeOf } from '../../../store/state.js';
import { globalItemsOf } from '../../global/federation/global-items.js';
import { globalKindsOf } from '../../global/federation/kinds.js';
import { kindOf } from '../../global/federation/replace-items.js';
import { describeItem } from './item-types.js';
import { ENDED_BYTES_MAX, ENDED_MAX, SHOWN_BYTES_MAX } from './limits.js';
import {
  isActive,
  type RolloutChange,
  type RolloutRecord,
  type RolloutState,
  withoutValues,
} from './model.js';
import { progressOf, rivalText } from './progress.js';
import { rolloutKey, rolloutRecordCodec, rolloutTable } from './table.js';
import type { Decision } from './wave-core.js';

/**
 * Finds a rollout by id. This also works while the record is stored undecoded, as a log of
 * format 2 leaves it.
 */
export function findRollout(state: State, id: string): RolloutRecord | undefined {
  const key = rolloutKey(id);
  const row = treeOf(state, rolloutTable).get(key);
  const bytes = row === undefined ? globalItemsOf(state).get(key)?.value : undefined;
  const record = bytes && rolloutRecordCodec.decode(bytes);
  return record === undefined || isMalformed(record) ? row : record;
}

/** The size of the keys and of the old and new values of some changes. */
export function bytesOfChanges(changes: readonly RolloutChange[]): number {
  return changes.reduce(
    (sum, one) => sum + one.key.length + one.value.length + one.before.length,
    0,
  );
}

/**
 * The write that records a new rollout. It succeeds only if the rollout's items still have their
 * `base` versions.
 */
export function startOperations(record: RolloutRecord): readonly WriteOperation[] {
  return [
    ...record.changes.map(
      ({ key, base }): WriteOperation => ({ type: 'check', key, expected: base ?? 'absent' }),
    ),
    setRecord(record, 'absent'),
  ];
}

/**
 * The write that replaces a rollout's record. It succeeds only if the record still has the version
 * that it has in `state`.
 */
export function updateOperation(state: State, record: RolloutRecord): WriteOperation {
  return setRecord(record, globalItemsOf(state).head(rolloutKey(record.id))?.version ?? 'absent');
}

function setRecord(record: RolloutRecord, expected: Expectation): WriteOperation {
  const value = rolloutRecordCodec.encode(record);
  return { type: 'set', key: rolloutKey(record.id), kind: itemKinds.rollout, value, expected };
}

/**
 * Returns a rollout's record, marked as halted, aborted or reverted. Large values are dropped, so
 * that the record replicates quickly.
 */
export function takenBack(
  record: RolloutRecord,
  end: { readonly state: RolloutState; readonly reason: string; readonly endedAtMs: number },
): RolloutRecord {
  const isSmall = bytesOfChanges(record.changes) <= SHOWN_BYTES_MAX;
  return { ...(isSmall ? record : withoutValues(record)), ...end };
}

/**
 * Checks whether somebody else has written one of the rollout's items. Returns a text that names
 * the item, or undefined if there is none. In the last wave, an item that already has its new value
 * is not a conflict: a newly promoted primary may have received only part of the old primary's
 * final write, and must complete it.
 */
export function rivalOf(state: State, rollout: RolloutRecord): string | undefined {
  const items = globalItemsOf(state);
  const isLastWave = rollout.openWaveCount >= rollout.waves.length;
  const rival = rollout.changes.find((change) => {
    const progress = progressOf(items, change);
    return progress === 'other' || (progress === 'written' && !isLastWave);
  });
  return rival && rivalText(rival);
}

/** The write that carries out a decision of the primary. */
export function decisionOperations(
  state: State,
  { rollout, decision, wallMs }: { rollout: RolloutRecord; decision: Decision; wallMs: number },
): readonly WriteOperation[] {
  switch (decision.type) {
    case 'open-wave': {
      const { watched, unwatched } = decision;
      const waves = rollout.waves.map((wave, at) =>
        at === rollout.openWaveCount ? { ...wave, openedAtMs: wallMs, watched, unwatched } : wave,
      );
      const openWaveCount = rollout.openWaveCount + 1;
      return [updateOperation(state, { ...rollout, waves, openWaveCount })];
    }
    case 'halt': {
      const end = { state: 'halted', reason: decision.reason, endedAtMs: wallMs } as const;
      return [updateOperation(state, takenBack(rollout, end))];
    }
    case 'finish':
      return [
        ...rollout.changes.map(({ key, isDeletion, value }) =>
          replaceOperation(state, key, isDeletion ? undefined : value),
        ),
        updateOperation(state, { ...rollout, state: 'done', endedAtMs: wallMs }),
      ];
  }
}

/**
 * The writes that restore the old values of a finished rollout.
 *
 * @returns a reason instead if one of the items has changed since.
 */
export function revertOperations(
  state: State,
  { changes }: RolloutRecord,
): readonly WriteOperation[] | string {
  const items = globalItemsOf(state);
  const changed = changes.find(
    ({ key, isDeletion, value }) =>
      !isSameValue(items.get(key)?.value, isDeletion ? undefined : value),
  );
  if (changed !== undefined) return `${describeItem(changed)} was changed after the rollout`;
  return changes.map(({ key, base, before }) => replaceOperation(state, key, base && before));
}

/**
 * The operation that writes or deletes an item. It succeeds only if the item still has the version
 * that it has in `state`.
 */
function replaceOperation(
  state: State,
  key: string,
  value: Uint8Array | undefined,
): WriteOperation {
  const head = globalItemsOf(state).head(key);
  const expected = head === undefined || head.isDeleted ? 'absent' : head.version;
  if (value !== undefined) {
    return {
      type: 'set',
      key,
      kind: kindOf(globalKindsOf(state), key)?.number ?? 0,
      value,
      expected,
    };
  }
  return expected === 'absent'
    ? { type: 'check', key, expected }
    : { type: 'delete', key, expected };
}

/** The operations that delete ended rollouts beyond the limits on their number and total size. */
export function pruneOperations(state: State): readonly WriteOperation[] {
  const all = Array.from(treeOf(state, rolloutTable).entries(), ({ value }) => value);
  const ended = all.filter((one) => !isActive(one)).sort((a, b) => b.modifyIndex - a.modifyIndex);
  let bytes = 0;
  return ended.flatMap(({ id, changes }, at) => {
    bytes += bytesOfChanges(changes);
    const isKept = at < ENDED_MAX && bytes <= ENDED_BYTES_MAX;
    return isKept ? [] : [replaceOperation(state, rolloutKey(id), undefined)];
  });
}
