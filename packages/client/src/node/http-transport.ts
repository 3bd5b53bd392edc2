import http from 'node:http';
import https from 'node:https';
import { isIP } from 'node:net';
import { checkServerIdentity, createSecureContext } from 'node:tls';
import { systemClock, trustAnchors } from '@konsul/runtime';
import { linkedController, sleepUntil } from '../calls/timers.js';
import type { HttpRequest, HttpResponse, Transport } from '../calls/transport.js';
import { ApiError } from '../errors.js';
import {
  type ConnectionOptions,
  type ConnectionSettings,
  connectionSettings,
} from './connection-settings.js';

/** Sends requests to one agent over TCP, TLS or a Unix socket. */
export interface HttpTransport {
  /** The agent's address, for messages. */
  readonly address: string;
  readonly send: Transport;
  /** Closes all connections. Requests in flight fail. */
  close(): void;
}

export interface HttpTransportOptions extends ConnectionOptions {
  /** The limit of an answer that is not streamed to `onData`. Default 256 MiB. */
  readonly answerBytesMax?: number | undefined;
  /** Further calls wait for a free connection, unless they block or are in the background. Default 32. */
  readonly connectionCountMax?: number | undefined;
}

/** An agent accepts 200 connections from one address, which several programs may share. */
const CONNECTION_COUNT_MAX = 32;
/** Shorter than the idle time of agents and proxies, so that no request meets their close. */
const IDLE_MS_MAX = 4000;
const ANSWER_BYTES_MAX: number = 256 * 1024 * 1024;
const BLOCKING = /[?&](index|hash)=/;

/**
 * Creates a transport that reuses its connections. Idle ones do not keep the process running.
 *
 * @throws ApiError `INVALID_ARGUMENT` for an address, a file or a key that cannot be used.
 */
export function createHttpTransport(options: HttpTransportOptions = {}): HttpTransport {
  const settings = connectionSettings(options);
  const { answerBytesMax = ANSWER_BYTES_MAX, connectionCountMax = CONNECTION_COUNT_MAX } = options;
  const common = { keepAlive: true, timeout: IDLE_MS_MAX, ...tlsOptions(settings) };
  const { Agent, request: start } = settings.tls === undefined ? http : https;
  const limited = new Agent({ ...common, maxSockets: connectionCountMax });
  // Blocking queries would fill a limited pool, and heartbeats must not queue behind a bulk write.
  const unlimited = new Agent({ ...common, maxFreeSockets: CONNECTION_COUNT_MAX });

  const send: Transport = async (request) => {
    const { method, target, body } = request;
    const given: unknown = request.token ?? (await askForToken(settings, request));
    if (typeof given !== 'string')
      throw new ApiError('INVALID_ARGUMENT', `the token must be a text; it is ${typeof given}`);
    const token = given.trim();
    const begin = (): http.ClientRequest =>
      start({
        ...settings.place,
        agent: request.isBackground || BLOCKING.test(target) ? unlimited : limited,
        method,
        path: settings.pathPrefix + target,
        auth: settings.auth,
        headers: {
          ...request.headers,
          ...(token === '' ? {} : { 'X-Consul-Token': token }),
          // Node sets the length only for methods that usually have a body.
          ...(body === undefined ? {} : { 'Content-Length': Buffer.byteLength(body) }),
        },
      });
    return await exchange(begin, request, { settings, answerBytesMax });
  };
  const close = (): void => {
    limited.destroy();
    unlimited.destroy();
  };
  return { address: settings.address, send, close };
}

/** The caller's function may ask a remote store, so it may fail or hang like the agent. */
async function askForToken(
  { token }: ConnectionSettings,
  { signal, timeoutMs }: HttpRequest,
): Promise<string> {
  if (typeof token === 'string') return token;
  const asking = linkedController(signal);
  const ask = async (): Promise<string> => await token();
  const limit = async (): Promise<never> => {
    await sleepUntil(systemClock, systemClock.nowMs() + (timeoutMs ?? Infinity), asking.signal);
    throw new Error(`no token within ${timeoutMs} ms`);
  };
  try {
    return await Promise.race([ask(), limit()]);
  } catch (cause) {
    signal?.throwIfAborted();
    const words = cause instanceof Error ? cause.message : String(cause);
    throw new ApiError('UNREACHABLE', `the token function has failed: ${words}`, { cause });
  } finally {
    asking.abort(null);
  }
}

