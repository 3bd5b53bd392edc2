import { backoffMs } from '@konsul/runtime/core/internal';

/** The timeout and the delays of a circuit breaker's pings, in milliseconds. */
export interface BreakerTimings {
  /** Time limit for a server to answer a ping. After it, the server gets no more calls. */
  readonly patienceMs: number;
  /**
   * Delay before the first ping after the breaker has opened. It doubles with every unanswered
   * ping.
   */
  readonly probeDelayMsMin: number;
  /** Maximum delay between two pings while the breaker is open. */
  readonly probeDelayMsMax: number;
}

/**
 * Decides whether one server gets calls.
 *
 * ```
 * closed --doubt--> pinged --answer--> closed
 *                     \--no answer--> open --answer to a later ping--> closed
 * ```
 *
 * The breaker opens when a ping fails or stays unanswered, or the host reports the server as
 * silent. A failed call or a report of the gossip pool only causes a ping. An open breaker keeps
 * all calls from the server; one ping at a time, at growing intervals, detects its return.
 */
export class Breaker {
  readonly #timings: BreakerTimings;
  /** When the ping under way was sent; undefined when there is none. */
  #askedAtMs: number | undefined;
  /** When the next ping is due; undefined when none is planned. */
  #probeAtMs: number | undefined;
  #failureCount = 0;
  #isOpen = false;

  constructor(timings: BreakerTimings) {
    this.#timings = timings;
  }

  /** True while the server gets no calls. */
  get isOpen(): boolean {
    return this.#isOpen;
  }

  /** The next time at which `isDue` or `onTick` must be called, or undefined for never. */
  get deadlineMs(): number | undefined {
    if (this.#askedAtMs === undefined) return this.#probeAtMs;
    return this.#isOpen ? undefined : this.#askedAtMs + this.#timings.patienceMs;
  }

  /** Whether a ping must be sent now. False while another one is under way. */
  isDue(nowMs: number): boolean {
    return this.#askedAtMs === undefined && (this.#probeAtMs ?? Number.POSITIVE_INFINITY) <= nowMs;
  }

  /**
   * Call this when something suggests that the server is gone. Schedules a ping at once, unless one
   * is already scheduled or the breaker is open.
   */
  onDoubt(nowMs: number): void {
    if (!this.#isOpen) this.#probeAtMs ??= nowMs;
  }

  /** A ping was sent. */
  onAsked(nowMs: number): void {
    this.#askedAtMs = nowMs;
    this.#probeAtMs = undefined;
  }

  /** The server answered a ping, so it gets calls again. */
  onAlive(): void {
    this.#isOpen = false;
    this.#askedAtMs = undefined;
    this.#probeAtMs = undefined;
    this.#failureCount = 0;
  }

  /**
   * Call this when a ping has failed, or the host reports the server as silent. The server gets no
   * calls, and is pinged again later.
   */
  onDead(nowMs: number): void {
    this.#isOpen = true;
    this.#askedAtMs = undefined;
    this.#failureCount += 1;
    const { probeDelayMsMin: minMs, probeDelayMsMax: maxMs } = this.#timings;
    this.#probeAtMs = nowMs + backoffMs(this.#failureCount, { minMs, maxMs });
  }

  /**
   * Opens the breaker when a ping has stayed unanswered for too long. A late answer still closes it.
   * @param isDelayed - whether a ping of that time waits on a busy link; its time limit then begins anew.
   */
  onTick(nowMs: number, isDelayed?: (sinceMs: number) => boolean): void {
    if (this.#askedAtMs === undefined || nowMs < this.#askedAtMs + this.#timings.patienceMs) return;
    if (isDelayed?.(this.#askedAtMs) === true) this.#askedAtMs = nowMs;
    else this.#isOpen = true;
  }
}
