import type { Socket } from 'node:net';

/** The size of one TLS record. An idle connection holds a buffer of this size. */
const SMALL_BYTES = 16 * 1024;
/** A connection gets a buffer of this size after a read that filled its buffer. */
const LARGE_BYTES = 256 * 1024;
/**
 * A read that fills less than this share of its buffer is copied out, so that a few waiting bytes
 * do not occupy a whole buffer.
 */
const COPIED_SHARE = 1 / 8;
/** Memory limit for the unused buffers of each size. */
const SPARE_BYTES_MAX = 16 * 1024 * 1024;

const spare = new Map<number, Buffer[]>([
  [SMALL_BYTES, []],
  [LARGE_BYTES, []],
]);

/**
 * Receives the bytes of one read. They stay valid until the listener calls `release`.
 *
 * @returns false to stop reading until the socket is resumed.
 */
export type ReadListener = (bytes: Buffer, release?: () => void) => boolean;

/**
 * Reads a socket into buffers that are used again. Node otherwise allocates 64 KiB for each read, and collecting
 * them costs a proxy about a third of its CPU time. A buffer belongs either to one socket or to one write, never to
 * both, so the bytes of connections cannot mix.
 *
 * Node offers this as the option `onread`, but only for sockets that it dials itself. This function sets the same
 * three fields on any socket. If a release of Node lacks them, it takes ordinary `data` events.
 */
export function readReusing(socket: Socket, onRead: ReadListener): void {
  const fields = onreadFieldsOf(socket);
  if (fields === undefined) {
    socket.on('data', (bytes: Buffer) => onRead(bytes) || socket.pause());
    return;
  }
  // First deliver the bytes that Node has already buffered. Without a size, Node gives only the
  // first chunk.
  if (socket.readableLength > 0) onRead(socket.read(socket.readableLength));
  let buffer = take(SMALL_BYTES);
  const onBytes = (length: number, filled: Buffer): boolean => {
    const bytes = filled.subarray(0, length);
    const isCopied = length < filled.length * COPIED_SHARE;
    // TLS hands over one record at a time, which never needs a large buffer.
    const size = length === filled.length && !('encrypted' in socket) ? LARGE_BYTES : SMALL_BYTES;
    if (!isCopied || size !== filled.length) buffer = take(size);
    if (!isCopied) return onRead(bytes, () => giveBack(filled));
    const copy = Buffer.from(bytes);
    if (buffer !== filled) giveBack(filled);
    return onRead(copy);
  };
  const { handle, current, next, callback } = fields;
  Object.assign(socket, { [current]: buffer, [next]: () => buffer, [callback]: onBytes });
  handle.useUserBuffer(buffer);
  socket.once('close', () => giveBack(buffer));
}

function take(size: number): Buffer {
  return spare.get(size)?.pop() ?? Buffer.allocUnsafeSlow(size);
}

function giveBack(buffer: Buffer): void {
  const buffers = spare.get(buffer.length);
  if (buffers && buffers.length * buffer.length < SPARE_BYTES_MAX) buffers.push(buffer);
}

interface Handle {
  useUserBuffer(buffer: Buffer): void;
}

let symbols: readonly (symbol | undefined)[] | undefined;

/** The parts of a socket that Node sets for `onread`; undefined if one is missing, or the socket has ended. */
export function onreadFieldsOf(
  socket: Socket,
): { handle: Handle; current: symbol; next: symbol; callback: symbol } | undefined {
  symbols ??= ['kBuffer', 'kBufferGen', 'kBufferCb'].map((name) =>
    Object.getOwnPropertySymbols(socket).find(({ description }) => description === name),
  );
  const [current, next, callback] = symbols;
  const { _handle: handle } = socket as { _handle?: Handle | null };
  if (!current || !next || !callback || typeof handle?.useUserBuffer !== 'function')
    return undefined;
  return { handle, current, next, callback };
}
