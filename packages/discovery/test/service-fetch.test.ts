import { text } from 'node:stream/consumers';
import { gzipSync, zstdCompressSync } from 'node:zlib';
import { Agent, getGlobalDispatcher, setGlobalDispatcher } from 'undici';
import { afterAll, expect, onTestFinished, test, vi } from 'vitest';
import {
  createServiceDispatcher,
  createServiceFetch,
  useServiceNames,
} from '../src/fetch/index.js';
import { FakeAgent, startHangingInstance } from './fake-agent.js';
import { forbidLookups } from './forbid-lookups.js';

forbidLookups();
const agent = new FakeAgent();
const address = await agent.start();
const web = await startHangingInstance();
const WEB = 'http://web.service.consul';
const byName = createServiceFetch({ agent: address });
const dispatcher = createServiceDispatcher({ agent: address });
afterAll(() => Promise.all([byName.close(), dispatcher.destroy()]));
agent.setInstances({ datacenter: 'dc1', port: web.port });

web.server.on('request', async (request, response) => {
  const { pathname, searchParams } = new URL(request.url ?? '', WEB);
  const { method, headers } = request;
  const body = (await text(request)).replace(/-+formdata-undici-\d+/g, '');
  if (pathname === '/gzip')
    response.setHeader('Content-Encoding', 'gzip').end(gzipSync('unpacked'));
  else if (pathname === '/zstd')
    response.setHeader('Content-Encoding', 'zstd').end(zstdCompressSync('unpacked'));
  else if (pathname === '/endless') response.write('part');
  else if (pathname === '/loop') response.writeHead(302, { location: '/loop' }).end();
  else {
    const location = searchParams.get('to');
    if (location !== null) response.setHeader('Location', location);
    response.writeHead(Number(searchParams.get('status') ?? 200), { 'Set-Cookie': ['a=1', 'b=2'] });
    const { host, authorization, 'content-type': type, 'content-length': length } = headers;
    response.end(JSON.stringify({ method, host, authorization, type, length, body }));
  }
});

const post = { method: 'POST', body: 'grüße', headers: { authorization: 'secret' } };
const stream = (): RequestInit => ({
  method: 'PUT',
  body: new Blob(['a', 'b']).stream(),
  duplex: 'half',
});

test.each<[string, () => RequestInit]>([
  ['/', () => ({})],
  ['/#part', () => ({ method: 'HEAD' })],
  ['/', () => post],
  ['/', () => ({ method: 'POST' })],
  ['/', () => ({ method: 'DELETE', body: new URLSearchParams({ a: '1' }) })],
  ['/', stream],
  ['/gzip', () => ({})],
  ['/zstd', () => ({})],
  ['/loop', () => ({})],
  ['/?status=204', () => ({})],
  ['/?status=404', () => ({})],
  ['/?status=302&to=/next', () => post],
  ['/?status=303&to=/next', () => ({ ...post, method: 'PUT' })],
  ['/?status=307&to=/next', () => post],
  ['/?status=307&to=/next', stream],
  ['/?status=308&to=http://other.service.consul/', () => post],
  [`/?status=307&to=http://127.0.0.1:${web.port}/`, () => post],
  ['/?status=302&to=data:,text', () => ({})],
  ['/?status=302&to=/next', () => ({ redirect: 'manual' })],
  ['/?status=302&to=/next', () => ({ redirect: 'error' })],
  ['/', () => ({ signal: AbortSignal.abort() })],
])("case %# gives what Node's own fetch gives", async (path, init) => {
  const view = (pending: Promise<Response>) =>
    pending.then(
      async (response) => {
        const { status, statusText, url, redirected, headers } = response.clone();
        return [status, statusText, url, redirected, headers.getSetCookie(), await response.text()];
      },
      (error: Error) => error.name,
    );
  const expected = await view(fetch(WEB + path, { dispatcher, ...init() }));
  expect(await view(byName(WEB + path, init()))).toEqual(expected);
});

test('a Request is sent with its body', async () => {
  const response = await byName(new Request(WEB, post));
  expect(await response.json()).toMatchObject({ body: 'grüße', length: '7' });
});

test('an abort fails a body that has begun, with its reason', async () => {
  const aborting = new AbortController();
  const response = await byName(`${WEB}/endless`, { signal: aborting.signal });
  aborting.abort(new Error('enough'));
  await expect(response.text()).rejects.toThrow('enough');
});

test('a read whose connection breaks goes to another instance', async () => {
  const breaking = await startHangingInstance();
  breaking.server.on('request', ({ socket }) => socket.destroy());
  agent.setInstances(
    { datacenter: 'dc1', port: breaking.port },
    { datacenter: 'dc2', port: web.port },
  );
  onTestFinished(() => agent.setInstances({ datacenter: 'dc1', port: web.port }));
  await using fetch = createServiceFetch({ agent: address });
  expect((await fetch('http://web.service.global.consul/')).status).toBe(200);
});

test('a dispatcher that replaces that of useServiceNames is reported', async () => {
  const original = getGlobalDispatcher();
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => undefined);
  onTestFinished(() => {
    warn.mockRestore();
    setGlobalDispatcher(original);
  });
  await using _ = useServiceNames({ agent: address });
  await (await fetch(WEB)).text();
  expect(warn).not.toHaveBeenCalled();
  setGlobalDispatcher(new Agent({ connect: (_, done) => done(new Error('no network'), null) }));
  await expect(fetch(WEB)).rejects.toThrow('fetch failed');
  expect(warn.mock.calls).toMatchObject([
    [expect.stringContaining('bypassed useServiceNames'), {}],
  ]);
});

test('await using closes a dispatcher', async () => {
  const closed = createServiceDispatcher({ agent: address });
  await closed[Symbol.asyncDispose]();
  await expect(fetch(WEB, { dispatcher: closed })).rejects.toThrow('fetch failed');
});
