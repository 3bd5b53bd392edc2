import { connect } from 'node:net';
import { connect as connectTls } from 'node:tls';

const CRLF = '\r\n';
const HEAD_END = Buffer.from(CRLF + CRLF);
const CHUNKS_END = Buffer.from(`0${CRLF}${CRLF}`);
const CHUNKED = /^transfer-encoding: *chunked/im;
const EMPTY = Buffer.alloc(0);

/**
 * A persistent HTTP/1.1 connection with one request at a time. It implements only a small part of
 * HTTP, so that it uses little CPU beside the servers under load. After a failure the next request
 * connects again.
 */
export class HttpConnection {
  #host;
  #port;
  #token;
  #secureContext;
  #socket;
  #received = EMPTY;
  #waiter;

  /** `endpoint` has `host` and `port`, and may have a default `token` and a `secureContext` for TLS. */
  constructor(endpoint) {
    this.#host = endpoint.host;
    this.#port = endpoint.port;
    this.#token = endpoint.token;
    this.#secureContext = endpoint.secureContext;
  }

  /** @returns status, head and body. Rejects when the connection breaks. */
  request(method, path, body = EMPTY, token = this.#token) {
    return new Promise((resolve, reject) => {
      this.#waiter = { resolve, reject };
      this.#socket ??= this.#dial();
      const head =
        `${method} ${path} HTTP/1.1${CRLF}Host: ${this.#host}:${this.#port}${CRLF}` +
        (token === undefined ? '' : `X-Consul-Token: ${token}${CRLF}`) +
        `Content-Length: ${body.length}${CRLF}${CRLF}`;
      this.#socket.write(body.length === 0 ? head : Buffer.concat([Buffer.from(head), body]));
    });
  }

  close() {
    this.#socket?.destroy();
  }

  #dial() {
    const to = { host: this.#host, port: this.#port };
    const secureContext = this.#secureContext;
    const socket = secureContext ? connectTls({ ...to, secureContext }) : connect(to);
    socket.setNoDelay(true);
    this.#received = EMPTY;
    socket.on('data', (bytes) => this.#onData(bytes));
    socket.on('error', () => undefined);
    socket.on('close', () => {
      this.#socket = undefined;
      this.#waiter?.reject(new Error('the connection broke'));
    });
    return socket;
  }

  #onData(bytes) {
    this.#received = this.#received.length === 0 ? bytes : Buffer.concat([this.#received, bytes]);
    const headEnd = this.#received.indexOf(HEAD_END);
    if (headEnd < 0) return;
    const head = this.#received.toString('latin1', 0, headEnd);
    const body = bodyOf(head, this.#received.subarray(headEnd + HEAD_END.length));
    if (body === undefined) return;
    const waiter = this.#waiter;
    this.#received = EMPTY;
    this.#waiter = undefined;
    waiter?.resolve({ status: Number(head.slice(9, 12)), head, body });
  }
}

/**
 * Returns the body, or undefined while it is incomplete. A chunked body keeps its chunk headers.
 */
function bodyOf(head, bytes) {
  const length = /^content-length: *(\d+)/im.exec(head)?.[1];
  if (length !== undefined) return bytes.length >= Number(length) ? bytes : undefined;
  if (!CHUNKED.test(head)) return bytes;
  return bytes.subarray(-CHUNKS_END.length).equals(CHUNKS_END) ? bytes : undefined;
}

/** The body of an answer, without chunk headers. */
export function contentOf({ head, body }) {
  if (!CHUNKED.test(head)) return body;
  const chunks = [];
  for (let at = 0; at < body.length;) {
    const from = body.indexOf(CRLF, at) + CRLF.length;
    const to = from + Number.parseInt(body.toString('latin1', at, from), 16);
    chunks.push(body.subarray(from, to));
    at = to + CRLF.length;
  }
  return Buffer.concat(chunks);
}

/**
 * Sends a request that must succeed.
 *
 * @returns the text of the answer.
 */
export async function requestOk(endpoint, method, path, body) {
  const connection = new HttpConnection(endpoint);
  try {
    const bytes = body === undefined ? EMPTY : Buffer.from(body);
    const answer = await connection.request(method, path, bytes);
    if (answer.status !== 200) {
      throw new Error(`${method} ${path}: ${answer.status} ${answer.body}`);
    }
    return String(contentOf(answer));
  } finally {
    connection.close();
  }
}

/** Like `requestOk`, but returns the parsed JSON of the answer. */
export async function requestJson(endpoint, method, path, body) {
  const text = await requestOk(endpoint, method, path, body);
  return text === '' ? undefined : JSON.parse(text);
}
