import { type IncomingMessage, request } from 'node:http';
import { ApiError, type Transport } from '@konsul/client';
import { type Endpoint, nestedOptions, option, streamSocket } from '@konsul/runtime/internal';
import type { SimulatedHost } from '@konsul/simulation';
import { requireArgument } from './federation-options.js';

export interface ApiRequestOptions {
  /** Text and bytes are sent as they are, other values as JSON. */
  readonly body?: unknown;
  /** The secret of a token; empty for none. Default: the federation's management token. */
  readonly token?: string | undefined;
  readonly headers?: Readonly<Record<string, string>> | undefined;
  /** Virtual time until the request fails with code `ETIMEDOUT`. Default 11 minutes. */
  readonly timeoutMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** A whole answer of the HTTP API, with any status. */
export interface ApiAnswer {
  readonly status: number;
  /** By their names in lower case. */
  readonly headers: Readonly<Record<string, string>>;
  readonly bytes: Uint8Array;
  readonly text: string;
  json<Value = unknown>(): Value;
}

/** Longer than the longest blocking query. */
const DEFAULT_TIMEOUT_MS = 660_000;
/** A machine without power does not refuse a connection, so only a timer ends the attempt. */
const CONNECT_TIMEOUT_MS = 5000;

const PATH = option.rule(
  'a string that begins with /',
  (path) => typeof path === 'string' && path.startsWith('/'),
);
const OPTIONS = nestedOptions<ApiRequestOptions>({
  required: {},
  optional: {
    body: option.anything,
    token: option.rule('a string', (token) => typeof token === 'string'),
    headers: option.dictionary,
    timeoutMs: option.number(0, Number.POSITIVE_INFINITY),
    signal: option.methods<AbortSignal>('throwIfAborted'),
  },
});

/** @throws AgentError `INVALID_CONFIG`, for example for a body in the place of the options. */
export function requireRequest(path: string, options: ApiRequestOptions): void {
  requireArgument('path', path, PATH);
  requireArgument('options', options, OPTIONS);
}

/** Sends one request on a connection of its own, with the client of `node:http`. */
export function callHttp(
  caller: SimulatedHost,
  { to, method, path }: { readonly to: Endpoint; readonly method: string; readonly path: string },
  { body, token, headers, timeoutMs = DEFAULT_TIMEOUT_MS, signal }: ApiRequestOptions,
): Promise<ApiAnswer> {
  const { clock, network } = caller;
  const bytes = bytesOf(body);
  return new Promise((resolve, reject) => {
    signal?.throwIfAborted();
    const sending = request({
      ...to,
      method,
      path: path.replace(/[^!-~]+/g, encodeURI),
      headers: {
        ...(token ? { 'x-consul-token': token } : {}),
        ...headers,
        'content-length': bytes.length,
        connection: 'close',
      },
      createConnection: () =>
        streamSocket(network.stream(0).connect(to, { timeoutMs: CONNECT_TIMEOUT_MS })),
    });
    const fail = (error: unknown): void => {
      reject(error);
      sending.destroy();
    };
    const onAbort = (): void => fail(signal?.reason);
    signal?.addEventListener('abort', onAbort);
    const cancel = clock.schedule(clock.nowMs() + timeoutMs, () => {
      const error = new Error(`${method} ${path}: no answer within ${timeoutMs} ms`);
      fail(Object.assign(error, { code: 'ETIMEDOUT' }));
    });
    sending.on('error', fail).on('close', () => {
      cancel();
      signal?.removeEventListener('abort', onAbort);
    });
    sending.on('response', (message) => {
      const chunks: Uint8Array[] = [];
      message.on('data', (chunk: Uint8Array) => chunks.push(chunk)).on('error', fail);
      message.on('end', () => resolve(answerOf(message, Buffer.concat(chunks))));
    });
    sending.end(bytes);
  });
}

function bytesOf(body: unknown): Uint8Array {
  if (body instanceof Uint8Array) return body;
  return Buffer.from(typeof body === 'string' ? body : (JSON.stringify(body) ?? ''));
}

function answerOf({ statusCode = 0, headers }: IncomingMessage, bytes: Buffer): ApiAnswer {
  const text = bytes.toString();
  return {
    status: statusCode,
    headers: Object.fromEntries(Object.entries(headers).map(([name, value]) => [name, `${value}`])),
    bytes,
    text,
    json: <Value>() => JSON.parse(text) as Value,
  };
}

/** Gives a sender of requests the form of the global `fetch`. Bodies are not streamed. */
export function fetchOver(
  send: (method: string, path: string, options: ApiRequestOptions) => Promise<ApiAnswer>,
): typeof fetch {
  // Node loads these classes at their first use, which must not happen inside a simulated event.
  const classes = { Request, Response };
  return async (input, init) => {
    const given = new classes.Request(
      typeof input === 'string' ? new URL(input, 'http://agent') : input,
      init,
    );
    const { pathname, search } = new URL(given.url);
    const { status, headers, bytes } = await send(given.method, pathname + search, {
      body: new Uint8Array(await given.arrayBuffer()),
      token: '',
      headers: Object.fromEntries(given.headers),
      signal: init?.signal ?? given.signal,
    });
    return new classes.Response(bytes.length === 0 ? null : Uint8Array.from(bytes), {
      status,
      headers,
    });
  };
}

/** Gives a sender of requests the form of a client's transport. Bodies are not streamed. */
export function transportOver(
  send: (method: string, path: string, options: ApiRequestOptions) => Promise<ApiAnswer>,
): Transport {
  return async ({ method, target, token, body, headers, timeoutMs, signal, onData }) => {
    const options = { body, token, headers, timeoutMs, signal };
    const answer = await send(method, target, options).catch((cause: Error) => {
      signal?.throwIfAborted();
      throw new ApiError('UNREACHABLE', `the agent does not answer: ${cause.message}`, { cause });
    });
    const isStreamed = answer.status === 200 && onData !== undefined;
    if (isStreamed) onData(answer.bytes);
    return { ...answer, body: isStreamed ? new Uint8Array() : answer.bytes };
  };
}
