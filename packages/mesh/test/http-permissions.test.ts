import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { afterAll, expect, test } from 'vitest';
import type { Permission } from '../src/core/http-permissions.js';
import { allOf, Call, FakeMesh, HOST, listen, openTo, startCaller } from './fake-mesh.js';

const PUBLIC: Permission = { Action: 'allow', HTTP: { PathPrefix: '/public' } };

/** Starts an HTTP service behind a proxy. It never finishes its answer to `/public/stream`. */
async function start(): Promise<{ mesh: FakeMesh; port: number; seen: string[] }> {
  const seen: string[] = [];
  const server = createServer(async (request, response) => {
    const { method, url, headers } = request;
    const line = `${method} ${url} ${await text(request)}${headers.upgrade ?? ''}`.trim();
    seen.push(line);
    if (url === '/public/stream') response.flushHeaders();
    else response.end(line);
  });
  server.maxHeadersCount = 0;
  server.on('clientError', () => seen.push('no HTTP'));
  const local = { host: HOST, port: await listen(server) };
  afterAll(() => void server.close());
  const mesh = await FakeMesh.create();
  const db = await mesh.proxy('db', { inbound: { listen: { host: HOST, port: 0 }, local } });
  mesh.list('health/connect/db', [db.inboundPort ?? 0]);
  return { mesh, port: await startCaller(mesh), seen };
}

function permit({ agent }: FakeMesh, ...permissions: readonly Permission[]): void {
  agent.setIntentions(() => ({ permissions, isAllowedByDefault: false }));
}

const get = (path: string, more = ''): string => `GET ${path} HTTP/1.1\r\nHost: db\r\n${more}\r\n`;

test('each request of a connection is judged, and only the allowed ones reach the service', async () => {
  const { mesh, port, seen } = await start();
  permit(mesh, PUBLIC);
  const socket = openTo(port);
  const hidden = get('/admin');
  const chunk = `${hidden.length.toString(16)}\r\n${hidden}\r\n0\r\n\r\n`;
  socket.write(get('/public/a') + get('/admin') + get('/public/../admin'));
  socket.write(get('/public/body', 'Transfer-Encoding: chunked\r\n') + chunk);
  socket.write(get('/public/tunnel', 'Connection: Upgrade\r\nUpgrade: h2c\r\n'));
  await expect.poll(() => seen.length).toBe(3);
  socket.write(get('/admin', 'Connection: close\r\n'));
  const statuses = String(await allOf(socket)).match(/(?<=HTTP\/1.1 )\d+/g);
  expect(statuses).toEqual(['200', '403', '403', '200', '200', '403']);
  expect(seen).toEqual([
    'GET /public/a',
    `GET /public/body ${hidden.trim()}`,
    'GET /public/tunnel',
  ]);
  expect(mesh.metrics.value('connect.requests{refused}')).toBe(3);
});

test('bytes that are no HTTP never reach the service', async () => {
  const { mesh, port, seen } = await start();
  permit(mesh, { Action: 'allow' });
  const twoLengths = get('/', 'Content-Length: 3\r\nTransfer-Encoding: chunked\r\n');
  const tunnel = 'CONNECT db:80 HTTP/1.1\r\nHost: db\r\n\r\n';
  for (const bytes of ['SELECT 1;\n', twoLengths, tunnel]) {
    const socket = openTo(port);
    socket.write(bytes);
    expect(String(await allOf(socket))).toMatch(/^(HTTP\/1.1 400|$)/);
  }
  expect(seen).toEqual([]);
});

test('a request that waits behind another does not reach the service after its caller is denied', async () => {
  const { mesh, port, seen } = await start();
  permit(mesh, PUBLIC);
  const caller = new Call(port);
  expect(await caller.ask(get('/public/stream') + get('/public/late'))).toContain(' 200 ');
  mesh.agent.setIntentions(() => false);
  expect(await caller.ask('')).toBe('ended');
  permit(mesh, PUBLIC);
  await expect.poll(() => new Call(port).ask(get('/public/next'))).toContain(' 200 ');
  expect(seen).toEqual(['GET /public/stream', 'GET /public/next']);
});

