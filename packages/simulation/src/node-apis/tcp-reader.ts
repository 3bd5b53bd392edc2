import process from 'node:process';
import { randomRatio } from '@konsul/runtime';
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
  #splitsReads: boolean;

  constructor(node: NodeProcess, native: NativeStream) {
    this.#node = node;
    this.#native = native;
    this.#splitsReads = node.world.defaults !== '0.8';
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

  /** Nothing is read after the end or an error. */
  add(input: Input): void {
    if (this.#hasEnded) return;
    this.#hasEnded = input === null || typeof input === 'string';
    if (input instanceof Uint8Array && beginsTlsHandshake(input)) this.#splitsReads = false;
    this.#inputs.push(input);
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
    const input = this.#isReading && !this.#isBusy ? this.#inputs.shift() : undefined;
    if (input === undefined) return;
    this.#isBusy = true;
    process.nextTick(() => {
      this.#isBusy = false;
      this.#readLater();
    });
    if (input === null) this.#native.emitEOF();
    else if (typeof input === 'string') emitReadError(this.#native, input);
    else {
      const length = this.#drawLength(Math.min(input.length, this.#readBytesMax));
      if (input.length > length) this.#inputs.unshift(input.subarray(length));
      this.#native.readBuffer(input.subarray(0, length));
    }
  }

  #drawLength(available: number): number {
    if (!this.#splitsReads || available <= PACKET_BYTES) return available;
    const { rng } = this.#node.host;
    if (randomRatio(rng) >= SPLIT_RATIO) return available;
    return PACKET_BYTES + Math.floor(randomRatio(rng) * (available - PACKET_BYTES));
  }
}

/**
 * No draw may depend on the size of a handshake, which differs from run to run. The bytes show one also
 * to a proxy that only passes them on. TLS hands out whole records, so its reader would notice no split.
 */
function beginsTlsHandshake(bytes: Uint8Array): boolean {
  return bytes[0] === 0x16 && bytes[1] === 3;
}
