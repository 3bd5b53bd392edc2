import { type OptionRules, option } from '@konsul/runtime/internal';
import { linkedController, sleepUntil } from '../calls/timers.js';
import { CALL_MS_MAX, type Context, checkArgument, checkedOptions } from './context.js';
import { leaderSignals, withFencedWrites } from './leader-writes.js';
import {
  Contender,
  type HeldLock,
  LOCK_NAMES,
  LOCK_RULES,
  type LockOptions,
  type Term,
} from './lock.js';

/** The work of a leader. It must end soon after the term's signal is aborted. */
export type LeaderWork<Result> = (term: Term) => Result | Promise<Result>;

export interface LeadOptions extends LockOptions {
  /**
   * Whether the loss of the lock aborts the writes that the work begins through a client, and its waits for
   * other locks, until the work settles. Calls of `/v1/agent/` and `/v1/session/` go on. An abort cannot
   * take back a write that has reached the agent, so it replaces no fencing token. Default true.
   */
  readonly fencesWrites?: boolean | undefined;
}

const RULES: OptionRules<LeadOptions> = {
  required: {},
  optional: { ...LOCK_RULES.optional, fencesWrites: option.flag },
};

/** Runs work whenever this process leads, until the work ends by itself or the campaign is ended. */
export async function lead<Result>(
  context: Context,
  key: string,
  work: LeaderWork<Result>,
  options: LeadOptions,
): Promise<Result | undefined> {
  checkArgument('work', work, option.callback);
  const given = checkedOptions(options, RULES, LOCK_NAMES);
  const contender = new Contender(context, key, given);
  const campaign = linkedController(given.signal, context.closing);
  // Within another leader's work, the loss of that lock is an error of this call.
  const waiting = linkedController(campaign.signal, ...leaderSignals());
  let lock: HeldLock | undefined;

  const run = async (): Promise<Result | undefined> => {
    for (;;) {
      lock = await contender.acquire(waiting.signal).catch((error: unknown) => {
        if (campaign.signal.aborted) return undefined;
        throw error;
      });
      if (lock === undefined) return undefined;
      const outcome = await serveTerm(lock, work, campaign.signal, given);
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
  { fencesWrites = true }: LeadOptions,
): Promise<{ readonly result: Result } | undefined> {
  const term = linkedController(lock.signal, campaign);
  const { signal } = term;
  try {
    signal.throwIfAborted();
    const run = (): Result | Promise<Result> =>
      work({ signal, fencingToken: lock.fencingToken, sessionId: lock.sessionId });
    // The term's signal also aborts at `close`, while the lock is still held for a last write.
    const result = await (fencesWrites ? withFencedWrites(lock.signal, run) : run());
    return signal.aborted ? undefined : { result };
  } catch (error) {
    if ([signal, lock.signal].some((one) => one.aborted && isAbort(error, one))) return undefined;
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