test('new permissions end a raw connection and a running request that they deny, and count for the next', async () => {
  const { mesh, port } = await start();
  const raw = new Call(port);
  expect(await raw.ask(get('/admin'))).toContain(' 200 ');
  permit(mesh, PUBLIC);
  expect(await raw.ask('')).toBe('ended');
  const [streaming, idle] = [new Call(port), new Call(port)];
  expect(await streaming.ask(get('/public/stream'))).toContain(' 200 ');
  expect(await idle.ask(get('/admin'))).toContain(' 403 ');
  permit(mesh, { Action: 'allow', HTTP: { PathExact: '/admin' } });
  expect(await streaming.ask('')).toBe('ended');
  expect(await idle.ask(get('/admin'))).toContain(' 200 ');
});

const MANY_HEADERS = 'a: b\r\n'.repeat(2100);

test('a body stays a body when its length follows thousands of headers', async () => {
  const { mesh, port, seen } = await start();
  permit(mesh, PUBLIC);
  const hidden = get('/admin');
  const socket = openTo(port);
  socket.write(get('/public/a', `${MANY_HEADERS}Content-Length: ${hidden.length}\r\n`) + hidden);
  socket.write(get('/public/b', 'Connection: close\r\n'));
  await allOf(socket);
  expect(seen).toEqual([`GET /public/a ${hidden.trim()}`, 'GET /public/b']);
});

test('a header that follows thousands of others is judged', async () => {
  const { mesh, port } = await start();
  permit(mesh, { Action: 'deny', HTTP: { Header: [{ Name: 'X-Late', Present: true }] } }, PUBLIC);
  const request = get('/public', `${MANY_HEADERS}X-Late: 1\r\n`);
  expect(await new Call(port).ask(request)).toContain(' 403 ');
});

test('a transfer encoding that does not frame the body is refused', async () => {
  const { mesh, port, seen } = await start();
  permit(mesh, PUBLIC);
  for (const encoding of ['', 'identity']) {
    const request = get('/public', `Transfer-Encoding: ${encoding}\r\n`);
    expect(await new Call(port).ask(request)).toContain(' 400 ');
  }
  expect(seen).toEqual([]);
});

test('two Host headers are refused, and a repeated header does not get past a denial', async () => {
  const { mesh, port, seen } = await start();
  const deny = (Name: string) => ({ Action: 'deny', HTTP: { Header: [{ Name, Exact: 'admin' }] } });
  permit(mesh, deny('Host'), deny('X-Role'), PUBLIC);
  expect(await new Call(port).ask(get('/public', 'Host: admin\r\n'))).toContain(' 400 ');
  expect(await new Call(port).ask(get('/public', 'X-Role: admin\r\nX-Role: a\r\n'))).toContain(
    ' 403 ',
  );
  expect(seen).toEqual([]);
});

test('Connection hides from the service neither the length of a body nor a header that a rule demands', async () => {
  const { mesh, port, seen } = await start();
  permit(mesh, { Action: 'allow', HTTP: { Header: [{ Name: 'X-Read-Only', Present: true }] } });
  const hidden = get('/admin');
  const socket = openTo(port);
  const length = `Content-Length: ${hidden.length}\r\nConnection: Content-Length\r\n`;
  socket.write(get('/a', `X-Read-Only: 1\r\n${length}`) + hidden);
  socket.write(get('/b', 'X-Read-Only: 1\r\nConnection: X-Read-Only, close\r\n'));
  expect(String(await allOf(socket)).match(/(?<=HTTP\/1.1 )\d+/g)).toEqual(['200', '403']);
  expect(seen).toEqual([`GET /a ${hidden.trim()}`]);
});

test("a caller with a plain allow reaches a TCP service unread, beside another's Permissions", async () => {
  const { mesh, port, seen } = await start();
  mesh.agent.set('config/service-defaults/db', { Protocol: 'tcp' });
  const audit = { SourceName: 'audit', DestinationName: 'db', Permissions: [PUBLIC] };
  mesh.agent.set('connect/access/db', { Intentions: [audit], DefaultAllow: true, Regions: [] });
  const send = async (): Promise<readonly string[]> => {
    seen.length = 0;
    await allOf(openTo(port).end('SELECT 1;\n'));
    return seen;
  };
  await expect.poll(send).toContain('no HTTP');
  mesh.agent.set('config/service-defaults/db', { Protocol: 'http' });
  await expect.poll(send).toEqual([]);
  mesh.agent.set('config/service-defaults/db', { Protocol: 'tcp' });
  await expect.poll(send).toContain('no HTTP');
});
