import { sleep } from '../node/waiting.js';
import type { StoreClient } from './client.js';
import { TABLES } from './core/keys.js';
import { firstRow } from './core/rows.js';
import type { StoreClock } from './store-clock.js';

const LOOK_MS = 250;
/** Keys that keep expiring are swept at most this often, unless one sweep leaves some. */
const SWEEP_MS = 100;
/** A restart of all members loses the time since the last entry, so one is written this often. */
const RECORD_MS = 10_000;
/** Schedules follow a change of the wall clock that is larger. */
const DRIFT_MS = 250;
const RETRY_MS = 500;

/** The leader's task: it removes expired rows, and tells the store what the wall clock shows. */
export async function keepTime(
  { copy, sender, host }: StoreClient,
  storeClock: StoreClock,
  { signal, term }: { readonly signal: AbortSignal; readonly term: number },
): Promise<void> {
  const { clock } = host;
  while (!signal.aborted) {
    const { rows, ends, timeMs, wallOffsetMs, wallTerm } = copy.state;
    const nowMs = Math.floor(storeClock.stamp(term));
    const offsetMs = Math.floor(clock.wallMs()) - nowMs;
    const endsAt = firstRow(ends, '')?.endsAt ?? Infinity;
    const needsTime = ends.size > 0 || firstRow(rows, TABLES.waiting) !== undefined;
    const isDue = endsAt < nowMs || (needsTime && nowMs - timeMs >= RECORD_MS);
    const hasDrifted = wallTerm !== term || Math.abs(offsetMs - wallOffsetMs) > DRIFT_MS;
    if (!isDue && !hasDrifted) {
      await sleep(clock, Math.min(LOOK_MS, endsAt + 1 - nowMs), signal);
      continue;
    }
    try {
      await sender.send(
        hasDrifted ? { type: 'clock', wallOffsetMs: offsetMs } : { type: 'sweep' },
        { signal },
      );
      const hasBacklog = (firstRow(copy.state.ends, '')?.endsAt ?? Infinity) < nowMs;
      if (!hasBacklog) await sleep(clock, SWEEP_MS, signal);
    } catch {
      // The status says why the store takes no commands.
      await sleep(clock, RETRY_MS, signal);
    }
  }
}
