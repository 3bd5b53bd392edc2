import { once } from 'node:events';
import http from 'node:http';
import net from 'node:net';
import { text } from 'node:stream/consumers';
import {
  CLOSED_PORT,
  errorOf,
  eventOf,
  eventsOf,
  HOST,
  lookupOf,
  outcomeOf,
  overHttp,
  type Programs,
} from './support.js';

const ok: http.RequestListener = (_, response) => void response.end('ok');
const silent = (): void => undefined;

async function responseOf(request: http.ClientRequest): Promise<http.IncomingMessage> {
  return (await once(request, 'response'))[0];
}

const bodyOf = async (request: http.ClientRequest): Promise<string> =>
  text(await responseOf(request));

/** Sends bytes, and returns the answer up to the close. */
async function raw(url: string, request: string): Promise<string> {
  const socket = net.connect(Number(new URL(url).port), HOST);
  socket.write(request);
  let answer = '';
  // On a busy machine, a timeout can close the connection before the request is read, which resets it.
  await eventOf(socket.on('data', (bytes) => (answer += bytes)).on('error', String), 'close');
  return answer.replace(/Date: \w{3}, .* GMT/g, 'Date: now');
}

const CLOSING = 'GET / HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n';
const STRICT = { connectionsCheckingInterval: 5, headersTimeout: 10, requestTimeout: 20 };

export const httpPrograms: Programs = {
  'the bytes of a response': () =>
    overHttp(
      (_, response) => response.setHeader('X-One', '1').end('ok'),
      (url) => raw(url, CLOSING),
    ),
  'sendDate turns the date off': () =>
    overHttp(
      (_, response) => Object.assign(response, { sendDate: false }).end(),
      (url) => raw(url, CLOSING),
    ),
  'pipelined requests': () =>
    overHttp(ok, (url) => raw(url, `GET / HTTP/1.1\r\nHost: x\r\n\r\n${CLOSING}`)),
  'a malformed request': () => overHttp(ok, (url) => raw(url, 'nonsense\r\n\r\n')),
  maxHeaderSize: () =>
    overHttp(ok, (url) => raw(url, `GET /${'x'.repeat(200)} HTTP/1.1\r\n\r\n`), {
      maxHeaderSize: 100,
    }),
  headersTimeout: () => overHttp(ok, (url) => raw(url, 'GET / HTTP/1.1\r\n'), STRICT),
  requestTimeout: () =>
    overHttp(
      silent,
      (url) => raw(url, 'PUT / HTTP/1.1\r\nHost: x\r\nContent-Length: 5\r\n\r\n'),
      STRICT,
    ),
  keepAliveTimeout: () =>
    overHttp(ok, (url) => raw(url, 'GET / HTTP/1.1\r\nHost: x\r\n\r\n'), {
      keepAliveTimeout: 1,
      keepAliveTimeoutBuffer: 1,
    } as http.ServerOptions),
  'the timeout of a server closes an idle connection': () =>
    overHttp(silent, (url, server) => server.setTimeout(5) && raw(url, '')),
  'the events of a request': () =>
    overHttp(ok, (url) =>
      eventsOf(
        http.get(url, (response) => response.resume()),
        'socket finish response',
      ),
    ),
  'a chunked body with trailers': () =>
    overHttp(
      async (request, response) => {
        response.write(await text(request));
        response.addTrailers({ sum: String(request.headers['transfer-encoding']) });
        response.end();
      },
      async (url) => {
        const request = http.request(url, { method: 'POST' });
        request.write('a');
        const response = await responseOf(request.end('b'));
        return [await text(response), response.trailers];
      },
    ),
  'a large body in both directions': () =>
    overHttp(
      (request, response) => request.pipe(response),
      async (url) =>
        (await bodyOf(http.request(url, { method: 'PUT' }).end('x'.repeat(1e6)))).length,
    ),
  'expect: 100-continue': () =>
    overHttp(
      (request, response) => request.pipe(response),
      (url) => {
        const request = http.request(url, { method: 'PUT', headers: { expect: '100-continue' } });
        return bodyOf(request.on('continue', () => request.end('late')));
      },
    ),
  'an upgrade': () =>
    overHttp(silent, async (url, server) => {
      const answer = 'HTTP/1.1 101 Yes\r\nConnection: upgrade\r\nUpgrade: x\r\n\r\nhead';
      server.on('upgrade', (_, socket) => socket.end(answer));
      const headers = { connection: 'upgrade', upgrade: 'x' };
      const [response, socket, head] = await once(http.get(url, { headers }), 'upgrade');
      return [response.statusMessage, head + (await text(socket))];
    }),
  'a refused request': () => errorOf(http.get({ host: HOST, port: CLOSED_PORT })),
  'a hang-up before the response': () =>
    overHttp(
      ({ socket }) => socket.destroy(),
      (url) => errorOf(http.get(url)),
    ),
  'a hang-up within the response': () =>
    overHttp(
      ({ socket }, response) => response.write('x', () => socket.destroy()),
      (url) => outcomeOf(() => bodyOf(http.get(url))),
    ),
  'a reset reaches the server': () =>
    overHttp(silent, async (url, server) => {
      const request = http.request(url, { method: 'PUT' }).on('error', String);
      request.write('x');
      const [incoming] = await once(server, 'request');
      request.socket?.resetAndDestroy();
      return errorOf(incoming);
    }),
  'the timeout of a request': () =>
    overHttp(silent, async (url) => {
      const request = http.get(url, { timeout: 5 });
      await once(request, 'timeout');
      return [request.destroyed, await errorOf(request.destroy())];
    }),
  'a signal aborts a request': () =>
    overHttp(silent, (url) => errorOf(http.get(url, { signal: AbortSignal.timeout(5) }))),
  'the lookup option of a request': () =>
    overHttp(ok, (url) =>
      bodyOf(http.get(url, { hostname: 'mine.invalid', lookup: lookupOf(HOST) })),
    ),
  'an agent reuses a connection only with keepAlive': () =>
    overHttp(ok, async (url) => {
      const reused: boolean[] = [];
      for (const agent of [
        http.globalAgent,
        new http.Agent(),
        new http.Agent({ keepAlive: true }),
      ]) {
        for (const _ of 'ab') {
          const request = http.get(url, { agent }, (response) => response.resume());
          await eventOf(request, 'close');
          reused.push(request.reusedSocket);
        }
      }
      return reused;
    }),
  'maxSockets queues requests': () =>
    overHttp(
      ({ socket }, response) => response.end(String(socket.remotePort)),
      async (url) => {
        const agent = new http.Agent({ keepAlive: true, maxSockets: 1 });
        const ports = await Promise.all([1, 2, 3].map(() => bodyOf(http.get(url, { agent }))));
        return new Set(ports).size;
      },
    ),
  'a request uses the global agent': () =>
    overHttp(ok, async (url) => {
      const request = http.get(url);
      return [await bodyOf(request), Reflect.get(request, 'agent') === http.globalAgent];
    }),
  'close ends idle connections': () =>
    overHttp(ok, async (url, server) => {
      await bodyOf(http.get(url));
      return once(server.close(), 'close');
    }),
  closeAllConnections: () =>
    overHttp(silent, (url, server) => {
      server.on('request', () => server.closeAllConnections());
      return errorOf(http.get(url));
    }),
};
