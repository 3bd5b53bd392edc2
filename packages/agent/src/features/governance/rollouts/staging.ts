import type { ByteString } from '../../../store/byte-string.js';
import type { StateTransaction } from '../../../store/state-transaction.js';
import type { AnyTable } from '../../../store/table.js';
import { GlobalItems, transactionReader } from '../../global/federation/global-items.js';
import type { AppliedChange } from '../../global/federation/hooks.js';
import { clearBelow, problemOf } from '../../global/federation/replace-items.js';
import { type Staging, stageItem, unstageItem } from '../../global/federation/staged-items.js';
import { currentRole, stagedTable } from '../../global/federation/table.js';
import type { GlobalKind } from '../../global-kind.js';
import { noteBaseline } from './baseline.js';
import { activeRollouts, claimOn } from './claims.js';
import { describeItem } from './item-types.js';
import { isSameRollout, type Rollout, type RolloutName } from './model.js';
import { progressOf, rivalText } from './progress.js';
import { localStatusTable, PREFIX_KEYS, prefixTable, ROLLOUT_KEYS, rolloutTable } from './table.js';
import { hasReached } from './waves.js';

/** The datacenter that applies the log entry, and the kinds of global data. */
export type Place = Pick<AppliedChange, 'datacenter' | 'kinds'>;

/** Updates the staged values after a log entry has changed the federation's data. */
export function afterChange(transaction: StateTransaction, change: AppliedChange): void {
  const tables = [rolloutTable, localStatusTable, prefixTable] as readonly AnyTable[];
  if (tables.every((table) => transaction.table(table).count() === 0)) return;
  const { action, before, keys, cleared, kinds, datacenter } = change;
  const { record } = currentRole(transaction);
  const hasLeft = record === undefined || (before.record ?? record).id !== record.id;
  if (hasLeft) {
    for (const prefix of [ROLLOUT_KEYS, PREFIX_KEYS]) clearBelow(transaction, kinds, prefix);
  }
  const active = activeRollouts(transactionReader(transaction));
  const isRestored = action.type === 'restore';
  // After a restore, revert the active rollouts that had reached this datacenter. They may have
  // ended since the backup was made, so their values must not reappear.
  for (const rollout of isRestored ? active : []) {
    if (hasReached(rollout, datacenter)) takeBack(transaction, rollout, 'a backup was restored');
  }
  const isConcerned = (key: ByteString): boolean =>
    key.startsWith(ROLLOUT_KEYS) || claimOn(active, { key }) !== undefined;
  if (hasLeft || isRestored || cleared.length > 0 || keys.some(isConcerned)) {
    stageRollouts(transaction, change);
  }
}

/** Records that this datacenter reverts a rollout. Call {@link stageRollouts} afterwards. */
export function takeBack(
  transaction: StateTransaction,
  { id, startedAtMs }: RolloutName,
  reason: string,
): void {
  const statuses = transaction.table(localStatusTable);
  const known = statuses.get(id);
  if (known?.startedAtMs === startedAtMs && known.reason !== '') return;
  const baseline = { criticalChecks: [], healthyServices: [] };
  statuses.put({ id, startedAtMs, atIndex: transaction.index, ...baseline, reason });
}

/**
 * Updates this datacenter's tables so that they hold the values of exactly those rollouts that have
 * reached it and that it has not reverted. All changes of a rollout appear or disappear together,
 * in one log entry.
 */
export function stageRollouts(transaction: StateTransaction, place: Place): void {
  const active = activeRollouts(transactionReader(transaction));
  const reached = active.filter((rollout) => hasReached(rollout, place.datacenter));
  const statuses = transaction.table(localStatusTable);
  for (const { value: localStatus } of statuses.entries()) {
    // If this datacenter has reverted a rollout, remember that as long as the rollout is active: a
    // new primary may open the same wave again.
    const relevant = localStatus.reason === '' ? reached : active;
    if (!relevant.some((rollout) => isSameRollout(rollout, localStatus)))
      statuses.delete(localStatus.id);
  }
  const wanted = new Map<ByteString, Staging>();
  for (const rollout of reached) {
    for (const one of stagingsOf(transaction, place.kinds, { rollout, wanted })) {
      wanted.set(one.key, one);
    }
  }
  for (const { value: staged } of transaction.table(stagedTable).entries()) {
    const isWanted = wanted.get(staged.key)?.owner === staged.owner;
    // A staged item is outdated if its rollout's status record was written in this transaction. The
    // item then belongs to an earlier rollout with the same id.
    const isOutdated = statuses.get(staged.owner)?.atIndex === transaction.index;
    if (!isWanted || isOutdated) unstageItem(transaction, place.kinds, staged);
  }
  for (const staging of wanted.values()) stageItem(transaction, place.kinds, staging);
}

/**
 * Returns the values to stage for a rollout: all new values that the federation does not hold yet.
 * Returns none if the rollout is reverted here or cannot be staged yet.
 */
function stagingsOf(
  transaction: StateTransaction,
  kinds: readonly GlobalKind[],
  { rollout, wanted }: { rollout: Rollout; wanted: ReadonlyMap<ByteString, Staging> },
): readonly Staging[] {
  const localStatus = transaction.table(localStatusTable).get(rollout.id);
  if (localStatus !== undefined && localStatus.reason !== '') return [];
  const items = new GlobalItems(kinds, transactionReader(transaction));
  const progress = rollout.changes.map((change) => progressOf(items, change));
  const rival = rollout.changes[progress.indexOf('other')];
  // Wait rather than revert: a datacenter that is still catching up may receive the rollout before
  // the item versions that it replaces.
  if (rival !== undefined && localStatus === undefined) return [];
  const reason =
    (rival && rivalText(rival)) ??
    overlapOf(rollout, wanted) ??
    (localStatus === undefined
      ? (unreadableOf(rollout, kinds) ?? noteBaseline(transaction, rollout))
      : undefined);
  if (reason !== undefined) {
    takeBack(transaction, rollout, reason);
    return [];
  }
  return rollout.changes
    .filter((_, at) => progress[at] === 'base')
    .map(({ key, isDeletion, value }) => ({
      key,
      value: isDeletion ? undefined : value,
      owner: rollout.id,
    }));
}

/**
 * Returns a reason to revert the rollout if another one already stages one of its items. This can
 * happen after a network partition in which the primaries on both sides accepted a rollout.
 */
function overlapOf(
  { changes }: Rollout,
  wanted: ReadonlyMap<ByteString, Staging>,
): string | undefined {
  const change = changes.find(({ key }) => wanted.has(key));
  return (
    change && `rollout "${wanted.get(change.key)?.owner}" changes ${describeItem(change)}, too`
  );
}

function unreadableOf({ changes }: Rollout, kinds: readonly GlobalKind[]): string | undefined {
  for (const change of changes) {
    const problem = change.isDeletion ? undefined : problemOf(kinds, change.key, change.value);
    if (problem !== undefined) return `${describeItem(change)} cannot be stored: ${problem}`;
  }
  return undefined;
}
