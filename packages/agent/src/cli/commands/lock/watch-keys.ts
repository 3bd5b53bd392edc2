import type { ApiKvPair } from '../kv/pair.js';
import type { LockKeys } from './lock-keys.js';
import type { LockWorld } from './lock-session.js';

const RETRY_MS = 1000;

/**
 * Watches keys until a condition is no longer met, or until too many reads have failed in a row. A
 * command that cannot check its lock must act as if the lock were lost.
 */
export async function watchKeys(
  {
    keys,
    world,
    retryCountMax,
  }: { readonly keys: LockKeys; readonly world: LockWorld; readonly retryCountMax: number },
  { key, isTree }: { readonly key: string; readonly isTree: boolean },
  holds: (pairs: readonly ApiKvPair[]) => boolean,
): Promise<void> {
  let index: number | undefined;
  let failureCount = 0;
  while (!world.signal.aborted) {
    try {
      const seen = await keys.read(key, { isTree, index });
      if (!holds(seen.pairs)) return;
      index = seen.index;
      failureCount = 0;
    } catch {
      failureCount += 1;
      if (failureCount > retryCountMax) return;
      index = undefined;
      await world.host.pause(RETRY_MS, world.signal);
    }
  }
}
