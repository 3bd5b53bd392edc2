import { freeEndpoint } from '../../../../test/support/free-port.js';
import 'reflect-metadata';
import { spawnSync } from 'node:child_process';
import { webcrypto } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, statSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { get } from 'node:http';
import { request as sendRequest } from 'node:https';
import { connect, type Socket } from 'node:net';
import { networkInterfaces, tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  type Endpoint,
  seededRng,
  silentLogger,
  silentMetrics,
  TurnQueue,
} from '@konsul/runtime/internal';
import * as x509 from '@peculiar/x509';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { connectAtOnce } from '../../../../test/support/connect-at-once.js';
import type { AgentConfig, ClientListeners } from '../../src/config/agent-config.js';
import { defaultSettings } from '../../src/config/defaults.js';
import { createHttpListeners, type HttpListeners } from '../../src/surfaces/http/http-listeners.js';
import { stillClock } from '../support/still-clock.js';
import { createFakeLocal } from './fake-local.js';
import { defaultConfig } from './http-harness.js';
import { MemoryRequester } from './memory-requester.js';

const ALGORITHM = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };
const DAY_MS = 86_400_000;

interface Certificate {
  readonly cert: string;
  readonly key: string;
}

/** A self-signed certificate. */
async function selfSigned(): Promise<Certificate> {
  const keys = await webcrypto.subtle.generateKey(ALGORITHM, true, ['sign', 'verify']);
  const certificate = await x509.X509CertificateGenerator.createSelfSigned({
    serialNumber: '01',
    name: 'CN=localhost',
    notBefore: new Date(Date.now() - DAY_MS),
    notAfter: new Date(Date.now() + DAY_MS),
    signingAlgorithm: ALGORITHM,
    keys,
    extensions: [
      new x509.BasicConstraintsExtension(true, undefined, true),
      new x509.SubjectAlternativeNameExtension([{ type: 'ip', value: '127.0.0.1' }]),
    ],
  });
  const exported = Buffer.from(await webcrypto.subtle.exportKey('pkcs8', keys.privateKey));
  const lines = exported.toString('base64').replace(/.{64}/g, '$&\n');
  const key = `-----BEGIN PRIVATE KEY-----\n${lines}\n-----END PRIVATE KEY-----\n`;
  return { cert: certificate.toString('pem'), key };
}

let directory: string;
let certificate: Certificate;
let running: HttpListeners | undefined;

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'konsul-http-'));
  certificate = await selfSigned();
  await writeFile(join(directory, 'cert.pem'), certificate.cert);
  await writeFile(join(directory, 'key.pem'), certificate.key);
});

afterEach(async () => {
  await running?.stop();
  running = undefined;
  await rm(directory, { recursive: true });
});

function listenersOf(
  endpoints: Partial<ClientListeners>,
  https: object = {},
  limits: object = {},
  unixSockets: object = {},
): HttpListeners {
  const clock = stillClock();
  const config = {
    ...defaultConfig,
    audit: defaultSettings.audit,
    limits: { ...defaultConfig.limits, httpsHandshakeTimeoutMs: 5000, ...limits },
    unixSockets: { ...defaultSettings.unixSockets, ...unixSockets },
    listeners: { http: [], https: [], httpSockets: [], dns: [], ...endpoints },
    tls: { https: { minVersion: 'TLSv1_2', verifyIncoming: false, ...https } },
  } as unknown as AgentConfig;
  return createHttpListeners({
    config,
    requester: new MemoryRequester(clock),
    local: createFakeLocal(),
    context: {
      clock,
      rng: seededRng(1),
      logger: silentLogger,
      metrics: silentMetrics,
      turns: new TurnQueue(),
      offload: (work) => work(),
    },
  });
}

function files(): object {
  return {
    certFile: join(directory, 'cert.pem'),
    keyFile: join(directory, 'key.pem'),
    caFile: join(directory, 'cert.pem'),
  };
}

/** Connects, sends the given bytes and then nothing more. */
async function connectSilently(endpoint: Endpoint, ...said: Uint8Array[]): Promise<Socket> {
  const socket = connect(endpoint);
  await once(socket, 'connect');
  socket.on('error', () => undefined);
  for (const bytes of said) socket.write(bytes);
  return socket;
}

function getOverSocket(socketPath: string): Promise<number> {
  return new Promise((resolve, reject) => {
    const url = 'http://localhost/v1/agent/self';
    get(url, { socketPath, agent: false }, (incoming) =>
      resolve(incoming.resume().statusCode ?? 0),
    ).on('error', reject);
  });
}

/** Resolves when the connection has closed, with or without an error. */
function closed(socket: Socket): Promise<unknown> {
  return new Promise((resolve) => socket.once('close', resolve));
}

function getSecurely(endpoint: Endpoint, client: object): Promise<number> {
  return new Promise((resolve, reject) => {
    const { cert: ca } = certificate;
    const options = { ...endpoint, path: '/v1/agent/self', agent: false, ca, ...client };
    sendRequest(options, (incoming) => resolve(incoming.resume().statusCode ?? 0))
      .on('error', reject)
      .end();
  });
}

