import { option } from '@konsul/runtime/internal';
import { linkedController, sleepUntil } from '../calls/timers.js';
import { CALL_MS_MAX, type Context, checkArgument } from './context.js';
import { Contender, type HeldLock, type LockOptions, type Term } from './lock.js';

/** The work of a leader. It must end soon after the term's signal is aborted. */
export type LeaderWork<Result> = (term: Term) => Result | Promise<Result>;

/** Runs work whenever this process leads, until the work ends by itself or the campaign is ended. */
export async function lead<Result>(
  context: Context,
  key: string,
  work: LeaderWork<Result>,
  options: LockOptions,
): Promise<Result | undefined> {
  checkArgument('work', work, option.callback);
  const contender = new Contender(context, key, options);
  const campaign = linkedController(contender.signal, context.closing);
  let lock: HeldLock | undefined;

  const run = async (): Promise<Result | undefined> => {
    for (;;) {
      lock = await contender.acquire(campaign.signal).catch((error: unknown) => {
        if (campaign.signal.aborted) return undefined;
        throw error;
      });
      if (lock === undefined) return undefined;
      const outcome = await serveTerm(lock, work, campaign.signal);
      if (outcome !== undefined) return outcome.result;
      if (!campaign.signal.aborted)
        context.logger.warn('the leadership is lost', { key, error: lock.signal.reason });
    }
  };

  const running = run();
  const ended = new AbortController();
  // The work may be the caller of `close`, or ignore its signal, so `close` waits only for a while.
  const forget = context.onClose(async () => {
    await sleepUntil(context.clock, context.clock.nowMs() + CALL_MS_MAX, ended.signal);
    await lock?.abandon();
  });
  try {
    return await running;
  } finally {
    forget();
    ended.abort();
    campaign.abort();
  }
}

/**
 * Runs the work, and releases the lock only after it has ended.
 *
 * @returns undefined if the term was ended before the work.
 */
async function serveTerm<Result>(
  lock: HeldLock,
  work: LeaderWork<Result>,
  campaign: AbortSignal,
): Promise<{ readonly result: Result } | undefined> {
  const term = linkedController(lock.signal, campaign);
  const { signal } = term;
  try {
    signal.throwIfAborted();
    const result = await work({
      signal,
      fencingToken: lock.fencingToken,
      sessionId: lock.sessionId,
    });
    return signal.aborted ? undefined : { result };
  } catch (error) {
    if (signal.aborted && isAbort(error, signal)) return undefined;
    throw error;
  } finally {
    await lock.release();
  }
}

/** The status `CANCELLED` of gRPC, which Connect uses too. */
const GRPC_CANCELLED = 1;

/**
 * Whether an error, or one that it wraps, reports an aborted signal. `fetch` rejects with the signal's
 * reason, but other libraries have errors of their own: Node an `AbortError`, axios a `CanceledError`
 * with `ERR_CANCELED`, and grpc-js a status.
 */
function isAbort(error: unknown, signal: AbortSignal, seen: Set<unknown> = new Set()): boolean {
  if (error === signal.reason) return true;
  if (typeof error !== 'object' || error === null || seen.has(error)) return false;
  seen.add(error);
  const { name, code, message, cause, errors } = error as Record<string, unknown>;
  const isNamed = [name, code].some(
    (word) => typeof word === 'string' && /abort|cancel/i.test(word),
  );
  const isStatus =
    code === GRPC_CANCELLED && ('details' in error || /cancel/i.test(String(message)));
  const wrapped = [cause, ...(Array.isArray(errors) ? errors : [])];
  return isNamed || isStatus || wrapped.some((inner) => isAbort(inner, signal, seen));
}
