import { once } from 'node:events';
import { createServer } from 'node:http';
import {
  type ClientHttp2Session,
  connect,
  constants,
  createServer as createHttp2Server,
  type ServerHttp2Stream,
} from 'node:http2';
import type { Server } from 'node:net';
import { Duplex } from 'node:stream';
import { buffer, text } from 'node:stream/consumers';
import { afterAll, describe, expect, test } from 'vitest';
import type { Permission } from '../src/core/http-permissions.js';
import { allOf, Call, FakeMesh, HOST, listen, openTo, startCaller } from './fake-mesh.js';

/** Puts a service behind a proxy whose intention allows the paths below `/public`. */
async function guarded(
  server: Server,
  earlier: readonly Permission[] = [],
): Promise<{ port: number; allow: (path: string) => void }> {
  const local = { host: HOST, port: await listen(server) };
  afterAll(() => void server.close());
  const mesh = await FakeMesh.create();
  const db = await mesh.proxy('db', { inbound: { listen: { host: HOST, port: 0 }, local } });
  mesh.list('health/connect/db', [db.inboundPort ?? 0]);
  const allow = (PathPrefix: string): void =>
    mesh.agent.setIntentions(() => ({
      permissions: [...earlier, { Action: 'allow', HTTP: { PathPrefix } }],
      isAllowedByDefault: false,
    }));
  allow('/public');
  return { port: await startCaller(mesh), allow };
}

const get = (path: string, more = ''): string => `GET ${path} HTTP/1.1\r\nHost: db\r\n${more}\r\n`;

