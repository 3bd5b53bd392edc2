import { backoffMs, type Rng } from '@konsul/runtime/core/internal';

/** The version of an answer: its index or its hash, as text, because some indexes have 64 bits. */
export interface Position {
  readonly index?: string | undefined;
  readonly hash?: string | undefined;
}

/** The pauses between the reads of a blocking query. */
export interface PaceSettings {
  /** The shortest time between the starts of two reads. */
  readonly intervalMs: number;
  /** The longest pause after a failure. */
  readonly retryMsMax: number;
  /** The pause after a number of failures in a row, in place of a random one up to `retryMsMax`. */
  readonly retryDelayMs?: ((failureCount: number) => number) | undefined;
}

/** The pause after the first of several failures, and between reads that do not block. */
export const RETRY_MS_MIN = 500;

/** Decides at which position the next read of a blocking query waits, and when it starts. */
export class QueryPace {
  readonly #settings: PaceSettings;
  readonly #rng: Rng;
  /** That of the last answer, with at most one field. Empty if the next read must not block. */
  #position: Position = {};
  #failureCount = 0;
  #nextAtMs = Number.NEGATIVE_INFINITY;

  constructor(settings: PaceSettings, rng: Rng) {
    this.#settings = settings;
    this.#rng = rng;
  }

  get position(): Position {
    return this.#position;
  }

  get isBlocking(): boolean {
    return (this.#position.hash ?? this.#position.index) !== undefined;
  }

  /** The earliest start of the next read. */
  get nextAtMs(): number {
    return this.#nextAtMs;
  }

  /**
   * Takes over the position of an answer, even a lower one: after a restore the index goes back,
   * and a read at the old one would miss every change until the new index has passed it.
   *
   * @returns whether the answer may differ from the one before.
   */
  onAnswer({ index, hash }: Position, startedAtMs: number): boolean {
    const before = this.#position;
    this.#position = hash ? { hash } : index && index !== '0' ? { index } : {};
    this.#failureCount = 0;
    const hasMoved = before.hash !== this.#position.hash || before.index !== this.#position.index;
    // A route that does not block would otherwise be read in a busy loop.
    const pauseMs = hasMoved && this.isBlocking ? 0 : RETRY_MS_MIN;
    this.#nextAtMs = startedAtMs + Math.max(pauseMs, this.#settings.intervalMs);
    return hasMoved || !this.isBlocking;
  }

  /**
   * Forgets the position, because an agent that has restarted may have other data at the same index.
   *
   * @returns the number of failures in a row.
   */
  onFailure(nowMs: number): number {
    const { intervalMs, retryMsMax } = this.#settings;
    this.#position = {};
    this.#failureCount += 1;
    const delayMs =
      this.#settings.retryDelayMs?.(this.#failureCount) ??
      backoffMs(this.#failureCount, { minMs: RETRY_MS_MIN, maxMs: retryMsMax, rng: this.#rng });
    this.#nextAtMs = nowMs + Math.max(delayMs, intervalMs);
    return this.#failureCount;
  }
}
