import { type BlockingParameters, blockingQuery } from '@konsul/client/fetch/internal';
import type { ApiKvPair } from '../kv/pair.js';
import { type LockKeys, WAIT_MS } from './lock-keys.js';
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
  const { host, signal } = world;
  const read = async ({ index }: BlockingParameters) => {
    const seen = await keys.read(key, { isTree, index });
    return { position: { index: String(seen.index) }, isHeld: holds(seen.pairs) };
  };
  const pace = { waitMs: WAIT_MS, retryDelayMs: () => RETRY_MS };
  for await (const attempt of blockingQuery(read, {
    ...pace,
    clock: host,
    rng: host.rng,
    signal,
  })) {
    if (attempt.type === 'error' ? attempt.failureCount > retryCountMax : !attempt.answer.isHeld)
      return;
  }
}