describe('HTTP/1 under an intention with permissions', () => {
  /** Sends bytes, closes the sending side, and returns the whole answer. */
  const exchange = async (port: number, bytes: string): Promise<string> =>
    String(await allOf(openTo(port).end(bytes)));
  const mirror = () =>
    createServer({ maxHeaderSize: 100_000 }, async (request, response) => {
      await text(request);
      const { cookie = '', 'x-hop': hop = 'none' } = request.headers;
      const echo = request.url === '/public/huge' ? 'x'.repeat(70_000) : cookie;
      const own = { Connection: 'X-Own', 'X-Own': '1', Trailer: 'X-Sum' };
      response.writeHead(200, { 'X-Echo': echo, 'X-Got-Hop': hop, ...own });
      response.addTrailers({ 'X-Sum': request.trailers['x-sum'] ?? 'none' });
      response.end('body');
    });

  test('headers may have 60 KiB in both directions, and a caller that half-closes is answered', async () => {
    const { port } = await guarded(mirror());
    const cookie = 'c'.repeat(55_000);
    expect(await exchange(port, get('/public', `Cookie: ${cookie}\r\n`))).toContain(cookie);
    expect(await exchange(port, get('/public/huge'))).toMatch(/ 502 .*over 60 KiB of headers/s);
    expect(await exchange(port, '')).toBe('');
  });

  test('a caller may pipeline 100 requests again and again, and loses its connection for 101', async () => {
    const { port } = await guarded(createServer((_, response) => response.end('body')));
    const socket = openTo(port);
    let answers = '';
    socket.on('data', (bytes) => {
      answers += bytes;
    });
    for (const count of [100, 200]) {
      socket.write(get('/public').repeat(100));
      while (answers.split('body').length <= count) await once(socket, 'data');
    }
    socket.write(get('/public').repeat(101));
    expect(String(await allOf(socket))).toBe('');
  });

  test('an idle connection stays open for an hour', async () => {
    const { port } = await guarded(mirror());
    expect(await new Call(port).ask(get('/public'))).toContain('Keep-Alive: timeout=3600');
  });

  test('trailers pass, and the headers that Connection names do not', async () => {
    const { port } = await guarded(mirror());
    const head = get('/public', 'Transfer-Encoding: chunked\r\nConnection: X-Hop\r\nX-Hop: 1\r\n');
    const answer = await exchange(port, `${head}1\r\na\r\n0\r\nX-Sum: 7\r\n\r\n`);
    expect(answer).toMatch(/X-Got-Hop: none.*body\r\n0\r\nX-Sum: 7\r\n\r\n$/s);
    expect(answer).not.toContain('X-Own');
    expect(await exchange(port, 'GET /public HTTP/1.0\r\nHost: db\r\n\r\n')).toMatch(
      / 200 .*body$/s,
    );
  });

  test('the answer to HEAD may announce trailers', async () => {
    const head = 'HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\nTrailer: X-Sum\r\n\r\n';
    const { port } = await guarded(createServer(({ socket }) => socket.write(head)));
    expect(await exchange(port, get('/public').replace('GET', 'HEAD'))).toContain(' 200 ');
  });

  test('a large request is read while a large answer is still being sent', async () => {
    const large = 'x'.repeat(300_000);
    const service = createServer(async (request, response) => {
      response.end((await text(request)) === '' ? large : '');
    });
    const { port } = await guarded(service);
    const upload = get('/public', `Content-Length: ${large.length}\r\n`) + large;
    const answer = await exchange(port, (get('/public') + upload).repeat(20));
    expect(answer.match(/(?<=HTTP\/1\.1 )\d+/g)).toEqual(Array(40).fill('200'));
  });

  const upgrade = (path: string, to = 'websocket'): string =>
    get(path, `Connection: Upgrade\r\nUpgrade: ${to}\r\n`);
  /** A service that echoes after a 101, which it gives unless the path ends in `refused`. */
  const echoing = (seen: string[]) =>
    createServer((_, response) => response.end('plain')).on('upgrade', ({ url }, socket, early) => {
      socket.on('error', () => undefined).on('end', () => socket.end());
      seen.push(`${url}${early}`);
      socket.on('data', (bytes) => seen.push(String(bytes)));
      const protocol = url?.endsWith('h2c') ? 'h2c' : 'websocket';
      if (url?.endsWith('refused')) socket.write('HTTP/1.1 426 No\r\nContent-Length: 0\r\n\r\n');
      else {
        socket.write(`HTTP/1.1 101 Yes\r\nConnection: Upgrade\r\nUpgrade: ${protocol}\r\n\r\n`);
        socket.pipe(socket);
      }
    });

  test('an allowed WebSocket carries bytes until an intention denies it', async () => {
    const { port, allow } = await guarded(echoing([]));
    const call = new Call(port);
    expect(await call.ask(upgrade('/public/chat'))).toContain(' 101 ');
    expect(await call.ask('hello')).toBe('hello');
    const large = 'x'.repeat(2_000_000);
    const answer = await exchange(port, get('/public') + upgrade('/public/chat') + large);
    const counted = answer.replace(/x{9,}/g, (run) => `${run.length} bytes`);
    expect(counted).toMatch(/ 200 .*plain.* 101 .*\r\n\r\n2000000 bytes$/s);
    allow('/other');
    await once(call.socket, 'end');
  });

  test('no byte behind a handshake reaches the service without its 101 for a WebSocket', async () => {
    const seen: string[] = [];
    const { port } = await guarded(echoing(seen));
    const statusOf = async (first: string): Promise<string> =>
      (await exchange(port, first + get('/admin'))).slice(9, 12);
    expect(await statusOf(upgrade('/admin'))).toBe('403');
    expect(await statusOf(upgrade('/public/refused'))).toBe('426');
    expect(await statusOf(upgrade('/public/h2c'))).toBe('502');
    expect(await exchange(port, upgrade('/public/both', 'h2c, websocket'))).toContain('plain');
    expect(seen).toEqual(['/public/refused', '/public/h2c']);
  });
});

