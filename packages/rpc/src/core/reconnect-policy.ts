import { backoffMs, type Rng } from '@konsul/runtime/core/internal';

export interface ReconnectPolicyOptions {
  /** Wait after a first failure, before jitter, in milliseconds. Default 100. */
  readonly delayMsMin?: number;
  /** Longest wait, before jitter, in milliseconds. Default 5000. */
  readonly delayMsMax?: number;
  /**
   * Returns a factor for both waits, and is asked after each failure. The more callers share a
   * peer, the longer each should wait. Default 1, which is also the least.
   */
  readonly scale?: () => number;
}

const DEFAULT_DELAY_MS_MIN = 100;
const DEFAULT_DELAY_MS_MAX = 5_000;

/**
 * Decides when a peer that could not be reached may be tried again. Each failure in a row doubles
 * the delay. The actual wait is a random time between half of the delay and all of it, so that many
 * nodes that lost the same peer do not all retry at the same time.
 *
 * Source: exponential backoff with equal jitter, after Marc Brooker, "Exponential Backoff And
 * Jitter", 2015.
 */
export class ReconnectPolicy {
  readonly #rng: Rng;
  readonly #delayMsMin: number;
  readonly #delayMsMax: number;
  readonly #scale: (() => number) | undefined;
  #failureCount = 0;
  #retryAtMs = Number.NEGATIVE_INFINITY;

  constructor(rng: Rng, options: ReconnectPolicyOptions = {}) {
    this.#rng = rng;
    this.#delayMsMin = options.delayMsMin ?? DEFAULT_DELAY_MS_MIN;
    this.#delayMsMax = options.delayMsMax ?? DEFAULT_DELAY_MS_MAX;
    this.#scale = options.scale;
  }

  /** The earliest time for the next attempt. */
  get retryAtMs(): number {
    return this.#retryAtMs;
  }

  onFailure(nowMs: number): void {
    const scale = this.#scale?.() ?? 1;
    const factor = Number.isFinite(scale) ? Math.max(1, scale) : 1;
    const [minMs, maxMs] = [this.#delayMsMin * factor, this.#delayMsMax * factor];
    this.#failureCount += 1;
    this.#retryAtMs = nowMs + backoffMs(this.#failureCount, { minMs, maxMs, rng: this.#rng });
  }

  onSuccess(): void {
    this.#failureCount = 0;
    this.#retryAtMs = Number.NEGATIVE_INFINITY;
  }
}
