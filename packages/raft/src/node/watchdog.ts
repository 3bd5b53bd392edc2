import type { Cancel, Clock } from '@konsul/runtime';

export interface WatchdogOptions {
  readonly clock: Clock;
  readonly timeoutMs: number;
  /** Called once, when nothing was heard for `timeoutMs`. */
  readonly onExpire: () => void;
}

/**
 * Detects that a connection has gone silent. Reporting activity is cheap: the watchdog keeps one
 * timer instead of restarting it each time.
 */
export class Watchdog {
  readonly #options: WatchdogOptions;
  #fedAtMs: number;
  #cancel: Cancel | undefined;

  constructor(options: WatchdogOptions) {
    this.#options = options;
    this.#fedAtMs = options.clock.nowMs();
    this.#arm();
  }

  feed(): void {
    this.#fedAtMs = this.#options.clock.nowMs();
  }

  stop(): void {
    this.#cancel?.();
    this.#cancel = undefined;
  }

  #arm(): void {
    const { clock, timeoutMs, onExpire } = this.#options;
    this.#cancel = clock.schedule(this.#fedAtMs + timeoutMs, () => {
      // A difference may round below the timeout, and would set the timer to this same instant again.
      if (clock.nowMs() >= this.#fedAtMs + timeoutMs) onExpire();
      else this.#arm();
    });
  }
}
