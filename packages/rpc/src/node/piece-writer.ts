import type { ByteStream } from '@konsul/runtime';

const PIECE_BYTES_MAX = 64 * 1024;

/**
 * Passes bytes to a stream in pieces, and keeps the rest until the stream has drained.
 *
 * A socket reports no progress before a whole write has been sent, so a large write on a slow link
 * looks like a cut link. With pieces, each `drain` event shows progress.
 */
export class PieceWriter {
  readonly #stream: ByteStream;
  /** The front of the queue, in reverse order, so that taking a message moves no others. */
  #front: Uint8Array[] = [];
  #back: Uint8Array[] = [];
  #queuedBytes = 0;
  #isBlocked = false;
  #isEndDue = false;

  constructor(stream: ByteStream) {
    this.#stream = stream;
  }

  /** True while the stream must drain before it gets the next piece. */
  get isBlocked(): boolean {
    return this.#isBlocked;
  }

  /** Bytes that wait here or in the stream. */
  get bufferedBytes(): number {
    return this.#queuedBytes + this.#stream.bufferedBytes;
  }

  write(bytes: Uint8Array): void {
    this.#back.push(bytes);
    this.#queuedBytes += bytes.length;
    this.#pass();
  }

  /** Ends the stream after the queued bytes. */
  end(): void {
    this.#isEndDue = true;
    this.#pass();
  }

  /** Call this on the stream's `drain` event. */
  onDrain(): void {
    this.#isBlocked = false;
    this.#pass();
  }

  /** Drops the queued bytes. */
  clear(): void {
    this.#front = [];
    this.#back = [];
    this.#queuedBytes = 0;
  }

  #pass(): void {
    while (!this.#isBlocked) {
      const piece = this.#takePiece();
      if (piece === undefined) break;
      this.#queuedBytes -= piece.length;
      this.#isBlocked = !this.#stream.write(piece);
    }
    if (this.#isEndDue && !this.#isBlocked) this.#stream.end();
  }

  #takePiece(): Uint8Array | undefined {
    if (this.#front.length === 0) [this.#front, this.#back] = [this.#back.reverse(), this.#front];
    const bytes = this.#front.pop();
    if (bytes === undefined || bytes.length <= PIECE_BYTES_MAX) return bytes;
    this.#front.push(bytes.subarray(PIECE_BYTES_MAX));
    return bytes.subarray(0, PIECE_BYTES_MAX);
  }
}
