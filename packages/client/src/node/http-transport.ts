import http from 'node:http';
import https from 'node:https';
import { isIP } from 'node:net';
import { checkServerIdentity, createSecureContext, type SecureContext } from 'node:tls';
import { lookUpHost, trustAnchors } from '@konsul/runtime/internal';
import type { HttpRequest, HttpResponse, QueuePlace, Transport } from '../calls/transport.js';
import { ApiError } from '../errors.js';
import { CallQueue } from './call-queue.js';
import {
  type ConnectionOptions,
  type ConnectionSettings,
  connectionSettings,
  type TlsMaterial,
} from './connection-settings.js';
import { type WatchSlots, watchSlotsOf } from './watch-slots.js';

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
/** The silence before the first probe of TCP keep-alive; Node's default for pooled connections. */
const KEEP_ALIVE_MS = 1000;
const ANSWER_BYTES_MAX: number = 256 * 1024 * 1024;
const WATCH_CONNECTION_COUNT_MAX = 100;
/** For the first reads and the polls of watches in the agent's datacenter, which answers quickly. */
const SHORT_READ_COUNT_MAX = 12;
/**
 * The connections of locks and registrations. With those of calls, watches and short reads they are
 * 194, and must stay below the agent's 200. Idle ones count too, since the agent sees no difference.
 */
const QUEUED_COUNTS_MAX = {
  agent: { renewals: 2, others: 4 },
  servers: { renewals: 12, others: 8 },
  primary: { renewals: 16, others: 8 },
} as const;
const BLOCKING = /[?&](index|hash)=/;
const DATACENTER = /[?&]dc=([^&]*)/;
const WAIT = /(?<=[?&]wait=)[^&]*/;

/**
 * Creates the pools of connections to an agent. Only a request's own token is sent.
 *
 * @throws ApiError `INVALID_ARGUMENT` for an address, a file or a key that cannot be used.
 */
export function openPools(options: HttpTransportOptions): HttpTransport {
  const settings = connectionSettings(options);
  const { answerBytesMax = ANSWER_BYTES_MAX, connectionCountMax = CONNECTION_COUNT_MAX } = options;
  const { watchConnectionCountMax = WATCH_CONNECTION_COUNT_MAX } = options;
  const createPool = poolMaker(settings);
  const limited = createPool({ maxSockets: connectionCountMax });
  // Hundreds of watches may begin together, or poll. A datacenter that hangs fills only its own pool.
  const shortReads = new Map<string, http.Agent>();
  const shortReadsOf = (target: string): http.Agent => {
    const datacenter = DATACENTER.exec(target)?.[1] ?? '';
    const maxSockets = datacenter === '' ? SHORT_READ_COUNT_MAX : CONNECTION_COUNT_MAX;
    const pool = shortReads.get(datacenter) ?? createPool({ maxSockets });
    shortReads.set(datacenter, pool);
    return pool;
  };
  // Blocking queries would fill a limited pool, and background calls must not wait for a bulk write.
  const unlimited = createPool({ maxFreeSockets: CONNECTION_COUNT_MAX });
  const slots = (): WatchSlots => watchSlotsOf(JSON.stringify(settings.place));
  // Hundreds of locks renew at the same moment. With pools of their own, no watch takes their connections.
  const queues = new Map<string, { calls: CallQueue; pool: http.Agent }>();
  const sendQueued = ({ to, kind }: QueuePlace, request: HttpRequest): Promise<HttpResponse> => {
    // In one queue, writes that hang would delay renewals, and many renewals would starve new locks.
    const group = kind === 'renewal' ? 'renewals' : 'others';
    const maxSockets = QUEUED_COUNTS_MAX[to][group];
    const name = `${to} ${group}`;
    const queue = queues.get(name) ?? {
      calls: new CallQueue(maxSockets, () => slots().tryTake(watchConnectionCountMax)),
      pool: createPool({ maxSockets }),
    };
    queues.set(name, queue);
    return queue.calls.run(request, (isWithinLimit) =>
      sendBy(isWithinLimit ? queue.pool : unlimited, request),
    );
  };

  const sendBy = (agent: http.Agent, request: HttpRequest): Promise<HttpResponse> => {
    const { method, target, body, token = '' } = request;
    const begin = (): http.ClientRequest =>
      (settings.tls === undefined ? http : https).request({
        ...settings.place,
        agent,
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
    return exchange(begin, request, { settings, answerBytesMax });
  };

  const send: Transport = async (request) => {
    const { target, isBackground } = request;
    if (request.queue !== undefined) return await sendQueued(request.queue, request);
    const isBlocking = BLOCKING.test(target);
    if (request.isWatch !== true)
      return await sendBy(isBackground || isBlocking ? unlimited : limited, request);
    if (!isBlocking) return await sendBy(shortReadsOf(target), request);
    const release = await slots().take(watchConnectionCountMax, request.signal);
    if (release !== undefined) return await sendBy(unlimited, request).finally(release);
    // On a busy machine, the polls of hundreds of locks would take the time that their renewals need.
    await queues.get('servers renewals')?.calls.untilCalm(request.signal);
    return await sendBy(shortReadsOf(target), { ...request, target: target.replace(WAIT, '1ms') });
  };
  const close = (): void => {
    for (const pool of [limited, unlimited, ...shortReads.values()]) pool.destroy();
    for (const { pool } of queues.values()) pool.destroy();
  };
  return { address: settings.address, send, close };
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
      // Only a probe shows that the agent's machine has lost power. With TLS, Node's pool sends none
      // during the first request.
      socket.setKeepAlive(true, KEEP_ALIVE_MS);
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

function poolMaker({ tls }: ConnectionSettings): (limits: http.AgentOptions) => http.Agent {
  const common = { keepAlive: true, timeout: IDLE_MS_MAX, lookup: lookUpHost };
  if (tls === undefined) return (limits) => new http.Agent({ ...common, ...limits });
  let material = tls.material();
  let secureContext = secureContextOf(material);
  const newestContext = (): SecureContext => {
    try {
      const newest = tls.material();
      if (JSON.stringify(newest) !== JSON.stringify(material)) {
        secureContext = secureContextOf(newest);
        material = newest;
      }
    } catch {
      // A certificate and its key are renewed one after the other, and do not match in between.
    }
    return secureContext;
  };
  class RenewingAgent extends https.Agent {
    override createConnection(
      ...[options, ...rest]: Parameters<https.Agent['createConnection']>
    ): ReturnType<https.Agent['createConnection']> {
      const renewed = { ...options, secureContext: newestContext() };
      return super.createConnection(renewed, ...rest);
    }
  }
  // A resumed session would go on with the former certificates.
  const secure = { ...verification(tls), secureContext, maxCachedSessions: 0 };
  return (limits) => new RenewingAgent({ ...common, ...secure, ...limits });
}

function secureContextOf({ ca, cert, key }: TlsMaterial): SecureContext {
  if ((cert === undefined) !== (key === undefined)) {
    const missing = cert === undefined ? 'certificate' : 'key';
    throw new ApiError('INVALID_ARGUMENT', `the client's ${missing} is missing; give both or none`);
  }
  const files = {
    ...(ca === '' ? {} : { ca: trustAnchors(ca) }),
    ...(cert && key ? { cert, key } : {}),
  };
  return checked(() => createSecureContext(files), 'a certificate or key cannot be used');
}

function verification(tls: NonNullable<ConnectionSettings['tls']>): https.AgentOptions {
  const name = tls.serverName?.replace(/^\[|\]$/g, '');
  const options = { rejectUnauthorized: tls.isVerified ?? true };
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
