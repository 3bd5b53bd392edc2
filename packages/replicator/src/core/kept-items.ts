// A primary that opens with the pieces of a large copy keeps items whose versions its history does
// not cover. The reducer takes such a version for a write that the other datacenter never had: a
// merge would undo the item's deletion, and a secondary would set the item aside when it changes.
// The reducer's results are part of the log format, so the leader corrects the changes instead.

import type { CommittedData } from './answer-pull.js';
import { covers, placeOf, type Run, type RunHistory, syncedVersionOf } from './history.js';
import type { Item } from './item.js';
import { headIn } from './item-head.js';
import { hasForeignCopy } from './lost-deletions.js';
import type { TakeOver } from './role-command.js';
import { mergeModeOf } from './role-state.js';
import type { Version } from './version.js';

/** The newest run of which both datacenters have had a complete copy. */
function lastCommonRun(own: RunHistory, other: RunHistory): Run | undefined {
  return own
    .filter(({ run, start, end }) => end > 0 && covers(other, { run, index: start }))
    .at(-1);
}

function isKeptBefore(common: Run, own: RunHistory, version: Version): boolean {
  if (covers(own, version)) return false;
  const place = placeOf(own, version.run);
  return place >= 0 && place < placeOf(own, common.run);
}

/**
 * Whether an item with this version, in a datacenter with the history `own`, was kept by a primary
 * whose data the other datacenter has also copied. The other one has then had the item, too.
 */
export function isKeptVersion(own: RunHistory, other: RunHistory, version: Version): boolean {
  const common = lastCommonRun(own, other);
  return common !== undefined && isKeptBefore(common, own, version);
}

/** Corrects the changes from a source, so that the reducer treats kept items like all others. */
export function withKeptItems(view: CommittedData, takeOver: TakeOver): TakeOver {
  const { state } = view;
  const common = lastCommonRun(state.line, takeOver.line);
  if (common === undefined) return takeOver;
  if (state.closed === undefined) return forFollowing(view, takeOver, common);
  const mode = mergeModeOf(state, takeOver.line);
  return mode === 'combine' ? forCombining(view, takeOver, common) : takeOver;
}

/** This datacenter's kept items among these keys, unless the source's history covers them. */
function keptAmong(
  { state, items }: CommittedData,
  keys: Iterable<string>,
  source: { readonly line: RunHistory; readonly common: Run },
): readonly Item[] {
  const kept: Item[] = [];
  for (const key of keys) {
    const version = headIn(items, key)?.version;
    if (version === undefined || covers(source.line, version)) continue;
    const item = isKeptBefore(source.common, state.line, version) ? items.get(key) : undefined;
    if (item !== undefined) kept.push(item);
  }
  return kept;
}

/** Gives each kept item a covered version just before it is replaced, so none is set aside. */
function forFollowing(view: CommittedData, takeOver: TakeOver, common: Run): TakeOver {
  const { line, items, absent } = takeOver;
  const { state } = view;
  // After an abandoned merge, or pieces of another history, an item may come from elsewhere.
  if (state.catchUp?.by === '' || hasForeignCopy(state.line, line)) return takeOver;
  const keys = new Set([...items.map(({ key }) => key), ...absent]);
  const version: Version = { run: common.run, index: common.start };
  const covered = keptAmong(view, keys, { line, common }).map((item) => ({ ...item, version }));
  return covered.length === 0 ? takeOver : { ...takeOver, items: [...covered, ...items] };
}

/**
 * A kept item that one side lacks was deleted there. So the source's does not come in, and our own
 * gets a tombstone. The reducer sets ours aside, since it may also stem from an earlier merge.
 */
function forCombining(view: CommittedData, takeOver: TakeOver, common: Run): TakeOver {
  const { line, absent } = takeOver;
  const version = syncedVersionOf(line);
  if (version === undefined) return takeOver;
  const isDeletedHere = (item: Item): boolean =>
    isKeptBefore(common, line, item.version) && (headIn(view.items, item.key)?.isDeleted ?? true);
  const tombstones = keptAmong(view, absent, { line, common }).map(
    ({ key, kind }): Item => ({ key, kind, version, value: undefined }),
  );
  const buried = new Set(tombstones.map(({ key }) => key));
  return {
    ...takeOver,
    items: [...takeOver.items.filter((item) => !isDeletedHere(item)), ...tombstones],
    absent: absent.filter((key) => !buried.has(key)),
  };
}
