/** Reads fields of a JSON answer whose form is not certain. Missing parts are empty. */
export class JsonView {
  readonly #value: unknown;

  constructor(value: unknown) {
    this.#value = value;
  }

  /** A field; empty when it is missing. */
  field(name: string): JsonView {
    const value = this.#value;
    const isObject = typeof value === 'object' && value !== null && Object.hasOwn(value, name);
    return new JsonView(isObject ? (value as Record<string, unknown>)[name] : undefined);
  }

  /** The elements of a list; none for any other value. */
  items(): JsonView[] {
    return Array.isArray(this.#value) ? this.#value.map((item) => new JsonView(item)) : [];
  }

  /** The value itself. */
  raw(): unknown {
    return this.#value;
  }

  /** The fields of an object; none for any other value. */
  fields(): Readonly<Record<string, unknown>> {
    return Object.fromEntries(this.entries().map(([name, entry]) => [name, entry.#value]));
  }

  /** Fields of an object, sorted by name; none for any other value. */
  entries(): [string, JsonView][] {
    const value = this.#value;
    if (typeof value !== 'object' || value === null || Array.isArray(value)) return [];
    return Object.entries(value)
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([name, entry]) => [name, new JsonView(entry)]);
  }

  /** A string, or a number or boolean as text; empty for any other value. */
  text(): string {
    const value = this.#value;
    if (typeof value === 'string') return value;
    return typeof value === 'number' || typeof value === 'boolean' ? String(value) : '';
  }

  /** A number; undefined for any other value. */
  number(): number | undefined {
    return typeof this.#value === 'number' ? this.#value : undefined;
  }

  isTrue(): boolean {
    return this.#value === true;
  }

  isPresent(): boolean {
    return this.#value !== undefined && this.#value !== null;
  }
}
