import { createOccasionalLog, type OccasionalLog } from '@konsul/runtime/internal';
import type { Host } from '../host.js';
import type { EntryClock } from './storage.js';

/** Clocks that a time service keeps differ by far less. */
const TOLERANCE_MS = 30_000;

/** The leader's wall clock. It warns of one that is wrong, since `apply` gets its time. */
export class LeaderClock implements EntryClock {
  readonly #host: Host;
  readonly #log: OccasionalLog;
  #lastMs = Number.NEGATIVE_INFINITY;

  constructor(host: Host) {
    this.#host = host;
    this.#log = createOccasionalLog(host);
  }

  stamp(): number {
    return this.#host.clock.wallMs();
  }

  /** An entry may be old, so a time behind this member's own proves nothing. */
  note(nowMs: number, index: number): void {
    if (nowMs === this.#lastMs) return;
    const backMs = this.#lastMs - nowMs;
    const aheadMs = Math.round(nowMs - this.#host.clock.wallMs());
    this.#lastMs = nowMs;
    const advice = "apply gets that time as nowMs, so check the machines' clocks";
    if (backMs > TOLERANCE_MS)
      this.#log.warn('back', `the leader's time has stepped back; ${advice}`, { index, backMs });
    if (aheadMs > TOLERANCE_MS) {
      const message = `the leader's time is ahead of this member's; ${advice}`;
      this.#log.warn('ahead', message, { index, aheadMs });
    }
  }
}
