import http, { type ClientRequest, type IncomingMessage } from 'node:http';
import https from 'node:https';
import type { Socket } from 'node:net';
import { Readable } from 'node:stream';
import type { Cancel } from '@konsul/runtime';
import {
  asCurrent,
  type Controller,
  type CurrentHandler,
  type Dispatch,
  fieldsOf,
  flatFields,
  type Handler,
} from './dispatch-handler.js';
import { type NodeProcess, perProcess } from './node-process.js';

/** The defaults of undici. */
const CONNECT_TIMEOUT_MS = 10_000;
const SILENCE_MS_MAX = 300_000;
const POOL = { keepAlive: true, keepAliveMsecs: 60_000, timeout: 4000 };
const METHODS_WITH_BODY = ['POST', 'PUT', 'PATCH', 'QUERY', 'PROPFIND', 'PROPPATCH'];

/** The options of undici's own calls that change what is sent, and that `dispatch` does not know. */
const OTHER_OPTIONS = ['query', 'maxRedirections', 'expectContinue', 'servername', 'reset'];

/** Undici refuses these header fields, and most other values of `connection`. */
const REFUSED_FIELD =
  /^(transfer-encoding|keep-alive|upgrade|expect):|^connection:(?!(close|keep-alive)$)/i;

const agentsOf = perProcess(() => ({ http: new http.Agent(POOL), https: new https.Agent(POOL) }));

/** True for all valid requests of `fetch` and `WebSocket`. */
export function isSupported(wanted: Dispatch): boolean {
  const { method, headers, body } = wanted;
  const isPlain = !body || typeof body === 'string' || ArrayBuffer.isView(body);
  return (
    (isPlain || Symbol.asyncIterator in body) &&
    method !== 'CONNECT' &&
    !(Symbol.iterator in Object(headers)) &&
    !Object.entries(headers ?? {}).some((field) => REFUSED_FIELD.test(field.join(':'))) &&
    !OTHER_OPTIONS.some((name) => Reflect.get(wanted, name))
  );
}

/** Sends a request as undici's default dispatcher does, but through `node:http`, with connections of the node. */
export function dispatch(node: NodeProcess, wanted: Dispatch, handler: Handler): boolean {
  const current = asCurrent(handler) ?? node.refuse('the fetch of this version of Node');
  new Exchange(node, wanted, current).start();
  return true;
}

class Exchange implements Controller {
  aborted = false;
  paused = false;
  reason: Error | undefined;
  rawHeaders: Buffer[] = [];
  readonly #node: NodeProcess;
  readonly #wanted: Dispatch;
  readonly #handler: CurrentHandler;
  #request: ClientRequest | undefined;
  #response: IncomingMessage | undefined;
  #cancelTimeout: Cancel | undefined;
  #hasEnded = false;

  constructor(node: NodeProcess, wanted: Dispatch, handler: CurrentHandler) {
    this.#node = node;
    this.#wanted = wanted;
    this.#handler = handler;
  }

  readonly abort = (reason?: Error): void => {
    this.aborted = true;
    this.reason ??= reason ?? undiciError('RequestAborted', 'ABORTED', 'Request aborted');
    this.#fail(this.reason);
  };

  readonly pause = (): void => {
    this.paused = true;
    this.#response?.pause();
    this.#cancelTimeout?.();
  };

