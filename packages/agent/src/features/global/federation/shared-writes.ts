import type { RoleCommand, RoleState, RunHistory, Version } from '@konsul/replicator/core';
import type { SetAsideItem } from './table.js';

/** The first log format that records {@link SetAsideItem.shared}. */
const FORMAT = 4;

/** Stands before every write. */
const NONE: Version = { run: '', index: 0 };

/**
 * The last write that this datacenter has in common with the source whose data a command brings.
 * Returns undefined if the log's format cannot record it.
 */
export function sharedBefore(
  { line }: RoleState,
  { action }: RoleCommand,
  format: number,
): Version | undefined {
  if (format < FORMAT) return undefined;
  if (action.type !== 'apply' && action.type !== 'merge') return NONE;
  const ends = new Map(line.map(({ run, end }) => [run, end]));
  let shared = NONE;
  for (const { run, end } of action.line) {
    const own = ends.get(run) ?? 0;
    if (own > 0) shared = { run, index: Math.min(own, end) };
    // Leading runs are skipped, since a long history loses its oldest ones.
    if (own < end && shared !== NONE) break;
  }
  return shared;
}

/**
 * The last write of the federation's history that the writer of a set-aside item can have seen.
 * Without a record, this is the end of the item's own run, or of the last run in which this
 * datacenter was the primary before it set the item aside.
 */
export function sharedWith(item: SetAsideItem, line: RunHistory, datacenter: string): Version {
  if (item.shared !== undefined) return item.shared;
  const last = line
    .filter(
      ({ run, primary, start }) =>
        run === item.run || (primary === datacenter && start < item.atIndex),
    )
    .at(-1);
  return last === undefined ? NONE : { run: last.run, index: last.end };
}
