import { AgentError } from '../../../errors.js';
import type { ApiKvPair } from '../kv/pair.js';
import type { Lock } from './lock-session.js';
import { refuseOtherUse, SHARED_FLAGS } from './lock-use.js';
import type { MutexOptions } from './mutex.js';
import { readRecord, withoutPlace, withPlace, writeRecord } from './semaphore-record.js';
import { watchKeys } from './watch-keys.js';

/**
 * Creates a lock that several commands can hold. Each command has a key of its own, and one shared
 * key lists the holders.
 */
export function createSemaphore(options: MutexOptions, limit: number): Lock {
  const { key, keys, session, world } = options;
  const prefix = key.slice(0, key.lastIndexOf('/') + 1);
  const flags = SHARED_FLAGS;
  const ownKey = prefix + session.id;
  const sharedOf = (pairs: readonly ApiKvPair[]): ApiKvPair | undefined => {
    const shared = pairs.find((pair) => pair.key === key);
    if (shared !== undefined) refuseOtherUse(shared, limit);
    return shared;
  };
  return {
    async acquire() {
      if (!(await keys.write(ownKey, { acquire: session.id, flags }))) {
        throw new AgentError('UNEXPECTED_RESPONSE', 'failed to make contender entry');
      }
      let index: number | undefined;
      while (!world.signal.aborted) {
        const seen = await keys.read(prefix, { isTree: true, index });
        const shared = sharedOf(seen.pairs);
        const living = new Set(seen.pairs.map((pair) => pair.session));
        const wanted = withPlace(readRecord(shared, limit), session.id, living);
        index = wanted === undefined ? seen.index : undefined;
        if (wanted === undefined) continue;
        const cas = shared?.modifyIndex ?? 0;
        if (await keys.write(key, { cas, flags }, writeRecord(wanted))) return;
      }
    },
    watch: () =>
      watchKeys(options, { key: prefix, isTree: true }, (pairs) => {
        const isLiving = pairs.some((pair) => pair.session === session.id);
        return isLiving && readRecord(sharedOf(pairs), limit).holders.includes(session.id);
      }),
    release: () => leavePlace(options, limit),
  };
}

/** Removes this command from the list of holders, and deletes a list that is then empty. */
export async function leavePlace(
  { key, keys, session }: MutexOptions,
  limit: number,
): Promise<void> {
  for (let isDone = false; !isDone;) {
    const shared = (await keys.read(key)).pairs[0];
    const record = readRecord(shared, limit);
    if (shared === undefined || !record.holders.includes(session.id)) break;
    const rest = withoutPlace(record, session.id);
    isDone =
      rest.holders.length === 0
        ? await keys.delete(key, shared.modifyIndex)
        : await keys.write(
            key,
            { cas: shared.modifyIndex, flags: SHARED_FLAGS },
            writeRecord(rest),
          );
  }
}
