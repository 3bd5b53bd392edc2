import { ADVERT_COUNT_MAX } from './advert.js';

/**
 * The datacenters that one neighbour may reach through this one. The first by name get adverts, so
 * all servers of a hub leave out the same ones.
 */
export class AdvertLimit {
  /** Sorted. */
  readonly #names: string[] = [];

  get names(): readonly string[] {
    return this.#names;
  }

  /** The datacenters that have a route, but no room in the adverts. */
  get leftOut(): readonly string[] {
    return this.#names.slice(ADVERT_COUNT_MAX);
  }

  fits(name: string): boolean {
    return name <= (this.#names[ADVERT_COUNT_MAX - 1] ?? name);
  }

  /** Adds or removes a datacenter. @returns the other one that loses or gains its room by that. */
  set(name: string, isReachable: boolean): string | undefined {
    const names = this.#names;
    const at = this.#placeOf(name);
    if (isReachable === (names[at] === name)) return undefined;
    if (isReachable) names.splice(at, 0, name);
    else names.splice(at, 1);
    if (at >= ADVERT_COUNT_MAX) return undefined;
    return names[isReachable ? ADVERT_COUNT_MAX : ADVERT_COUNT_MAX - 1];
  }

  /** The number of names that sort before this one. */
  #placeOf(name: string): number {
    let [low, high] = [0, this.#names.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#names[middle] as string) < name) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
