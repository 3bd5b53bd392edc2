import {
  compareVersions,
  HISTORY_LENGTH_MAX,
  placeOf,
  type RunHistory,
  syncedVersionOf,
} from '../history.js';
import type { RoleChange } from '../role-change.js';
import type { RoleAction, RoleRefusal } from '../role-command.js';
import { isOpen, nextToMerge, type RoleState } from '../role-state.js';
import { nextVersion, noteWrite } from './writing.js';

type Action<Type extends RoleAction['type']> = Extract<RoleAction, { readonly type: Type }>;

/**
 * Removes tombstones. Afterwards this datacenter cannot list the changes since any position older
 * than the newest removed tombstone.
 */
export function reap(change: RoleChange, keys: readonly string[]): void {
  for (const key of keys) reapOne(change, key);
}

function reapOne(change: RoleChange, key: string): void {
  const { line } = change.state;
  const item = change.head(key);
  if (item === undefined || !item.isDeleted) return;
  change.drop(key);
  const { horizon } = change.state;
  const isNewer =
    placeOf(line, item.version.run) >= 0 &&
    (horizon === undefined || compareVersions(line, item.version, horizon) > 0);
  if (isNewer) change.update({ horizon: item.version });
}

/**
 * Whether the leader must first look for items whose run is not in the history. That is necessary
 * on a primary that accepts writes, and before the first merge in a datacenter that never had a
 * complete copy. A secondary need not look: it finds such items by comparing digests.
 */
export function mustSettle(state: RoleState, datacenter: string): boolean {
  const { closed, line } = state;
  if (closed === undefined) return isOpen(state, datacenter);
  const isBlank = syncedVersionOf(line) === undefined && !closed.hasMerged && !closed.isSettled;
  return isBlank && nextToMerge(closed) !== undefined;
}

/**
 * The runs that stay in a primary's history. When the history is too long, its older half is
 * dropped at once, so that trimming is rare.
 */
export function lastingRuns(history: RunHistory): RunHistory {
  return history.length > HISTORY_LENGTH_MAX ? history.slice(-HISTORY_LENGTH_MAX / 2) : history;
}

/**
 * Handles items whose run is not in the history, or is about to be dropped from it. A primary that
 * accepts writes gives them a version of its current run. A primary that does not accept writes yet
 * sets them aside.
 */
export function settle(change: RoleChange, action: Action<'settle'>): RoleRefusal | undefined {
  const { record, closed, line, revision } = change.state;
  if (record === undefined) return 'not-federated';
  if (action.revision !== revision) return 'outdated';
  if (closed !== undefined && !closed.hasMerged) {
    for (const key of action.keys) setForeignAside(change, key);
    if (action.isLast) change.update({ closed: { ...closed, isSettled: true } });
    return undefined;
  }
  if (!isOpen(change.state, change.context.datacenter)) return 'outdated';
  const lasting = lastingRuns(line);
  const version = nextVersion(change.state, change.context.index);
  for (const key of action.keys) {
    const head = change.head(key);
    if (head === undefined || placeOf(lasting, head.version.run) >= 0) continue;
    const item = head.isDeleted ? undefined : change.get(key);
    if (item === undefined) reapOne(change, key);
    else change.put({ ...item, version });
  }
  if (change.changes.size > 0) change.state = noteWrite(change.state, version.index);
  if (action.isLast && lasting.length < line.length) {
    change.update({ line: change.state.line.slice(-lasting.length), revision: revision + 1 });
  }
  return undefined;
}

/** Sets an item aside that was here before this datacenter joined. Such items are never merged. */
export function setForeignAside(change: RoleChange, key: string): void {
  const head = change.head(key);
  if (head === undefined || placeOf(change.state.line, head.version.run) >= 0) return;
  const item = change.get(key);
  if (item?.value !== undefined) change.giveUp(item, 'foreign');
  change.drop(key);
}
