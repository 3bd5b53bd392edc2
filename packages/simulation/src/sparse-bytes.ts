import { Buffer } from 'node:buffer';

const PAGE_BYTES = 16 * 1024;
const ZEROS = new Uint8Array(1024 * 1024);

/** Pages that several files may have. They are copied before a change. */
const sharedPages = new WeakSet<Uint8Array>();

function isZeros(bytes: Uint8Array): boolean {
  return (
    bytes.buffer === ZEROS.buffer || Buffer.compare(bytes, ZEROS.subarray(0, bytes.length)) === 0
  );
}

/** Long runs of zeros share their memory, since copies of them cause full garbage collections. */
export function readOnlyCopy(bytes: Uint8Array): Uint8Array {
  const isShared = bytes.length >= PAGE_BYTES && isZeros(bytes);
  return isShared ? ZEROS.subarray(0, bytes.length) : new Uint8Array(bytes);
}

/** A part of a range that lies in one page. */
interface Span {
  readonly page: number;
  /** Where it begins in the page, and where in the range. */
  readonly inPage: number;
  readonly inRange: number;
  readonly length: number;
}

/**
 * The bytes of a file. Pages that hold only zeros take no memory, because each simulated server
 * fills many megabytes of its log with zeros in advance.
 */
export class SparseBytes {
  /** The bytes of a page beyond the file's end are zeros. A page can be shorter than `PAGE_BYTES`, and then ends in zeros. */
  readonly #pages = new Map<number, Uint8Array>();
  #sizeBytes = 0;

  get sizeBytes(): number {
    return this.#sizeBytes;
  }

  get keptBytes(): number {
    return [...this.#pages.values()].reduce((sum, page) => sum + page.length, 0);
  }

  /** The result is shorter than `lengthBytes` only at the end of the file. */
  read(position: number, lengthBytes: number): Uint8Array {
    const bytes = new Uint8Array(Math.max(0, Math.min(lengthBytes, this.#sizeBytes - position)));
    for (const { page, inPage, inRange, length } of spansOf(position, bytes.length)) {
      const stored = this.#pages.get(page);
      if (stored !== undefined) bytes.set(stored.subarray(inPage, inPage + length), inRange);
    }
    return bytes;
  }

  write(position: number, bytes: Uint8Array): void {
    this.#sizeBytes = Math.max(this.#sizeBytes, position + bytes.length);
    for (const { page, inPage, inRange, length } of spansOf(position, bytes.length)) {
      const part = bytes.subarray(inRange, inRange + length);
      if (this.#pages.has(page) || !isZeros(part))
        this.#writablePage(page, inPage + length).set(part, inPage);
    }
  }

  truncate(sizeBytes: number): void {
    this.#sizeBytes = sizeBytes;
    for (const [page, stored] of this.#pages) {
      const keptBytes = sizeBytes - page * PAGE_BYTES;
      if (keptBytes <= 0) this.#pages.delete(page);
      else if (keptBytes < stored.length) this.#writablePage(page, 0).fill(0, keptBytes);
    }
  }

  equals(other: SparseBytes): boolean {
    const isSame = (page: number): boolean => {
      const position = page * PAGE_BYTES;
      return (
        Buffer.compare(this.read(position, PAGE_BYTES), other.read(position, PAGE_BYTES)) === 0
      );
    };
    const pages = new Set([...this.#pages.keys(), ...other.#pages.keys()]);
    return this.#sizeBytes === other.#sizeBytes && [...pages].every(isSame);
  }

  copy(): SparseBytes {
    const copy = new SparseBytes();
    copy.#sizeBytes = this.#sizeBytes;
    for (const [page, stored] of this.#pages) {
      sharedPages.add(stored);
      copy.#pages.set(page, stored);
    }
    return copy;
  }

  #writablePage(page: number, lengthBytes: number): Uint8Array {
    const stored = this.#pages.get(page) ?? ZEROS.subarray(0, 0);
    const fits = lengthBytes <= stored.length;
    if (fits && !sharedPages.has(stored)) return stored;
    const grownBytes = Math.min(PAGE_BYTES, Math.max(lengthBytes, 2 * stored.length));
    const own = new Uint8Array(fits ? stored.length : grownBytes);
    own.set(stored);
    this.#pages.set(page, own);
    return own;
  }
}

function* spansOf(position: number, lengthBytes: number): Generator<Span> {
  for (let inRange = 0; inRange < lengthBytes;) {
    const inPage = (position + inRange) % PAGE_BYTES;
    const length = Math.min(PAGE_BYTES - inPage, lengthBytes - inRange);
    yield { page: Math.floor((position + inRange) / PAGE_BYTES), inPage, inRange, length };
    inRange += length;
  }
}
