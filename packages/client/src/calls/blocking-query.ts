import type { Rng } from '@konsul/runtime/core';
import { type PaceSettings, type Position, QueryPace } from '../core/query-pace.js';
import { ApiError } from '../errors.js';
import { linkedController, sleepUntil, type Timers } from './timers.js';

/** The query parameters that make a read block. The first read has none, nor has one after a failure. */
export interface BlockingParameters extends Position {
  readonly wait?: string;
}

export interface BlockingQueryOptions extends Partial<PaceSettings> {
  /** Ends the reads. */
  readonly signal: AbortSignal;
  readonly clock: Timers;
  readonly rng: Rng;
  /** The agent answers after this time even if nothing has changed. Default 50 s. */
  readonly waitMs?: number;
  /** A read fails if its answer takes this much longer than the wait. Default 10 s. */
  readonly answerMsMax?: number;
}

/** The outcome of one read. */
export type Attempt<Result> =
  | {
      readonly type: 'answer';
      readonly answer: Result;
      /** False if the wait has ended without a change. */
      readonly isNew: boolean;
    }
  | {
      readonly type: 'error';
      readonly error: unknown;
      /** The number of failures in a row, with this one. */
      readonly failureCount: number;
    };

/** Proxies often end a connection that is silent for a minute. */
const WAIT_MS = 50_000;
const RETRY_MS_MAX = 10_000;
/** An agent without a leader reports that before this time is up. */
const ANSWER_MS_MAX = 10_000;
/** The agent adds up to a sixteenth to a wait, so that answers do not leave together. */
const JITTER = 1 / 16;

/**
 * Reads again and again, each time waiting for a change, and yields the outcome of every read. It
 * ends only with the signal or when its consumer stops. The next read starts when the consumer asks
 * for it, so a slow consumer skips to the newest state.
 */
export async function* blockingQuery<Result extends { readonly position: Position }>(
  read: (parameters: BlockingParameters, signal: AbortSignal) => Promise<Result>,
  options: BlockingQueryOptions,
): AsyncGenerator<Attempt<Result>, void> {
  const { signal, clock, waitMs = WAIT_MS, intervalMs = 0, retryMsMax = RETRY_MS_MAX } = options;
  const { answerMsMax = ANSWER_MS_MAX, retryDelayMs } = options;
  const pace = new QueryPace({ intervalMs, retryMsMax, retryDelayMs }, options.rng);

  const attempt = async (): Promise<Attempt<Result>> => {
    const { isBlocking, position } = pace;
    const startedAtMs = clock.nowMs();
    const limitMs = answerMsMax + (isBlocking ? waitMs * (1 + JITTER) : 0);
    const reading = linkedController(signal);
    const cancelLimit = clock.schedule(startedAtMs + limitMs, () => {
      reading.abort(
        new ApiError('UNREACHABLE', `no answer within ${Math.round(limitMs / 1000)} s`),
      );
    });
    try {
      const wait = waitMs % 1000 === 0 ? `${waitMs / 1000}s` : `${waitMs}ms`;
      const answer = await read(isBlocking ? { ...position, wait } : {}, reading.signal);
      return { type: 'answer', answer, isNew: pace.onAnswer(answer.position, startedAtMs) };
    } catch (thrown) {
      const error: unknown = reading.signal.aborted ? reading.signal.reason : thrown;
      return { type: 'error', error, failureCount: pace.onFailure(clock.nowMs()) };
    } finally {
      cancelLimit();
      reading.abort(null);
    }
  };

  while (!signal.aborted) {
    const outcome = await attempt();
    if (signal.aborted) return;
    yield outcome;
    await sleepUntil(clock, pace.nextAtMs, signal);
  }
}
