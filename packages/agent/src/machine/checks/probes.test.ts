import { createSocket } from 'node:dgram';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer as createHttpServer, type RequestListener, type Server } from 'node:http';
import {
  createSecureServer as createHttp2SecureServer,
  createServer as createHttp2Server,
  type Http2SecureServer,
  type Http2Server,
  type ServerHttp2Stream,
} from 'node:http2';
import {
  type AddressInfo,
  createServer as createTcpServer,
  type Socket,
  type Server as TcpServer,
} from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { silentLogger } from '@konsul/runtime';
import { afterAll, afterEach, describe, expect, test } from 'vitest';
import { createAuthority } from '../../../../../test/support/certificate-authority.js';
import { freePort } from '../../../../../test/support/free-port.js';
import type { CheckRegistration } from '../../config/definitions.js';
import { createMachineTrust } from '../../outgoing/machine-trust.js';
import type { ProbeResult } from '../../probes/probe.js';
import { targetProblem } from '../../probes/probe-target.js';
import { createProbe } from './create-probe.js';

const cleanups: (() => Promise<void>)[] = [];
afterEach(async () => {
  for (const cleanup of cleanups.splice(0)) await cleanup();
});

const authority = await createAuthority('Checked Authority');
const bundle = join(mkdtempSync(join(tmpdir(), 'konsul-trust-')), 'authorities.pem');
writeFileSync(bundle, `# what an administrator keeps\n${authority.pem}\n`);
afterAll(() => rmSync(dirname(bundle), { recursive: true }));
const trust = createMachineTrust({ SSL_CERT_FILE: bundle }, silentLogger);

/** A name that is too long to be valid, so that it fails without a query to a name server. */
const NO_NAME = `${'x'.repeat(64)}.invalid`;

/** Runs one probe of this definition, as the agent would. */
async function look(
  check: CheckRegistration,
  signal = new AbortController().signal,
): Promise<ProbeResult> {
  const probe = createProbe(check, { outputBytesMax: 16, trust });
  if (probe === undefined) throw new Error('nothing looks at that');
  try {
    return await probe(signal);
  } catch (error) {
    return { status: 'critical', output: (error as Error).message };
  }
}

async function listen(
  server: Server | TcpServer | Http2Server | Http2SecureServer,
): Promise<number> {
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const sockets = new Set<Socket>();
  server.on('connection', (socket: Socket) => sockets.add(socket.on('error', () => undefined)));
  cleanups.push(
    () =>
      new Promise((resolve) => {
        server.close(() => resolve());
        for (const socket of sockets) socket.destroy();
      }),
  );
  return (server.address() as AddressInfo).port;
}

const serve = (listener: RequestListener): Promise<number> => listen(createHttpServer(listener));

describe('HTTP', () => {
  test.each([
    [200, 'passing', 'OK'],
    [204, 'passing', 'No Content'],
    [429, 'warning', 'Too Many Requests'],
    [404, 'critical', 'Not Found'],
    [500, 'critical', 'Internal Server Error'],
  ])('%i is %s', async (code, status, phrase) => {
    const port = await serve((_, response) => response.writeHead(code).end());
    const http = `http://127.0.0.1:${port}/health`;
    expect(await look({ http })).toEqual({
      status,
      output: `HTTP GET ${http}: ${code} ${phrase} Output: `,
    });
  });

  test('the request has the configured method and headers, and the end of the answer is kept', async () => {
    const port = await serve(async (request, response) => {
      let body = '';
      for await (const chunk of request) body += String(chunk);
      const { method, headers } = request;
      const isRight =
        method === 'PUT' &&
        body === 'ping' &&
        headers['x-key'] === 'a, b' &&
        headers['host'] === 'other.example' &&
        headers['accept'] === 'text/plain, text/*, */*';
      response.writeHead(isRight ? 200 : 400).end(`${'.'.repeat(1000)}the very end`);
    });
    const result = await look({
      http: `http://127.0.0.1:${port}/`,
      method: 'put',
      body: 'ping',
      header: { 'X-Key': ['a', 'b'], Host: ['other.example'] },
    });
    expect(result.status).toBe('passing');
    expect(result.output).toMatch(/Output: \.{4}the very end$/);
  });

  test('redirects are followed unless that is switched off, up to a limit', async () => {
    const port = await serve((request, response) => {
      if (request.url === '/end') response.end('here');
      else {
        const location = request.url === '/loop' ? '/loop' : '/end';
        response.writeHead(302, { location }).end();
      }
    });
    const http = `http://127.0.0.1:${port}/`;
    expect((await look({ http })).status).toBe('passing');
    expect((await look({ http, disableRedirects: true })).output).toContain('302 Found');
    expect((await look({ http: `${http}loop` })).output).toContain('stopped after 10 redirects');
  });

  test('a redirect to another host does not get the credentials for the first', async () => {
    let seen: string | undefined = 'nothing';
    const target = await serve((request, response) => {
      seen = request.headers.authorization;
      response.end();
    });
    const port = await serve((_, response) => {
      response.writeHead(301, { location: `http://127.0.0.1:${target}/` }).end();
    });
    const header = { Authorization: ['secret'] };
    expect((await look({ http: `http://127.0.0.1:${port}/`, header })).status).toBe('passing');
    expect(seen).toBeUndefined();
  });

  test('the check is critical if nothing listens there, and ends when its time is over', async () => {
    const http = `http://127.0.0.1:${await freePort()}/`;
    expect(await look({ http })).toMatchObject({
      status: 'critical',
      output: `HTTP GET ${http}: connect: connection refused`,
    });
    const controller = new AbortController();
    const port = await serve(() => controller.abort());
    const result = await look({ http: `http://127.0.0.1:${port}/` }, controller.signal);
    expect(result.status).toBe('critical');
  });
});

