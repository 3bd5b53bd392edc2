import { once } from 'node:events';
import {
  type ClientHttp2Session,
  type ClientHttp2Stream,
  connect,
  constants,
  type IncomingHttpHeaders,
  type OutgoingHttpHeaders,
} from 'node:http2';
import { buffer } from 'node:stream/consumers';
import { gunzipSync } from 'node:zlib';
import { silentLogger } from '@konsul/runtime';
import { afterEach, expect, test } from 'vitest';
import { createAuthority } from '../../../../test/support/certificate-authority.js';
import { defaultConfig, type HarnessOptions, HttpHarness, until } from './http-harness.js';

const authority = await createAuthority('Authority');
const issued = await authority.issue({ dnsName: 'localhost', ip: '127.0.0.1' });
const tls = { cert: issued.certificatePem, key: issued.privateKeyPem };

let api: HttpHarness;
let session: ClientHttp2Session;
const sessions: ClientHttp2Session[] = [];
const errors: string[] = [];

async function start(options: HarnessOptions = {}): Promise<void> {
  const logger = { ...silentLogger, error: (message: string) => void errors.push(message) };
  api = await new HttpHarness({ ...options, tls, logger }).start();
  session = await open();
}

async function open(): Promise<ClientHttp2Session> {
  const url = `https://127.0.0.1:${api.endpoint.port}`;
  const opened = connect(url, { ca: authority.pem, maxSessionMemory: 100 });
  sessions.push(opened.on('error', () => undefined));
  await once(opened, 'connect');
  return opened;
}

afterEach(async () => {
  for (const opened of sessions.splice(0)) opened.destroy();
  await api.stop();
  expect(errors.splice(0)).toEqual([]);
});

function begin(method: string, path: string, headers: OutgoingHttpHeaders = {}): ClientHttp2Stream {
  return session.request({ ':method': method, ':path': path, ...headers });
}

async function answerOf(
  stream: ClientHttp2Stream,
): Promise<{ status: number; headers: IncomingHttpHeaders; body: Buffer }> {
  const [headers] = (await once(stream, 'response')) as [IncomingHttpHeaders];
  return { status: Number(headers[':status']), headers, body: await buffer(stream) };
}

const get = (path: string): ReturnType<typeof answerOf> => answerOf(begin('GET', path));
const put = (path: string, body: string): ReturnType<typeof answerOf> =>
  answerOf(begin('PUT', path).end(body));

test('one connection carries more requests at once than a client may have connections', async () => {
  await start();
  const keys = Array.from({ length: 300 }, (_, at) => `/v1/kv/k${at}`);
  const answers = await Promise.all(keys.map((key) => put(key, key)));
  expect(new Set(answers.map(({ body }) => String(body)))).toEqual(new Set(['true']));
  // Repeated reads come from the cache of responses.
  for (let count = 0; count < 3; count += 1) {
    const { body, headers } = await get('/v1/kv/k7?raw');
    expect([String(body), Number(headers['x-consul-index']) > 0]).toEqual(['/v1/kv/k7', true]);
  }
});

test('the answer to HEAD has no body', async () => {
  await start();
  const [headers] = await once(begin('HEAD', '/v1/kv/a').resume(), 'response');
  expect(headers[':status']).toBe(405);
  expect(headers['x-konsul-error']).toBe('INVALID');
});

test('long answers arrive whole, plain and compressed', async () => {
  await start();
  for (let at = 0; at < 12; at += 1) await put(`/v1/kv/big/${at}`, 'x'.repeat(400_000));
  const plain = await get('/v1/kv/big?recurse');
  expect(JSON.parse(String(plain.body))).toHaveLength(12);
  const packed = await answerOf(begin('GET', '/v1/kv/big?recurse', { 'accept-encoding': 'gzip' }));
  expect(gunzipSync(packed.body).equals(plain.body)).toBe(true);
});

test('a cancelled blocking query stops waiting, and leaves the others alone', async () => {
  await start();
  const cancelled = begin('GET', '/v1/kv/a?index=1');
  const waiting = get('/v1/kv/b?index=1');
  await until(() => api.requester.waiterCount === 2);
  cancelled.close(constants.NGHTTP2_CANCEL);
  await until(() => api.requester.waiterCount === 1);
  await put('/v1/kv/b', 'one');
  await put('/v1/kv/b', 'two');
  expect((await waiting).status).toBe(200);
});

test('a write whose connection ends within its body stores nothing', async () => {
  await start();
  const cut = begin('PUT', '/v1/kv/a').on('error', () => undefined);
  cut.write('half');
  await get('/v1/kv/a');
  session.destroy();
  session = await open();
  expect((await get('/v1/kv/a')).status).toBe(404);
});

test('a body that never ends is cancelled, and an idle connection is closed', async () => {
  await start({ limits: { headerTimeoutMs: 50, requestTimeoutMs: 50, keepAliveTimeoutMs: 1000 } });
  const closed = once(session, 'close');
  const slow = begin('PUT', '/v1/kv/a').on('error', () => undefined);
  slow.resume().write('half');
  await closed;
  expect(slow.rstCode).toBe(constants.NGHTTP2_CANCEL);
  session = await open();
  expect((await get('/v1/kv/a')).status).toBe(404);
});

test('a connection above the limit of one client gets 429, and is closed', async () => {
  await start({ config: { limits: { ...defaultConfig.limits, httpMaxConnectionsPerClient: 1 } } });
  session = await open();
  const closed = once(session, 'close');
  expect((await get('/v1/kv/a')).status).toBe(429);
  await closed;
});

test('a load balancer in agentless.callers may have more connections than one client', async () => {
  const limits = { ...defaultConfig.limits, httpMaxConnectionsPerClient: 1 };
  await start({ config: { limits, agentless: { callers: ['127.0.0.1/32'] } } });
  const first = session;
  session = await open();
  expect((await get('/v1/kv/a')).status).toBe(404);
  first.destroy();
});

test("the agent's own page may write, and a foreign one may not", async () => {
  await start();
  const statusFrom = async (origin: string): Promise<number> =>
    (await answerOf(begin('PUT', '/v1/kv/a', { origin }).end('a'))).status;
  expect(await statusFrom(`https://127.0.0.1:${api.endpoint.port}`)).toBe(200);
  expect(await statusFrom('https://other.example')).toBe(403);
});

test('a stop answers waiting queries, and closes the connection', async () => {
  await start();
  const waiting = get('/v1/kv/a?index=1');
  await until(() => api.requester.waiterCount === 1);
  await api.stop();
  expect(String((await waiting).body)).toBe('the agent is shutting down');
});
