import {
  type CommitResult,
  type Item,
  isPrimary,
  type RoleCommand,
  type RoleOutcome,
  type RoleRefusal,
  type RoleState,
  reduceRole,
  type Version,
} from '@konsul/replicator/core/internal';
import { writtenFormatIn } from '../../../store/log-format.js';
import type { StateTransaction } from '../../../store/state-transaction.js';
import type { GlobalKind } from '../../global-kind.js';
import { GlobalItems, stateReader, transactionReader } from './global-items.js';
import { globalChangeHook } from './hooks.js';
import {
  clearBelow,
  type ItemRules,
  isUsersItem,
  problemOf,
  replaceItem,
} from './replace-items.js';
import { forgetAllWrites } from './requests/stored-results.js';
import { sharedBefore } from './shared-writes.js';
import {
  currentRole,
  federationRoleTable,
  knownWriteTable,
  setAsideTable,
  versionTable,
} from './table.js';

/**
 * The maximum number of items that one log entry may list individually, since all servers are
 * blocked while they apply the entry. Only a whole copy from another datacenter may list more.
 */
export const NAMED_MAX = 500;

/**
 * The maximum number of set-aside items (items that replication removed, saved for review) that a
 * datacenter keeps. They are users' data, so none is dropped automatically. When the list is full,
 * changes that would add to it are refused until an operator has reviewed it.
 */
const SET_ASIDE_MAX = 200_000;

export interface FederationChange {
  readonly datacenter: string;
  readonly command: RoleCommand;
  /** The log format of the entry. */
  readonly format?: number;
  /** Default {@link SET_ASIDE_MAX}. */
  readonly setAsideMax?: number;
  /**
   * Keys of items that were stored as raw bytes, and that are decoded when this log entry is
   * applied.
   */
  readonly readKeys?: readonly string[];
  /** Whether no kind of global data may veto the write. */
  readonly skipsBlockers?: boolean;
}

/** The result of a change. */
export interface FederationResult extends CommitResult {
  /** Index of the log entry that made the change; 0: nothing was changed. */
  readonly atIndex: number;
}

/** Applies a command about the federation: changes the datacenter's role and its global data. */
export function reduceFederation(
  transaction: StateTransaction,
  kinds: readonly GlobalKind[],
  wanted: FederationChange,
): FederationResult {
  const { datacenter, command, format = 1, readKeys = [], setAsideMax = SET_ASIDE_MAX } = wanted;
  const rules: ItemRules = { kinds, format: Math.max(format, writtenFormatIn(transaction)) };
  const items = new GlobalItems(kinds, transactionReader(transaction));
  for (const key of readKeys) replaceItem(transaction, rules, { key, item: items.get(key) });
  const before = currentRole(transaction);
  // Refuse a write with an invalid value. If it were accepted, the caller would be told of success
  // although no datacenter stores the data.
  if (!isWritable(kinds, command)) {
    return refused('unfit');
  }
  const reduced = reduceRole(before, command, {
    datacenter,
    index: transaction.index,
    items,
    isKnownWrite: (id) => transaction.table(knownWriteTable).get(id) !== undefined,
    namedMax: NAMED_MAX,
  });
  const cause = { action: command.action, items };
  const outcome = kinds.reduce(
    (soFar, kind) => kind.resolveConflicts?.(transaction, soFar, cause) ?? soFar,
    reduced,
  );
  const vetoing = wanted.skipsBlockers === true ? [] : kinds;
  const blocker = blockerOf(transaction, vetoing, { command, refusal: outcome.refusal });
  if (blocker !== undefined) return { ...refused('unfit'), objection: blocker };
  // Use only the kinds of the written format, so that every replay of the log sets the same items aside.
  const commonKinds = kinds.filter((kind) => kind.format <= rules.format);
  const setAside = outcome.setAside.filter(({ item }) => isUsersItem(commonKinds, item.key));
  const setAsideCount = transaction.table(setAsideTable).count() + setAside.length;
  if (setAside.length > 0 && setAsideCount > setAsideMax) return refused('list-full');
  const companions =
    command.action.type === 'write' ? companionsOf(transaction, rules, outcome) : [];
  const accepted = { wanted, rules, before, outcome, companions, setAside };
  const steps = storing(transaction, accepted);
  // A copy may list thousands of items, and nothing else in its entry reads them.
  if (command.action.type === 'apply' || command.action.type === 'merge') transaction.later(steps);
  else for (const _ of steps);
  const { refusal, reply, version } = outcome;
  return { refusal, reply, version, setAside, atIndex: transaction.index };
}

