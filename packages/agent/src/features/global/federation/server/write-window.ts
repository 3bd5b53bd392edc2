import { type Clock, Waiters } from '@konsul/runtime/internal';

/** About a second of a link of 1 Mbit/s. */
const BYTES_MIN = 131_072;
/** The window grows to the bytes that a majority has taken in this time. */
const PERIOD_MS = 1000;

/** A write's place in the window. Call it once a majority holds the write, or nobody waits for that. */
export type Release = (isHeld: boolean) => void;

/**
 * Bounds the bytes of the durable writes that a majority still lacks, as TCP bounds the bytes without an
 * acknowledgement. So a write that is let in becomes durable soon, whatever the speed of the links.
 */
export class WriteWindow {
  readonly #clock: Clock;
  readonly #waiters: Waiters;
  /** In the order of their arrival. */
  readonly #queue = new Set<{ readonly bytes: number; isLetIn: boolean }>();
  #lackedBytes = 0;
  #periodEndMs = Number.NEGATIVE_INFINITY;
  #heldBytes = 0;
  #formerHeldBytes = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#waiters = new Waiters(clock);
  }

  /** Lets a write in at once; undefined if it would have to wait. */
  tryEnter(bytes: number): Release | undefined {
    if (this.#queue.size > 0 || !this.#fits(bytes)) return undefined;
    this.#lackedBytes += bytes;
    return this.#releaseOf(bytes);
  }

  /** Waits for the write's turn; undefined if that has not come in time. */
  async enter(bytes: number, timeoutMs: number): Promise<Release | undefined> {
    const turn = { bytes, isLetIn: false };
    this.#queue.add(turn);
    this.#letIn();
    await this.#waiters.until(() => turn.isLetIn, this.#clock.nowMs() + timeoutMs);
    if (turn.isLetIn) return this.#releaseOf(bytes);
    this.#queue.delete(turn);
    this.#letIn();
    return undefined;
  }

  #releaseOf(bytes: number): Release {
    return (isHeld) => {
      this.#lackedBytes -= bytes;
      this.#endPeriod();
      if (isHeld) this.#heldBytes += bytes;
      this.#letIn();
    };
  }

  #letIn(): void {
    const count = this.#queue.size;
    for (const turn of this.#queue) {
      if (!this.#fits(turn.bytes)) break;
      this.#queue.delete(turn);
      this.#lackedBytes += turn.bytes;
      turn.isLetIn = true;
    }
    if (this.#queue.size < count) this.#waiters.wake();
  }

  /** A write of any size fits into an empty window. */
  #fits(bytes: number): boolean {
    if (this.#lackedBytes === 0) return true;
    this.#endPeriod();
    const sizeBytes = Math.max(BYTES_MIN, this.#heldBytes, this.#formerHeldBytes);
    return this.#lackedBytes + bytes <= sizeBytes;
  }

  #endPeriod(): void {
    const nowMs = this.#clock.nowMs();
    if (nowMs < this.#periodEndMs) return;
    this.#formerHeldBytes = nowMs < this.#periodEndMs + PERIOD_MS ? this.#heldBytes : 0;
    this.#heldBytes = 0;
    this.#periodEndMs = nowMs + PERIOD_MS;
  }
}