function exchange(
  begin: () => http.ClientRequest,
  { body, signal, timeoutMs, isBackground, onData }: HttpRequest,
  { settings, answerBytesMax }: { settings: ConnectionSettings; answerBytesMax: number },
): Promise<HttpResponse> {
  return new Promise((resolve, reject) => {
    signal?.throwIfAborted();
    const outgoing = checked(begin, 'the token or a header cannot be sent');
    const fail = (error: unknown): void => {
      reject(error);
      outgoing.destroy();
    };
    const onAbort = (): void => fail(signal?.reason);
    const onError = (cause: Error): void => fail(unreachable(settings, cause));
    signal?.addEventListener('abort', onAbort);
    outgoing.on('close', () => signal?.removeEventListener('abort', onAbort));
    outgoing.on('error', onError);
    outgoing.on('socket', (socket) => {
      if (isBackground) socket.unref();
      // Unlike the request's own timeout, the socket's also limits the time to connect.
      socket.setTimeout(timeoutMs ?? 0);
    });
    outgoing.on('timeout', () => onError(new Error(`no data for ${timeoutMs} ms`)));
    outgoing.on('response', (incoming) => {
      const { statusCode: status = 0, headers } = incoming;
      const parts: Buffer[] = [];
      let size = 0;
      const gather = (part: Buffer): void => {
        parts.push(part);
        size += part.length;
        if (size <= answerBytesMax) return;
        throw new ApiError('UNEXPECTED_RESPONSE', `the answer is above ${answerBytesMax} bytes`);
      };
      const take = status === 200 ? (onData ?? gather) : gather;
      incoming.on('data', (part: Buffer) => {
        try {
          take(part);
        } catch (error) {
          fail(error);
        }
      });
      incoming.on('error', onError);
      incoming.on('end', () => resolve({ status, headers, body: Buffer.concat(parts) }));
    });
    outgoing.end(body);
  });
}

function tlsOptions({ tls }: ConnectionSettings): https.AgentOptions {
  if (tls === undefined) return {};
  const { ca, cert, key, isVerified = true } = tls;
  if ((cert === undefined) !== (key === undefined)) {
    const missing = cert === undefined ? 'certificate' : 'key';
    throw new ApiError('INVALID_ARGUMENT', `the client's ${missing} is missing; give both or none`);
  }
  const files = {
    ...(ca === '' ? {} : { ca: trustAnchors(ca) }),
    ...(cert && key ? { cert: Buffer.from(cert), key: Buffer.from(key) } : {}),
  };
  const secureContext = checked(
    () => createSecureContext(files),
    'a certificate or key cannot be used',
  );
  const name = tls.serverName?.replace(/^\[|\]$/g, '');
  const options = { secureContext, rejectUnauthorized: isVerified };
  if (name === undefined) return options;
  // RFC 6066 section 3 forbids an address as the name in the hello, so it is only verified.
  return {
    ...options,
    servername: isIP(name) === 0 ? name : '',
    checkServerIdentity: (_host, peer) => checkServerIdentity(name, peer),
  };
}

function checked<Result>(create: () => Result, problem: string): Result {
  try {
    return create();
  } catch (cause) {
    throw new ApiError('INVALID_ARGUMENT', `${problem}: ${wordsOf(cause as Error)}`, { cause });
  }
}

function unreachable({ address, tls }: ConnectionSettings, cause: Error): ApiError {
  const hint = /wrong version number|packet length too long/i.test(cause.message)
    ? '; it does not speak TLS, try http://'
    : tls === undefined && cause.message === 'socket hang up'
      ? '; it has stopped, or expects https://'
      : '';
  const detail = `the agent at ${address} does not answer: ${wordsOf(cause)}${hint}`;
  return new ApiError('UNREACHABLE', detail, { cause });
}

/** OpenSSL's `reason` lacks the source position. The error for a host with several addresses has only a code. */
function wordsOf(cause: Error): string {
  const { code, reason } = cause as NodeJS.ErrnoException & { readonly reason?: string };
  return reason ?? (cause.message || code || 'failed');
}
