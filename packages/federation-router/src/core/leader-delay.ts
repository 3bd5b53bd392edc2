import { upperMedian } from './route-selection.js';

/** A server is far from its leader if each of its recent reads has taken this long. */
export const FAR_MS = 200;
/** At two reads a second, these cover 8 s on a fast link. */
const READ_COUNT_MAX = 16;
/** Fewer reads are enough if they cover this time, so that a slower link is not noticed later. */
const COVERED_MS = 12_000;
/** An election also takes time, so a few reads must have succeeded. */
const READ_COUNT_MIN = 4;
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
  readonly #reads: { readonly durationMs: number; readonly endedAtMs: number }[] = [];
  #far = { ms: 0, atMs: 0 };

  /** Records a read that has succeeded. */
  add(durationMs: number, nowMs: number): void {
    this.#reads.push({ durationMs, endedAtMs: nowMs });
    while (this.#areEnoughFrom(1)) this.#reads.shift();
    const ms = this.#minMs();
    if (ms >= FAR_MS) this.#far = { ms, atMs: nowMs };
  }

  /** Undefined before the first read. */
  delay(nowMs: number): LeaderDelay | undefined {
    const medianMs = upperMedian(this.#reads.map(({ durationMs }) => durationMs));
    if (medianMs === undefined) return undefined;
    const recentFarMs = nowMs - this.#far.atMs < REMEMBERED_MS ? this.#far.ms : 0;
    return { minMs: this.#minMs(), medianMs, recentFarMs };
  }

  #minMs(): number {
    if (!this.#areEnoughFrom(0)) return 0;
    return Math.min(...this.#reads.map(({ durationMs }) => durationMs));
  }

  #areEnoughFrom(position: number): boolean {
    const count = this.#reads.length - position;
    const first = this.#reads[position];
    const last = this.#reads.at(-1);
    if (first === undefined || last === undefined || count < READ_COUNT_MIN) return false;
    const coveredMs = last.endedAtMs - first.endedAtMs + first.durationMs;
    return count >= READ_COUNT_MAX || coveredMs >= COVERED_MS;
  }
}
