import {
  constants,
  createServer,
  type Http2ServerRequest,
  type OutgoingHttpHeaders,
  type ServerHttp2Session,
  type ServerHttp2Stream,
} from 'node:http2';
import type { Server as TlsServer } from 'node:https';
import type { TLSSocket } from 'node:tls';
import type { ResponseTarget } from './response-writer.js';

/** Simultaneous requests on one connection. Clients open a further connection for more. */
const STREAM_COUNT_MAX = 1000;
/** Unread bytes that a client may send, so that a large value needs no round trips. */
const WINDOW_BYTES = 1024 * 1024;
/**
 * Node refuses new requests while a connection has more than this many MB to send. Its default of 10
 * is reached by twenty large values.
 */
const SESSION_MEGABYTES_MAX = 1024;
/** Headers that HTTP/2 forbids. Source: RFC 9113 section 8.2.2. */
const CONNECTION_HEADERS = /^(?:connection|keep-alive|proxy-connection|transfer-encoding|upgrade)$/;

export interface Http2Options {
  readonly headerBytesMax: number;
  /** Time limit for receiving the body of a request. */
  readonly requestTimeoutMs: number;
  /** How long a connection without requests stays open. */
  readonly keepAliveTimeoutMs: number;
  readonly onRequest: (message: Http2ServerRequest, response: ResponseTarget) => void;
  readonly onTimeout: () => void;
}

/**
 * Serves the connections of an HTTPS server that choose HTTP/2 in their handshake. The others stay
 * with that server, because the HTTP/1 fallback of Node's HTTP/2 server lacks its limits.
 */
export class Http2Connections {
  readonly #options: Http2Options;
  readonly #sessions = new Set<ServerHttp2Session>();

  constructor(server: TlsServer, options: Http2Options) {
    this.#options = options;
    const http2 = createServer({
      maxSessionMemory: SESSION_MEGABYTES_MAX,
      settings: {
        maxConcurrentStreams: STREAM_COUNT_MAX,
        maxHeaderListSize: options.headerBytesMax,
        initialWindowSize: WINDOW_BYTES,
      },
    })
      .on('session', (session) => this.#onSession(session))
      .on('request', (message) => this.#onRequest(message));
    const http1 = server.listeners('secureConnection');
    server.removeAllListeners('secureConnection').on('secureConnection', (socket: TLSSocket) => {
      if (socket.alpnProtocol === 'h2') http2.emit('connection', socket);
      else for (const serve of http1) serve.call(server, socket);
    });
  }

  /** Tells all clients to send no further requests. Connections close after their last answer. */
  drain(): void {
    for (const session of this.#sessions) session.close();
  }

  #onSession(session: ServerHttp2Session): void {
    let streamCount = 0;
    this.#sessions.add(session);
    session.once('close', () => this.#sessions.delete(session));
    session.once('connect', () => session.destroyed || session.setLocalWindowSize(WINDOW_BYTES));
    session.on('stream', (stream) => {
      streamCount += 1;
      stream.once('close', () => {
        streamCount -= 1;
      });
    });
    // A silent connection is in use while a blocking query waits on it. Node's server would close
    // it at a timeout, so its listener is replaced.
    session.removeAllListeners('timeout').on('timeout', () => {
      if (streamCount === 0) session.destroy();
      else session.setTimeout(this.#options.keepAliveTimeoutMs);
    });
    session.setTimeout(this.#options.keepAliveTimeoutMs);
  }

  #onRequest(message: Http2ServerRequest): void {
    const { headers, stream } = message;
    headers.host ??= message.authority;
    if (!stream.endAfterHeaders) this.#limitUpload(stream);
    this.#options.onRequest(message, targetOf(stream));
  }

  #limitUpload(stream: ServerHttp2Stream): void {
    const timer = setTimeout(() => {
      if (stream.state.remoteClose === 1) return;
      this.#options.onTimeout();
      stream.close(constants.NGHTTP2_CANCEL);
    }, this.#options.requestTimeoutMs);
    stream.once('close', () => clearTimeout(timer));
  }
}

/** Lets a stream be written like a response of HTTP/1. */
function targetOf(stream: ServerHttp2Stream): ResponseTarget {
  return Object.assign(stream, {
    writeHead(status: number, head: readonly string[]): void {
      if (stream.closed) return;
      const headers: OutgoingHttpHeaders = { ':status': status };
      let isLast = false;
      for (let at = 0; at < head.length; at += 2) {
        const name = (head[at] as string).toLowerCase();
        if (!CONNECTION_HEADERS.test(name)) headers[name] = head[at + 1];
        else isLast ||= name === 'connection' && head[at + 1] === 'close';
      }
      stream.respond(headers);
      if (isLast) stream.session?.close();
    },
    // `respond` sends the headers without waiting for the body.
    flushHeaders: (): void => undefined,
  });
}