interface AcceptedChange {
  readonly wanted: FederationChange;
  readonly rules: ItemRules;
  readonly before: RoleState;
  readonly outcome: RoleOutcome;
  readonly companions: readonly Item[];
  /** The items of the outcome's list that are users' data. */
  readonly setAside: RoleOutcome['setAside'];
}

/** Stores the outcome of a command, one item in each step, and then runs the hooks. */
function* storing(
  transaction: StateTransaction,
  { wanted, rules, before, outcome, companions, setAside }: AcceptedChange,
): Generator<undefined> {
  const { datacenter, command, readKeys = [] } = wanted;
  const { kinds } = rules;
  const { cleared } = outcome;
  for (const prefix of cleared) clearBelow(transaction, kinds, prefix);
  for (const [key, item] of outcome.changes) {
    replaceItem(transaction, rules, { key, item });
    yield;
  }
  for (const item of companions) replaceItem(transaction, rules, { key: item.key, item });
  const shared = setAside.length === 0 ? undefined : sharedBefore(before, command, rules.format);
  keepRest(transaction, { setAside, writeId: outcome.writeId }, shared);
  if (outcome.state !== before) {
    transaction.table(federationRoleTable).put(outcome.state);
    const isFollowing = outcome.state.record !== undefined && !isPrimary(outcome.state, datacenter);
    if (isFollowing) for (const kind of kinds) kind.follow?.(transaction);
  }
  if (before.record !== undefined && outcome.state.record === undefined) {
    // The datacenter has left its federation, so later changes to keys will not update the stored
    // versions. Delete the versions: if the datacenter joined again, outdated ones would hide those
    // changes.
    transaction.table(versionTable).deletePrefix('');
    forgetAllWrites(transaction);
  }
  const keys = [...readKeys, ...outcome.changes.keys()];
  const change = { datacenter, kinds, action: command.action, before, keys, cleared };
  for (const react of transaction.hooks.of(globalChangeHook)) react(transaction, change);
}

function refused(refusal: RoleRefusal): FederationResult {
  return { refusal, reply: undefined, version: undefined, setAside: [], atIndex: 0 };
}

/**
 * Asks each kind of global data whether it vetoes a write, and returns the first reason. If the
 * write also has a version conflict, the veto is reported, because a conflict would make the writer
 * retry in vain. If the write was refused for any other reason, no kind is asked: a repeated write,
 * for example, was already applied.
 */
function blockerOf(
  transaction: StateTransaction,
  kinds: readonly GlobalKind[],
  { command: { action }, refusal }: { command: RoleCommand; refusal: RoleRefusal | undefined },
): string | undefined {
  if (action.type !== 'write' || (refusal ?? 'conflict') !== 'conflict') return undefined;
  for (const kind of kinds) {
    const blocker = kind.writeBlocker?.(transaction, action.operations);
    if (blocker !== undefined) return blocker;
  }
  return undefined;
}

/**
 * Returns the extra items that the kinds of global data store together with a write, such as
 * history records. Returns none if the write was refused.
 */
function companionsOf(
  transaction: StateTransaction,
  { kinds, format }: ItemRules,
  { version, changes, cleared }: RoleOutcome,
): readonly Item[] {
  if (version === undefined) return [];
  // Read the state from before this log entry, because a lock command has already put its new value
  // into the table.
  const write = { changes, cleared, before: new GlobalItems(kinds, stateReader(transaction.base)) };
  return kinds
    .filter((kind) => kind.format <= format)
    .flatMap((kind) =>
      (kind.companionsOf?.(transaction, write) ?? []).map((companion) => {
        return { ...companion, kind: kind.number, version };
      }),
    );
}

function isWritable(kinds: readonly GlobalKind[], { action }: RoleCommand): boolean {
  return (
    action.type !== 'write' ||
    action.operations.every(
      (operation) =>
        operation.type !== 'set' || problemOf(kinds, operation.key, operation.value) === undefined,
    )
  );
}

function keepRest(
  transaction: StateTransaction,
  { setAside, writeId }: Pick<RoleOutcome, 'setAside' | 'writeId'>,
  shared: Version | undefined,
): void {
  const { index } = transaction;
  setAside.forEach(({ item, reason }, place) => {
    transaction.table(setAsideTable).put({
      atIndex: index,
      place,
      key: item.key,
      kind: item.kind,
      ...item.version,
      reason,
      isDeleted: item.value === undefined,
      value: item.value ?? new Uint8Array(0),
      setAsideMs: 0,
      shared,
    });
  });
  if (writeId !== undefined) {
    transaction.table(knownWriteTable).put({ id: writeId, atIndex: index });
  }
}
