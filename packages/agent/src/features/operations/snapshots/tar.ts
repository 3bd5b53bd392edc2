import { Buffer } from 'node:buffer';

const BLOCK_BYTES = 512;

/** One file of an archive. */
export interface TarFile {
  readonly name: string;
  readonly bytes: Uint8Array;
}

/** A file whose content comes in parts, to be written into an archive. */
export interface TarFileParts {
  readonly name: string;
  readonly sizeBytes: number;
  readonly parts: Iterable<Uint8Array>;
}

/** Writes files as a tar archive (ustar). */
export function writeTar(files: readonly TarFile[]): Uint8Array {
  const whole = files.map(({ name, bytes }) => ({ name, sizeBytes: bytes.length, parts: [bytes] }));
  return Buffer.concat([...tarParts(whole)]);
}

/**
 * Like {@link writeTar}, for files in parts. The archive ends with exactly two empty blocks: Go's
 * readers refuse anything after them.
 */
export function* tarParts(files: readonly TarFileParts[]): Generator<Uint8Array> {
  for (const { name, sizeBytes, parts } of files) {
    yield headerOf(name, sizeBytes);
    yield* parts;
    yield new Uint8Array(paddingOf(sizeBytes));
  }
  yield new Uint8Array(2 * BLOCK_BYTES);
}

function headerOf(name: string, sizeBytes: number): Uint8Array {
  const header = Buffer.alloc(BLOCK_BYTES);
  const put = (text: string, at: number): number => header.write(text, at, 'latin1');
  put(name, 0);
  put('0000600\0', 100);
  put('0000000\0', 108);
  put('0000000\0', 116);
  put(`${sizeBytes.toString(8).padStart(11, '0')}\0`, 124);
  put('00000000000\0', 136);
  put('        0', 148);
  put('ustar\u000000', 257);
  const sum = header.reduce((total, byte) => total + byte, 0);
  put(`${sum.toString(8).padStart(6, '0')}\0 `, 148);
  return header;
}

/** Reads a tar archive that comes in parts of any size. It keeps none of the files' bytes. */
export class TarReader {
  readonly #open: (name: string) => (bytes: Uint8Array) => void;
  readonly #header: Buffer = Buffer.alloc(BLOCK_BYTES);
  #headerBytes = 0;
  #take: (bytes: Uint8Array) => void = () => undefined;
  /** The bytes of the present file that are still to come, and those that then fill its last block. */
  #contentBytes = 0;
  #paddingBytes = 0;
  #hasEnded = false;

  /** `open` is called at the start of each file, and returns the function that gets its bytes. */
  constructor(open: (name: string) => (bytes: Uint8Array) => void) {
    this.#open = open;
  }

  /** @throws RangeError if the bytes are not a tar archive. */
  push(bytes: Uint8Array): void {
    for (let at = 0; at < bytes.length && !this.#hasEnded;) {
      const wanted = this.#contentBytes || this.#paddingBytes || BLOCK_BYTES - this.#headerBytes;
      const part = bytes.subarray(at, at + wanted);
      at += part.length;
      if (this.#contentBytes > 0) {
        this.#contentBytes -= part.length;
        this.#take(part);
      } else if (this.#paddingBytes > 0) this.#paddingBytes -= part.length;
      else this.#takeHeader(part);
    }
  }

  /** @throws RangeError if the archive is truncated. */
  finish(): void {
    if (!this.#hasEnded) throw new RangeError('the archive is cut off');
  }

  #takeHeader(part: Uint8Array): void {
    const header = this.#header;
    header.set(part, this.#headerBytes);
    this.#headerBytes = (this.#headerBytes + part.length) % BLOCK_BYTES;
    if (this.#headerBytes > 0) return;
    this.#hasEnded = header.every((byte) => byte === 0);
    if (this.#hasEnded) return;
    const size = header.toString('latin1', 124, 136).replace(/[\0 ]+$/, '');
    if (!/^[0-7]+$/.test(size) || !header.toString('latin1', 257, 262).startsWith('ustar')) {
      throw new RangeError('not a tar archive');
    }
    this.#contentBytes = Number.parseInt(size, 8);
    this.#paddingBytes = paddingOf(this.#contentBytes);
    this.#take = this.#open(header.toString('latin1', 0, 100).replace(/\0.*$/, ''));
  }
}

function paddingOf(sizeBytes: number): number {
  return (BLOCK_BYTES - (sizeBytes % BLOCK_BYTES)) % BLOCK_BYTES;
}
