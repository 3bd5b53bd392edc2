import { once } from 'node:events';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { createServer, type RequestListener, type Server } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { createAuthority } from '../../../test/support/certificate-authority.js';
import { freePort } from '../../../test/support/free-port.js';
import { ApiClient, type ClientOptions, createClient, fetchTransport } from '../src/index.js';

const LEADER = 'GET /v1/status/leader';
const folder = mkdtempSync(join(tmpdir(), 'konsul-client-'));

const echo: RequestListener = ({ url, headers }, response) =>
  response.end(JSON.stringify(`${url} ${headers['x-consul-token'] ?? headers.authorization}`));

async function listen(server: Server, path?: string): Promise<string> {
  await once(path === undefined ? server.listen(0, '127.0.0.1') : server.listen(path), 'listening');
  onTestFinished(() => void server.close().closeAllConnections());
  return path ?? `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

function file(name: string, content: string | Uint8Array): string {
  writeFileSync(join(folder, name), content);
  return join(folder, name);
}

function clientOf(options: ClientOptions) {
  const client = createClient({ env: {}, ...options });
  onTestFinished(() => client.close());
  return client;
}

test('options win over variables, those of Konsul over those of Consul, and a file over a token', async () => {
  const address = await listen(createServer(echo));
  const env = {
    KONSUL_HTTP_ADDR: ` ${address}\n`,
    CONSUL_HTTP_ADDR: 'other',
    CONSUL_HTTP_TOKEN: 'variable',
  };
  const withFile = {
    ...env,
    CONSUL_HTTP_TOKEN_FILE: file('token', Buffer.from('\ufefffile\r\n')),
  };
  expect(await clientOf({ env }).call(LEADER)).toBe('/v1/status/leader variable');
  expect(await clientOf({ env: withFile }).call(LEADER)).toBe('/v1/status/leader file');
  const client = clientOf({ env: withFile, token: async () => 'function' });
  expect(await client.call(LEADER)).toBe('/v1/status/leader function');
  expect(await client.call(LEADER, { token: 'own' })).toBe('/v1/status/leader own');
  expect(await client.call(LEADER, { token: '' })).toBe('/v1/status/leader undefined');
});

test('an address may have a path and a password, which no message shows', async () => {
  const address = await listen(createServer(echo));
  const client = clientOf({ agent: `HTTP://ann:s%40cret@${address}/konsul/v1/` });
  expect(await client.call(LEADER)).toBe(`/konsul/v1/status/leader Basic ${btoa('ann:s@cret')}`);
  const port = await freePort();
  await expect(
    clientOf({ agent: `ann:secret@127.0.0.1:${port}` }).call(LEADER),
  ).rejects.toMatchObject({
    code: 'UNREACHABLE',
    detail: `the agent at http://127.0.0.1:${port} does not answer: connect ECONNREFUSED 127.0.0.1:${port}`,
  });
});

test.each(['ann:secret@a:99999', 'ftp://ann:secret@a', 'ann:se/cret@a', 'ann:100%secret@a'])(
  'the refusal of the address %s names the cause, and not the password',
  (address) => {
    expect(() => clientOf({ agent: address })).toThrow(/^\[INVALID_ARGUMENT\] agent (?!.*cret)/);
  },
);

test('a password without a user is sent, and no message shows it', async () => {
  const address = await listen(createServer(echo));
  expect(await clientOf({ agent: `:secret@${address}` }).call(LEADER)).toContain(btoa(':secret'));
  const call = clientOf({ agent: `:secret@127.0.0.1:${await freePort()}` }).call(LEADER);
  await expect(call).rejects.toThrow('the agent at http://127.0.0.1:');
});

test('a Unix socket and fetch get a key with dots escaped, and fetch refuses one of dots alone', async () => {
  const path = await listen(createServer(echo), join(folder, 'agent.sock'));
  const call = { params: { key: 'a/../b' } };
  const client = clientOf({ agent: `unix://${path}`, token: 't' });
  expect(await client.call('DELETE /v1/kv/*key', call)).toBe('/v1/kv/a%2F..%2Fb t');
  const address = `http://${await listen(createServer(echo))}`;
  const byFetch = new ApiClient(fetchTransport({ address, token: () => 't' }));
  expect(await byFetch.call(LEADER)).toBe('/v1/status/leader t');
  expect(await byFetch.call('DELETE /v1/kv/*key', call)).toBe('/v1/kv/a%2F..%2Fb t');
  const dots = { params: { key: '..' } };
  await expect(byFetch.call('DELETE /v1/kv/*key', dots)).rejects.toMatchObject({
    code: 'INVALID_ARGUMENT',
  });
});

