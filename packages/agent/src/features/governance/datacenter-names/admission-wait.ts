import { type ClusterStatus, isShutOut } from './record.js';

/** Longer than the longest check of a new cluster. */
const CHECK_MS = 20_000;
/** Time for gossip and heartbeats to catch up with a new cluster, or with its admission. */
const SETTLE_MS = 4000;

/**
 * Other datacenters refuse a rebuilt cluster until they have checked that its predecessor is gone.
 * This decides how long its requests wait for that, so that an operator's first commands succeed.
 */
export class AdmissionWait {
  #status: ClusterStatus | undefined;
  /** The wait also ends if the result of the check never arrives. */
  #untilMs = Number.NEGATIVE_INFINITY;

  /** Takes the status of this server's own cluster. */
  update(status: ClusterStatus | undefined, nowMs: number): void {
    if (status === this.#status) return;
    if (status === 'checking') this.#untilMs = nowMs + CHECK_MS;
    else if (this.#status === 'checking') this.#untilMs = nowMs + SETTLE_MS;
    this.#status = status;
  }

  isChecking(nowMs: number): boolean {
    return this.#status === 'checking' && nowMs < this.#untilMs;
  }

  /**
   * How long an undelivered request may wait, counted from its start.
   *
   * @param isRefused - whether it was refused for this cluster's name. A refusal can arrive before
   *   this server learns its status.
   */
  limitMs(isRefused: boolean, nowMs: number): number {
    if (isShutOut(this.#status)) return 0;
    if (nowMs < this.#untilMs) return CHECK_MS;
    return isRefused ? SETTLE_MS : 0;
  }
}
