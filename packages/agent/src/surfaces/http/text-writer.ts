import { once } from 'node:events';
import type { Writable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import { type CancelSignal, toAbortSignal } from '@konsul/runtime/internal';

/**
 * The lowest compression level, because the client waits for the compression. Higher levels save
 * little more.
 */
export const COMPRESSION_LEVEL = 1;

/** Size of the pieces in which a text is compressed and written. */
const CHUNK_BYTES = 65_536;

export interface StallOptions {
  /**
   * If the client accepts no data for this long, the answer is cancelled. This frees the version of
   * the state that the answer is read from.
   */
  readonly stallTimeoutMs: number;
  readonly onStalled: () => void;
}

/** Options for writing a text. */
export interface TextWriteOptions extends StallOptions {
  readonly acceptsGzip: boolean;
  /** Aborted when the client has disconnected. */
  readonly signal: CancelSignal;
}

type Target = Writable & { setTimeout(silenceMs: number, onSilence: () => void): unknown };

export function endIfStalled(target: Target, { stallTimeoutMs, onStalled }: StallOptions): void {
  target.setTimeout(stallTimeoutMs, () => {
    onStalled();
    target.destroy(new Error('the client reads nothing'));
  });
}

/**
 * Writes a text of unknown length. Each piece is only created when the client has accepted the last
 * one, so that a slow client needs little memory.
 *
 * If the text cannot be completed, the connection is cut, so that the client notices. The promise
 * then rejects, unless the client has disconnected itself.
 */
export async function writeText(
  target: Target,
  pieces: AsyncIterable<string>,
  { acceptsGzip, signal, ...stalls }: TextWriteOptions,
): Promise<void> {
  endIfStalled(target, stalls);
  if (!acceptsGzip) {
    await writeAll(target, pieces, signal);
    return;
  }
  const compressor = createGzip({ level: COMPRESSION_LEVEL, chunkSize: CHUNK_BYTES });
  try {
    await Promise.all([pipeline(compressor, target), writeAll(compressor, pieces, signal)]);
  } catch (error) {
    if (!signal.aborted) throw error;
  }
}

async function writeAll(
  target: Writable,
  pieces: AsyncIterable<string>,
  signal: CancelSignal,
): Promise<void> {
  const waiting = { signal: toAbortSignal(signal) };
  let text = '';
  const flush = async (): Promise<void> => {
    const isTaken = target.write(text);
    text = '';
    if (!isTaken) await once(target, 'drain', waiting);
  };
  try {
    for await (const piece of pieces) {
      if (signal.aborted) return;
      text += piece;
      if (text.length >= CHUNK_BYTES) await flush();
    }
    target.end(text);
  } catch (error) {
    // Pass the error: without one, HTTP/2 would end the stream as if the text were complete.
    target.destroy(error as Error);
    if (!signal.aborted) throw error;
  }
}
