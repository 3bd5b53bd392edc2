import type { ServerResponse } from 'node:http';
import type { StreamSink } from '../../kit/http/api-response.js';
import type { LongResponse, RenderedResponse, WholeResponse } from './rendered-response.js';
import { type TextWriteOptions, writeText } from './text-writer.js';

/** Sends a response whose bytes are complete. */
export function sendWhole(target: ServerResponse, { status, head, body }: WholeResponse): void {
  target.writeHead(status, head);
  target.end(body, 'latin1');
}

/** Sends a long response or a stream. Resolves once all of it was passed to the socket. */
export async function sendInPieces(
  target: ServerResponse,
  response: Exclude<RenderedResponse, WholeResponse>,
  options: TextWriteOptions,
): Promise<void> {
  const { status, head } = response;
  target.statusCode = status;
  for (let at = 0; at < head.length; at += 2) {
    target.setHeader(head[at] as string, head[at + 1] as string);
  }
  if (response.type === 'long') {
    await writeText(target, textOf(response), options);
    return;
  }
  target.flushHeaders();
  await response.produce(sinkOf(target, options.signal));
  target.end();
}

async function* textOf({ start, rest }: LongResponse): AsyncGenerator<string> {
  try {
    yield start;
    yield* rest;
  } finally {
    await rest.return(undefined);
  }
}

function sinkOf(target: ServerResponse, signal: AbortSignal): StreamSink {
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
