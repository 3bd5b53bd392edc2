import { backoffMs } from '@konsul/runtime/core/internal';
import type { Answer } from '../calls/answer.js';
import { sleepUntil } from '../calls/timers.js';
import { RETRY_MS_MIN } from '../core/query-pace.js';
import { type ApiErrorCode, isApiError, isRefusal } from '../errors.js';
import { type Context, millisecondsOf } from './context.js';

/** Longer than an election, or than the start of an agent. */
const START_MS_MAX = 15_000;
const BACKOFF = { minMs: RETRY_MS_MIN, maxMs: 2000 };
/** A token that can change gets this long to be replaced, or to reach the datacenter. */
const UNKNOWN_TOKEN_MS_MAX = 60_000;
const NEVER_REPEATED: readonly ApiErrorCode[] = ['INVALID_ARGUMENT', 'INVALID_VALUE', 'CLOSED'];
const WRONG_REQUEST: readonly ApiErrorCode[] = ['INVALID', 'TOO_LARGE', 'UNEXPECTED_RESPONSE'];
/** A load balancer gives the next connection to another server, so a few attempts are enough. */
const UNANSWERED_COUNT_MAX = 3;
/** Longer than a server holds a call without a leader, and shorter than the 10 s after which Docker kills. */
const ELECTION_MS = 8000;

/**
 * Decides whether a recipe gives up after a failure. Before its first success a failure may be a
 * mistake in the program, which must show soon. Afterwards it is an outage, which ends some time.
 */
export class RetryPolicy {
  readonly #context: Context;
  /** Undefined after the first success. */
  #startEndsAtMs: number | undefined;
  /** The time of the first refusal since the last success. */
  #refusedAtMs: number | undefined;
  readonly #waitsForAgent: boolean;

  constructor(context: Context, waitForAgent: Context['waitForAgent'] = context.waitForAgent) {
    this.#context = context;
    this.#waitsForAgent = waitForAgent !== false;
    const startMs =
      typeof waitForAgent === 'boolean'
        ? waitForAgent
          ? Number.POSITIVE_INFINITY
          : START_MS_MAX
        : millisecondsOf(waitForAgent);
    this.#startEndsAtMs = context.clock.nowMs() + startMs;
  }

  onSuccess(): void {
    this.#startEndsAtMs = undefined;
    this.#refusedAtMs = undefined;
  }

  /** @throws the error, unless the call should be repeated. */
  onFailure(error: unknown): void {
    if (!isApiError(error) || NEVER_REPEATED.includes(error.code)) throw error;
    const nowMs = this.#context.clock.nowMs();
    if (isRefusal(error)) {
      const mayPass = this.#context.token.canChange && error.code === 'UNKNOWN_TOKEN';
      if (!mayPass || this.#startEndsAtMs !== undefined) throw error;
      this.#refusedAtMs ??= nowMs;
      if (nowMs - this.#refusedAtMs >= UNKNOWN_TOKEN_MS_MAX) throw error;
    }
    if (this.#startEndsAtMs === undefined) return;
    if (WRONG_REQUEST.includes(error.code)) throw error;
    if (error.status === 400 && error.code === 'CONFLICT') throw error;
    const isAwaited = this.#waitsForAgent || this.#context.hasAnswered();
    if (error.code === 'UNREACHABLE' && !isAwaited) throw error;
    if (nowMs >= this.#startEndsAtMs) throw error;
  }

  /** Repeats a call until it succeeds. @throws a final error, or the reason of the signal. */
  async repeat<Result>(signal: AbortSignal, call: () => Promise<Result>): Promise<Result> {
    const { clock, rng, logger } = this.#context;
    for (let failureCount = 1; ; failureCount += 1) {
      signal.throwIfAborted();
      try {
        const result = await call();
        this.onSuccess();
        return result;
      } catch (error) {
        signal.throwIfAborted();
        this.onFailure(error);
        logger[failureCount === 1 ? 'warn' : 'debug']('a call to the agent is repeated', { error });
      }
      await sleepUntil(clock, clock.nowMs() + backoffMs(failureCount, { rng, ...BACKOFF }), signal);
    }
  }
}

/**
 * Repeats an idempotent call for up to {@link ELECTION_MS}, while servers elect a leader or their
 * load balancer drops a dead one. An agent that is down causes no pause, so that it does not delay
 * the end of the process.
 *
 * @param call - takes the timeouts of its requests from `restMs`, since a server may hold each one.
 * @throws the error of the last call.
 */
export async function outlastElection(
  { clock, rng }: Context,
  call: (restMs: () => number) => Promise<void>,
): Promise<void> {
  const untilMs = clock.nowMs() + ELECTION_MS;
  // A timeout of 0 would mean none.
  const restMs = (): number => Math.max(1, untilMs - clock.nowMs());
  for (let unansweredCount = 0; ;) {
    try {
      return await call(restMs);
    } catch (error) {
      if (isApiError(error, 'UNREACHABLE')) {
        unansweredCount += 1;
        if (unansweredCount < UNANSWERED_COUNT_MAX && clock.nowMs() < untilMs) continue;
      }
      const atMs = clock.nowMs() + backoffMs(1, { rng, ...BACKOFF });
      if (!isOutage(error) || atMs >= untilMs) throw error;
      await new Promise<void>((resolve) => clock.schedule(atMs, resolve));
    }
  }
}

/**
 * Consul answers 500 without a known reason for an id that it does not have, which does not pass. Only a
 * local agent knows no servers, and no election ends that.
 */
function isOutage(error: unknown): boolean {
  if (!isApiError(error) || error.status === undefined) return false;
  if (error.status === 500) return error.code !== 'INTERNAL' && error.code !== 'NO_SERVERS';
  return error.status > 500 || error.status === 429;
}

/** The statuses of a refusal for load. The leader refuses a write with the second. */
export const OVERLOAD_STATUSES: readonly number[] = [429, 503];

/**
 * Repeats a call that the agent refuses with `Retry-After`, unless the pause would end after
 * `untilMs`. Such a call has had no effect. `send` must accept {@link OVERLOAD_STATUSES}.
 *
 * @param call - takes the timeouts of its requests from `restMs`, since a server may hold each one.
 * @throws the error of the last call.
 */
export async function outlastOverload(
  { clock, rng }: Context,
  untilMs: number,
  send: () => Promise<Answer<unknown>>,
): Promise<void> {
  for (;;) {
    const answer = await send();
    if (!OVERLOAD_STATUSES.includes(answer.status)) return;
    // The random part keeps refused clients from returning together.
    const pauseMs = Number(answer.header('Retry-After')) * 1000 + backoffMs(1, { rng, ...BACKOFF });
    const atMs = clock.nowMs() + pauseMs;
    if (!(pauseMs > 0 && atMs <= untilMs)) throw answer.toError();
    await new Promise<void>((resolve) => clock.schedule(atMs, resolve));
  }
}
