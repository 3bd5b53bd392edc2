import type { Writable } from 'node:stream';
import type { CancelSignal } from '@konsul/runtime';
import type { StreamSink } from '../../kit/http/api-response.js';
import type { LongResponse, RenderedResponse, WholeResponse } from './rendered-response.js';
import {
  endIfStalled,
  type StallOptions,
  type TextWriteOptions,
  writeText,
} from './text-writer.js';

/** A longer body may not fit into the buffers of a socket, and then stays in memory until it is read. */
const BUFFERED_BYTES_MAX = 524_288;

/** The part of a response that HTTP/1 and HTTP/2 have in common. */
export interface ResponseTarget extends Writable {
  /** @param head - names and values of the headers, alternating. */
  writeHead(status: number, head: string[]): unknown;
  flushHeaders(): void;
  setTimeout(silenceMs: number, onSilence: () => void): unknown;
}

/** Sends a response whose bytes are complete. */
export function sendWhole(
  target: ResponseTarget,
  { status, head, body }: WholeResponse,
  stalls: StallOptions,
): void {
  if (body.length > BUFFERED_BYTES_MAX) endIfStalled(target, stalls);
  target.writeHead(status, head);
  // HTTP/2 ends a response by itself if it may have no body.
  if (!target.writableEnded) target.end(body, 'latin1');
}

/** Sends a long response or a stream. Resolves once all of it was passed to the socket. */
export async function sendInPieces(
  target: ResponseTarget,
  response: Exclude<RenderedResponse, WholeResponse>,
  options: TextWriteOptions,
): Promise<void> {
  const { status, head } = response;
  if (response.type === 'long') {
    target.writeHead(status, options.acceptsGzip ? [...head, 'Content-Encoding', 'gzip'] : head);
    await writeText(target, textOf(response), options);
    return;
  }
  target.writeHead(status, head);
  target.flushHeaders();
  await response.produce(sinkOf(target, options.signal));
  target.end();
}

async function* textOf({ start, rest }: LongResponse): AsyncGenerator<string> {
  try {
    // Take the pieces out, so that each is freed once it is sent.
    while (start.length > 0) yield start.shift() as string;
    yield* rest;
  } finally {
    await rest.return(undefined);
  }
}

function sinkOf(target: ResponseTarget, signal: CancelSignal): StreamSink {
  return {
    signal,
    write(text) {
      if (target.writableNeedDrain) return false;
      target.write(text);
      return true;
    },
  };
}

/**
 * Whether a client accepts gzip. An entry for gzip wins over one for any coding (`*`).
 *
 * Source: RFC 9110 section 12.5.3.
 */
export function acceptsGzip(acceptEncoding: string): boolean {
  const offers = new Map(
    acceptEncoding.split(',').map((offer) => {
      const [coding = '', ...parameters] = offer
        .split(';')
        .map((part) => part.trim().toLowerCase());
      const isRefused = parameters.some((parameter) => /^q\s*=\s*0(\.0*)?$/.test(parameter));
      return [coding, !isRefused];
    }),
  );
  return offers.get('gzip') ?? offers.get('x-gzip') ?? offers.get('*') ?? false;
}
