import type { LockKeys } from './lock-keys.js';
import type { Lock, LockSession, LockWorld } from './lock-session.js';
import { refuseOtherUse, SINGLE_FLAGS } from './lock-use.js';
import { watchKeys } from './watch-keys.js';

/**
 * Pause before the next attempt if the lock is free but cannot be acquired. That happens during the
 * lock delay, shortly after another session has lost the lock.
 */
export const DELAY_RETRY_MS = 1000;

export interface MutexOptions {
  readonly key: string;
  readonly keys: LockKeys;
  readonly session: LockSession;
  readonly world: LockWorld;
  /**
   * The number of reads that may fail in a row. After one more failure, the lock counts as lost.
   */
  readonly retryCountMax: number;
}

/** Creates a lock that only one command can hold. */
export function createMutex(options: MutexOptions): Lock {
  const { key, keys, session, world } = options;
  const flags = SINGLE_FLAGS;
  return {
    async acquire() {
      let index: number | undefined;
      while (!world.signal.aborted) {
        const seen = await keys.read(key, { index });
        const pair = seen.pairs[0];
        if (pair !== undefined) refuseOtherUse(pair, 1);
        const isFree = pair === undefined || pair.session === '' || pair.session === session.id;
        index = isFree ? undefined : seen.index;
        if (!isFree) continue;
        if (await keys.write(key, { acquire: session.id, flags })) return;
        await world.host.pause(DELAY_RETRY_MS, world.signal);
      }
    },
    watch: () =>
      watchKeys(options, { key, isTree: false }, (pairs) => pairs[0]?.session === session.id),
    async release() {
      await keys.write(key, { release: session.id, flags });
      const pair = (await keys.read(key)).pairs[0];
      if (pair?.session === '') await keys.delete(key, pair.modifyIndex);
    },
  };
}
