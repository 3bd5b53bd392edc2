import type { Cancel, CancelSignal, Clock } from '@konsul/runtime';
import { ClusterError } from '../errors.js';

/** Resolves after a time, or as soon as the signal fires. */
export function sleep(clock: Clock, durationMs: number, signal?: CancelSignal): Promise<void> {
  if (signal?.aborted === true) return Promise.resolve();
  return new Promise((resolve) => {
    const end = (): void => {
      cancel();
      signal?.removeEventListener('abort', end);
      resolve();
    };
    const cancel = clock.schedule(clock.nowMs() + durationMs, end);
    signal?.addEventListener('abort', end);
  });
}

/** The value of `work`, or undefined if it takes longer. Its errors pass through. */
export function within<Value>(
  clock: Clock,
  durationMs: number,
  work: Promise<Value>,
): Promise<Value | undefined> {
  return new Promise((resolve, reject) => {
    const cancel = clock.schedule(clock.nowMs() + durationMs, () => resolve(undefined));
    work.then(resolve, reject).finally(cancel);
  });
}

export function abortedError(signal: CancelSignal, mayHaveRun = false): ClusterError {
  return new ClusterError('ABORTED', 'the signal has fired', { cause: signal.reason, mayHaveRun });
}

/** Lets any number of callers wait for the next change with one timer. */
export class Changes {
  readonly #clock: Clock;
  readonly #waitMsMax: number;
  #next: { readonly promise: Promise<void>; readonly wake: () => void } | undefined;
  #cancel: Cancel | undefined;

  constructor(clock: Clock, waitMsMax: number) {
    this.#clock = clock;
    this.#waitMsMax = waitMsMax;
  }

  /** Resolves at the next `notify`, and after `waitMsMax` at the latest. */
  next(): Promise<void> {
    if (this.#next !== undefined) return this.#next.promise;
    let wake = (): void => undefined;
    const promise = new Promise<void>((resolve) => {
      wake = resolve;
    });
    this.#next = { promise, wake };
    this.#cancel = this.#clock.schedule(this.#clock.nowMs() + this.#waitMsMax, () => this.notify());
    return promise;
  }

  notify(): void {
    this.#cancel?.();
    this.#next?.wake();
    this.#next = undefined;
  }

  /** Waits until a condition holds, for a time at most. */
  async until(isDone: () => boolean, durationMs: number): Promise<void> {
    const endMs = this.#clock.nowMs() + durationMs;
    while (!isDone() && this.#clock.nowMs() < endMs) await this.next();
  }
}
