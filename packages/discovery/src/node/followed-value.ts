import { type Cancel, type Clock, type Logger, systemClock } from '@konsul/runtime';
import { type Rng, randomBetween } from '@konsul/runtime/core';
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
  /**
   * True if the index is a hash of the content and not a counter. A smaller index then does not
   * mean that the servers were replaced.
   */
  readonly isIndexUnordered?: boolean;
  /** The longest pause between two reads that fail. Default 30 s. */
  readonly retryMsMax?: number;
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

const RETRY_MS_MIN = 500;
const RETRY_MS_MAX = 30_000;
const FIRST_ANSWER_MS_MAX = 10_000;
/** The agent answers after this time even if nothing has changed. */
const WAIT = '50s';
/**
 * The timeout of a blocking query. It is longer than the agent's own wait, including its jitter.
 */
const SILENCE_MS_MAX = 70_000;

/** Keeps a value of the agent's API current by blocking queries. */
export class FollowedValue {
  readonly #world: FollowWorld;
  readonly #followed: FollowedPath;
  #isStopped = false;
  #reading: AbortController | undefined;
  #index = 0;
  #hash = '';
  #cancelPause: Cancel = () => undefined;

  constructor(world: FollowWorld, followed: FollowedPath) {
    this.#world = world;
    this.#followed = followed;
  }

  /**
   * Reads the first value, then follows the changes until {@link stop}.
   *
   * @throws DiscoveryError AGENT_UNREACHABLE if there is no first value within 10 s.
   */
  async start(): Promise<void> {
    try {
      await this.#readWithin(FIRST_ANSWER_MS_MAX);
    } catch (cause) {
      if (cause instanceof DiscoveryError) throw cause;
      const reason = cause instanceof Error ? cause.message : String(cause);
      const { address } = this.#world.api;
      const text =
        cause instanceof SyntaxError
          ? `the program at ${address} answers, but not as an agent does: ${reason}`
          : `the agent at ${address} does not answer: ${reason}`;
      throw new DiscoveryError('AGENT_UNREACHABLE', text, { cause });
    }
    void this.#follow();
  }

  /**
   * Starts following the value after its first read has failed. The next read comes after a pause.
   */
  followLater(): void {
    void this.#pause(RETRY_MS_MIN).then(() => this.#follow());
  }

  /** Ends the reads. */
  stop(): void {
    this.#isStopped = true;
    this.#reading?.abort();
    this.#cancelPause();
  }

  async #follow(): Promise<void> {
    const { rng, logger } = this.#world;
    const { path, retryMsMax = RETRY_MS_MAX } = this.#followed;
    let delayMs = RETRY_MS_MIN;
    while (!this.#isStopped) {
      try {
        await this.#readWithin(SILENCE_MS_MAX);
        delayMs = RETRY_MS_MIN;
        // Without an index or a hash the query cannot block, so pause to avoid a busy loop.
        if (!this.#canWait) await this.#pause(delayMs);
      } catch (error) {
        if (this.#isStopped) return;
        const level = delayMs === RETRY_MS_MIN ? 'warn' : 'debug';
        logger[level]('an answer of the agent may be outdated', { path, error });
        // Forget the index and the hash: an agent that has restarted may give a different answer
        // under the same index.
        this.#index = 0;
        this.#hash = '';
        await this.#pause(randomBetween(rng, delayMs / 2, delayMs));
        delayMs = Math.min(2 * delayMs, retryMsMax);
      }
    }
  }

  /**
   * Reads with a time limit. It uses its own timer, because in Node 20 a timeout signal inside
   * `AbortSignal.any` can be garbage-collected.
   */
  async #readWithin(limitMs: number): Promise<void> {
    if (this.#isStopped) throw new DiscoveryError('AGENT_UNREACHABLE', 'the reads were stopped');
    const reading = new AbortController();
    this.#reading = reading;
    const onLate = (): void => reading.abort(new Error(`no answer within ${limitMs / 1000} s`));
    const cancelLate = systemClock.schedule(systemClock.nowMs() + limitMs, onLate);
    try {
      await this.#read(reading.signal);
    } catch (error) {
      throw reading.signal.aborted ? reading.signal.reason : error;
    } finally {
      cancelLate();
    }
  }

  get #canWait(): boolean {
    return this.#index > 0 || this.#hash !== '';
  }

  async #read(signal: AbortSignal): Promise<void> {
    const { path, query, isIndexUnordered = false, onValue, onRefused } = this.#followed;
    const isPatient = this.#canWait;
    const parameters = new URLSearchParams(query);
    if (this.#hash !== '') parameters.set('hash', this.#hash);
    else if (isPatient) parameters.set('index', String(this.#index));
    if (isPatient) parameters.set('wait', WAIT);
    const { api } = this.#world;
    const { status, index, hash, text } = await api.send({
      path: `/v1/${path}?${parameters}`,
      isPatient,
      signal,
    });
    if (status !== 200 && status !== 404) {
      const answer = `${status}: ${text.trim().slice(0, 200)}`;
      if (isRefusal({ status, text })) onRefused?.(text.trim());
      throw new DiscoveryError(
        'AGENT_UNREACHABLE',
        `the agent at ${api.address} answers ${answer}`,
        { status },
      );
    }
    if (isPatient && index === this.#index && hash === this.#hash) return;
    this.#hash = hash;
    // A lower index means that the agent's servers were replaced. Reset the index, so that the next
    // read returns the current value at once.
    this.#index = !isIndexUnordered && index < this.#index ? 0 : index;
    onValue(status === 404 ? undefined : text);
  }

  #pause(durationMs: number): Promise<void> {
    const { clock } = this.#world;
    return new Promise((resolve) => {
      const cancel = clock.schedule(clock.nowMs() + durationMs, resolve);
      this.#cancelPause = () => {
        cancel();
        resolve();
      };
    });
  }
}