test('TLS verifies the agent, and shows the certificate of the caller', async () => {
  const authority = await createAuthority('test');
  const server = await authority.issue({ dnsName: 'server.dc1.consul' });
  const own = await authority.issue({ dnsName: 'app' });
  const material = { ca: authority.pem, cert: server.certificatePem, key: server.privateKeyPem };
  const address = await listen(createTlsServer({ ...material, requestCert: true }, echo));
  const env = {
    CONSUL_HTTP_ADDR: address,
    CONSUL_HTTP_SSL: 'TRUE',
    CONSUL_CACERT: file('ca.pem', authority.pem),
    CONSUL_CLIENT_CERT: file('cert.pem', own.certificatePem),
    CONSUL_CLIENT_KEY: file('key.pem', own.privateKeyPem),
    CONSUL_TLS_SERVER_NAME: 'server.dc1.consul',
  };
  const call = (changes: object, more: ClientOptions = {}) =>
    clientOf({ env: { ...env, ...changes }, ...more }).call(LEADER);
  expect(await call({})).toContain('leader');
  expect(await call({ CONSUL_HTTP_SSL: 'yes' })).toContain('leader');
  expect(await call({ CONSUL_HTTP_ADDR: `http://${address}` })).toContain('leader');
  await expect(call({ CONSUL_CACERT: '', CONSUL_HTTP_SSL_VERIFY: 'flase' })).rejects.toThrow(
    /certificate/,
  );
  expect(await call({ CONSUL_CACERT: '', CONSUL_CAPATH: folder })).toContain('leader');
  expect(
    await call({ CONSUL_HTTP_SSL: '', CONSUL_CACERT: '' }, { tls: { ca: authority.pem } }),
  ).toContain('leader');
  expect(await call({ CONSUL_CACERT: '', CONSUL_HTTP_SSL_VERIFY: 'false' })).toContain('leader');
  await expect(call({ CONSUL_CACERT: '' })).rejects.toThrow(/certificate/);
  await expect(call({ CONSUL_TLS_SERVER_NAME: 'other' })).rejects.toThrow(/altnames/);
  await expect(call({ CONSUL_CLIENT_CERT: '', CONSUL_CLIENT_KEY: '' })).rejects.toMatchObject({
    code: 'UNREACHABLE',
  });
  await expect(call({ CONSUL_HTTP_SSL: '' })).rejects.toThrow('expects https://');
});

test.each<[ClientOptions, string]>([
  [{ agent: 'ftp://a' }, 'agent must be like'],
  [{ agent: 'http://127.0.0.1:1', tls: {} }, 'tls has no effect'],
  [{ agent: 'unix:///a.sock', tls: {} }, 'tls has no effect'],
  [{ tls: { ca: 'ca.pem' } }, 'tls.ca holds no certificate in PEM form'],
  [{ tls: { cert: 'x' } }, "the client's key is missing"],
  [{ tls: { cert: 'x', key: 'y' } }, 'a certificate or key cannot be used'],
  [{ env: { CONSUL_HTTP_TOKEN_FILE: join(folder, 'none') } }, 'CONSUL_HTTP_TOKEN_FILE: ENOENT'],
  [{ agnet: 'a' } as ClientOptions, 'did you mean agent?'],
])('%j is refused', (options, text) => {
  expect(() => clientOf(options)).toThrow(text);
});

