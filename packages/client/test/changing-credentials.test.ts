import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import { type AddressInfo, Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TLSSocket } from 'node:tls';
import { afterAll, expect, onTestFinished, test, vi } from 'vitest';
import { createAuthority } from '../../../test/support/certificate-authority.js';
import { type ClientOptions, createClient } from '../src/index.js';

const LEADER = 'GET /v1/status/leader';
const folder = mkdtempSync(join(tmpdir(), 'konsul-client-'));
afterAll(() => rmSync(folder, { recursive: true }));

async function clientOf(server: Server, options: ClientOptions) {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const agent = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const client = createClient({ env: {}, agent, ...options });
  onTestFinished(() => client.close().then(() => server.close().closeAllConnections()));
  return client;
}

test.each(['option', 'variable'])('the token file of the %s is followed', async (kind) => {
  const path = join(folder, kind);
  writeFileSync(path, 'one\n');
  const client = await clientOf(
    createServer(({ headers }, response) => response.end(`"${headers['x-consul-token']}"`)),
    kind === 'option' ? { tokenFile: path } : { env: { CONSUL_HTTP_TOKEN_FILE: path } },
  );
  const seen = [await client.call(LEADER)];
  for (const text of ['two', '', undefined, Buffer.from('\ufeffthree\r\n')]) {
    if (text === undefined) rmSync(path);
    else writeFileSync(path, text);
    seen.push(await client.call(LEADER));
  }
  expect(seen).toEqual(['one', 'two', 'two', 'two', 'three']);
});

test('a refused call is sent again only with another token', async () => {
  let token = 'old';
  const sent: unknown[] = [];
  const server = createServer(({ headers }, response) => {
    sent.push(headers['x-consul-token']);
    token = 'new';
    response.writeHead(403).end('Permission denied');
  });
  const client = await clientOf(server, { token: () => token });
  for (const _ of [1, 2]) await expect(client.kv.put('a', '')).rejects.toThrow('DENIED');
  expect(sent).toEqual(['old', 'new', 'new']);
});

test('renewed files of the authority, the certificate and its key are used', async () => {
  const tls = {
    ...{ caFile: join(folder, 'ca'), certFile: join(folder, 'cert'), keyFile: join(folder, 'key') },
    serverName: 'agent',
  };
  const generation = async (name: string) => {
    const authority = await createAuthority(`${name} authority`);
    const agent = await authority.issue({ dnsName: 'agent' });
    const served = { ca: authority.pem, cert: agent.certificatePem, key: agent.privateKeyPem };
    return { served, own: await authority.issue({ dnsName: name }) };
  };
  const [first, second] = [await generation('first'), await generation('second')];
  writeFileSync(tls.caFile, first.served.ca);
  writeFileSync(tls.certFile, first.own.certificatePem);
  writeFileSync(tls.keyFile, first.own.privateKeyPem);
  const server = createTlsServer({ ...first.served, requestCert: true }, ({ socket }, response) => {
    const name = (socket as TLSSocket).getPeerCertificate().subjectaltname;
    response.setHeader('Connection', 'close').end(JSON.stringify(name));
  });
  const client = await clientOf(server, { tls });
  expect(await client.call(LEADER)).toContain('first');
  writeFileSync(tls.certFile, second.own.certificatePem);
  expect(await client.call(LEADER)).toContain('first');
  writeFileSync(tls.keyFile, second.own.privateKeyPem);
  writeFileSync(tls.caFile, second.served.ca);
  server.setSecureContext(second.served);
  expect(await client.call(LEADER)).toContain('second');
});

test('watches beyond the limit poll, so that the agent has connections left', async () => {
  let index = 1;
  let heldCount = 0;
  const server = createServer(({ url = '' }, response) => {
    if (url.includes('wait=50s')) heldCount += 1;
    else response.setHeader('X-Consul-Index', index).end(`[{"Value":"${btoa(`${index}`)}"}]`);
  });
  let connectionCount = 0;
  server.on('connection', () => (connectionCount += 1));
  const client = await clientOf(server, {});
  const schema = {
    '~standard': { version: 1, vendor: '', validate: (value: unknown) => ({ value }) },
  } as const;
  const values = await Promise.all(
    Array.from({ length: 250 }, (_, at) => client.kv.live(`key${at}`, schema)),
  );
  await expect.poll(() => heldCount).toBe(100);
  index = 2;
  await expect.poll(() => values.filter(({ value }) => value === 2).length).toBe(150);
  expect(heldCount).toBe(100);
  expect(connectionCount).toBeLessThanOrEqual(132);
});

test('watches of a datacenter that hangs do not delay those of others', async () => {
  let hangingCount = 0;
  const server = createServer(({ url = '' }, response) => {
    if (url.includes('dc=dc2')) hangingCount += 1;
    else response.end('[{"Value":""}]');
  });
  const client = await clientOf(server, {});
  const watch = (datacenter?: string) => client.kv.watch('a', { datacenter, timeoutMs: 1e6 });
  for (let count = 0; count < 40; count += 1) void watch('dc2').next();
  await expect.poll(() => hangingCount).toBeGreaterThanOrEqual(32);
  for (const datacenter of [undefined, 'dc3'])
    expect((await watch(datacenter).next()).value).toMatchObject({ text: '' });
});

test('TCP keep-alive runs during the first call of a TLS connection', async () => {
  const authority = await createAuthority('authority');
  const { certificatePem: cert, privateKeyPem: key } = await authority.issue({ dnsName: 'agent' });
  const spy = vi.spyOn(Socket.prototype, 'setKeepAlive');
  onTestFinished(() => spy.mockRestore());
  const server = createTlsServer({ cert, key }, ({ socket }, response) => {
    const at = (spy.mock.contexts as Socket[]).findIndex(
      ({ localPort }) => localPort === socket.remotePort,
    );
    response.end(JSON.stringify(spy.mock.calls[at] ?? []));
  });
  const client = await clientOf(server, { tls: { isVerified: false } });
  expect(await client.call(LEADER)).toEqual([true, 1000]);
});
