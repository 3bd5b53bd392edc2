/** The part of a `Clock` of `@konsul/runtime` that blocking queries need. */
export interface Timers {
  /** Milliseconds on a clock that never goes back. */
  nowMs(): number;
  /** Calls `callback` once, at or after `atMs`. @returns a function that cancels the call. */
  schedule(atMs: number, callback: () => void): () => void;
}

/** Resolves at a time, or as soon as the signal is aborted. */
export function sleepUntil(clock: Timers, atMs: number, signal: AbortSignal): Promise<void> {
  if (signal.aborted || atMs <= clock.nowMs()) return Promise.resolve();
  return new Promise((resolve) => {
    const wake = (): void => {
      cancel();
      signal.removeEventListener('abort', wake);
      resolve();
    };
    const cancel = clock.schedule(atMs, wake);
    signal.addEventListener('abort', wake);
  });
}

/**
 * A controller that is also aborted with any of the given signals. Abort it when its work has
 * ended: that removes its listeners from them at once. With `AbortSignal.any`, a signal that lives
 * long would keep an entry for each call until a garbage collection.
 */
export function linkedController(
  ...signals: readonly (AbortSignal | undefined)[]
): AbortController {
  const controller = new AbortController();
  for (const signal of signals) {
    if (signal === undefined || controller.signal.aborted) continue;
    const abort = (): void => controller.abort(signal.reason);
    if (signal.aborted) abort();
    else {
      signal.addEventListener('abort', abort);
      controller.signal.addEventListener('abort', () => signal.removeEventListener('abort', abort));
    }
  }
  return controller;
}
