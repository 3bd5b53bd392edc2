import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { connect as connectHttp2 } from 'node:http2';
import { connect as connectTcp } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type ConnectionOptions, connect } from 'node:tls';
import { afterAll, expect, test } from 'vitest';
import { createAuthority } from '../../../test/support/certificate-authority.js';
import { freePort } from '../../../test/support/free-port.js';
import { startTestAgent } from '../src/testing/test-agent.js';

const host = '127.0.0.1';
const folder = mkdtempSync(join(tmpdir(), 'konsul-settings-'));
const pem = join(folder, 'own.pem');
const issued = await (await createAuthority('Agents')).issue({ dnsName: 'localhost' });
writeFileSync(pem, `${issued.certificatePem}\n${issued.privateKeyPem}`);
const [https, grpc, grpcTls] = [await freePort(), await freePort(), await freePort()];
const agent = await startTestAgent({
  acl: true,
  config: `
    acl_enable_key_list_policy = true
    acl { msp_disable_bootstrap = true }
    http_config { use_cache = false  read_timeout = "1s" }
    limits { grpc_max_conns_per_client = 8 }
    tagged_addresses { public = "203.0.113.7" }
    xds { enabled = true }
    ports { https = ${https}  grpc = ${grpc}  grpc_tls = ${grpcTls} }
    tls { defaults {
      cert_file = ${JSON.stringify(pem)}  key_file = ${JSON.stringify(pem)}
      tls_cipher_suites = "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384"  tls_ecdh_curves = "P-256,P-384"
    } }`,
});
afterAll(async () => {
  await agent.stop();
  rmSync(folder, { recursive: true });
});

function ask(path: string, token = agent.token, body?: object): Promise<Response> {
  const write = body && { method: 'PUT', body: JSON.stringify(body) };
  return fetch(`${agent.address}/v1/${path}`, { headers: { 'X-Consul-Token': token }, ...write });
}

test('with acl_enable_key_list_policy, a token that may only read cannot list keys', async () => {
  await ask('kv/app/a', agent.token, {});
  await ask('acl/policy', agent.token, { Name: 'p', Rules: 'key_prefix "" { policy = "read" }' });
  const made = await ask('acl/token', agent.token, { Policies: [{ Name: 'p' }] });
  const { SecretID: token } = (await made.json()) as { SecretID: string };
  const answers = await Promise.all(
    ['kv/app/a', 'kv/app/?keys', 'kv/app/?recurse'].map((path) => ask(path, token)),
  );
  expect(answers.map(({ status }) => status)).toEqual([200, 403, 403]);
});

test('acl.msp_disable_bootstrap refuses a bootstrap', async () => {
  const answer = await ask('acl/bootstrap', '', {});
  expect([answer.status, await answer.text()]).toEqual([403, expect.stringContaining('msp_')]);
});

test('without http_config.use_cache, ?cached is ignored', async () => {
  const answer = await ask('catalog/services?cached');
  expect([answer.status, answer.headers.get('X-Cache')]).toEqual([200, null]);
});

test('tagged_addresses reach the catalog', async () => {
  await expect.poll(async () => (await ask('catalog/nodes')).text()).toContain('203.0.113.7');
});

test('read_timeout ends a request that stalls, but no blocking query', async () => {
  const index = (await ask('kv/waiting')).headers.get('X-Consul-Index');
  const waiting = ask(`kv/waiting?index=${index}`);
  const socket = connectTcp({ host, port: Number(new URL(agent.address).port) });
  socket.write('GET /v1/status/leader HTTP/1.1\r\n');
  expect(String(await once(socket, 'data'))).toMatch(/^HTTP\/1.1 408/);
  socket.destroy();
  await ask('kv/waiting', agent.token, {});
  expect((await waiting).status).toBe(200);
});

test.each([
  ['HTTPS', https],
  ['xDS', grpcTls],
])('%s accepts only the listed cipher suites and curves', async (_, port) => {
  const agrees = async (options: ConnectionOptions): Promise<boolean> => {
    const socket = connect({ host, port, rejectUnauthorized: false, ...options });
    const isAgreed = await once(socket, 'secureConnect').then(Boolean, () => false);
    socket.destroy();
    return isAgreed;
  };
  const maxVersion = 'TLSv1.2';
  expect(await agrees({ maxVersion, ciphers: 'ECDHE-ECDSA-AES256-GCM-SHA384' })).toBe(true);
  expect(await agrees({ maxVersion, ciphers: 'ECDHE-ECDSA-AES128-GCM-SHA256' })).toBe(false);
  expect(await agrees({ minVersion: 'TLSv1.3', ecdhCurve: 'P-384' })).toBe(true);
  expect(await agrees({ ecdhCurve: 'X25519' })).toBe(false);
});

test('grpc_max_conns_per_client closes a surplus connection', async () => {
  const sessions = Array.from({ length: 9 }, () => connectHttp2(`http://${host}:${grpc}`));
  for (const session of sessions) session.on('error', () => undefined);
  await expect.poll(() => sessions.some(({ destroyed }) => destroyed)).toBe(true);
  expect(sessions.filter(({ destroyed }) => !destroyed).length).toBeGreaterThan(0);
  for (const session of sessions) session.destroy();
});
