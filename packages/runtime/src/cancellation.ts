/** The part of `AbortSignal` that the packages need. Every `AbortSignal` is one. */
export interface CancelSignal {
  readonly aborted: boolean;
  readonly reason: unknown;
  addEventListener(type: 'abort', listener: () => void, options?: { once?: boolean }): void;
  removeEventListener(type: 'abort', listener: () => void): void;
}

/**
 * Cancels one piece of work, and is its own signal. It stands in for `AbortController` where one is
 * made for each request, because that costs several microseconds.
 */
export class Cancellation implements CancelSignal {
  #isAborted = false;
  #reason: unknown;
  #listeners: Set<() => void> | undefined;
  #abortSignal: AbortSignal | undefined;

  get aborted(): boolean {
    return this.#isAborted;
  }

  /** The argument of `abort`; undefined if there was none. */
  get reason(): unknown {
    return this.#reason;
  }

  /** A real signal, for APIs that demand one. It is made on first use. */
  get abortSignal(): AbortSignal {
    this.#abortSignal ??= toAbortSignal(this);
    return this.#abortSignal;
  }

  /** As with `AbortSignal`, a listener that is added after the abort is never called. */
  addEventListener(_type: 'abort', listener: () => void): void {
    if (this.#isAborted) return;
    this.#listeners ??= new Set();
    this.#listeners.add(listener);
  }

  removeEventListener(_type: 'abort', listener: () => void): void {
    this.#listeners?.delete(listener);
  }

  /**
   * Calls the listeners in the order in which they were added. Only the first call has an effect.
   * The error of a listener reaches neither the caller nor other listeners: it is thrown as an
   * uncaught exception, as that of an event listener is.
   */
  abort(reason?: unknown): void {
    if (this.#isAborted) return;
    this.#isAborted = true;
    this.#reason = reason;
    for (const listener of this.#listeners ?? []) {
      try {
        listener();
      } catch (error) {
        queueMicrotask(() => {
          throw error;
        });
      }
    }
    this.#listeners = undefined;
  }
}

/** A real signal that follows the given one. It lives as long as that does. */
export function toAbortSignal(signal: CancelSignal): AbortSignal {
  if (signal instanceof AbortSignal) return signal;
  const controller = new AbortController();
  const abort = (): void => controller.abort(signal.reason);
  if (signal.aborted) abort();
  else signal.addEventListener('abort', abort, { once: true });
  return controller.signal;
}
