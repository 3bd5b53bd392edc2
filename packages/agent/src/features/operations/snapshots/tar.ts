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
    yield new Uint8Array((BLOCK_BYTES - (sizeBytes % BLOCK_BYTES)) % BLOCK_BYTES);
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

/**
 * Reads the files of a tar archive.
 *
 * @throws RangeError if the bytes are not a tar archive, or are truncated.
 */
export function readTar(bytes: Uint8Array): readonly TarFile[] {
  const archive = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  const files: TarFile[] = [];
  for (let at = 0; at + BLOCK_BYTES <= archive.length;) {
    const header = archive.subarray(at, at + BLOCK_BYTES);
    if (header.every((byte) => byte === 0)) return files;
    const size = header.toString('latin1', 124, 136).replace(/[\0 ]+$/, '');
    if (!/^[0-7]+$/.test(size) || !header.toString('latin1', 257, 262).startsWith('ustar')) {
      throw new RangeError('not a tar archive');
    }
    const sizeBytes = Number.parseInt(size, 8);
    const from = at + BLOCK_BYTES;
    if (from + sizeBytes > archive.length) throw new RangeError('the archive is cut off');
    const name = header.toString('latin1', 0, 100).replace(/\0.*$/, '');
    files.push({ name, bytes: archive.subarray(from, from + sizeBytes) });
    at = from + Math.ceil(sizeBytes / BLOCK_BYTES) * BLOCK_BYTES;
  }
  throw new RangeError('the archive is cut off');
}
