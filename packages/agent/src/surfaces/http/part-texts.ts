/** The memory of a text besides its characters. */
const OVERHEAD_BYTES = 300;

/**
 * The JSON of the parts of shared lists. A text is freed with its part. That cannot be counted, so
 * all texts are dropped whenever `bytesMax` have been written.
 */
export class PartTexts {
  readonly #bytesMax: number;
  #texts = new WeakMap<object, Map<string, string>>();
  #bytes = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  /** @param form - stands for everything besides the part that the text depends on. */
  textOf(part: object, form: string, write: () => string): string {
    const known = this.#texts.get(part)?.get(form);
    if (known !== undefined) return known;
    const text = write();
    const isAscii = Buffer.byteLength(text) === text.length;
    const bytes = OVERHEAD_BYTES + form.length + (isAscii ? 1 : 2) * text.length;
    if (bytes > this.#bytesMax) return text;
    if (this.#bytes + bytes > this.#bytesMax) {
      this.#texts = new WeakMap();
      this.#bytes = 0;
    }
    this.#bytes += bytes;
    this.#texts.set(part, (this.#texts.get(part) ?? new Map<string, string>()).set(form, text));
    return text;
  }
}
