// A region can list many thousands of prefixes and names. Every key of an answer is looked up in them,
// and so is every item of another version of the region, so a lookup must not scan the list.

/** Prefixes, with lookups by binary search. */
export class PrefixSet {
  /** Sorted, and none begins with another. So only a text's predecessor can be its prefix. */
  readonly #shortest: string[] = [];

  constructor(prefixes: readonly string[]) {
    for (const prefix of [...prefixes].sort()) {
      const last = this.#shortest.at(-1);
      if (last === undefined || !prefix.startsWith(last)) this.#shortest.push(prefix);
    }
  }

  /** Whether a text begins with one of the prefixes. */
  covers(text: string): boolean {
    const before = this.#shortest[this.#countUpTo(text) - 1];
    return before !== undefined && text.startsWith(before);
  }

  /** For a text that is not covered: whether one of the prefixes begins with it. */
  continues(text: string): boolean {
    return this.#shortest[this.#countUpTo(text)]?.startsWith(text) === true;
  }

  #countUpTo(text: string): number {
    let [low, high] = [0, this.#shortest.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#shortest[middle] ?? '') <= text) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

/** Names, and patterns whose first `*` stands for any text. */
export class PatternSet {
  readonly #names = new Set<string>();
  /** The reversed texts after the star, by the text before it. */
  readonly #ends: ReadonlyMap<string, PrefixSet>;
  readonly #startLengths: readonly number[];

  constructor(patterns: readonly string[]) {
    const ends = new Map<string, string[]>();
    for (const pattern of patterns) {
      const star = pattern.indexOf('*');
      if (star < 0) {
        this.#names.add(pattern);
        continue;
      }
      const known = ends.get(pattern.slice(0, star)) ?? [];
      known.push(reversed(pattern.slice(star + 1)));
      ends.set(pattern.slice(0, star), known);
    }
    this.#ends = new Map(Array.from(ends, ([start, all]) => [start, new PrefixSet(all)]));
    this.#startLengths = [...new Set(Array.from(ends.keys(), ({ length }) => length))];
  }

  matches(name: string): boolean {
    return (
      this.#names.has(name) ||
      this.#startLengths.some((length) =>
        this.#ends.get(name.slice(0, length))?.covers(reversed(name.slice(length))),
      )
    );
  }
}

function reversed(text: string): string {
  return text.split('').reverse().join('');
}
