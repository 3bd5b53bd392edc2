import type { Clock } from '@konsul/runtime';
import type { ItemIndex } from '../core/index.js';
import type { ReplicationSource } from '../store.js';
import { IndexKeeper } from './index-keeper.js';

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
  let keeper: IndexKeeper | undefined;
  let unwatch = (): void => undefined;
  try {
    return await new Promise<ItemIndex>((resolve, reject) => {
      const begun = new IndexKeeper({
        store,
        clock: {
          nowMs: () => clock.nowMs(),
          defer: (goOn) => clock.defer(() => (isWanted() ? goOn() : resolve(begun.index))),
        },
        onComplete: () => resolve(begun.index),
        onFault: reject,
      });
      keeper = begun;
      unwatch = store.watch((keys, many) => begun.take(keys, many));
      begun.rebuild();
    });
  } finally {
    unwatch();
    keeper?.stop();
  }
}
