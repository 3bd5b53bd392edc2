import { binding, statusOf } from './internals.js';

/** A pending write or shutdown of native code. */
export type StreamRequest = object;

/**
 * Node's `JSStream`: a native stream whose far end is JavaScript. Sockets, TLS, HTTP/2 and the HTTP parser
 * run on it as on a real TCP handle.
 */
export interface NativeStream {
  readBuffer(bytes: Uint8Array): void;
  emitEOF(): void;
  finishWrite(request: StreamRequest, status: number): void;
  finishShutdown(request: StreamRequest, status: number): void;
  writeBuffer(request: StreamRequest, bytes: Uint8Array): unknown;
  onread?: () => void;
  /** Only a TLS stream has this function. */
  destroySSL?(): void;
}

/** The far end of a native stream. A number is a status of libuv, and 0 means success. */
export interface StreamEnd {
  isClosing(): boolean;
  setReading(isReading: boolean): void;
  /** Takes all bytes and returns a status, or takes none and returns undefined. */
  tryWrite(bytes: Uint8Array): number | undefined;
  /** After the status 0, the far end must call `finishWrite`, but not before this call has returned. */
  write(request: StreamRequest, bytes: Uint8Array): number;
  shutdown(request: StreamRequest): number;
}

/** Native streams pass the results of their calls to JavaScript in this array. */
interface StreamWrap {
  readonly streamBaseState: Int32Array;
  readonly kReadBytesOrError: number;
  readonly kBytesWritten: number;
  readonly kLastWriteWasAsync: number;
}

const STRING_WRITES = {
  writeUtf8String: 'utf8',
  writeLatin1String: 'latin1',
  writeAsciiString: 'latin1',
  writeUcs2String: 'utf16le',
} as const;

/** The TLS stream that reads from a native stream. */
const layersAbove = new WeakMap<object, NativeStream>();

export function createNativeStream(end: StreamEnd): NativeStream {
  const { JSStream } = binding<{ JSStream: new () => NativeStream }>('js_stream');
  const native = new JSStream();
  const setReading = (isReading: boolean) => (): number => {
    end.setReading(isReading);
    return 0;
  };
  Object.assign(native, {
    isClosing: () => end.isClosing(),
    onreadstart: setReading(true),
    onreadstop: setReading(false),
    onwrite: (request: StreamRequest, parts: Buffer[]) => end.write(request, Buffer.concat(parts)),
    onshutdown: (request: StreamRequest) => end.shutdown(request),
  });
  addSynchronousWrites(native, end);
  return native;
}

/** Every write of a `JSStream` is asynchronous. Programs rely on a kernel that takes small writes at once. */
function addSynchronousWrites(native: NativeStream, end: StreamEnd): void {
  const writeLater = native.writeBuffer.bind(native);
  const write = (request: StreamRequest, bytes: Uint8Array): unknown => {
    const status = end.tryWrite(bytes);
    if (status === undefined) return writeLater(request, bytes);
    const { streamBaseState, kBytesWritten, kLastWriteWasAsync } =
      binding<StreamWrap>('stream_wrap');
    streamBaseState[kBytesWritten] = bytes.length;
    streamBaseState[kLastWriteWasAsync] = 0;
    return status;
  };
  Object.assign(native, {
    // The caller may reuse its buffer when the write has ended.
    writeBuffer: (request: StreamRequest, bytes: Uint8Array) => write(request, Buffer.from(bytes)),
    writev: (request: StreamRequest, chunks: unknown[], isAllBuffers: boolean) =>
      write(request, Buffer.concat(isAllBuffers ? (chunks as Buffer[]) : encodePairs(chunks))),
  });
  for (const [name, encoding] of Object.entries(STRING_WRITES)) {
    Reflect.set(native, name, (request: StreamRequest, string: string) =>
      write(request, Buffer.from(string, encoding)),
    );
  }
}

/** Each chunk in the list is followed by its encoding. */
function encodePairs(list: readonly unknown[]): Uint8Array[] {
  const parts: Uint8Array[] = [];
  for (let at = 0; at < list.length; at += 2) {
    const [chunk, encoding] = [list[at] as string | Uint8Array, list[at + 1] as BufferEncoding];
    parts.push(typeof chunk === 'string' ? Buffer.from(chunk, encoding) : chunk);
  }
  return parts;
}

export function noteLayer(below: object, above: NativeStream): void {
  layersAbove.set(below, above);
}

/** The stream whose socket the program uses: the outermost TLS stream, or else this one. */
export function topLayerOf(native: NativeStream): NativeStream {
  const above = layersAbove.get(native);
  return above === undefined ? native : topLayerOf(above);
}

/** A `JSStream` cannot pass an error upwards, so this calls the socket as native code would. */
export function emitReadError(native: NativeStream, code: string): void {
  const { streamBaseState, kReadBytesOrError } = binding<StreamWrap>('stream_wrap');
  streamBaseState[kReadBytesOrError] = statusOf(code);
  topLayerOf(native).onread?.();
}
