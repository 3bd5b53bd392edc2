import type { Heartbeat } from './endpoints.js';

/** A client that registers again after a 404 misses once, and one that shuts down does so briefly. */
const MISS_COUNT = 3;
const MISSING_MS = 30_000;
/** A count is dropped after this time without a further miss. */
const FORGET_MS = 600_000;
const SENDER_COUNT_MAX = 1000;
/** Callers choose both parts of a sender, so only their beginnings are kept. */
const TEXT_LENGTH_MAX = 200;

type Sender = Pick<Heartbeat, 'checkId' | 'caller'>;

interface Misses {
  readonly count: number;
  readonly firstMs: number;
  readonly lastMs: number;
}

/** Notices callers that keep sending heartbeats for a check that no instance has. */
export class UnknownHeartbeats {
  /** By {@link nameOf}, in the order of `lastMs`. */
  readonly #misses = new Map<string, Misses>();

  /**
   * Counts a heartbeat for an unknown check.
   *
   * @param nowMs - a time that never goes back.
   * @returns the check and its caller in words, if they have missed often enough, and for long enough.
   */
  missed(sender: Sender, nowMs: number): string | undefined {
    this.#forgetOld(nowMs);
    const name = nameOf(sender);
    const known = this.#misses.get(name);
    // If newer senders pushed out older ones, no instance of a large fleet would be seen twice.
    if (known === undefined && this.#misses.size >= SENDER_COUNT_MAX) return undefined;
    const count = (known?.count ?? 0) + 1;
    const firstMs = known?.firstMs ?? nowMs;
    this.#misses.delete(name);
    this.#misses.set(name, { count, firstMs, lastMs: nowMs });
    return count >= MISS_COUNT && nowMs - firstMs >= MISSING_MS ? name : undefined;
  }

  /** Takes a heartbeat for a known check, which resets its count. */
  found(sender: Sender): void {
    if (this.#misses.size > 0) this.#misses.delete(nameOf(sender));
  }

  #forgetOld(nowMs: number): void {
    for (const [name, { lastMs }] of this.#misses) {
      if (nowMs - lastMs < FORGET_MS) return;
      this.#misses.delete(name);
    }
  }
}

function nameOf({ checkId, caller }: Sender): string {
  return `${quoted(checkId)} from ${quoted(caller)}`;
}

function quoted(text: string): string {
  return JSON.stringify(text.slice(0, TEXT_LENGTH_MAX));
}
