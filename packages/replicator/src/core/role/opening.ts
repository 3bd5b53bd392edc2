import { claimOf } from '../claim.js';
import { isElectedBy } from '../election/voter-state.js';
import {
  covers,
  HISTORY_LENGTH_MAX,
  placeOf,
  type Run,
  type RunHistory,
  syncedVersionOf,
} from '../history.js';
import { hasElections, uniteNames } from '../record.js';
import type { RoleChange } from '../role-change.js';
import { type Closed, type ClosedReason, isPrimary, nextToMerge } from '../role-state.js';
import { isSameVersion, type Version } from '../version.js';

/**
 * Opens this datacenter for global writes: begins a new run, in the same commit that makes it the
 * primary. Items of runs that are not in its history get a version of the new run, so that the
 * history covers all items.
 */
export function openRun(change: RoleChange): void {
  const { record, line, catchUp, origin } = change.state;
  if (record === undefined) return;
  const { datacenter, index, namedMax } = change.context;
  const version: Version = { run: change.command.random, index };
  // Items whose run is not in the history need a new version. With `namedMax`, the leader assigns
  // these versions later, in batches. Assign them here only without `namedMax`, or if the history
  // has grown too long because no leader finished those batches.
  const isSettledLater = namedMax !== undefined && line.length < 2 * HISTORY_LENGTH_MAX;
  const kept = isSettledLater ? line : line.slice(1 - HISTORY_LENGTH_MAX);
  if (!isSettledLater) adoptAll(change, kept, version);
  const run: Run = {
    ...claimOf({ ...record, primary: datacenter }),
    run: version.run,
    start: index,
    end: index,
  };
  // If this state was still copying another one, or its history was shortened, some tombstones are
  // missing. Other datacenters must then compare all data.
  const isTorn = catchUp !== undefined || kept.length < line.length;
  change.update({
    line: [...kept, run],
    catchUp: undefined,
    freeze: undefined,
    closed: undefined,
    horizon: isTorn ? version : change.state.horizon,
    origin: isSettledLater && syncedVersionOf(line) === undefined ? (origin ?? version) : origin,
    revision: change.state.revision + 1,
  });
  change.opened = run;
}

function adoptAll(change: RoleChange, kept: RunHistory, version: Version): void {
  for (const item of change.items()) {
    if (placeOf(kept, item.version.run) >= 0) continue;
    if (item.value === undefined) change.drop(item.key);
    else change.put({ ...item, version });
  }
}

/** Stops global writes until all other datacenters have reported their versions. Reads continue. */
export function close(change: RoleChange, reason: ClosedReason): void {
  const { line, revision } = change.state;
  change.update({
    freeze: undefined,
    closed: {
      question: change.command.random,
      reason,
      line,
      heard: [],
      without: 'nobody',
      hasMerged: false,
      isSettled: false,
    },
    revision: revision + 1,
  });
  proceed(change);
}

/** Records which versions a datacenter has reported. */
export function noteAnswer(
  change: RoleChange,
  closed: Closed,
  answer: { readonly datacenter: string; readonly seen: readonly Version[] },
): void {
  const known = closed.heard.find(({ datacenter }) => datacenter === answer.datacenter);
  if (known?.isMerged === true || isSaid(known?.seen, answer.seen)) return;
  const others = closed.heard.filter((one) => one !== known);
  change.update({ closed: { ...closed, heard: [...others, { ...answer, isMerged: false }] } });
}

function isSaid(known: readonly Version[] | undefined, seen: readonly Version[]): boolean {
  return (
    known?.length === seen.length &&
    known.every((version, at) => isSameVersion(version, seen[at] ?? version))
  );
}

/**
 * The datacenters to ask: all in the wide-area gossip pool, not only the listed members. Removed
 * ones are left out, since they have nothing to add and are often gone for good.
 */
function othersOf(change: RoleChange): readonly string[] {
  const { record } = change.state;
  const all = uniteNames(change.command.pool, record?.members ?? []);
  const gone = record?.gone ?? [];
  return all.filter((name) => name !== change.context.datacenter && !gone.includes(name));
}

/**
 * Starts to accept global writes once all other datacenters have answered and this one has all
 * their versions. `closed.without` may allow it to skip datacenters that are silent or cannot send
 * their data. An elected primary needs only a majority of the voters.
 */
export function proceed(change: RoleChange): void {
  const { closed, record } = change.state;
  if (closed === undefined || record === undefined) return;
  const { heard, without, hasMerged } = closed;
  const isHeard = (name: string): boolean => heard.some(({ datacenter }) => datacenter === name);
  const isElected = hasElections(record);
  const isEnough = isElected
    ? closed.reason === 'election' && isElectedBy(change.state.voter, isHeard)
    : without !== 'nobody' || othersOf(change).every(isHeard);
  if (!isEnough) return;
  if (without !== 'unmerged' && nextToMerge(closed) !== undefined) return;
  const { datacenter } = change.context;
  // Begin a new epoch in three cases: this datacenter was not the primary, it merged data, or it
  // was allowed to skip data that it could not merge. Its state may then exist nowhere else, and
  // the new epoch makes the other datacenters compare their data with it. An elected primary has
  // raised its epoch before it asked, and must keep the claim that the majority has accepted.
  const isNewReign = hasMerged || without === 'unmerged' || !isPrimary(change.state, datacenter);
  const epoch = record.epoch + (isNewReign && !isElected ? 1 : 0);
  change.update({ record: { ...record, primary: datacenter, epoch } });
  openRun(change);
  const last = change.state.line.at(-1);
  if (hasMerged && last !== undefined) {
    change.update({ horizon: { run: last.run, index: last.end } });
  }
}

/** Whether at least one of these versions is missing from this datacenter's history. */
export function lacks(change: RoleChange, seen: readonly Version[]): boolean {
  return seen.some((version) => !covers(change.state.line, version));
}
