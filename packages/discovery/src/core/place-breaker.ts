import { backoffMs } from '@konsul/runtime/core/internal';

/** The circuit breaker's settings: when calls to a datacenter stop, and how they resume. */
export interface BreakerSettings {
  /**
   * The number of consecutive failed calls after which a datacenter gets no calls. 1 to 1000,
   * default 5.
   */
  readonly failureCountMax: number;
  /**
   * Time until a single trial call is sent to the failed datacenter. It doubles with every further
   * failure, up to 30 times this value. 10 ms to 1 h, default 1 s.
   */
  readonly retryDelayMs: number;
  /**
   * The ramp-up time for a datacenter that had no healthy instance or gave no answer: its share of
   * the calls grows from none to all, so that a fresh instance does not get every caller at once. 0
   * ms to 1 h, default 30 s.
   */
  readonly returnMs: number;
}

const DELAY_GROWTH_MAX = 30;

/**
 * Decides which share of the calls a place gets, usually a datacenter.
 *
 * ```
 * closed --failures in a row--> open --a call succeeds--> returning --time--> closed
 * ```
 */
export class PlaceBreaker {
  readonly #settings: BreakerSettings;
  #failureCount = 0;
  /** When the next trial call may go to the datacenter; undefined while the breaker is not open. */
  #retryAtMs: number | undefined;
  #returnedAtMs = Number.NEGATIVE_INFINITY;

  constructor(settings: BreakerSettings) {
    this.#settings = settings;
  }

  get isOpen(): boolean {
    return this.#retryAtMs !== undefined;
  }

  /**
   * The share of the calls, from 0 to 1, that this datacenter should get while the breaker is not
   * open.
   */
  share(nowMs: number): number {
    const { returnMs } = this.#settings;
    return returnMs === 0 ? 1 : Math.min(1, (nowMs - this.#returnedAtMs) / returnMs);
  }

  /**
   * Whether an open breaker lets this call through as a trial, which it does once the retry delay
   * has passed. If so, the delay starts again.
   */
  takeTrial(nowMs: number): boolean {
    if (this.#retryAtMs === undefined || nowMs < this.#retryAtMs) return false;
    this.#retryAtMs = nowMs + this.#retryDelayMs;
    return true;
  }

  /** Reports that the datacenter has healthy instances again, which starts the ramp-up. */
  onReturned(nowMs: number): void {
    this.#returnedAtMs = nowMs;
  }

  onSuccess(nowMs: number): void {
    if (this.isOpen) this.#returnedAtMs = nowMs;
    this.#failureCount = 0;
    this.#retryAtMs = undefined;
  }

  onFailure(nowMs: number): void {
    this.#failureCount += 1;
    if (this.#failureCount < this.#settings.failureCountMax) return;
    this.#retryAtMs = nowMs + this.#retryDelayMs;
  }

  get #retryDelayMs(): number {
    const { failureCountMax, retryDelayMs: minMs } = this.#settings;
    const maxMs = DELAY_GROWTH_MAX * minMs;
    return backoffMs(this.#failureCount - failureCountMax + 1, { minMs, maxMs });
  }
}

export const defaultBreakerSettings: BreakerSettings = {
  failureCountMax: 5,
  retryDelayMs: 1000,
  returnMs: 30_000,
};