test('a call ends with its signal, its time limit, an error of onData, or the client', async () => {
  const server = createServer((_, response) => response.write('x'));
  const client = clientOf({ agent: await listen(server) });
  const controller = new AbortController();
  const reason = new Error('enough');
  server.once('request', () => controller.abort(reason));
  await expect(client.call(LEADER, { signal: controller.signal })).rejects.toBe(reason);
  await expect(client.call(LEADER, { timeoutMs: 20 })).rejects.toThrow('no data for 20 ms');
  const onData = (): never => {
    throw reason;
  };
  await expect(client.request('GET /v1/snapshot', { onData })).rejects.toBe(reason);
  await expect(client.call(LEADER, { token: 'a\nb' })).rejects.toMatchObject({
    code: 'INVALID_ARGUMENT',
  });
  server.once('request', () => void client.close());
  await expect(client.call(LEADER)).rejects.toMatchObject({ code: 'CLOSED' });
  await expect(client.call(LEADER)).rejects.toMatchObject({ code: 'CLOSED' });
});

test('fetch passes on an error of onData, ends that stream, and shows no token', async () => {
  const server = createServer((_, response) => response.write('x'));
  const client = new ApiClient(fetchTransport({ address: `http://${await listen(server)}` }));
  await expect(client.call(LEADER, { token: 'secret\nsecret' })).rejects.toThrow(
    /^\[INVALID_ARGUMENT\] the token or a header cannot be sent$/,
  );
  const ended = once(server, 'request').then(([, response]) => once(response, 'close'));
  const reason = new Error('enough');
  const onData = (): never => {
    throw reason;
  };
  await expect(client.request('GET /v1/snapshot', { onData })).rejects.toBe(reason);
  await ended;
});

test('a time limit is a number of milliseconds, and may be infinite', async () => {
  const address = `http://${await listen(createServer(echo))}`;
  for (const client of [clientOf({ agent: address }), new ApiClient(fetchTransport({ address }))]) {
    for (const timeoutMs of [-1, Number.NaN, '5s' as never])
      await expect(client.call(LEADER, { timeoutMs })).rejects.toThrow('timeoutMs must be');
    for (const timeoutMs of [0, 60_000.5, 2 ** 40, Number.POSITIVE_INFINITY])
      expect(await client.call(LEADER, { timeoutMs })).toContain('leader');
  }
});

test('a token function that hangs or gives no text ends only its call', async () => {
  const address = await listen(createServer(echo));
  const client = clientOf({ agent: address, token: () => new Promise(() => undefined) });
  await expect(client.call(LEADER, { timeoutMs: 20 })).rejects.toThrow('no token within 20 ms');
  const closed = expect(client.call(LEADER)).rejects.toMatchObject({ code: 'CLOSED' });
  await Promise.all([client.close(), closed]);
  await expect(
    clientOf({ agent: address, token: () => undefined as never }).call(LEADER),
  ).rejects.toThrow('[INVALID_ARGUMENT] the token must be a string');
});

test('a watch outlasts a token function that fails once', async () => {
  let count = 0;
  const client = clientOf({
    agent: await listen(createServer((_, response) => response.end(`{"web":["${count}"]}`))),
    token: () => (++count === 2 ? Promise.reject(new Error('the vault is sealed')) : 't'),
  });
  const errors: unknown[] = [];
  const watch = client.watch('GET /v1/catalog/services', {
    onError: (error) => errors.push(error),
  });
  expect((await watch.next()).value).toEqual({ web: ['1'] });
  expect((await watch.next()).value).toEqual({ web: ['3'] });
  expect(errors).toMatchObject([{ detail: 'the token function has failed: the vault is sealed' }]);
});

test('an answer that is cut off or is no JSON counts as a failure', async () => {
  const server = createServer(({ url }, response) => {
    if (url === '/v1/status/leader') response.end('<html>');
    else response.write('[', () => response.destroy());
  });
  const client = clientOf({ agent: await listen(server) });
  await expect(client.call(LEADER)).rejects.toMatchObject({ code: 'UNEXPECTED_RESPONSE' });
  await expect(client.call('GET /v1/status/peers')).rejects.toMatchObject({ code: 'UNREACHABLE' });
});

test('many calls share few connections', async () => {
  const server = createServer(echo);
  let count = 0;
  server.on('connection', () => (count += 1));
  const client = clientOf({ agent: await listen(server) });
  await Promise.all(Array.from({ length: 500 }, () => client.call(LEADER)));
  expect(count).toBeLessThanOrEqual(32);
});
