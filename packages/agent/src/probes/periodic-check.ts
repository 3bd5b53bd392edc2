import { randomRatio } from '@konsul/runtime/core';
import { type Cancel, type Clock, formatGoDuration, type Rng } from '@konsul/runtime/internal';
import type { CheckRegistration, CheckStatus } from '../config/definitions.js';
import type { CheckRunner, Probe, ProbeResult, ReportResult } from './probe.js';

/**
 * The minimum interval, so that a typing error cannot make a check send requests without a pause.
 */
export const INTERVAL_MS_MIN = 1000;

/** A check that fails for longer than this after its start does not wait for a program to start. */
const STARTING_MS_MAX = 300_000;

/**
 * The pause after a probe of a check that has been critical since its start, `ageMs` ago. Its program
 * may still be starting, as after a reboot, so the pause is half that age: at most 15 early probes.
 *
 * Use it only until the first status that is not critical. An early probe can then only bring a
 * service up, and never uses up the failures that the thresholds allow.
 */
export function startingPauseMs(
  ageMs: number,
  intervalMs: number,
  pauseMsMin: number = INTERVAL_MS_MIN,
): number {
  if (ageMs >= STARTING_MS_MAX) return intervalMs;
  return Math.min(intervalMs, Math.max(ageMs / 2, pauseMsMin));
}

export interface PeriodicCheckOptions {
  readonly probe: Probe;
  /**
   * The agent's own work before a probe. It does not count towards the timeout, since it says nothing
   * about the service. If it fails, the probe still runs.
   */
  readonly prepare?: (() => Promise<unknown>) | undefined;
  /** Time between the end of one probe and the start of the next; at least 1 s. */
  readonly intervalMs: number;
  /**
   * Brings the first run forward to a random moment within this time. Early probes are no closer
   * together, so that many checks never probe faster than in their first round.
   */
  readonly firstRunMsMax?: number | undefined;
  /** Repeats the probe every second until it has passed once, so that a program is found soon after its start. */
  readonly isEager?: boolean;
  readonly timeoutMs: number;
  readonly thresholds: StatusThresholds;
  readonly clock: Clock;
  readonly rng: Rng;
  readonly report: ReportResult;
}

/** Runs a probe again and again. The first run is at a random moment within the interval. */
export class PeriodicCheck implements CheckRunner {
  readonly #options: PeriodicCheckOptions;
  #hasPassed = false;
  /** Undefined once the check has had a status other than critical. */
  #startedAtMs: number | undefined;
  readonly #threshold: StatusThreshold;
  readonly #stopping = new AbortController();
  #cancel: Cancel | undefined;

  constructor(options: PeriodicCheckOptions) {
    this.#options = options;
    this.#threshold = new StatusThreshold(options.thresholds);
  }

  start(): void {
    const { clock, rng, firstRunMsMax = this.#intervalMs } = this.#options;
    this.#startedAtMs = clock.nowMs();
    this.#schedule(randomRatio(rng) * Math.min(this.#intervalMs, firstRunMsMax));
  }

  stop(): void {
    this.#cancel?.();
    this.#stopping.abort();
  }

  get #intervalMs(): number {
    const { intervalMs, isEager = false } = this.#options;
    return Math.max(isEager && !this.#hasPassed ? 0 : intervalMs, INTERVAL_MS_MIN);
  }

  get #pauseMs(): number {
    const { clock, firstRunMsMax } = this.#options;
    if (this.#startedAtMs === undefined) return this.#intervalMs;
    return startingPauseMs(clock.nowMs() - this.#startedAtMs, this.#intervalMs, firstRunMsMax);
  }

  #schedule(delayMs: number): void {
    const { clock } = this.#options;
    this.#cancel = clock.schedule(clock.nowMs() + delayMs, () => void this.#look());
  }

  async #look(): Promise<void> {
    const { prepare } = this.#options;
    if (prepare !== undefined) {
      await prepare().catch(() => undefined);
      if (this.#stopping.signal.aborted) return;
    }
    const result = await this.#probeOnce();
    if (this.#stopping.signal.aborted) return;
    const status = this.#threshold.take(result.status);
    this.#hasPassed ||= status === 'passing';
    if (status !== undefined && status !== 'critical') this.#startedAtMs = undefined;
    try {
      if (status !== undefined) this.#options.report({ status, output: result.output });
    } finally {
      // Continue after a failed report, unless the report itself has stopped this check.
      if (!this.#stopping.signal.aborted) this.#schedule(this.#pauseMs);
    }
  }

  async #probeOnce(): Promise<ProbeResult> {
    const { probe, clock, timeoutMs } = this.#options;
    const controller = new AbortController();
    const abort = (): void => controller.abort();
    this.#stopping.signal.addEventListener('abort', abort);
    const cancelTimeout = clock.schedule(clock.nowMs() + timeoutMs, abort);
    try {
      return await probe(controller.signal);
    } catch (error) {
      const reason = error instanceof Error ? error.message : String(error);
      const timeout = formatGoDuration(timeoutMs * 1e6);
      return {
        status: 'critical',
        output: controller.signal.aborted ? `Timed out (${timeout}) running check` : reason,
      };
    } finally {
      cancelTimeout();
      this.#stopping.signal.removeEventListener('abort', abort);
    }
  }
}

/**
 * How many successes or failures in a row change the status of a check. Only a critical result is a
 * failure. 0 and 1 both mean that one result is enough.
 */
export interface StatusThresholds {
  readonly successBeforePassing: number;
  readonly failuresBeforeWarning: number;
  readonly failuresBeforeCritical: number;
}

/** The thresholds that a check asks for. */
export function thresholdsOf(check: CheckRegistration): StatusThresholds {
  const { successBeforePassing = 0, failuresBeforeWarning = 0, failuresBeforeCritical = 0 } = check;
  return {
    successBeforePassing,
    failuresBeforeWarning:
      failuresBeforeWarning > 0 ? failuresBeforeWarning : failuresBeforeCritical,
    failuresBeforeCritical,
  };
}

/**
 * Changes a check's status only after several equal results, so that a single failure does not
 * count.
 */
export class StatusThreshold {
  readonly #thresholds: StatusThresholds;
  #successCount: number;
  #failureCount: number;

  constructor(thresholds: StatusThresholds) {
    this.#thresholds = thresholds;
    // Start the counters at their thresholds, so that the very first result sets the status at
    // once.
    this.#successCount = thresholds.successBeforePassing;
    this.#failureCount = thresholds.failuresBeforeCritical;
  }

  /**
   * Adds a result.
   * @returns the status to report, which may be the same as before; undefined if the results in a
   * row have not reached their threshold yet.
   */
  take(status: CheckStatus): CheckStatus | undefined {
    const { successBeforePassing, failuresBeforeWarning, failuresBeforeCritical } =
      this.#thresholds;
    if (status !== 'critical') {
      this.#successCount += 1;
      this.#failureCount = 0;
      return this.#successCount >= successBeforePassing ? status : undefined;
    }
    this.#failureCount += 1;
    this.#successCount = 0;
    if (this.#failureCount >= failuresBeforeCritical) return 'critical';
    return this.#failureCount >= failuresBeforeWarning ? 'warning' : undefined;
  }
}
