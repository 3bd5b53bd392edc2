/** Longer texts and parts seldom repeat, and would push many short ones out. */
const LENGTH_MAX = 1024;

/** Remembers the values that were used last, within a bound of bytes. */
class RecentValues<Value> {
  readonly #halfBytes: number;
  #newer: Map<string, Value> = new Map();
  #older: Map<string, Value> = new Map();
  #newerBytes = 0;

  constructor(bytesMax: number) {
    this.#halfBytes = bytesMax / 2;
  }

  /** A value that was used lately. */
  newer(key: string): Value | undefined {
    return this.#newer.get(key);
  }

  /** A value that is forgotten soon, unless it is added again. */
  older(key: string): Value | undefined {
    return this.#older.get(key);
  }

  add(key: string, value: Value, bytes: number): void {
    if (this.#newerBytes + bytes > this.#halfBytes) {
      this.#older = this.#newer;
      this.#newer = new Map();
      this.#newerBytes = 0;
    }
    this.#newer.set(key, value);
    this.#newerBytes += bytes;
  }
}

/**
 * Lets rows share equal texts and parts, such as names and lists of tags. The result always equals
 * the argument, so the state does not depend on what is remembered. Many rows hold one result, so
 * nobody may change it.
 */
export class SharedParts {
  readonly #texts: RecentValues<string>;
  readonly #parts: RecentValues<object>;

  /** @param bytesMax bounds the memory, and so the data of deleted rows that stays in it. */
  constructor(bytesMax: number) {
    this.#texts = new RecentValues(bytesMax / 2);
    this.#parts = new RecentValues(bytesMax / 2);
  }

  text<Text extends string>(own: Text): Text {
    if (own === '' || own.length > LENGTH_MAX) return own;
    const known = this.#texts.newer(own);
    if (known !== undefined) return known as Text;
    const shared = this.#texts.older(own) ?? own;
    this.#texts.add(shared, shared, 80 + 2 * own.length);
    return shared as Text;
  }

  /**
   * @param own plain data, with no number directly in a list. The order of fields counts,
   * because snapshots keep it.
   */
  part<Part extends object>(own: Part): Part {
    const key = JSON.stringify(own);
    // JSON writes all numbers that are not finite as `null`.
    if (key.length > LENGTH_MAX || key.includes(':null')) return own;
    const known = this.#parts.newer(key);
    if (known !== undefined) return known as Part;
    const shared = this.#parts.older(key) ?? this.#packed(own);
    // Short items take the most: three characters of JSON may stand for a list of 40 bytes.
    this.#parts.add(key, shared, 160 + 16 * key.length);
    return shared as Part;
  }

  /** A copy without spare room, whose texts are shared. */
  #packed(own: object): object {
    const pack = (value: unknown): unknown => {
      if (typeof value === 'string') return this.text(value);
      return typeof value === 'object' && value !== null ? this.#packed(value) : value;
    };
    if (Array.isArray(own)) return own.map(pack);
    return Object.fromEntries(Object.entries(own).map(([name, value]) => [name, pack(value)]));
  }
}
