/** The most handshakes in progress. Their last steps may all fall into one turn of the event loop. */
const PLACE_COUNT = 16;
/** A handshake that takes longer goes on without its place, so that stalled peers block nobody. */
const PLACE_HELD_MS_MAX = 200;
const START_COUNT_PER_TURN = 2;
/** Half of the time for which a caller waits by default. */
const WAIT_MS_MAX = 5_000;
const WAITING_COUNT_MAX = 8_192;
/** Once a dial has waited this long, the newest go first: their callers are surely still there. */
const IN_ORDER_MS_MAX = 1_000;
/** The longest time for which accepting connections goes before handshakes. */
const ACCEPTING_MS_MAX = 25;

/** What to do with waiting dials at the end of a turn of the event loop. */
export interface HandshakeTurn<Dial> {
  readonly started: readonly Dial[];
  readonly refused: readonly Dial[];
}

/**
 * Decides when the TLS handshake of each dial begins. A handshake costs milliseconds of CPU, so
 * thousands at once would block the event loop, and most would end after their callers gave up.
 *
 * A dial waits for one whole turn of the event loop, in which the driver sees whether its caller
 * has closed the connection. Preferred dials go first and need no place.
 *
 * Source: adaptive LIFO, after Ben Maurer, "Fail at Scale", 2015.
 */
export class HandshakeQueue<Dial> {
  /** The dials of this turn, and whether each is preferred. */
  readonly #arrived = new Map<Dial, boolean>();
  readonly #preferred = new Set<Dial>();
  /** The other dials with the start of their wait, the oldest first. */
  readonly #waiting = new Map<Dial, number>();
  /** The keys of `#waiting` in the same order, among dials that no longer wait. */
  #order: Dial[] = [];
  /** The handshakes in progress with the time at which each loses its place, the oldest first. */
  readonly #places = new Map<Dial, number>();
  #hasAccepted = false;
  #startedAtMs = Number.NEGATIVE_INFINITY;

  get waitingCount(): number {
    return this.#arrived.size + this.#preferred.size + this.#waiting.size;
  }

  /** Whether {@link endTurn} has work in the next turn of the event loop. */
  get isTurnWanted(): boolean {
    const hasPlace = this.#places.size < PLACE_COUNT;
    return this.#arrived.size + this.#preferred.size > 0 || (hasPlace && this.#waiting.size > 0);
  }

  /** When a waiting dial gets a place at the latest; undefined if none waits. */
  get deadlineMs(): number | undefined {
    const [freeAtMs] = this.#places.values();
    return this.#waiting.size === 0 ? undefined : freeAtMs;
  }

  /**
   * Notes that the port has accepted a connection in this turn. Node accepts one in each turn, so
   * the turns must be short until the system's queue is empty: nobody can be preferred in there.
   */
  onAccepted(): void {
    this.#hasAccepted = this.waitingCount > 0;
  }

  add(dial: Dial, isPreferred: boolean): void {
    this.#arrived.set(dial, isPreferred);
  }

  /** Forgets a dial whose handshake has ended, or whose caller has left. */
  remove(dial: Dial): void {
    this.#arrived.delete(dial);
    this.#preferred.delete(dial);
    this.#waiting.delete(dial);
    this.#places.delete(dial);
  }

  endTurn(nowMs: number): HandshakeTurn<Dial> {
    for (const [dial, freeAtMs] of this.#places) if (freeAtMs <= nowMs) this.#places.delete(dial);
    const refused = this.#takeOverdue(nowMs);
    const started = this.#takeNext(nowMs);
    for (const [dial, isPreferred] of this.#arrived) {
      if (isPreferred) this.#preferred.add(dial);
      else {
        this.#waiting.set(dial, nowMs);
        this.#order.push(dial);
      }
    }
    this.#arrived.clear();
    this.#hasAccepted = false;
    if (this.#order.length > 2 * this.#waiting.size) this.#order = [...this.#waiting.keys()];
    return { started, refused };
  }

  #takeOverdue(nowMs: number): readonly Dial[] {
    const overdue: Dial[] = [];
    for (const [dial, sinceMs] of this.#waiting) {
      if (nowMs - sinceMs < WAIT_MS_MAX && this.#waiting.size <= WAITING_COUNT_MAX) break;
      this.#waiting.delete(dial);
      overdue.push(dial);
    }
    return overdue;
  }

  #takeNext(nowMs: number): readonly Dial[] {
    const started: Dial[] = [];
    const isAccepting = this.#hasAccepted && nowMs - this.#startedAtMs < ACCEPTING_MS_MAX;
    while (started.length < START_COUNT_PER_TURN) {
      const [preferred] = this.#preferred;
      const mayStart = !isAccepting && this.#places.size < PLACE_COUNT;
      const dial = preferred ?? (mayStart ? this.#nextWaiting(nowMs) : undefined);
      if (dial === undefined) break;
      this.remove(dial);
      this.#places.set(dial, nowMs + PLACE_HELD_MS_MAX);
      this.#startedAtMs = nowMs;
      started.push(dial);
    }
    return started;
  }

  #nextWaiting(nowMs: number): Dial | undefined {
    const [oldest] = this.#waiting;
    if (oldest === undefined || nowMs - oldest[1] < IN_ORDER_MS_MAX) return oldest?.[0];
    for (;;) {
      const newest = this.#order.pop();
      if (newest === undefined || this.#waiting.has(newest)) return newest;
    }
  }
}
