import { createHash } from 'node:crypto';
import type http from 'node:http';
import net from 'node:net';
import { text } from 'node:stream/consumers';
import { brotliCompressSync, gzipSync } from 'node:zlib';
import { CLOSED_PORT, HOST, outcomeOf, overHttp, type Programs, serving } from './support.js';

const mirror: http.RequestListener = async (request, response) => {
  const { method, url, rawHeaders } = request;
  const headers = rawHeaders.map((one) => one.replace(/^127\.0\.0\.1:\d+$/, 'the host'));
  response.end(JSON.stringify({ method, url, headers, body: await text(request) }));
};

const sent = (init?: RequestInit) => (): Promise<unknown> =>
  overHttp(mirror, async (url) => (await fetch(`${url}/path?a=1#b`, init)).json());

/** The body or the error that `fetch` gets from this server. */
const outcome = (answer: http.RequestListener, init?: () => RequestInit) => (): Promise<unknown> =>
  overHttp(answer, (url) => outcomeOf(async () => (await fetch(url, init?.())).text()));

const redirecting: http.RequestListener = (request, response) =>
  request.url === '/'
    ? response.writeHead(307, { location: '/new' }).end()
    : request.pipe(response);

const refusing = {
  dispatch: (): never => {
    throw Object.assign(new Error('mine'), { code: 'MINE' });
  },
};

/** Accepts a WebSocket, and sends it the message `hi`. */
function acceptWebSocket({ headers }: http.IncomingMessage, socket: net.Socket): void {
  const key = `${headers['sec-websocket-key']}258EAFA5-E914-47DA-95CA-C5AB0DC85B11`;
  const accept = `Sec-WebSocket-Accept: ${createHash('sha1').update(key).digest('base64')}`;
  socket.write(
    `HTTP/1.1 101 Yes\r\nConnection: upgrade\r\nUpgrade: websocket\r\n${accept}\r\n\r\n`,
  );
  socket.write(Buffer.from('81026869', 'hex'));
}

export const fetchPrograms: Programs = {
  'the request of a GET': sent({ headers: { 'X-One': '1' } }),
  'the request of a POST': sent({ method: 'POST', body: 'é' }),
  'the request of a POST without a body': sent({ method: 'POST' }),
  'the request of a DELETE with a body': sent({ method: 'DELETE', body: 'x' }),
  'a stream as the body': () =>
    sent({ method: 'PUT', body: new Blob(['a', 'b']).stream(), duplex: 'half' })(),
  'a form as the body': () =>
    overHttp(redirecting, async (url) => {
      const body = new URLSearchParams({ a: 'b c' });
      return (await fetch(`${url}/new`, { method: 'POST', body })).text();
    }),
  'the status and the headers of a response': () =>
    overHttp(
      (_, response) => response.writeHead(418, 'Tea', { 'set-cookie': ['a', 'b'], x: 'é' }).end(),
      async (url) => {
        const { status, statusText, headers } = await fetch(url);
        return [status, statusText, headers.getSetCookie(), headers.get('x'), [...headers.keys()]];
      },
    ),
  'a HEAD request': outcome(mirror, () => ({ method: 'HEAD' })),
  'a redirect keeps the body': outcome(redirecting, () => ({ method: 'PUT', body: 'kept' })),
  'a forbidden redirect': outcome(redirecting, () => ({ redirect: 'error' })),
  'a response in gzip': outcome((_, response) =>
    response.setHeader('content-encoding', 'gzip').end(gzipSync('x'.repeat(50_000))),
  ),
  'a response in Brotli': outcome((_, response) =>
    response.setHeader('content-encoding', 'br').end(brotliCompressSync('small')),
  ),
  'a corrupt response in gzip': outcome((_, response) =>
    response.setHeader('content-encoding', 'gzip').end('nonsense'),
  ),
  'a response that the reader holds back': () =>
    overHttp(
      (_, response) => response.end(Buffer.alloc(2e6)),
      async (url) => {
        const response = await fetch(url);
        await new Promise((resolve) => setTimeout(resolve, 5));
        return (await response.arrayBuffer()).byteLength;
      },
    ),
  'a cancelled body closes the connection': () =>
    overHttp(
      (_, response) => response.write('x'),
      async (url, server) => {
        const closed = new Promise((resolve) =>
          server.on('request', (__, response) => response.on('close', resolve)),
        );
        await (await fetch(url)).body?.cancel();
        return closed;
      },
    ),
  'a refused connection': () => outcomeOf(() => fetch(`http://${HOST}:${CLOSED_PORT}`)),
  'a hang-up before the response': outcome(({ socket }) => socket.destroy()),
  'a hang-up within the response': outcome(({ socket }, response) =>
    response.write('x', () => socket.destroy()),
  ),
  'a reset': outcome(({ socket }) => socket.resetAndDestroy()),
  'an answer that is not HTTP': () =>
    serving(
      net.createServer((socket) => socket.on('data', () => socket.end('nonsense\r\n\r\n'))),
      (port) => fetch(`http://${HOST}:${port}`).catch(({ name, cause }) => [name, cause.name]),
    ),
  'headers that fetch refuses': () =>
    Promise.all(
      ['Transfer-Encoding', 'keep-alive', 'upgrade', 'expect'].map((name) =>
        outcome(mirror, () => ({ headers: { [name]: 'chunked' } }))(),
      ),
    ),
  'a stream that is shorter than its content-length': outcome(String, () => ({
    method: 'PUT',
    headers: { 'content-length': '9' },
    body: new Blob(['a']).stream(),
    duplex: 'half',
  })),
  'a timeout': outcome(String, () => ({ signal: AbortSignal.timeout(5) })),
  'an aborted signal': outcome(String, () => ({ signal: AbortSignal.abort() })),
  'a dispatcher of the call': outcome(mirror, () => ({ dispatcher: refusing }) as never),
  'a dispatcher of the Request': () =>
    overHttp(mirror, (url) =>
      outcomeOf(() => fetch(new Request(url, { dispatcher: refusing } as never))),
    ),
  'the global WebSocket': () =>
    overHttp(String, (url, server) => {
      server.on('upgrade', acceptWebSocket);
      return new Promise((resolve) => {
        const socket = new WebSocket(url.replace('http', 'ws'));
        socket.addEventListener('message', (event) => resolve(event.data));
      });
    }),
};
