import { crc32 } from 'node:zlib';
import { ByteReader } from './byte-reader.js';
import type { ByteWriter } from './byte-writer.js';

/** Bytes before every body: its length (4) and its checksum (4). */
export const frameHeaderBytes = 8;

/**
 * Appends one frame; `writeBody` writes its body.
 *
 * @returns the size of the frame.
 */
export function writeFrame(writer: ByteWriter, writeBody: () => void): number {
  const start = writer.length;
  writer.zeros(frameHeaderBytes);
  writeBody();
  const bodyStart = start + frameHeaderBytes;
  writer.patchU32(start, writer.length - bodyStart);
  writer.patchU32(start + 4, crc32(writer.view(bodyStart)));
  return writer.length - start;
}

/** Why the rest of a stream cannot be read. */
export type FrameFault = 'frame-too-large' | 'frame-checksum';

/**
 * Receives the body of a frame. `isOwned` is true when the body may be kept as it is: it has a
 * buffer of its own, or fills at least half of the chunk it came in. Otherwise copy it before
 * keeping it.
 */
export type FrameHandler = (body: Uint8Array, isOwned: boolean) => void;

/**
 * Cuts a stream of chunks into frames. A frame that lies within one chunk is passed on as a view of
 * it. Other frames are assembled in a buffer that grows as bytes arrive, so that a peer cannot
 * reserve memory by announcing a length.
 */
export class FrameDecoder {
  #frameBytesMax: number;
  readonly #onFrame: FrameHandler;
  #pending: Uint8Array = new Uint8Array(0);
  #pendingBytes = 0;

  constructor(frameBytesMax: number, onFrame: FrameHandler) {
    this.#frameBytesMax = frameBytesMax;
    this.#onFrame = onFrame;
  }

  /** Sets the maximum frame size, starting with the next frame. */
  limitTo(frameBytesMax: number): void {
    this.#frameBytesMax = frameBytesMax;
  }

  /**
   * Reads a chunk, and passes each completed frame to the handler.
   * @returns undefined, or a fault after which the rest of the stream cannot be read.
   */
  push(received: Uint8Array): FrameFault | undefined {
    // Wrap the bytes in a plain Uint8Array: views of a Node Buffer inherit its `slice`, which does
    // not copy.
    const chunk = new Uint8Array(received.buffer, received.byteOffset, received.length);
    let position = 0;
    while (position < chunk.length) {
      if (this.#pendingBytes > 0) {
        const taken = this.#complete(chunk.subarray(position));
        if (typeof taken === 'string') return taken;
        position += taken;
        continue;
      }
      const left = chunk.subarray(position);
      const length = bodyLength(left);
      if (length !== undefined && length > this.#frameBytesMax) return 'frame-too-large';
      if (length === undefined || left.length < frameHeaderBytes + length) {
        this.#append(left);
        return undefined;
      }
      const frame = left.subarray(0, frameHeaderBytes + length);
      const isMost = frame.length * 2 >= chunk.buffer.byteLength;
      if (!this.#emit(frame, isMost)) return 'frame-checksum';
      position += frame.length;
    }
    return undefined;
  }

  /**
   * Adds bytes from the chunk to the partly received frame, and passes the frame on once it is
   * complete.
   *
   * @returns the number of bytes consumed, or the fault if the frame is invalid.
   */
  #complete(chunk: Uint8Array): number | FrameFault {
    if (this.#pendingBytes < frameHeaderBytes) {
      const header = chunk.subarray(0, frameHeaderBytes - this.#pendingBytes);
      this.#append(header);
      return header.length;
    }
    const length = bodyLength(this.#pending) ?? 0;
    if (length > this.#frameBytesMax) return 'frame-too-large';
    const frameBytes = frameHeaderBytes + length;
    const part = chunk.subarray(0, frameBytes - this.#pendingBytes);
    this.#append(part, frameBytes);
    if (this.#pendingBytes < frameBytes) return part.length;
    const frame = this.#pending.subarray(0, frameBytes);
    this.#pending = new Uint8Array(0);
    this.#pendingBytes = 0;
    return this.#emit(frame, true) ? part.length : 'frame-checksum';
  }

  #append(part: Uint8Array, wantedBytes = 0): void {
    const needed = this.#pendingBytes + part.length;
    if (needed > this.#pending.length) {
      const doubled = Math.min(needed * 2, Math.max(wantedBytes, needed));
      const grown = new Uint8Array(doubled);
      grown.set(this.#pending.subarray(0, this.#pendingBytes));
      this.#pending = grown;
    }
    this.#pending.set(part, this.#pendingBytes);
    this.#pendingBytes = needed;
  }

  #emit(frame: Uint8Array, isOwned: boolean): boolean {
    const body = frame.subarray(frameHeaderBytes);
    if (new ByteReader(frame, 4).u32() !== crc32(body)) return false;
    this.#onFrame(body, isOwned);
    return true;
  }
}

function bodyLength(bytes: Uint8Array): number | undefined {
  return bytes.length < 4 ? undefined : new ByteReader(bytes).u32();
}
