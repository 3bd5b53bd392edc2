import process from 'node:process';
import { randomRatio } from '@konsul/runtime/core';
import { type Rng, randomBelow } from '@konsul/runtime/internal';
import { writesOf } from '../stream-sender.js';
import { emitReadError, type NativeStream } from './native-stream.js';
import type { NodeProcess } from './node-process.js';

/** Bytes, the end of the stream, or the code of an error. */
type Input = Uint8Array | null | string;

/** The size of libuv's read buffer. */
const READ_BYTES_MAX = 65_536;
/** The bytes of one packet arrive together. */
const PACKET_BYTES = 1460;
const SPLIT_RATIO = 0.5;

/** The receive buffer of a connection. Each read is an event of its own, so promise callbacks run between two. */
export class TcpReader {
  readonly #node: NodeProcess;
  readonly #native: NativeStream;
  readonly #readInContext: () => void;
  #inputs: Input[] = [];
  #readBytesMax = READ_BYTES_MAX;
  #isReading = false;
  #isBusy = false;
  #hasEnded = false;
  #variesReads = true;
  /** The number of segments that have arrived since the last read. */
  #newSegmentCount = 0;

  constructor(node: NodeProcess, native: NativeStream) {
    this.#node = node;
    this.#native = native;
    this.#readInContext = node.bind(() => this.#read());
    const useUserBuffer = Reflect.get(native, 'useUserBuffer') as (buffer: Uint8Array) => void;
    // The option `onread` can stop the reading after each buffer.
    Reflect.set(native, 'useUserBuffer', (buffer: Uint8Array) => {
      this.#readBytesMax = Math.max(1, buffer.length);
      useUserBuffer.call(native, buffer);
    });
  }

  get hasUnreadBytes(): boolean {
    return this.#inputs.some((input) => input instanceof Uint8Array);
  }

  get isReading(): boolean {
    return this.#isReading;
  }

  /** Whether a read waits for input. */
  get isWaiting(): boolean {
    return this.#isReading && !this.#hasEnded;
  }

  setReading(isReading: boolean): void {
    this.#isReading = isReading;
    this.#readLater();
  }

  /**
   * Nothing is read after the end or an error.
   *
   * @param hasMore - whether further bytes have arrived, and are added next.
   */
  add(input: Input, hasMore = false): void {
    if (this.#hasEnded) return;
    this.#hasEnded = input === null || typeof input === 'string';
    if (input instanceof Uint8Array && beginsTlsHandshake(input)) this.#variesReads = false;
    if (input instanceof Uint8Array && this.#variesReads) {
      for (const write of writesOf(input)) this.#inputs.push(write);
      this.#newSegmentCount += 1;
      if (hasMore) return;
    } else this.#inputs.push(input);
    this.#readInContext();
  }

  close(): void {
    this.#hasEnded = true;
    this.#inputs = [];
  }

  #readLater(): void {
    if (this.#isReading && this.#inputs.length > 0)
      this.#node.host.clock.defer(this.#readInContext);
  }

  #read(): void {
    const input = this.#isReading && !this.#isBusy ? this.#inputs[0] : undefined;
    if (input === undefined) return;
    this.#isBusy = true;
    process.nextTick(() => {
      this.#isBusy = false;
      this.#readLater();
    });
    if (input instanceof Uint8Array) {
      const length = this.#variesReads ? this.#drawLength() : input.length;
      this.#native.readBuffer(this.#take(Math.min(length, this.#readBytesMax)));
      return;
    }
    this.#inputs.shift();
    if (input === null) this.#native.emitEOF();
    else emitReadError(this.#native, input);
  }

  /** Chooses the length of the next read, and traces it unless the trace shows it as a delivery. */
  #drawLength(): number {
    const { host } = this.#node;
    const writeEnds: number[] = [];
    let available = 0;
    for (const input of this.#inputs) {
      if (!(input instanceof Uint8Array) || available === this.#readBytesMax) break;
      if (available > 0) writeEnds.push(available);
      available = Math.min(available + input.length, this.#readBytesMax);
    }
    const length = drawSplit(host.rng, available, writeEnds);
    if (length < available) host.trace(`reads ${length} of ${available} B, and the rest later`);
    else if (this.#newSegmentCount > 1) host.trace(`reads ${length} B of several segments at once`);
    this.#newSegmentCount = 0;
    return length;
  }

  #take(length: number): Uint8Array {
    const parts: Uint8Array[] = [];
    let missing = length;
    while (missing > 0) {
      const input = this.#inputs[parts.length] as Uint8Array;
      parts.push(input);
      missing -= input.length;
    }
    const last = parts.at(-1) as Uint8Array;
    this.#inputs.splice(0, parts.length, ...(missing < 0 ? [last.subarray(missing)] : []));
    return parts.length === 1 ? last.subarray(0, length) : Buffer.concat(parts, length);
  }
}

/** A real read ends with a packet. Each write can begin one, and a write that fits into one stays whole. */
function drawSplit(rng: Rng, available: number, writeEnds: readonly number[]): number {
  const isLong = available > PACKET_BYTES;
  if ((!isLong && writeEnds.length === 0) || randomRatio(rng) >= SPLIT_RATIO) return available;
  if (writeEnds.length > 0 && (!isLong || randomRatio(rng) < 0.5))
    return writeEnds[randomBelow(rng, writeEnds.length)] as number;
  return PACKET_BYTES + Math.floor(randomRatio(rng) * (available - PACKET_BYTES));
}

/**
 * No draw may depend on the size of a handshake, which differs from run to run. The bytes show one also
 * to a proxy that only passes them on. TLS hands out whole records, so its reader would notice no split.
 */
function beginsTlsHandshake(bytes: Uint8Array): boolean {
  return bytes[0] === 0x16 && bytes[1] === 3;
}
