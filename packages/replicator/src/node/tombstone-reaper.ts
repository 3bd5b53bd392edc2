import { type Cancel, type Clock, type Logger, paceOf } from '@konsul/runtime/internal';
import type { ItemIndex } from '../core/index.js';

const INTERVAL_MS_MAX = 30_000;
/** The limits of one log entry. */
const BATCH_COUNT_MAX = 1_000;
const BATCH_BYTES_MAX = 262_144;

interface ReaperParts {
  readonly index: ItemIndex;
  readonly ttlMs: number;
  readonly namedMax: number | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly reap: (keys: readonly string[]) => Promise<unknown>;
}

/**
 * Removes old tombstones. They carry no time, so their age counts from the scan that first saw them,
 * and a new leader keeps them longer.
 *
 * @returns a function that ends the scans.
 */
export function reapTombstones(parts: ReaperParts): Cancel {
  const { index, ttlMs, namedMax = BATCH_COUNT_MAX, clock, logger, reap } = parts;
  const intervalMs = Math.min(INTERVAL_MS_MAX, Math.ceil(ttlMs / 5));
  const seenAtMs = new WeakMap<object, number>();
  let cancel: Cancel = () => undefined;
  let isStopped = false;

  async function scan(): Promise<void> {
    const pace = paceOf(clock);
    let keys: string[] = [];
    let batchBytes = 0;
    for (const [key, deletion] of index.tombstones()) {
      const pause = pace.spend(key.length);
      if (pause !== undefined) await pause;
      if (isStopped) return;
      const sinceMs = seenAtMs.get(deletion);
      if (sinceMs === undefined) seenAtMs.set(deletion, clock.nowMs());
      if (sinceMs === undefined || clock.nowMs() < sinceMs + ttlMs) continue;
      const bytes = Buffer.byteLength(key);
      if (keys.length >= namedMax || (keys.length > 0 && batchBytes + bytes > BATCH_BYTES_MAX)) {
        await reap(keys);
        [keys, batchBytes] = [[], 0];
      }
      keys.push(key);
      batchBytes += bytes;
    }
    if (keys.length > 0) await reap(keys);
  }

  function report(error: unknown): void {
    if (!isStopped) logger.warn('failed to forget deleted global items', { error });
  }

  function scanLater(): void {
    if (isStopped) return;
    const run = (): void => void scan().catch(report).then(scanLater);
    cancel = clock.schedule(clock.nowMs() + intervalMs, run);
  }

  if (Number.isFinite(ttlMs)) scanLater();
  return () => {
    isStopped = true;
    cancel();
  };
}
