import { Buffer } from 'node:buffer';
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { type Metrics, silentMetrics } from '@konsul/runtime';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { eventually } from '../../../../test/support/eventually.js';
import type { HttpLimits } from '../../src/surfaces/http/http-options.js';
import { HttpHarness, until } from './http-harness.js';

const CLOSED = 'Connection: close\r\nX-Konsul-Error:';

let counted: string[];
let api: HttpHarness;
const sockets: Socket[] = [];

async function start(limits: HttpLimits): Promise<void> {
  counted = [];
  const metrics: Metrics = {
    ...silentMetrics,
    increment: (name, _, labels) => void counted.push(`${name} ${labels?.['reason'] ?? ''}`.trim()),
  };
  api = await new HttpHarness({ limits: { stopTimeoutMs: 0, ...limits }, metrics }).start();
}

afterEach(async () => {
  for (const socket of sockets.splice(0)) socket.destroy();
  await api.stop();
});

async function open(): Promise<Socket> {
  const { host, port } = api.endpoint;
  const socket = connect({ host, port, allowHalfOpen: true });
  sockets.push(socket);
  // The server may close the connection with a reset.
  socket.on('error', () => undefined);
  await once(socket, 'connect');
  return socket;
}

/** All text that the server sends until it closes the connection. */
async function untilEnded(socket: Socket): Promise<string> {
  let said = '';
  socket.on('data', (chunk: Buffer) => {
    said += chunk.toString('latin1');
  });
  await new Promise<void>((resolve) => {
    socket.once('end', resolve);
    socket.once('close', () => resolve());
  });
  return said;
}

async function said(bytes: string | Uint8Array): Promise<string> {
  const socket = await open();
  socket.write(bytes);
  return await untilEnded(socket);
}

async function expectToServe(): Promise<void> {
  expect(await api.put('/v1/kv/alive', 'yes')).toMatchObject({ status: 200, body: 'true' });
}

describe('clients that are too slow are disconnected and counted', () => {
  beforeEach(() => start({ headerTimeoutMs: 60, requestTimeoutMs: 120 }));

  /** On a busy machine even a quick request can exceed such short limits, so repeat it then. */
  const expectToServeSoon = (): Promise<void> => eventually(expectToServe);

  test('a connection on which nothing is sent', async () => {
    const answer = await untilEnded(await open());
    expect(answer).toBe(`HTTP/1.1 408 Request Timeout\r\n${CLOSED} INVALID\r\n\r\n`);
    expect(counted).toEqual(['http.requests_malformed timeout']);
    await expectToServeSoon();
  });

  test('headers that arrive one byte at a time', async () => {
    const socket = await open();
    socket.write('GET /v1/agent/self HTTP/1.1\r\n');
    const dribble = setInterval(() => socket.write('X'), 5);
    try {
      expect(await untilEnded(socket)).toContain('408 Request Timeout');
    } finally {
      clearInterval(dribble);
    }
    expect(counted).toEqual(['http.requests_malformed timeout']);
    await expectToServeSoon();
  });

  test('a body that is announced but never sent', async () => {
    const answer = await said('PUT /v1/kv/a HTTP/1.1\r\nHost: a\r\nContent-Length: 9\r\n\r\nhalf');
    expect(answer).toContain('408 Request Timeout');
    expect(counted).toContain('http.requests_malformed timeout');
    await expect.poll(() => api.get('/v1/kv/a')).toMatchObject({ status: 404 });
    await expectToServeSoon();
  });
});

describe('invalid requests are refused and counted', () => {
  beforeEach(() => start({}));

  test.each([
    ['noise', Uint8Array.from({ length: 2000 }, (_, at) => (at * 131) & 0xff)],
    ['a TLS handshake', Uint8Array.of(0x16, 0x03, 0x01, 0x02, 0x00, 0x01, 0x00)],
    ['two lengths', 'PUT /v1/kv/a HTTP/1.1\r\nContent-Length: 1\r\nContent-Length: 2\r\n\r\nab'],
    [
      'a length beside chunks',
      'PUT /v1/kv/a HTTP/1.1\r\nContent-Length: 1\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n',
    ],
    [
      'a chunk without a size',
      'PUT /v1/kv/a HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\nzz',
    ],
  ])('%s', async (_, bytes) => {
    expect(await said(bytes)).toContain('400 Bad Request');
    expect(counted).toContain('http.requests_malformed malformed');
    await expectToServe();
  });

  test.each(['/v1/agent/check/pass/web?note=größe', '/v1/kv/订单'])(
    '%s, as a script sends it unescaped, gets the reason',
    async (target) => {
      const answer = await said(Buffer.from(`PUT ${target} HTTP/1.1\r\nHost: a\r\n\r\n`));
      expect(answer).toMatch(/^HTTP\/1.1 400 .*\r\n\r\nInvalid URL: percent-encode/s);
      expect(counted).toContain('http.requests_malformed malformed');
    },
  );

  test.each([
    ['no host', '', 400],
    ['an unknown expectation', 'Host: localhost\r\nExpect: more\r\nConnection: close\r\n', 417],
  ])('%s', async (_, headers, status) => {
    const answer = await said(`GET /v1/status/leader HTTP/1.1\r\n${headers}\r\n`);
    expect(answer).toMatch(`HTTP/1.1 ${status} `);
    expect(answer).toMatch('X-Konsul-Error: INVALID\r\n');
  });

  test('headers above the limit', async () => {
    const answer = await said(`GET / HTTP/1.1\r\nX-Long: ${'x'.repeat(20_000)}\r\n\r\n`);
    expect(answer).toBe(
      `HTTP/1.1 431 Request Header Fields Too Large\r\n${CLOSED} TOO_LARGE\r\n\r\n`,
    );
    expect(counted).toEqual(['http.requests_malformed headers']);
    await expectToServe();
  });

  test('headers far above the limit, whose sender reads only after it has sent all', async () => {
    const socket = (await open()).pause();
    const request = `GET / HTTP/1.1\r\nX-Long: ${'x'.repeat(16_000_000)}\r\n\r\n`;
    expect(await new Promise((resolve) => socket.write(request, resolve))).toBeFalsy();
    expect(await untilEnded(socket.resume())).toContain('431 Request Header Fields Too Large');
    expect(counted).toEqual(['http.requests_malformed headers']);
  });
});

describe('a client that disconnects', () => {
  beforeEach(() => start({}));

  test('in the middle of a body has written nothing', async () => {
    const socket = await open();
    socket.write('PUT /v1/kv/a HTTP/1.1\r\nHost: a\r\nContent-Length: 9\r\n\r\nhalf');
    socket.destroy();
    await expectToServe();
    expect(await api.get('/v1/kv/a')).toMatchObject({ status: 404 });
  });

  test('by closing only one direction does not keep the connection open', async () => {
    const socket = await open();
    socket.write('GET /v1/kv/a?index=9 HTTP/1.1\r\nHost: a\r\n\r\n');
    await until(() => api.requester.waiterCount === 1);
    socket.end();
    await until(() => api.requester.waiterCount === 0);
    await expectToServe();
  });
});