describe('the listeners of the HTTP API', () => {
  test('serve HTTP and HTTPS on every configured address', async () => {
    const [http, https] = [await freeEndpoint(), await freeEndpoint()];
    running = listenersOf({ http: [http], https: [https] }, files());
    await running.start();
    const plain = await fetch(`http://127.0.0.1:${http.port}/v1/agent/self`);
    expect(plain.status).toBe(200);
    await plain.text();
    expect(await getSecurely(https, {})).toBe(200);
  });

  const hasIpv6 = Object.values(networkInterfaces()).some((list) =>
    list?.some(({ address }) => address === '::1'),
  );

  test.runIf(hasIpv6)('serve both IP versions on 0.0.0.0', async () => {
    const { port } = await freeEndpoint();
    running = listenersOf({ http: [{ host: '0.0.0.0', port }] });
    await running.start();
    for (const host of ['127.0.0.1', '[::1]']) {
      const answer = await fetch(`http://${host}:${port}/v1/kv/a`, { method: 'PUT' });
      expect(await answer.text()).toBe('true');
    }
  });

  test('ask for a client certificate on HTTPS if that is configured', async () => {
    const https = await freeEndpoint();
    running = listenersOf({ https: [https] }, { ...files(), verifyIncoming: true });
    await running.start();
    await expect(getSecurely(https, {})).rejects.toThrow();
    expect(await getSecurely(https, certificate)).toBe(200);
  });

  test('name a certificate that cannot be read', async () => {
    const https = [await freeEndpoint()];
    const keyFile = join(directory, 'nope.pem');
    await expect(listenersOf({ https }, { ...files(), keyFile }).start()).rejects.toMatchObject({
      code: 'INVALID_CONFIG',
      detail: expect.stringContaining(`tls.https.key_file "${keyFile}"`),
    });
    const unverifiable = { ...files(), caFile: undefined, verifyIncoming: true };
    await expect(listenersOf({ https }, unverifiable).start()).rejects.toMatchObject({
      code: 'INVALID_CONFIG',
    });
  });

  test('close an HTTPS connection whose handshake takes too long', async () => {
    const https = await freeEndpoint();
    running = listenersOf({ https: [https] }, files(), { httpsHandshakeTimeoutMs: 50 });
    await running.start();
    const silent = await connectSilently(https);
    await closed(silent);
  });

  test('answer HTTPS connections above the limit of one address by 429', async () => {
    const https = await freeEndpoint();
    running = listenersOf({ https: [https] }, files(), { httpMaxConnectionsPerClient: 1 });
    await running.start();
    const held = await connectSilently(https);
    expect([await getSecurely(https, {}), await getSecurely(https, {})]).toEqual([429, 429]);
    held.destroy();
    await expect.poll(() => getSecurely(https, {})).toBe(200);
  });

  // The clock of these listeners stands still, so no timeout can close the connections.
  test('can stop although silent connections are open', async () => {
    const [http, https] = [await freeEndpoint(), await freeEndpoint()];
    running = listenersOf({ http: [http], https: [https] }, files());
    await running.start();
    const silent = [
      await connectSilently(http),
      await connectSilently(http, Buffer.from('PUT /v1/kv/a HTTP/1.1\r\n')),
      await connectSilently(https),
      await connectSilently(https, Buffer.from([0x16, 3, 1])),
    ];
    const allClosed = silent.map(closed);
    await running.stop();
    await Promise.all(allClosed);
  });

  test('accept many clients at the same moment', async () => {
    const [http, https] = [await freeEndpoint(), await freeEndpoint()];
    running = listenersOf({ http: [http], https: [https] }, files());
    await running.start();
    expect([await connectAtOnce(http), await connectAtOnce(https)]).toEqual([true, true]);
  });

  test('create the unix socket with the configured permissions', async () => {
    const path = join(directory, 'agent.sock');
    running = listenersOf({ httpSockets: [path] }, {}, {}, { mode: 0o600 });
    await running.start();
    expect(statSync(path).mode & 0o777).toBe(0o600);
    expect(await getOverSocket(path)).toBe(200);
    await expect(listenersOf({ httpSockets: [path] }).start()).rejects.toMatchObject({
      code: 'LISTEN_FAILED',
      detail: `HTTP (unix://${path}) cannot be opened: another program listens there`,
    });
    await running.stop();
    expect(existsSync(path)).toBe(false);
  });

  test('replace the socket of a killed agent, but no other file', async () => {
    const path = join(directory, 'agent.sock');
    const dying = `require('node:net').createServer().listen(${JSON.stringify(path)}, () => process.kill(process.pid, 'SIGKILL'))`;
    spawnSync(process.execPath, ['-e', dying]);
    expect(statSync(path).isSocket()).toBe(true);
    running = listenersOf({ httpSockets: [path] });
    await running.start();
    expect(await getOverSocket(path)).toBe(200);
    const file = join(directory, 'cert.pem');
    await expect(listenersOf({ httpSockets: [file] }).start()).rejects.toThrow(
      'there is a file that is not a socket',
    );
    expect(statSync(file).size).toBeGreaterThan(0);
  });

  test('tell why a socket with a mode cannot be made', async () => {
    const path = join(directory, 'none', 'agent.sock');
    const wanted = listenersOf({ httpSockets: [path] }, {}, {}, { mode: 0o600 });
    await expect(wanted.start()).rejects.toThrow(/listen E\w+/);
  });

  test('open no port at all if one address cannot be bound', async () => {
    const [free, taken] = [await freeEndpoint(), await freeEndpoint()];
    running = listenersOf({ http: [taken] });
    await running.start();
    await expect(listenersOf({ http: [free, taken] }).start()).rejects.toMatchObject({
      code: 'LISTEN_FAILED',
    });
    await expect(fetch(`http://127.0.0.1:${free.port}/`)).rejects.toThrow();
  });
});
