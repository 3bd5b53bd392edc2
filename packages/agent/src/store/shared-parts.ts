/** Larger texts and parts seldom repeat, and would push many small ones out. */
const VALUE_BYTES_MAX = 8192;
/** Upper estimates of the memory of a map's entry with its value, and of an item or field in a part. */
const ENTRY_BYTES = 80;
const ITEM_BYTES = 96;

/** Remembers the values that were used last, within a bound of bytes. */
class RecentValues<Key, Value> {
  /** The values that were used lately. */
  newer: Map<Key, Value> = new Map();
  /** The values that are forgotten next, unless they are added again. */
  older: Map<Key, Value> = new Map();
  readonly #halfBytes: number;
  #newerBytes = 0;

  constructor(bytesMax: number) {
    this.#halfBytes = bytesMax / 2;
  }

  add(key: Key, value: Value, bytes: number): void {
    if (this.#newerBytes + bytes > this.#halfBytes) {
      this.older = this.newer;
      this.newer = new Map();
      this.#newerBytes = 0;
    }
    this.newer.set(key, value);
    this.#newerBytes += bytes;
  }
}

/**
 * Lets rows share equal texts and parts, such as names and lists of tags. The result always equals
 * the argument, so the state does not depend on what is remembered. Many rows hold one result, so
 * nobody may change it.
 */
export class SharedParts {
  readonly #texts: RecentValues<string, string>;
  /** Parts by their hash. Of two parts with one hash, the later one is remembered. */
  readonly #parts: RecentValues<number, object>;

  /** @param bytesMax bounds the memory, and so the data of deleted rows that stays in it. */
  constructor(bytesMax: number) {
    this.#texts = new RecentValues(bytesMax / 2);
    this.#parts = new RecentValues(bytesMax / 2);
  }

  text<Text extends string>(own: Text): Text {
    const bytes = ENTRY_BYTES + 2 * own.length;
    if (own === '' || bytes > VALUE_BYTES_MAX) return own;
    const known = this.#texts.newer.get(own);
    if (known !== undefined) return known as Text;
    const shared = this.#texts.older.get(own) ?? own;
    this.#texts.add(shared, shared, bytes);
    return shared as Text;
  }

  /**
   * @param own lists and records of texts, numbers and flags. The order of fields counts, because
   * snapshots keep it.
   */
  part<Part extends object>(own: Part): Part {
    const hash = hashOf(own, 0) >> 2;
    const known = this.#parts.newer.get(hash);
    if (isEqual(own, known)) return known as Part;
    const bytes = ENTRY_BYTES + bytesOf(own);
    if (bytes > VALUE_BYTES_MAX) return own;
    const older = this.#parts.older.get(hash);
    const shared = (isEqual(own, older) ? older : this.#packed(own)) as Part;
    this.#parts.add(hash, shared, bytes);
    return shared;
  }

  /** A copy without spare room, whose texts are shared. */
  #packed(own: unknown): unknown {
    if (typeof own === 'string') return this.text(own);
    if (!isObject(own)) return own;
    if (Array.isArray(own)) return own.map((item) => this.#packed(item));
    const fields = Object.entries(own).map(([name, value]) => [name, this.#packed(value)]);
    return Object.fromEntries(fields);
  }
}

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null;
}

function hashOf(value: unknown, before: number): number {
  let hash = Math.imul(before + 1, 0x01000193);
  if (typeof value === 'string') {
    for (let at = 0; at < value.length; at += 1) {
      hash = Math.imul(hash ^ value.charCodeAt(at), 0x01000193);
    }
  } else if (Array.isArray(value)) {
    for (const item of value) hash = hashOf(item, hash);
  } else if (isObject(value)) {
    for (const name in value) {
      hash = hashOf(value[name], hash ^ (name.length << 8) ^ name.charCodeAt(name.length - 1));
    }
  } else {
    hash = Math.imul(hash ^ Number(value), 0x01000193);
  }
  return hash;
}

/** Unlike `isSame`, this also compares the order of fields. */
function isEqual(left: unknown, right: unknown): boolean {
  if (!isObject(left) || !isObject(right)) return Object.is(left, right);
  if (Array.isArray(left) || Array.isArray(right)) {
    if (!Array.isArray(left) || !Array.isArray(right)) return false;
    return left.length === right.length && left.every((item, at) => isEqual(item, right[at]));
  }
  const names = Object.keys(right);
  let count = 0;
  for (const name in left) {
    if (name !== names[count++] || !isEqual(left[name], right[name])) return false;
  }
  return count === names.length;
}

function bytesOf(value: unknown): number {
  if (typeof value === 'string') return 2 * value.length;
  if (!isObject(value)) return 0;
  let bytes = ITEM_BYTES;
  for (const name in value) bytes += ITEM_BYTES + 2 * name.length + bytesOf(value[name]);
  return bytes;
}
