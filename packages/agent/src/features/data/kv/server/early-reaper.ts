import type { Cancel } from '@konsul/runtime';
import type { ServerParts } from '../../../../cluster/server-module.js';
import { entryOf } from '../../../../store/command-set.js';
import { treeOf } from '../../../../store/state.js';
import { reapTombstonesCommand } from '../commands.js';
import { tombstoneTable } from '../table.js';

/** A tombstone stays at least this long, so that watchers between two queries see the delete. */
const INTERVAL_MS = 5000;
/** Fewer tombstones are not worth the risk that a watcher learns late of a delete. */
const COUNT_MIN = 1000;

/**
 * Deletes tombstones before their time while the heap of a voter is filling. A tombstone can take
 * nearly as much memory as its key did, so single deletes would otherwise make no room.
 */
export function earlyReaper({ context, consensus, holder, heaps }: ServerParts): {
  begin(): void;
  end(): void;
} {
  const { clock, logger } = context;
  let cancel: Cancel | undefined;
  const begin = (): void => {
    if (heaps === undefined) return;
    const upToIndex = holder.appliedIndex;
    cancel = clock.schedule(clock.nowMs() + INTERVAL_MS, () => {
      begin();
      if (!heaps.isFilling || treeOf(holder.state, tombstoneTable).size < COUNT_MIN) return;
      consensus.propose(entryOf(reapTombstonesCommand, { upToIndex })).catch((error: unknown) => {
        logger.warn('failed to reap tombstones', { upToIndex, error });
      });
    });
  };
  return { begin, end: () => cancel?.() };
}
