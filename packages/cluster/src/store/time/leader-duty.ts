import { sleep } from '../../node/waiting.js';
import { dependsOnTime } from '../core/downtime.js';
import { firstRow } from '../core/rows.js';
import type { MemberAccess } from '../member-access.js';
import type { StoreClock } from './store-clock.js';

const LOOK_MS = 250;
/** Keys that keep expiring are swept at most this often, unless one sweep leaves some. */
const SWEEP_MS = 100;
/**
 * A downtime that no majority confirms also loses the time since the last entry, so one is written this
 * often. That is rare once a majority has records.
 */
const ENTRY_MS = { withoutRecords: 10_000, withRecords: 600_000 };
/** Schedules follow a change of the wall clock that is larger. */
const DRIFT_MS = 250;
const RETRY_MS = 500;

export interface Leadership {
  readonly signal: AbortSignal;
  readonly term: number;
  /** Whether a majority could tell the time after a restart. */
  readonly isRecorded: () => boolean;
}

/** The leader's task: it removes expired rows, and tells the store of changes of the wall clock. */
export async function keepTime(
  { copy, sender, host }: MemberAccess,
  storeClock: StoreClock,
  { signal, term, isRecorded }: Leadership,
): Promise<void> {
  const { clock } = host;
  while (!signal.aborted && !storeClock.isWritable(term)) await sleep(clock, SWEEP_MS, signal);
  while (!signal.aborted) {
    const { ends, timeMs, wallOffsetMs } = copy.state;
    const nowMs = Math.floor(storeClock.stamp(term));
    const offsetMs = Math.floor(clock.wallMs()) - nowMs;
    const endsAt = firstRow(ends, '')?.endsAt ?? Infinity;
    const entryMs = ENTRY_MS[isRecorded() ? 'withRecords' : 'withoutRecords'];
    const isDue = endsAt < nowMs || (dependsOnTime(copy.state) && nowMs - timeMs >= entryMs);
    const hasDrifted = Math.abs(offsetMs - wallOffsetMs) > DRIFT_MS;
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
