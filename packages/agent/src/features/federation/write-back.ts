import { isSameValue, type WriteOperation } from '@konsul/replicator/core';
import type { Codec } from '../../store/codec.js';
import { count, flag, many, messageCodec, text } from '../../store/message.js';
import { type State, treeOf } from '../../store/state.js';
import { GlobalItems, stateReader } from './global-items.js';
import { globalKinds } from './kinds.js';
import { type SetAsideItem, setAsideAt, versionTable } from './table.js';

/** Names a set-aside item. */
export interface SetAsideName {
  /** Log index at which the item was set aside. */
  readonly atIndex: number;
  readonly key: string;
}

/** The request to write set-aside items again, with the values that they had. */
export interface WriteBackRequest {
  readonly names: readonly SetAsideName[];
  /** Whether to also overwrite items that somebody has written since they were set aside. */
  readonly isForced: boolean;
  /** Only report what would happen to each item, and write nothing. */
  readonly isPlan: boolean;
}

/**
 * The outcome of restoring one set-aside item.
 *
 * - `written`: the item has its old value again, or would have it if this were not a dry run.
 * - `same`: the item had that value already.
 * - `changed`: somebody has written the item since, so it was not restored.
 * - `unknown`: no such item was set aside.
 */
export type WriteBackFate = 'written' | 'same' | 'changed' | 'unknown';

const nameFields = { atIndex: count(1), key: text(2) } as const;

/** Codec of {@link WriteBackRequest}. */
export const writeBackRequestCodec: Codec<WriteBackRequest> = messageCodec({
  names: many(1, messageCodec<SetAsideName>(nameFields)),
  isForced: flag(2),
  isPlan: flag(3),
});

/** The outcome for an item, and the write that it needs, if any. */
export interface WriteBackStep {
  readonly fate: WriteBackFate;
  readonly operation?: WriteOperation;
}

/**
 * Decides the outcome for each named item, in their order. The writes are conditional on the
 * versions that were read, so they fail if somebody else writes first.
 */
export function planWriteBack(
  state: State,
  { names, isForced }: WriteBackRequest,
): readonly WriteBackStep[] {
  const found = new Map<number, ReadonlyMap<string, SetAsideItem>>();
  return names.map(({ atIndex, key }) => {
    const items =
      found.get(atIndex) ??
      new Map(Array.from(setAsideAt(state, atIndex), (one) => [one.key, one]));
    found.set(atIndex, items);
    const item = items.get(key);
    return item === undefined ? { fate: 'unknown' } : stepOf(state, item, isForced);
  });
}

function stepOf(state: State, item: SetAsideItem, isForced: boolean): WriteBackStep {
  const { key, kind, atIndex, isDeleted } = item;
  const present = new GlobalItems(globalKinds, stateReader(state)).get(key);
  const value = isDeleted ? undefined : item.value;
  const isThere = present?.value !== undefined;
  if (isDeleted ? !isThere : isSameValue(present?.value, value)) return { fate: 'same' };
  // The log entry that set the item aside also wrote its replacement. That is not a change by
  // somebody else, so only writes at a later index count.
  const writtenAt = treeOf(state, versionTable).get(key)?.atIndex ?? 0;
  if (!isForced && writtenAt > atIndex) return { fate: 'changed' };
  const expected = isThere ? present.version : undefined;
  return {
    fate: 'written',
    operation:
      value === undefined
        ? { type: 'delete', key, expected }
        : { type: 'set', key, kind, value, expected: expected ?? 'absent' },
  };
}
