import process from 'node:process';
import { emitReadError, type NativeStream } from './native-stream.js';
import type { NodeProcess } from './node-process.js';

/** Bytes, the end of the stream, or the code of an error. */
type Input = Uint8Array | null | string;

/** The size of libuv's read buffer. */
const READ_BYTES_MAX = 65_536;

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

  /** Nothing is read after the end or an error. */
  add(input: Input): void {
    if (this.#hasEnded) return;
    this.#hasEnded = input === null || typeof input === 'string';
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
      if (input.length > this.#readBytesMax)
        this.#inputs.unshift(input.subarray(this.#readBytesMax));
      this.#native.readBuffer(input.subarray(0, this.#readBytesMax));
    }
  }
}