describe('HTTP/2 under an intention with permissions', () => {
  function sessionTo(port: number): ClientHttp2Session {
    const session = connect(`http://${HOST}:${port}`).on('error', () => undefined);
    afterAll(() => session.destroy());
    return session;
  }

  async function statusOf(session: ClientHttp2Session, headers: object): Promise<unknown> {
    const [answer] = await once(session.request({ ...headers }).resume(), 'response');
    return answer[':status'];
  }

  /** A service that echoes each body and ends with a trailer, as gRPC does. */
  async function start() {
    const streams: ServerHttp2Stream[] = [];
    const server = createHttp2Server().on('stream', (stream: ServerHttp2Stream) => {
      streams.push(stream.on('error', () => undefined));
      stream.respond({ ':status': 200, 'x-twice': ['a', 'b'] }, { waitForTrailers: true });
      stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '0' }));
      stream.pipe(stream);
    });
    const { port, allow } = await guarded(server);
    const session = sessionTo(port);
    const post = () =>
      session.request({ ':method': 'POST', ':path': '/public.Shop/Buy', te: 'trailers' });
    return { streams, session, allow, post };
  }

  test('each call is judged, and an allowed one keeps its body and trailers', async () => {
    const { streams, session, post } = await start();
    expect(await statusOf(session, { ':path': '/admin.Shop/Drop' })).toBe(403);
    expect(await statusOf(session, { ':path': '/admin', ':method': 'HEAD' })).toBe(403);
    expect(await statusOf(session, { ':path': '/public', ':authority': 'a', host: 'b' })).toBe(400);
    expect(streams).toHaveLength(0);
    const body = Buffer.alloc(1_000_000, 'x');
    const call = post().end(body);
    const [[trailers], echo] = await Promise.all([once(call, 'trailers'), buffer(call)]);
    expect([echo.equals(body), trailers['grpc-status']]).toEqual([true, '0']);
    expect(await statusOf(session, { ':path': '/public' })).toBe(200);
  });

  test('a call that one end breaks off is broken off at the other', async () => {
    const { streams, session, post } = await start();
    const open = async () => {
      const call = post().on('error', () => undefined);
      call.write('first');
      await once(call, 'data');
      return call;
    };
    const closing = (stream: { once(event: 'close', listener: () => void): unknown }) =>
      new Promise<void>((resolve) => stream.once('close', resolve));
    (await open()).destroy(new Error('given up'));
    await closing(streams[0]!);
    expect(streams[0]?.rstCode).toBe(constants.NGHTTP2_INTERNAL_ERROR);
    const call = await open();
    streams[1]?.session?.destroy(new Error('crashed'));
    await closing(call);
    expect(call.rstCode).not.toBe(constants.NGHTTP2_NO_ERROR);
    expect(await statusOf(session, { ':path': '/public' })).toBe(200);
  });

  test('a running call ends when an intention denies it', async () => {
    const { session, allow, post } = await start();
    await once(
      post().on('error', () => undefined),
      'response',
    );
    allow('/other');
    await new Promise((resolve) => session.once('close', resolve));
  });

  const answering = () =>
    createHttp2Server().on('stream', (stream: ServerHttp2Stream) =>
      stream.on('error', () => undefined).respond({}, { endStream: true }),
    );

  test('a denial of a method holds for every spelling of it', async () => {
    const { port } = await guarded(answering(), [
      { Action: 'deny', HTTP: { Methods: ['DELETE'] } },
    ]);
    const session = sessionTo(port);
    const statuses = ['GET', 'DELETE', 'delete'].map((method) =>
      statusOf(session, { ':path': '/public', ':method': method }),
    );
    expect(await Promise.all(statuses)).toEqual([200, 403, 403]);
  });

  test('rules see the parts of a cookie header as one line', async () => {
    const Header = [{ Name: 'Cookie', Contains: 'a=1; b=2' }];
    const { port } = await guarded(answering(), [{ Action: 'deny', HTTP: { Header } }]);
    const cookie = ['a=1', 'b=2'];
    expect(await statusOf(sessionTo(port), { ':path': '/public', cookie })).toBe(403);
  });

  test('the calls of a caller that goes away end at the service', async () => {
    const server = createHttp2Server();
    const socket = openTo((await guarded(server)).port);
    const wire = new Duplex({
      read: () => undefined,
      write: (bytes, _, done) => void socket.write(bytes, done),
    });
    socket.on('data', (bytes) => wire.push(bytes));
    const session = connect('http://db', { createConnection: () => wire });
    afterAll(() => session.destroy());
    session.on('error', () => undefined);
    const call = session.request({ ':path': '/public' }).on('error', () => undefined);
    const [stream] = await once(server, 'stream');
    stream.on('error', () => undefined).respond();
    await once(call, 'response');
    wire.cork();
    socket.end();
    await new Promise((resolve) => stream.once('close', resolve));
  });

  test('a service that speaks only HTTP/1 gets no request', async () => {
    const seen: unknown[] = [];
    const { port } = await guarded(createServer(({ url }) => seen.push(url)));
    expect(await statusOf(sessionTo(port), { ':path': '/public' })).toBe(502);
    expect(seen).toEqual([]);
  });
});

