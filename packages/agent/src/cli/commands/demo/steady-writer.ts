import type { Cancel, Clock } from '@konsul/runtime';

export interface SteadyWriterOptions {
  readonly clock: Clock;
  /**
   * Writes a key. Resolves with true if the write was acknowledged. The promise must settle in
   * bounded time.
   */
  readonly write: (key: string) => Promise<boolean>;
  /** The beginning of every key. A number follows, which increases with each write. */
  readonly keyPrefix: string;
  readonly intervalMs: number;
  /**
   * Maximum number of writes that wait for an answer. If it is reached, the next write is skipped.
   */
  readonly inFlightCountMax: number;
}

/** A write that the cluster has acknowledged. */
export interface Acknowledgement {
  readonly key: string;
  readonly atMs: number;
}

/**
 * Writes new keys at a steady rate, without waiting for answers. If it waited, a change of the
 * leader would look like a single slow write.
 */
export class SteadyWriter {
  readonly #options: SteadyWriterOptions;
  readonly #acknowledged: Acknowledgement[] = [];
  readonly #inFlight = new Set<Promise<void>>();
  #failedCount = 0;
  #nextNumber = 1;
  #cancel: Cancel = () => undefined;

  constructor(options: SteadyWriterOptions) {
    this.#options = options;
  }

  /** The acknowledged writes, in the order of their acknowledgements. */
  get acknowledged(): readonly Acknowledgement[] {
    return this.#acknowledged;
  }

  /**
   * The number of writes that were refused or not answered. Some of them may have been executed.
   */
  get failedCount(): number {
    return this.#failedCount;
  }

  start(): void {
    this.#arm(this.#options.clock.nowMs());
  }

  /** Stops writing. Resolves when every write was answered or has reached its time limit. */
  async stop(): Promise<void> {
    this.#cancel();
    await Promise.all(this.#inFlight);
  }

  #arm(atMs: number): void {
    const { clock, intervalMs, inFlightCountMax } = this.#options;
    this.#cancel = clock.schedule(atMs, () => {
      if (this.#inFlight.size < inFlightCountMax) this.#writeNext();
      // If this timer fired late, do not catch up on the missed writes in a burst.
      this.#arm(Math.max(atMs + intervalMs, clock.nowMs()));
    });
  }

  #writeNext(): void {
    const { clock, write, keyPrefix } = this.#options;
    const key = `${keyPrefix}${String(this.#nextNumber).padStart(5, '0')}`;
    this.#nextNumber += 1;
    const settle = (isAcknowledged: boolean): void => {
      if (isAcknowledged) this.#acknowledged.push({ key, atMs: clock.nowMs() });
      else this.#failedCount += 1;
      this.#inFlight.delete(writing);
    };
    const writing = write(key).then(settle, () => settle(false));
    this.#inFlight.add(writing);
  }
}
