import { type Clock, turnsOf } from '@konsul/runtime/internal';
import type { ItemIndex } from '../core/index.js';
import type { ReplicationSource } from '../store.js';
import { IndexUpdater } from './index-updater.js';

/**
 * Builds an index of all items in a store in small steps, and includes the changes made meanwhile.
 *
 * @param isWanted called before each step; if it returns false, the work stops and the index stays
 * incomplete.
 */
export async function buildIndex(
  store: ReplicationSource,
  clock: Clock,
  isWanted: () => boolean,
): Promise<ItemIndex> {
  let indexUpdater: IndexUpdater | undefined;
  let unwatch = (): void => undefined;
  try {
    return await new Promise<ItemIndex>((resolve, reject) => {
      const begun = new IndexUpdater({
        store,
        clock: {
          nowMs: () => clock.nowMs(),
          defer: (goOn) =>
            turnsOf(clock).defer(() => (isWanted() ? goOn() : resolve(begun.index)), 'background'),
        },
        onComplete: () => resolve(begun.index),
        onFault: reject,
      });
      indexUpdater = begun;
      unwatch = store.watch((keys, many) => begun.take(keys, many));
      begun.rebuild();
    });
  } finally {
    unwatch();
    indexUpdater?.stop();
  }
}