test("a service gets its caller's certificate, and never the caller's own header", async () => {
  const name = 'x-forwarded-client-cert';
  const http1 = await guarded(createServer(({ headers }, response) => response.end(headers[name])));
  const http2 = await guarded(
    createHttp2Server(({ headers }, response) => response.end(String(headers[name]))),
  );
  const real = /^Hash=[0-9a-f]{64};URI=spiffe:[^,;]+\/svc\/web$/;
  const answer = await allOf(openTo(http1.port).end(get('/public', `${name}: URI=forged\r\n`)));
  expect(String(answer).split('\r\n\r\n')[1]).toMatch(real);
  const session = connect(`http://${HOST}:${http2.port}`);
  expect(await text(session.request({ ':path': '/public', [name]: 'URI=forged' }))).toMatch(real);
  expect(session.remoteSettings.maxConcurrentStreams).toBe(10_000);
  session.destroy();
});

describe('a caller with a plain allow', () => {
  const name = 'x-forwarded-client-cert';
  const forging = get('/private', `${name}: URI=forged\r\n`);
  const ofAnother = { SourceName: 'shop', Permissions: [{ Action: 'allow', HTTP: {} }] };

  async function startPair() {
    const server = createServer(({ headers }, response) => response.end(headers[name]));
    const local = { host: HOST, port: await listen(server) };
    afterAll(() => void server.close());
    const mesh = await FakeMesh.create();
    const db = await mesh.proxy('db', { inbound: { listen: { host: HOST, port: 0 }, local } });
    mesh.list('health/connect/db', [db.inboundPort ?? 0]);
    const setRules = (...rules: object[]): void =>
      mesh.agent.set('connect/intentions/match?by=destination&name=db', { db: rules });
    return { port: await startCaller(mesh), setRules };
  }

  test("cannot forge its identity once another caller's intention has permissions", async () => {
    const { port, setRules } = await startPair();
    const earlier = new Call(port);
    expect(await earlier.ask(forging)).toContain('URI=forged');
    setRules(ofAnother);
    await once(earlier.socket, 'end');
    const answer = String(await allOf(openTo(port).end(forging)));
    expect(answer).toMatch(/ 200 .*URI=spiffe:[^,;]+\/svc\/web$/s);
  });

  test('passes unread under permissions for all services, of which most may not speak HTTP', async () => {
    const { port, setRules } = await startPair();
    const isRead = async (): Promise<boolean> =>
      String(await allOf(openTo(port).end(forging))).includes('URI=spiffe');
    setRules(ofAnother);
    await expect.poll(isRead).toBe(true);
    setRules({ ...ofAnother, DestinationName: '*' });
    await expect.poll(isRead).toBe(false);
    expect(String(await allOf(openTo(port).end(forging)))).toMatch(/ 200 .*URI=forged$/s);
  });

  test('keeps its connection through further changes of the intentions', async () => {
    const { port, setRules } = await startPair();
    const isRead = async (): Promise<boolean> =>
      String(await allOf(openTo(port).end(forging))).includes('URI=spiffe');
    setRules(ofAnother);
    await expect.poll(isRead).toBe(true);
    const call = new Call(port);
    expect(await call.ask(forging)).toContain(' 200 ');
    setRules(ofAnother, { SourceName: 'blog', Action: 'allow' });
    expect(await isRead()).toBe(true);
    setRules();
    await expect.poll(isRead).toBe(false);
    expect(call.socket.readableEnded).toBe(false);
  });
});
