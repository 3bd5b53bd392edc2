import type { Cancel, Clock } from '@konsul/runtime';
import type { CheckRunner, ReportResult } from '../../probes/probe.js';

export interface TtlCheckOptions {
  readonly ttlMs: number;
  /** The time left until the check fails for the first time; absent: the whole TTL. */
  readonly remainingMs?: number;
  readonly clock: Clock;
  /** Returns the check's last output, which is repeated when the check fails. */
  readonly lastOutput: () => string;
  readonly report: ReportResult;
}

/** Makes a check critical if its owner has not reported within the TTL. */
export class TtlCheck implements CheckRunner {
  readonly #options: TtlCheckOptions;
  #cancel: Cancel | undefined;

  constructor(options: TtlCheckOptions) {
    this.#options = options;
  }

  get ttlMs(): number {
    return this.#options.ttlMs;
  }

  start(): void {
    this.#arm(this.#options.remainingMs ?? this.#options.ttlMs);
  }

  /** Restarts the TTL, because the owner has reported. */
  renew(): void {
    this.#arm(this.#options.ttlMs);
  }

  stop(): void {
    this.#cancel?.();
    this.#cancel = undefined;
  }

  #arm(delayMs: number): void {
    const { clock } = this.#options;
    this.#cancel?.();
    this.#cancel = clock.schedule(clock.nowMs() + delayMs, () => this.#expire());
  }

  #expire(): void {
    const { lastOutput, report } = this.#options;
    const last = lastOutput();
    const output =
      last === '' ? 'TTL expired' : `TTL expired (last output before timeout follows): ${last}`;
    report({ status: 'critical', output });
  }
}
