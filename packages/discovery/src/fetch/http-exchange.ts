import { type Agent, request as httpRequest, type IncomingMessage } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { PassThrough, pipeline, Readable, type Transform } from 'node:stream';
import {
  constants,
  createBrotliDecompress,
  createGunzip,
  createInflate,
  createZstdDecompress,
} from 'node:zlib';
import { CALL } from '../http/service-agents.js';
import { isRepeatable, type ServiceCall } from '../node/service-call.js';

/** A request of `fetch`, as it is sent to one URL. */
export interface Outgoing {
  readonly url: URL;
  readonly method: string;
  readonly headers: Headers;
  readonly body: Uint8Array | ReadableStream<Uint8Array> | null;
  readonly signal: AbortSignal;
}

const STATUS_WITHOUT_BODY = new Set([204, 205, 304]);
/** As in browsers, compressed data that ends early is no error. */
const DECODERS = new Map<string, () => Transform>([
  ['gzip', () => createGunzip({ finishFlush: constants.Z_SYNC_FLUSH })],
  ['x-gzip', () => createGunzip({ finishFlush: constants.Z_SYNC_FLUSH })],
  ['deflate', () => createInflate({ finishFlush: constants.Z_SYNC_FLUSH })],
  ['br', () => createBrotliDecompress({ finishFlush: constants.BROTLI_OPERATION_FLUSH })],
  ['zstd', () => createZstdDecompress({ finishFlush: constants.ZSTD_e_flush })],
]);
const ENCODING_COUNT_MAX = 5;

/** Sends a request by node:http. A read goes to another instance if its connection breaks early. */
export function exchange(outgoing: Outgoing, agent: Agent, call: ServiceCall): Promise<Response> {
  const { url, method, body, signal } = outgoing;
  const headers = {
    accept: '*/*',
    ...framingOf(outgoing),
    ...Object.fromEntries(outgoing.headers),
  };
  const send = url.protocol === 'https:' ? httpsRequest : httpRequest;
  return new Promise((resolve, reject) => {
    signal.throwIfAborted();
    const options = { method, headers, agent, [CALL]: call };
    const request = send(url, options);
    // Fails the body with the signal's reason, as `fetch` does.
    let content: PassThrough | undefined;
    const onAbort = (): void => {
      request.destroy(new Error('aborted', { cause: signal.reason }));
      content?.destroy(signal.reason);
    };
    signal.addEventListener('abort', onAbort);
    let error: Error | undefined;
    request.on('error', (given) => (error ??= given));
    // The agent has reported this attempt by now.
    request.on('close', () => {
      signal.removeEventListener('abort', onAbort);
      if (content !== undefined) return;
      const mayRepeat = !signal.aborted && request.socket != null && isRepeatable(method);
      if (mayRepeat && body === null && call.hasNext) resolve(exchange(outgoing, agent, call));
      else reject(error ?? new Error('the connection was closed without an answer'));
    });
    request.on('response', (message) => {
      content = new PassThrough();
      try {
        resolve(responseOf(outgoing, message, content));
      } catch (cause) {
        request.destroy();
        reject(cause);
      }
    });
    if (body === null || body instanceof Uint8Array) request.end(body ?? undefined);
    else {
      const source = Readable.from(body as AsyncIterable<Uint8Array>);
      source.on('error', (cause) => request.destroy(cause)).pipe(request);
      request.on('close', () => source.destroy());
    }
  });
}

/** Node frames a body by itself only for some methods: not for `DELETE`. */
function framingOf({ body, headers }: Outgoing): Record<string, string> {
  if (body === null || headers.has('content-length')) return {};
  return body instanceof Uint8Array
    ? { 'content-length': String(body.length) }
    : { 'transfer-encoding': 'chunked' };
}

function responseOf(
  { method }: Outgoing,
  message: IncomingMessage,
  content: PassThrough,
): Response {
  const { statusCode: status = 0, statusMessage: statusText = '', rawHeaders } = message;
  const headers = new Headers();
  for (let at = 0; at < rawHeaders.length; at += 2) {
    headers.append(String(rawHeaders[at]), String(rawHeaders[at + 1]));
  }
  if (method === 'HEAD' || STATUS_WITHOUT_BODY.has(status)) {
    message.resume();
    return new Response(null, { status, statusText, headers });
  }
  pipeline([message, ...decodersOf(headers), content], () => undefined);
  return new Response(Readable.toWeb(content), { status, statusText, headers });
}

/** A body with an unknown encoding is passed on as it is. */
function decodersOf(headers: Headers): Transform[] {
  const names = (headers.get('content-encoding') ?? '').toLowerCase().split(',').reverse();
  const makers = names.flatMap((name) => DECODERS.get(name.trim()) ?? []);
  if (makers.length > ENCODING_COUNT_MAX) throw new Error('the answer has too many encodings');
  return makers.length === names.length ? makers.map((make) => make()) : [];
}
