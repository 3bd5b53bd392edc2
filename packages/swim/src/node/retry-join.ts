import { backoffMs, type Clock, type Endpoint, type Rng } from '@konsul/runtime/internal';

/**
 * The longest first pause between attempts to join. It is short because members that are started
 * together are often not all running at the first attempt.
 */
const FIRST_RETRY_MS = 250;
const DEFAULT_INTERVAL_MS = 10_000;

/** Options for joining with retries. */
export interface RetryJoinOptions {
  /** Abort it to stop trying. The promise then rejects with the signal's reason. */
  readonly signal?: AbortSignal;
  /** Longest pause between two attempts, 1 ms to a day. The first pauses are shorter. Default 10 s. */
  readonly intervalMs?: number;
}

/** The functions and signals of one join with retries. */
export interface RetryJoin<Result> extends Omit<RetryJoinOptions, 'signal'> {
  /** Makes one attempt to join. Returns undefined if only our own address answered. */
  readonly attempt: () => Promise<Result | undefined>;
  /** Whether another attempt may succeed after this error. */
  readonly isPassing: (error: unknown) => boolean;
  readonly signals: readonly AbortSignal[];
  /** Ends the attempts with `result` instead of an error, because the member leaves on purpose. */
  readonly leaving?: { readonly signal: AbortSignal; readonly result: Result };
  readonly clock: Clock;
  readonly rng: Rng;
}

/**
 * Tries until an attempt succeeds. Rejects if a signal is aborted, or on an error for which
 * `isPassing` is false. The first pause is at most 250 ms, and each further one may be twice as
 * long, up to `intervalMs`.
 */
export async function retryJoin<Result>(options: RetryJoin<Result>): Promise<Result> {
  const { leaving, signals } = options;
  // A member that has left before gets the refusal of its first attempt.
  if (leaving === undefined || leaving.signal.aborted) return await repeat(options);
  try {
    return await repeat({ ...options, signals: [...signals, leaving.signal] });
  } catch (error) {
    if (leaving.signal.aborted) return leaving.result;
    throw error;
  }
}

/**
 * Keeps a promise that nobody awaits from ending the process when it rejects for the reason of one of
 * the signals. A caller that awaits it still gets the rejection.
 */
export function quietOnAbort<Value>(
  work: Promise<Value>,
  signals: readonly (AbortSignal | undefined)[],
): Promise<Value> {
  const shown: Promise<Value> = work.catch((error: unknown) => {
    const isAborted = signals.some((signal) => signal?.aborted === true && signal.reason === error);
    if (isAborted) shown.catch(() => undefined);
    throw error;
  });
  return shown;
}

async function repeat<Result>(options: RetryJoin<Result>): Promise<Result> {
  const { attempt, isPassing, signals, clock, rng, intervalMs = DEFAULT_INTERVAL_MS } = options;
  const backoff = { minMs: FIRST_RETRY_MS, maxMs: intervalMs, rng };
  for (let failureCount = 1; ; failureCount += 1) {
    const result = await unlessAborted(signals, () => settle(attempt, isPassing));
    if (result !== undefined) return result;
    const againAtMs = clock.nowMs() + backoffMs(failureCount, backoff);
    let cancel = (): void => undefined;
    const pause = (): Promise<void> =>
      new Promise((resolve) => {
        cancel = clock.schedule(againAtMs, resolve);
      });
    await unlessAborted(signals, pause).finally(() => cancel());
  }
}

/** The peers that accepted the join, without our own addresses. */
export async function othersAmong(
  agreed: readonly Endpoint[],
  isOwn: (peer: Endpoint) => Promise<boolean>,
): Promise<readonly Endpoint[]> {
  const own = await Promise.all(agreed.map(isOwn));
  return agreed.filter((_, at) => own[at] !== true);
}

async function settle<Result>(
  attempt: () => Promise<Result | undefined>,
  isPassing: (error: unknown) => boolean,
): Promise<Result | undefined> {
  try {
    return await attempt();
  } catch (error) {
    if (isPassing(error)) return undefined;
    throw error;
  }
}

/**
 * Starts the work and waits for it. If a signal is aborted first, rejects with that signal's
 * reason. Each call has its own abort promise: a shared one would keep the handlers of every call
 * in memory.
 */
async function unlessAborted<Value>(
  signals: readonly AbortSignal[],
  begin: () => Promise<Value>,
): Promise<Value> {
  for (const signal of signals) signal.throwIfAborted();
  const ended = new AbortController();
  const aborted = new Promise<never>((_, reject) => {
    for (const signal of signals) {
      signal.addEventListener('abort', () => reject(signal.reason), { signal: ended.signal });
    }
  });
  try {
    return await Promise.race([begin(), aborted]);
  } finally {
    ended.abort();
  }
}
