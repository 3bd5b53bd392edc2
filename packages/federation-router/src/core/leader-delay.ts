import { upperMedian } from './route-selection.js';

/** A server is far from its leader if each of its recent reads has taken this long. */
export const FAR_MS = 200;
/** At two reads a second, these cover 8 s on a fast link, and 16 s at a round trip of 600 ms. */
const READ_COUNT = 16;
/** A server that was far wins no callers back for this long, so that congestion in waves moves them once. */
const REMEMBERED_MS = 300_000;

/** How long a server needs to confirm with its leader, and a quorum, that its data is current. */
export interface LeaderDelay {
  /** The fastest of the recent reads; 0 until there are enough of them. */
  readonly minMs: number;
  readonly medianMs: number;
  /** The latest `minMs` that was far, if that was in the last five minutes; otherwise 0. */
  readonly recentFarMs: number;
}

/** Sums up the durations of a server's regular linearizable reads, for its answers to pings. */
export class LeaderDelayMeter {
  readonly #durationsMs: number[] = [];
  #far = { ms: 0, atMs: 0 };

  /** Records a read that has succeeded. */
  add(durationMs: number, nowMs: number): void {
    this.#durationsMs.push(durationMs);
    if (this.#durationsMs.length > READ_COUNT) this.#durationsMs.shift();
    const ms = this.#minMs();
    if (ms >= FAR_MS) this.#far = { ms, atMs: nowMs };
  }

  /** Undefined before the first read. */
  delay(nowMs: number): LeaderDelay | undefined {
    const medianMs = upperMedian(this.#durationsMs);
    if (medianMs === undefined) return undefined;
    const recentFarMs = nowMs - this.#far.atMs < REMEMBERED_MS ? this.#far.ms : 0;
    return { minMs: this.#minMs(), medianMs, recentFarMs };
  }

  #minMs(): number {
    return this.#durationsMs.length < READ_COUNT ? 0 : Math.min(...this.#durationsMs);
  }
}
