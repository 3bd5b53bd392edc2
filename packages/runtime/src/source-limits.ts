/** Limits the connections of each address, so that one source cannot take all of them. */
export class SourceLimits {
  readonly #countMax: () => number;
  readonly #counts = new Map<string, number>();

  /**
   * @param countMax - the maximum number of connections from one source, or a function that returns
   * it. The function is called for each new connection.
   */
  constructor(countMax: number | (() => number)) {
    this.#countMax = typeof countMax === 'number' ? () => countMax : countMax;
  }

  /** Counts a new connection. @returns false if the source already has the maximum number. */
  take(address: string): boolean {
    const count = this.#counts.get(address) ?? 0;
    if (count >= this.#countMax()) return false;
    this.#counts.set(address, count + 1);
    return true;
  }

  /** Counts a closed connection. */
  release(address: string): void {
    const count = this.#counts.get(address) ?? 0;
    if (count <= 1) this.#counts.delete(address);
    else this.#counts.set(address, count - 1);
  }
}

/**
 * Turns `::ffff:1.2.3.4`, as a dual-stack socket reports an IPv4 peer, into `1.2.3.4`. Other
 * addresses are returned unchanged.
 */
export function plainAddress(address: string): string {
  return address.replace(/^::ffff:(?=\d+\.)/i, '');
}
