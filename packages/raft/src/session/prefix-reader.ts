import { ByteWriter } from '../wire/byte-writer.js';

/** Reads bytes from the beginning of a stream, and then passes the rest on. */
export class PrefixReader {
  readonly #iterator: AsyncIterator<Uint8Array>;
  #left: Uint8Array = new Uint8Array(0);

  constructor(data: AsyncIterable<Uint8Array>) {
    this.#iterator = data[Symbol.asyncIterator]();
  }

  async take(length: number): Promise<Uint8Array> {
    const parts: Uint8Array[] = [];
    let missing = length;
    while (missing > 0) {
      if (this.#left.length === 0 && !(await this.#fill())) {
        throw new Error(`the snapshot ends ${missing} bytes too early`);
      }
      const part = this.#left.subarray(0, missing);
      parts.push(part);
      missing -= part.length;
      this.#left = this.#left.subarray(part.length);
    }
    const whole = new ByteWriter(length);
    for (const part of parts) whole.bytes(part);
    return whole.view();
  }

  async *rest(): AsyncGenerator<Uint8Array> {
    try {
      if (this.#left.length > 0) yield this.#left;
      while (await this.#fill()) yield this.#left;
    } finally {
      await this.#iterator.return?.();
    }
  }

  async #fill(): Promise<boolean> {
    const next = await this.#iterator.next();
    if (next.done === true) return false;
    this.#left = next.value;
    return true;
  }
}
