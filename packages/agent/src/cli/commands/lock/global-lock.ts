import type { ApiKvPair } from '../kv/pair.js';
import { GlobalKey, isLockedGlobally, outlasting } from './global-key.js';
import type { Lock } from './lock-session.js';
import { refuseOtherUse, SHARED_FLAGS, SINGLE_FLAGS } from './lock-use.js';
import { DELAY_RETRY_MS, type MutexOptions } from './mutex.js';
import { leavePlace } from './semaphore.js';
import { readRecord, withPlace, writeRecord } from './semaphore-record.js';
import { watchKeys } from './watch-keys.js';

/** Creates a lock that only one command in the whole federation can hold. */
export function createGlobalMutex({ key, keys, session, world }: MutexOptions): Lock {
  const own = new GlobalKey(world, key, session.id);
  return {
    async acquire() {
      let index: number | undefined;
      while (!world.signal.aborted) {
        // The read only tells when to ask the primary.
        const seen = await outlasting(world, () => keys.read(key, { index, isConsistent: false }));
        const pair = seen.pairs[0];
        if (pair !== undefined) refuseOtherUse(pair, 1);
        const isFree = pair === undefined || pair.session === '';
        index = isFree ? undefined : seen.index;
        if (!isFree) continue;
        if (await own.acquire(SINGLE_FLAGS)) return;
        await world.host.pause(DELAY_RETRY_MS, world.signal);
      }
    },
    fencingToken: () => own.fencingToken,
    watch: () => own.lost,
    release: () => own.release(),
  };
}

/**
 * Creates a lock that several commands in the whole federation can hold. Its keys are those of any
 * semaphore, but each command holds its own key by a global lock.
 */
export function createGlobalSemaphore(options: MutexOptions, limit: number): Lock {
  const { key, keys, session, world } = options;
  const prefix = key.slice(0, key.lastIndexOf('/') + 1);
  const own = new GlobalKey(world, prefix + session.id, session.id);

  const isLiving = async (holderKey: string, pair: ApiKvPair | undefined): Promise<boolean> => {
    // The key of a holder ends with it. A holder whose key was deleted has yet to notice.
    if (pair?.flags !== SHARED_FLAGS) return (await isLockedGlobally(world, holderKey)) === true;
    if (pair.session !== '' && pair.session !== session.id) return true;
    // The key of a session outlives a lost primary. The present one grants it only if no session
    // can hold it, and the release deletes it.
    const left = new GlobalKey(world, holderKey, session.id);
    if (!(await left.acquire(SHARED_FLAGS))) return true;
    await left.release();
    return false;
  };

  const isListed = ([shared]: readonly ApiKvPair[]): boolean => {
    try {
      return readRecord(shared, limit).holders.includes(session.id);
    } catch {
      return false;
    }
  };

  /** @returns true once the list of holders has this command, or else the index to wait at. */
  const takePlace = async (index: number | undefined): Promise<true | number | undefined> => {
    const seen = await keys.read(prefix, { isTree: true, index });
    const shared = seen.pairs.find((pair) => pair.key === key);
    if (shared !== undefined) refuseOtherUse(shared, limit);
    const record = readRecord(shared, limit);
    // Only a consistent read shows that no failover can lose the place.
    if (record.holders.includes(session.id)) return true;
    const living = new Set<string>();
    for (const holder of record.holders) {
      const pair = seen.pairs.find((one) => one.key === prefix + holder);
      if (await isLiving(prefix + holder, pair)) living.add(holder);
    }
    const wanted = withPlace(record, session.id, living);
    if (wanted === undefined) return seen.index;
    const cas = shared?.modifyIndex ?? 0;
    await keys.write(key, { cas, flags: SHARED_FLAGS }, writeRecord(wanted));
    return undefined;
  };

  return {
    async acquire() {
      while (!(await own.acquire(SHARED_FLAGS))) {
        await world.host.pause(DELAY_RETRY_MS, world.signal);
      }
      let index: number | undefined;
      while (!world.signal.aborted) {
        const outcome = await outlasting(world, () => takePlace(index));
        if (outcome === true) return;
        index = outcome;
      }
    },
    givenUp: own.lost,
    watch() {
      // Failed reads change nothing: the renewals of the own key limit the term.
      const patient = { keys, world, retryCountMax: Number.POSITIVE_INFINITY };
      return Promise.race([own.lost, watchKeys(patient, { key, isTree: false }, isListed)]);
    },
    async release() {
      await own.release();
      await leavePlace(options, limit);
    },
  };
}
