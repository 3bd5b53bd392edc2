import { AsyncLocalStorage } from 'node:async_hooks';
import type { UntypedOptions } from '../calls/call-options.js';

/** A leader's work. Its timers keep their context for ever, so the signal is removed when it settles. */
interface Work {
  signal: AbortSignal | undefined;
}

/** The works that have started the running code. */
const works = new AsyncLocalStorage<readonly Work[]>();

/** Reads, and the routes with which a former leader cleans up its own services and sessions. */
const UNFENCED_ROUTE = /^GET |^\w+ \/v1\/(agent|session)\//;

/** Runs a leader's work. The loss of the lock aborts the writes that the work begins, until it settles. */
export async function withFencedWrites<Result>(
  lock: AbortSignal,
  run: () => Result,
): Promise<Awaited<Result>> {
  // The release aborts the lock's signal too, and must not end a write that the work has not awaited.
  const lost = new AbortController();
  const onLoss = (): void => lost.abort(lock.reason);
  const work: Work = { signal: lost.signal };
  const around = works.getStore()?.filter(({ signal }) => signal !== undefined) ?? [];
  lock.addEventListener('abort', onLoss);
  try {
    return await works.run([...around, work], run);
  } finally {
    lock.removeEventListener('abort', onLoss);
    work.signal = undefined;
  }
}

/** The signals of the locks under which the running code works. */
export function leaderSignals(): readonly (AbortSignal | undefined)[] {
  return works.getStore()?.map(({ signal }) => signal) ?? [];
}

/** The signals with which a call ends. Only a lease's own calls have a `queue`, and they end with it. */
export function fencesOf(
  route: string,
  { queue }: UntypedOptions,
): readonly (AbortSignal | undefined)[] {
  const signals = leaderSignals();
  return signals.length > 0 && queue === undefined && !UNFENCED_ROUTE.test(route) ? signals : [];
}