test('an address without a host means this machine', async () => {
  const port = await serve((_, response) => response.end());
  const h2Port = await listen(createHttp2Server((_, response) => void response.end()));
  const h2ping = { h2ping: `:${h2Port}`, h2pingUseTls: false };
  for (const check of [{ tcp: `:${port}` }, { http: `http://:${port}/` }, h2ping]) {
    expect([targetProblem(check), (await look(check)).status]).toEqual([undefined, 'passing']);
  }
  const closed = await freePort();
  for (const check of [{ udp: `:${closed}` }, { grpc: `:${closed}/app` }]) {
    expect((await look(check)).output).toContain(`127.0.0.1:${closed}`);
  }
});

describe('unusual HTTP answers', () => {
  test('pass with lines that end in LF', async () => {
    const port = await listen(
      createTcpServer((socket) => void socket.end('HTTP/1.1 200 OK\n\nok')),
    );
    const http = `http://127.0.0.1:${port}/`;
    const output = `HTTP GET ${http}: 200 OK Output: ok`;
    expect(await look({ http })).toEqual({ status: 'passing', output });
  });

  test('count by their status line, even if the body never ends or is cut off', async () => {
    const controller = new AbortController();
    const onAnswer = (): void => controller.abort();
    subscribe('http.client.response.finish', onAnswer);
    const endless = await serve((_, response) => void response.write('event'));
    const result = await look({ http: `http://127.0.0.1:${endless}/` }, controller.signal);
    unsubscribe('http.client.response.finish', onAnswer);
    expect(result.status).toBe('passing');
    const broken = await serve((_, response) => {
      response.writeHead(429, { 'content-length': 100 }).write('a part');
      setImmediate(() => response.destroy());
    });
    expect((await look({ http: `http://127.0.0.1:${broken}/` })).status).toBe('warning');
  });

  test.each([
    [
      'another protocol',
      'HTTP/1.1 101 Switching Protocols\r\nUpgrade: x\r\nConnection: Upgrade\r\n\r\n',
    ],
    ['no HTTP', 'SSH-2.0-OpenSSH_9.2\r\n'],
    ['an empty answer', ''],
    [
      'a redirect to nowhere',
      'HTTP/1.1 302 Found\r\nLocation: http://[\r\nContent-Length: 0\r\n\r\n',
    ],
  ])('are critical: %s', async (_, answer) => {
    const port = await listen(createTcpServer((socket) => void socket.end(answer)));
    expect((await look({ http: `http://127.0.0.1:${port}/` })).status).toBe('critical');
  });
});

