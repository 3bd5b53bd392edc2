/** One departure proves little: the application may just have been stopped. */
const DEPARTURE_COUNT = 3;
/** Departures count for this long, so a caller that has become more patient is soon noticed. */
const MEMORY_MS = 30_000;

interface Departure {
  readonly who: unknown;
  readonly afterMs: number;
  readonly atMs: number;
}

/** Learns how long callers wait before they give up, since HTTP and DNS do not tell their timeouts. */
export class Patience {
  #departures: readonly Departure[] = [];

  /** Several departures of the same `who` count as one. */
  note(departure: Departure): void {
    const others = this.#departures.filter(({ who }) => who !== departure.who);
    this.#departures = [...others, departure].slice(-DEPARTURE_COUNT);
  }

  /** The longest of the last waits that ended in a departure; undefined if there were too few. */
  limitMs(nowMs: number): number | undefined {
    const oldest = this.#departures.at(-DEPARTURE_COUNT);
    if (oldest === undefined || nowMs - oldest.atMs > MEMORY_MS) return undefined;
    return Math.max(...this.#departures.map(({ afterMs }) => afterMs));
  }
}
