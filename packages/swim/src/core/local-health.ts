/**
 * Our own health score: Lifeguard's local health multiplier minus 1. 0 is healthy; every sign that
 * this member is slow to receive or answer raises it. With a higher score we probe more slowly,
 * since a peer's silence may be our own fault.
 *
 * Source: Lifeguard IV-A.
 */
export class LocalHealth {
  readonly #scoreMax: number;
  #score = 0;

  /** @param multiplierMax - largest factor, 1 or more. The score stays below it. */
  constructor(multiplierMax: number) {
    this.#scoreMax = multiplierMax - 1;
  }

  get score(): number {
    return this.#score;
  }

  /** The factor on the probe interval. */
  get multiplier(): number {
    return this.#score + 1;
  }

  /** Adds `delta` to the score, within its bounds. @returns whether the score changed. */
  apply(delta: number): boolean {
    const score = Math.min(this.#scoreMax, Math.max(0, this.#score + delta));
    if (score === this.#score) return false;
    this.#score = score;
    return true;
  }
}
