import {
  ApiError,
  type Attempt,
  type BlockingParameters,
  blockingQuery,
  errorCodeOf,
  isApiError,
  isRefusal as isRefusedCall,
  type Position,
} from '@konsul/client/internal';
import type { Clock, Logger } from '@konsul/runtime';
import type { Rng } from '@konsul/runtime/core';
import { DiscoveryError } from '../errors.js';
import type { AgentApi } from './agent-client.js';
import { isRefusal } from './refusal.js';

/**
 * The dependencies needed to keep values of an agent's API current: the agent, a clock, randomness
 * and a logger.
 */
export interface FollowWorld {
  readonly api: AgentApi;
  readonly clock: Clock;
  readonly rng: Rng;
  readonly logger: Logger;
}

/** A value of the agent's API that is kept current. */
export interface FollowedPath {
  /** The path after `/v1/`. */
  readonly path: string;
  readonly query?: Readonly<Record<string, string>>;
  /** The longest pause between two reads that fail. Default 30 s. */
  readonly retryMsMax?: number;
  /** The shortest time between the starts of two reads. Default 0. */
  readonly intervalMs?: number;
  /**
   * Called with the text of each new answer, and of the first answer after a failure. The text is
   * undefined if the path is not found (404).
   */
  readonly onValue: (text: string | undefined) => void;
  /**
   * Called each time that the token is refused, with the agent's reason. No change is reported
   * until a later read is allowed, so the last value must not be used to grant access.
   */
  readonly onRefused?: (reason: string) => void;
}

const RETRY_MS_MAX = 30_000;

type Found = { readonly position: Position };

/** Keeps a value of the agent's API current by blocking queries. */
export class FollowedValue {
  readonly #world: FollowWorld;
  readonly #followed: FollowedPath;
  readonly #stopping = new AbortController();
  #attempts: AsyncGenerator<Attempt<Found>, void>;
  /** The text of the last answer. Another token may see other data at the same index. */
  #text: string | undefined;
  #error: DiscoveryError | undefined;
  /** Whether a refusal was reported since the last answer. */
  #isRefused = false;

  constructor(world: FollowWorld, followed: FollowedPath) {
    this.#world = world;
    this.#followed = followed;
    this.#attempts = this.#newAttempts();
  }

  /** Why the value may be outdated; undefined if the last read has succeeded. */
  get error(): DiscoveryError | undefined {
    return this.#error;
  }

  /**
   * Reads the first value, then follows the changes until {@link stop}.
   *
   * @throws DiscoveryError AGENT_UNREACHABLE if there is no first value within 10 s.
   */
  async start(): Promise<void> {
    // A repeated start must not pause first: the pause would not keep the process running.
    this.#attempts = this.#newAttempts();
    const { value: attempt } = await this.#attempts.next();
    if (attempt === undefined)
      throw new DiscoveryError('AGENT_UNREACHABLE', 'the reads were stopped');
    if (attempt.type === 'error') throw this.#errorOf(attempt.error);
    void this.#follow();
  }

  /**
   * Starts following the value after its first read has failed. The next read comes after a pause.
   */
  followLater(): void {
    void this.#follow();
  }

  /** Ends the reads. */
  stop(): void {
    this.#stopping.abort();
  }

  /** Calls {@link stop}, for `await using`. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.stop();
  }

  #newAttempts(): AsyncGenerator<Attempt<Found>, void> {
    const { clock, rng } = this.#world;
    const { retryMsMax = RETRY_MS_MAX, intervalMs = 0 } = this.#followed;
    const options = { signal: this.#stopping.signal, clock, rng, retryMsMax, intervalMs };
    return blockingQuery((blocking, signal) => this.#read(blocking, signal), options);
  }

  async #follow(): Promise<void> {
    for await (const attempt of this.#attempts) {
      if (attempt.type === 'error') this.#report(attempt.error, attempt.failureCount);
    }
  }

  #report(error: unknown, failureCount: number): void {
    const { logger } = this.#world;
    const { path } = this.#followed;
    this.#error = this.#errorOf(error);
    const { cause } = this.#error;
    const isNewRefusal = !this.#isRefused && isApiError(cause) && isRefusedCall(cause);
    this.#isRefused ||= isNewRefusal;
    const level = failureCount === 1 || isNewRefusal ? 'warn' : 'debug';
    logger[level]('an answer of the agent may be outdated', { path, error });
  }

  /** Calls `onValue` itself, so that an answer which the listener cannot read counts as a failure. */
  async #read(blocking: BlockingParameters, signal: AbortSignal): Promise<Found> {
    const { path, query, onValue, onRefused } = this.#followed;
    const { api } = this.#world;
    const parameters = new URLSearchParams({ ...query, ...blocking } as Record<string, string>);
    const isPatient = blocking.wait !== undefined;
    const answer = await api.send({ path: `/v1/${path}?${parameters}`, isPatient, signal });
    const { status, text } = answer;
    if (status !== 200 && status !== 404) {
      if (isRefusal(answer)) onRefused?.(text.trim());
      const words = `the agent at ${api.address} answers ${status}: ${text.trim().slice(0, 200)}`;
      const cause = new ApiError(errorCodeOf(answer), text.trim(), { status });
      throw new DiscoveryError('AGENT_UNREACHABLE', words, { status, cause });
    }
    const position = answer.hash === '' ? { index: String(answer.index) } : { hash: answer.hash };
    const isSame = position.index === blocking.index && position.hash === blocking.hash;
    this.#error = undefined;
    this.#isRefused = false;
    if ((!isSame || text !== this.#text) && !signal.aborted)
      onValue(status === 404 ? undefined : text);
    this.#text = text;
    return { position };
  }

  #errorOf(cause: unknown): DiscoveryError {
    if (cause instanceof DiscoveryError) return cause;
    const reason = isApiError(cause)
      ? cause.detail
      : cause instanceof Error
        ? cause.message
        : String(cause);
    const { address } = this.#world.api;
    const text =
      cause instanceof SyntaxError
        ? `the program at ${address} answers, but not as an agent does: ${reason}`
        : `the agent at ${address} does not answer: ${reason}`;
    return new DiscoveryError('AGENT_UNREACHABLE', text, { cause });
  }
}