describe('TLS', () => {
  async function serveSecurely(dnsName: string): Promise<{ port: number; names: unknown[] }> {
    const { certificatePem, privateKeyPem } = await authority.issue({ dnsName });
    const server = createHttp2SecureServer(
      { cert: certificatePem, key: privateKeyPem, allowHTTP1: true },
      (_, response) => void response.end(),
    );
    const names: unknown[] = [];
    server.on('secureConnection', (socket) => names.push(socket.servername));
    return { port: await listen(server), names };
  }

  test('every kind of check trusts the authorities of the machine', async () => {
    const { port, names } = await serveSecurely('localhost');
    const address = `localhost:${port}`;
    expect((await look({ http: `https://${address}/` })).status).toBe('passing');
    expect((await look({ tcp: address, tcpUseTls: true })).status).toBe('passing');
    expect((await look({ h2ping: address })).status).toBe('passing');
    expect(new Set(names)).toEqual(new Set(['localhost']));
  });

  test('the name in the certificate is compared with the URL, not with a header', async () => {
    const header = { Host: ['shop.example'] };
    const { port } = await serveSecurely('localhost');
    expect((await look({ http: `https://localhost:${port}/`, header })).status).toBe('passing');
    const other = await serveSecurely('shop.example');
    const http = `https://localhost:${other.port}/`;
    expect((await look({ http, header })).status).toBe('critical');
    expect((await look({ http, tlsServerName: 'shop.example' })).status).toBe('passing');
  });

  test('an unknown authority is refused unless tls_skip_verify is set', async () => {
    const foreign = await (await createAuthority('Stranger')).issue({ dnsName: 'localhost' });
    const { certificatePem: cert, privateKeyPem: key } = foreign;
    const port = await listen(createHttp2SecureServer({ cert, key }));
    const h2ping = `localhost:${port}`;
    expect((await look({ h2ping })).output).toContain('certificate');
    expect((await look({ h2ping, tlsSkipVerify: true })).status).toBe('passing');
  });
});

describe('a host name without an address is critical', () => {
  test.each<CheckRegistration>([
    { http: `http://${NO_NAME}/` },
    { tcp: `${NO_NAME}:80` },
    { udp: `${NO_NAME}:53` },
    { grpc: `${NO_NAME}:80` },
    { h2ping: `${NO_NAME}:80` },
  ])('%o', async (check) => {
    const { status, output } = await look(check);
    expect(status).toBe('critical');
    expect(output).toContain(NO_NAME);
  });
});

describe('TCP', () => {
  test('passes if something listens there, and closes the connection', async () => {
    const server = createTcpServer();
    const isClosed = new Promise<void>((resolve) => {
      server.on('connection', (socket: Socket) => socket.resume().once('close', () => resolve()));
    });
    const port = await listen(server);
    const tcp = `127.0.0.1:${port}`;
    expect(await look({ tcp })).toEqual({
      status: 'passing',
      output: `TCP connect ${tcp}: Success`,
    });
    await isClosed;
  });

  test('is critical if nothing listens, or if TLS is required and the other side does not speak it', async () => {
    const tcp = `127.0.0.1:${await freePort()}`;
    expect(await look({ tcp })).toMatchObject({
      status: 'critical',
      output: expect.stringContaining(`dial tcp ${tcp}: `),
    });
    const port = await listen(createTcpServer((socket) => socket.end('hello')));
    expect((await look({ tcp: `127.0.0.1:${port}`, tcpUseTls: true })).status).toBe('critical');
  });

  test('ends when its time is over', async () => {
    const result = await look({ tcp: `127.0.0.1:${await freePort()}` }, AbortSignal.abort());
    expect(result.status).toBe('critical');
  });
});

describe('UDP', () => {
  test('passes if an answer comes, and also if none comes in time', async () => {
    const controller = new AbortController();
    const socket = createSocket('udp4');
    let answers = true;
    socket.on('message', (_, { port, address }) => {
      if (answers) socket.send('PONG', port, address);
      else controller.abort();
    });
    await new Promise<void>((resolve) => socket.bind(0, '127.0.0.1', resolve));
    cleanups.push(() => new Promise((resolve) => socket.close(resolve)));
    const udp = `127.0.0.1:${socket.address().port}`;
    expect(await look({ udp })).toEqual({
      status: 'passing',
      output: `UDP connect ${udp}: Success`,
    });
    answers = false;
    expect((await look({ udp }, controller.signal)).status).toBe('passing');
  });

  test('is critical if the host refuses the packet', async () => {
    const port = await freePort();
    expect((await look({ udp: `127.0.0.1:${port}` })).status).toBe('critical');
  });
});

