import { isSameClaim } from '../claim.js';
import {
  compareVersions,
  covers,
  mergeHistories,
  partialHistory,
  placeOf,
  type RunHistory,
  syncedVersionOf,
} from '../history.js';
import { type Item, isSameItem, isSameValue } from '../item.js';
import { hasItem } from '../item-head.js';
import type { RoleChange } from '../role-change.js';
import type { RoleAction, RoleRefusal, TakeOver } from '../role-command.js';
import { type Closed, isPrimary, mergeModeOf } from '../role-state.js';
import { proceed } from './opening.js';
import { setForeignAside } from './settling.js';

type Action<Type extends RoleAction['type']> = Extract<RoleAction, { readonly type: Type }>;

/** Applies an answer of the primary to a secondary. */
export function applyAnswer(change: RoleChange, action: Action<'apply'>): RoleRefusal | undefined {
  const { record, closed, line } = change.state;
  if (record === undefined) return 'not-federated';
  const isWanted =
    isCurrent(change, action) &&
    closed === undefined &&
    !isPrimary(change.state, change.context.datacenter);
  if (!isWanted) return 'outdated';
  replaceAll(change, action);
  const { members, gone, rest } = action;
  change.update({
    record: { ...record, members, gone },
    // The history only advances with the last part. Until then the state is a mixture of old and
    // new data.
    line: rest === undefined ? action.line : partialHistory(line, action.line),
    catchUp: rest,
    revision: change.state.revision + 1,
  });
  const top = action.line.at(-1);
  if (action.isCompared && top !== undefined) {
    change.update({ horizon: { run: top.run, index: top.end } });
  }
  return undefined;
}

function replaceAll(change: RoleChange, action: TakeOver): void {
  for (const item of action.items) replace(change, item, action.line);
  for (const key of action.absent) {
    const held = change.head(key);
    if (held !== undefined && !covers(action.line, held.version)) {
      const mine = change.get(key);
      if (mine?.value !== undefined) change.giveUp(mine, 'missing');
    }
    change.drop(key);
  }
}

function isCurrent(change: RoleChange, { revision, claim }: TakeOver): boolean {
  const { record } = change.state;
  return record !== undefined && revision === change.state.revision && isSameClaim(claim, record);
}

/** Replaces an item by that of the source. The old item is set aside if the source never had it. */
function replace(change: RoleChange, item: Item, history: RunHistory): void {
  if (hasItem(change, item)) return;
  const held = change.head(item.key);
  if (held !== undefined && !covers(history, held.version) && !isSuccessor(item, held)) {
    const mine = change.get(item.key);
    if (mine?.value === undefined) {
      if (mine !== undefined && item.value !== undefined) change.giveUp(mine, 'deleted-here');
    } else if (!isSameValue(mine.value, item.value)) change.giveUp(mine, 'replaced');
  }
  change.put(item);
}

function isSuccessor(next: Pick<Item, 'version'>, before: Pick<Item, 'version'>): boolean {
  return next.version.run === before.version.run && next.version.index > before.version.index;
}

/**
 * Merges data pulled from another datacenter into this one, before this one starts to accept writes
 * as primary.
 */
export function mergeAnswer(change: RoleChange, action: Action<'merge'>): RoleRefusal | undefined {
  const { closed, line } = change.state;
  if (change.state.record === undefined) return 'not-federated';
  if (closed === undefined || !isCurrent(change, action)) return 'outdated';
  const mode = mergeModeOf(change.state, action.line);
  if (mode === 'combine') mergeAll(change, closed, action);
  if (mode === 'replace') replaceAll(change, action);
  const lines = { combine: mergeHistories(line, action.line), replace: action.line, ignore: line };
  const isDone = action.rest === undefined;
  change.update({
    line: isDone ? lines[mode] : line,
    closed: {
      ...closed,
      hasMerged: closed.hasMerged || mode !== 'ignore',
      heard: isDone ? markMerged(closed, action.from) : closed.heard,
    },
    revision: change.state.revision + 1,
  });
  if (isDone) proceed(change);
  return undefined;
}

function mergeAll(change: RoleChange, closed: Closed, action: TakeOver): void {
  if (!closed.hasMerged && !isSettled(change, closed)) {
    for (const { key } of change.heads()) setForeignAside(change, key);
  }
  for (const item of action.items) mergeItem(change, item, action.line);
  for (const key of action.absent) {
    const mine = change.head(key);
    if (mine !== undefined && covers(action.line, mine.version)) change.drop(key);
  }
}

function markMerged(closed: Closed, from: string): Closed['heard'] {
  return closed.heard.map((one) => (one.datacenter === from ? { ...one, isMerged: true } : one));
}

/**
 * Whether all items are known to have versions from this datacenter's history, so that they need
 * not be scanned. With `namedMax`, that holds for any datacenter that once had a complete copy.
 */
function isSettled({ state, context }: RoleChange, closed: Closed): boolean {
  return (
    closed.isSettled ||
    (context.namedMax !== undefined && syncedVersionOf(state.line) !== undefined)
  );
}

/**
 * Merges one item: the later version wins. The losing value is set aside if the datacenter with the
 * winning version never had it.
 */
function mergeItem(change: RoleChange, theirs: Item, theirHistory: RunHistory): void {
  if (placeOf(theirHistory, theirs.version.run) < 0) return;
  const { line } = change.state;
  const mine = change.get(theirs.key);
  if (isSameItem(mine, theirs)) return;
  const isNews = !covers(line, theirs.version);
  const both = mergeHistories(line, theirHistory);
  const isLater = mine === undefined || compareVersions(both, theirs.version, mine.version) > 0;
  const isSameContent = isSameValue(mine?.value, theirs.value);
  if (!isNews || !isLater) {
    if (isNews && theirs.value !== undefined && !isSameContent) change.giveUp(theirs, 'replaced');
    return;
  }
  if (mine?.value !== undefined && !covers(theirHistory, mine.version) && !isSameContent) {
    change.giveUp(mine, 'replaced');
  }
  change.put(theirs);
}