  readonly resume = (): void => {
    this.paused = false;
    this.#response?.resume();
    if (this.#response !== undefined) this.#limit('Body', this.#wanted.bodyTimeout);
  };

  start(): void {
    this.#handler.onRequestStart(this, {});
    if (this.#hasEnded) return;
    try {
      this.#send();
    } catch (error) {
      // Anything but a wrong argument is a fault of the simulator, which must not pass for a network error.
      if (!/^ERR_(INVALID|UNESCAPED|HTTP_INVALID)/.test(Object(error).code))
        this.#node.host.fail(error);
      this.#fail(undiciError('InvalidArgument', 'INVALID_ARG', Object(error).message));
    }
  }

  #send(): void {
    const { origin, path, method, body, headersTimeout } = this.#wanted;
    const url = new URL(origin);
    const name = url.protocol === 'https:' ? 'https' : 'http';
    const options = { path, method, headers: headersOf(url, this.#wanted) as never };
    const request = { http, https }[name].request(url, {
      agent: agentsOf(this.#node)[name],
      ...options,
    });
    this.#request = request;
    this.#limit('Connect', CONNECT_TIMEOUT_MS);
    const onConnected = (): void => this.#limit('Headers', headersTimeout);
    request.on('socket', (socket) => {
      if (request.reusedSocket) onConnected();
      else socket.once(name === 'https' ? 'secureConnect' : 'connect', onConnected);
    });
    request.on('error', (error) => this.#fail(translate(error)));
    request.on('response', (response) => this.#onResponse(response));
    request.on('upgrade', (response, socket, head) => this.#onUpgrade(response, socket, head));
    if (!body || typeof body === 'string' || ArrayBuffer.isView(body))
      request.end(body ?? undefined);
    else Readable.from(withLength(body, this.#wanted)).on('error', this.abort).pipe(request);
  }

  #onResponse(response: IncomingMessage): void {
    const { statusCode = 0, statusMessage = '' } = response;
    this.#response = response;
    response.on('error', (error) => this.#fail(translate(error)));
    response.on('data', (bytes: Buffer) => {
      this.#limit('Body', this.#wanted.bodyTimeout);
      this.#call(() => this.#handler.onResponseData?.(this, bytes));
    });
    response.on('end', () => {
      this.#call(() => this.#handler.onResponseEnd?.(this, fieldsOf(response.trailersDistinct)));
      this.#end();
    });
    this.#limit('Body', this.#wanted.bodyTimeout);
    const headers = this.#readHeaders(response);
    this.#call(() => this.#handler.onResponseStart?.(this, statusCode, headers, statusMessage));
  }

  #onUpgrade(response: IncomingMessage, socket: Socket, head: Buffer): void {
    if (!this.#wanted.upgrade) {
      socket.destroy();
      this.#fail(undiciError('Socket', 'SOCKET', 'bad upgrade'));
      return;
    }
    if (head.length > 0) socket.unshift(head);
    const headers = this.#readHeaders(response);
    socket.setTimeout(0);
    this.#call(() =>
      this.#handler.onRequestUpgrade?.(this, response.statusCode ?? 0, headers, socket),
    );
    this.#end();
  }

  #readHeaders({ rawHeaders, headersDistinct }: IncomingMessage): object {
    this.rawHeaders = rawHeaders.map((string) => Buffer.from(string, 'latin1'));
    return fieldsOf(headersDistinct);
  }

  /** An error of the handler ends its request. */
  #call(callback: () => void): void {
    try {
      if (!this.#hasEnded) callback();
    } catch (error) {
      this.#fail(error as Error);
    }
  }

  #limit(phase: 'Connect' | 'Headers' | 'Body', limitMs: number | null | undefined): void {
    this.#cancelTimeout?.();
    if (this.#hasEnded || limitMs === 0) return;
    const code = `${phase.toUpperCase()}_TIMEOUT`;
    const expire = (): void =>
      this.#fail(undiciError(`${phase}Timeout`, code, `${phase} Timeout Error`));
    this.#cancelTimeout = this.#node.timers.after(
      limitMs ?? SILENCE_MS_MAX,
      this.#node.bind(expire),
    );
  }

  #fail(error: Error): void {
    if (this.#hasEnded) return;
    this.#end();
    this.#request?.destroy();
    this.#handler.onResponseError?.(this, error);
  }

  #end(): void {
    this.#hasEnded = true;
    this.#cancelTimeout?.();
  }
}

/** The names and values of the header fields, in undici's order. */
function headersOf(url: URL, { method, headers, body, upgrade }: Dispatch): string[] {
  const given = new Map(Object.entries(headers ?? {}));
  const take = (wanted: string): unknown => {
    const [name = '', value] = [...given].find(([key]) => key.toLowerCase() === wanted) ?? [];
    given.delete(name);
    return value;
  };
  const isStream = Boolean(body) && Symbol.asyncIterator in Object(body);
  const bodyBytes = isStream || !body ? undefined : Buffer.byteLength(body as string);
  const emptyBytes = !body && METHODS_WITH_BODY.includes(method) ? 0 : undefined;
  const length = take('content-length') ?? bodyBytes ?? emptyBytes;
  const isLast = String(take('connection')).toLowerCase() === 'close' || method === 'HEAD';
  const connection = upgrade ? 'upgrade' : isLast ? 'close' : 'keep-alive';
  return flatFields({
    host: take('host') ?? url.host,
    connection,
    upgrade,
    ...Object.fromEntries(given),
    'content-length': length,
    'transfer-encoding': isStream && length === undefined ? 'chunked' : undefined,
  });
}

/** Passes a body on, and throws if it does not have the length that its header announces. */
async function* withLength(
  body: AsyncIterable<Uint8Array>,
  { headers }: Dispatch,
): AsyncIterable<Uint8Array> {
  const field = Object.entries(headers ?? {}).find(([name]) => /^content-length$/i.test(name));
  let restBytes = Number(field?.[1] ?? Infinity);
  for await (const bytes of body) {
    restBytes -= Buffer.byteLength(bytes);
    if (restBytes < 0) break;
    yield bytes;
  }
  if (restBytes === 0 || restBytes === Infinity) return;
  const message = 'Request body length does not match content-length header';
  throw undiciError('RequestContentLengthMismatch', 'REQ_CONTENT_LENGTH_MISMATCH', message);
}

function translate(error: NodeJS.ErrnoException): Error {
  if (error.code === 'ECONNRESET' && ['socket hang up', 'aborted'].includes(error.message))
    return undiciError('Socket', 'SOCKET', 'other side closed');
  return error.code?.startsWith('HPE_') ? Object.assign(error, { name: 'HTTPParserError' }) : error;
}

/** Undici's `instanceof` looks for the symbols. */
function undiciError(name: string, shortCode: string, message: string): Error {
  const code = `UND_ERR_${shortCode}`;
  const error = Object.assign(new Error(message), { name: `${name}Error`, code });
  for (const key of ['UND_ERR', code])
    Object.defineProperty(error, Symbol.for(`undici.error.${key}`), { value: true });
  return error;
}