describe('HTTP/2', () => {
  test('a ping passes if it is answered', async () => {
    const port = await listen(createHttp2Server());
    const h2ping = `127.0.0.1:${port}`;
    expect(await look({ h2ping, h2pingUseTls: false })).toEqual({
      status: 'passing',
      output: 'HTTP2 ping was successful',
    });
    expect((await look({ h2ping })).status).toBe('critical');
    const closed = `127.0.0.1:${await freePort()}`;
    expect((await look({ h2ping: closed, h2pingUseTls: false })).status).toBe('critical');
  });
});

describe('gRPC', () => {
  /**
   * Starts a server for gRPC health requests. It answers SERVING for `up` and for the empty name,
   * NOT_SERVING for `down`, and "unknown service" for all other names.
   */
  async function serveHealth(): Promise<number> {
    const server = createHttp2Server();
    server.on('stream', (stream: ServerHttp2Stream) => {
      const chunks: Buffer[] = [];
      stream.on('data', (chunk: Buffer) => chunks.push(chunk));
      stream.on('end', () => {
        const message = Buffer.concat(chunks).subarray(5);
        const service = message.subarray(2).toString();
        const status = service === 'up' || service === '' ? 1 : service === 'down' ? 2 : undefined;
        stream.respond(
          { ':status': 200, 'content-type': 'application/grpc' },
          { waitForTrailers: true },
        );
        stream.on('wantTrailers', () => {
          stream.sendTrailers(
            status === undefined
              ? { 'grpc-status': '5', 'grpc-message': 'unknown service' }
              : { 'grpc-status': '0' },
          );
        });
        stream.end(status === undefined ? undefined : Buffer.from([0, 0, 0, 0, 2, 0x08, status]));
      });
    });
    return await listen(server);
  }

  test('passes only if the service reports that it is serving', async () => {
    const address = `127.0.0.1:${await serveHealth()}`;
    expect(await look({ grpc: `${address}/up` })).toEqual({
      status: 'passing',
      output: `gRPC check ${address}/up: success`,
    });
    expect((await look({ grpc: address })).status).toBe('passing');
    expect(await look({ grpc: `${address}/down` })).toEqual({
      status: 'critical',
      output: `gRPC ${address}/down serving status: NOT_SERVING`,
    });
    expect((await look({ grpc: `${address}/other` })).output).toContain('unknown service');
  });

  test('is critical if nothing listens, or another protocol answers', async () => {
    const closed = await freePort();
    expect((await look({ grpc: `127.0.0.1:${closed}` })).status).toBe('critical');
    const port = await serve((_, response) => response.end());
    expect((await look({ grpc: `127.0.0.1:${port}` })).status).toBe('critical');
  });
});

describe('a check that runs a program', () => {
  const node = (code: string): CheckRegistration => ({ args: [process.execPath, '-e', code] });

  test.each([
    [0, 'passing'],
    [1, 'warning'],
    [2, 'critical'],
  ])('that exits with %i is %s', async (code, status) => {
    const result = await look(node(`console.log('said'); process.exit(${code})`));
    expect(result).toEqual({ status, output: 'said\n' });
  });

  test('reports only the end of a long output', async () => {
    const { output } = await look(node("console.log('x'.repeat(100) + ' the end')"));
    expect(output).toBe('Captured 16 of 109 bytes\n...\nxxxxxxx the end\n');
  });

  test('ends the program with its child processes when its time is over', async () => {
    const controller = new AbortController();
    const looking = look({ args: ['sh', '-c', 'sleep 60 & wait'] }, controller.signal);
    controller.abort();
    expect((await looking).status).toBe('critical');
  });

  test.each([
    ['is not there', '/nowhere/to/be/found', /^program "\/nowhere\/to\/be\/found" was not found/],
    ['is a folder', '/etc', /^program "\/etc" may not be run/],
    ['has an impossible name', 'a\0b', /null bytes/],
  ])('is critical, with the reason, if the program %s', async (_, program, reason) => {
    const { status, output } = await look({ args: [program] });
    expect(status).toBe('critical');
    expect(output).toMatch(reason);
  });
});
