import {
  compareVersions,
  isSameValue,
  type WriteOperation,
} from '@konsul/replicator/core/internal';
import type { Codec } from '../../../store/codec.js';
import { count, flag, many, messageCodec, text } from '../../../store/message.js';
import { type State, treeOf } from '../../../store/state.js';
import { StateTransaction } from '../../../store/state-transaction.js';
import { globalItemsOf } from './global-items.js';
import { globalKindsOf } from './kinds.js';
import { sharedWith } from './shared-writes.js';
import { withoutStaged } from './staged-items.js';
import { type ItemVersion, roleOf, type SetAsideItem, setAsideAt, versionTable } from './table.js';

/** Names a set-aside item. */
export interface SetAsideName {
  /** Log index at which the item was set aside. */
  readonly atIndex: number;
  readonly key: string;
}

/** The request to write set-aside items again, with the values that they had. */
export interface WriteBackRequest {
  readonly names: readonly SetAsideName[];
  /** Whether to also overwrite items that somebody else has written or deleted. */
  readonly isForced: boolean;
  /** Only report what would happen to each item, and write nothing. */
  readonly isPlan: boolean;
}

/**
 * The outcome of restoring one set-aside item.
 *
 * - `written`: the item has its old value again, or would have it if this were not a dry run.
 * - `same`: the item had that value already.
 * - `changed`: the item was not restored, because somebody else has written or deleted it during
 *   the split or since, or because another item has its name or secret.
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
  datacenter: string,
): readonly WriteBackStep[] {
  const found = new Map<number, ReadonlyMap<string, SetAsideItem>>();
  const steps = names.map(({ atIndex, key }): WriteBackStep => {
    const items =
      found.get(atIndex) ??
      new Map(Array.from(setAsideAt(state, atIndex), (one) => [one.key, one]));
    found.set(atIndex, items);
    const item = items.get(key);
    return item === undefined ? { fate: 'unknown' } : stepOf(state, item, { isForced, datacenter });
  });
  return withoutDuplicates(withoutStaged(state, globalKindsOf(state)), steps);
}

/** Leaves out the writes that would duplicate a name. Such an item keeps its old name, in turn. */
function withoutDuplicates(state: State, all: readonly WriteBackStep[]): readonly WriteBackStep[] {
  const transaction = new StateTransaction(state, Number.MAX_SAFE_INTEGER - 1);
  for (let steps = all; ;) {
    const operations = steps.flatMap(({ operation }) => operation ?? []);
    const duplicates = new Set(
      globalKindsOf(state).flatMap((kind) => [
        ...(kind.duplicateKeys?.(transaction, operations) ?? []),
      ]),
    );
    if (duplicates.size === 0) return steps;
    steps = steps.map((step) =>
      step.operation?.type === 'set' && duplicates.has(step.operation.key)
        ? { fate: 'changed' }
        : step,
    );
  }
}

/** Whether the federation has a write of an item that the writer of its set-aside value never saw. */
function isChanged(state: State, item: SetAsideItem, datacenter: string): boolean {
  const last = lastWriteOf(state, item.key);
  if (last === undefined) return false;
  const { line } = roleOf(state);
  // The log entry that set the item aside also wrote its replacement.
  const isLater = last.key === item.key && last.atIndex > item.atIndex;
  return isLater || compareVersions(line, last, sharedWith(item, line, datacenter)) > 0;
}

/**
 * A comparison brings no tombstones, so a deletion may be known only by its record in the history,
 * which has the same version.
 */
function lastWriteOf(state: State, key: string): ItemVersion | undefined {
  const versions = treeOf(state, versionTable);
  const [companion] = globalKindsOf(state).flatMap(
    (kind) => kind.lastCompanionOf?.(state, key) ?? [],
  );
  return versions.get(key) ?? (companion === undefined ? undefined : versions.get(companion));
}

function stepOf(
  state: State,
  item: SetAsideItem,
  { isForced, datacenter }: { readonly isForced: boolean; readonly datacenter: string },
): WriteBackStep {
  const { key, kind, isDeleted } = item;
  const present = globalItemsOf(state).get(key);
  const value = isDeleted ? undefined : item.value;
  const isThere = present?.value !== undefined;
  if (isDeleted ? !isThere : isSameValue(present?.value, value)) return { fate: 'same' };
  if (!isForced && isChanged(state, item, datacenter)) return { fate: 'changed' };
  const expected = isThere ? present.version : undefined;
  return {
    fate: 'written',
    operation:
      value === undefined
        ? { type: 'delete', key, expected }
        : { type: 'set', key, kind, value, expected: expected ?? 'absent' },
  };
}
