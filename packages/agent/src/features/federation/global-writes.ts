import type { WriteOperation } from '@konsul/replicator/core';
import type { GlobalOutcome, WriteEndpoint } from '../../request/endpoint.js';
import { isFailure } from '../../store/apply-entry.js';
import type { Command } from '../../store/command.js';
import { type CommandFailure, commandFailure } from '../../store/command-failure.js';
import { type State, treeOf } from '../../store/state.js';
import { StateTransaction } from '../../store/state-transaction.js';
import { changedItems, droppedItems } from './changed-items.js';
import { GlobalItems, stateReader } from './global-items.js';
import { globalKinds } from './kinds.js';
import { kindOf } from './replace-items.js';
import { withoutStaged } from './staged-items.js';
import { federationRoleTable, isFederated } from './table.js';

/**
 * Computes the writes to send to the primary for a change to global data. The change is first run
 * on this datacenter's copy, to find the items that it changes. If it fails there, that failure is
 * returned. The primary accepts the writes only if its items still have the same versions as this
 * copy.
 *
 * Returns undefined if this datacenter belongs to no federation; its own log then stores the
 * change.
 */
export function globalWritesOf(
  shown: State,
  change: (transaction: StateTransaction) => unknown,
): readonly WriteOperation[] | CommandFailure | undefined {
  if (!isFederated(shown)) return undefined;
  const state = withoutStaged(shown, globalKinds);
  const transaction = new StateTransaction(state, Number.MAX_SAFE_INTEGER);
  const outcome = change(transaction);
  if (isFailure(outcome)) return outcome;
  const { state: after, touched } = transaction.commit();
  const items = new GlobalItems(globalKinds, stateReader(state));
  const changed = [...changedItems(touched), ...(droppedItems(touched) ?? [])];
  return changed.flatMap((key): readonly WriteOperation[] => {
    const kind = kindOf(globalKinds, key);
    if (kind === undefined) return [];
    const before = items.head(key);
    const isThere = before !== undefined && !before.isDeleted;
    const value = treeOf(after, kind.table).get(key);
    if (value === undefined)
      return isThere ? [{ type: 'delete', key, expected: before.version }] : [];
    const expected = isThere ? before.version : 'absent';
    return [{ type: 'set', key, kind: kind.number, value: kind.encode(value), expected }];
  });
}

/**
 * Like {@link globalWritesOf}, for a change of one item that returns whether its condition holds.
 * Returns `conflict` if it does not. If the change leaves this datacenter's copy as it is, the
 * primary must still confirm that the copy is current: it may hold another value.
 */
export function itemWritesOf(
  shown: State,
  key: string,
  change: (transaction: StateTransaction) => boolean,
): ReturnType<typeof globalWritesOf> | 'conflict' {
  let isMet = true;
  const writes = globalWritesOf(shown, (transaction) => {
    isMet = change(transaction);
  });
  if (!isMet) return 'conflict';
  if (writes === undefined || isFailure(writes) || writes.length > 0) return writes;
  const state = withoutStaged(shown, globalKinds);
  return [checkOf(new GlobalItems(globalKinds, stateReader(state)), key)];
}

/** The condition that an item has the same version in the primary as in `items`, or is absent in both. */
export function checkOf(items: Pick<GlobalItems, 'head'>, key: string): WriteOperation {
  const head = items.head(key);
  return { type: 'check', key, expected: head?.isDeleted === false ? head.version : 'absent' };
}

/**
 * Adds global writes to a write endpoint. In a federation, the endpoint's change is sent to the
 * primary (see {@link globalWritesOf}); otherwise the datacenter's own log stores it. The answer
 * for the caller is computed by a dry run on this datacenter's copy of the data.
 */
export function writtenEverywhere<Input, Value>(
  { reduce }: Pick<Command<string, Input, Value>, 'reduce'>,
  isGlobal: (input: Input, state: State) => boolean = () => true,
): Required<Pick<WriteEndpoint<Input, Value>, 'global' | 'answerGlobal'>> {
  const attempt = (transaction: StateTransaction, input: Input): Value | CommandFailure => {
    // Commands refuse to change global data locally in a federated datacenter. Remove the
    // membership from this throwaway transaction, so that the dry run is not refused.
    transaction.table(federationRoleTable).delete('');
    return reduce(transaction, input);
  };
  return {
    global: (input, state) =>
      isGlobal(input, state)
        ? globalWritesOf(state, (transaction) => attempt(transaction, input))
        : undefined,
    answerGlobal: (input, outcome) =>
      outcome.isDone ? attempt(new StateTransaction(outcome.before, 1), input) : lostToAnother(),
  };
}

/** The answer to a write that {@link globalWritesOf} made: true, or why nothing was written. */
export function answerGlobalWrite(_: unknown, { isDone }: GlobalOutcome): true | CommandFailure {
  return isDone || lostToAnother();
}

function lostToAnother(): CommandFailure {
  const text = 'it was changed in another datacenter at the same time; try again';
  return commandFailure('INVALID', text);
}
