import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import {
  type ConnectionPool,
  createConnectionPool,
  createPortListener,
  createTlsCredentials,
} from '@konsul/rpc';
import { beforeAll, expect, test } from 'vitest';
import { type Authority, createAuthority } from '../../../../test/support/certificate-authority.js';
import { eventually } from '../../../../test/support/eventually.js';
import { agentPorts } from '../../../../test/support/free-port.js';
import {
  createRoot,
  issueIntermediate,
  issueLeaf,
} from '../../src/certificates/authority-certificates.js';
import { createKey, publicKeyOf } from '../../src/certificates/keys.js';
import { clientCertificateProblem } from '../../src/certificates/shown-certificates.js';
import { CERTIFICATE_PROTOCOL } from '../../src/features/mesh/authority/server/certificate-handler.js';
import { requestEnvelopeCodec } from '../../src/request/envelope-codec.js';
import { REQUEST_METHOD } from '../../src/request/peer-calls.js';
import { start, stopAgentsAfterEach, temporaryDirectory, tlsFiles } from './agents.js';

stopAgentsAfterEach();

const SERVER = await agentPorts();
const CLIENT = await agentPorts();
const CHECKS = 'verify_incoming = true verify_outgoing = true verify_server_hostname = true';
const TOKEN = '11111111-0000-4000-8000-000000000001';
const ACL = 'enabled = true default_policy = "deny"';

let authority: Authority;

beforeAll(async () => {
  authority = await createAuthority('Agent CA');
});

async function startServer(hcl = '') {
  const certificate = await authority.issue({ dnsName: 'server.dc1.consul' });
  return await start({ ports: SERVER, hcl: await tlsFiles(certificate, `${CHECKS}\n${hcl}`) });
}

async function startClient(hcl = '', directory?: string) {
  const caFile = join(await temporaryDirectory(), 'ca.pem');
  await writeFile(caFile, authority.pem);
  const fetching = 'auto_encrypt { tls = true dns_san = ["a.example"] }';
  const all = [
    CHECKS,
    `ca_file = "${caFile}" retry_join = ["127.0.0.1:${SERVER.serf_lan}"]`,
    fetching,
    hcl,
  ];
  const spec = { ports: CLIENT, isClient: true, hcl: all.join('\n') };
  return await start(directory === undefined ? spec : { ...spec, directory });
}

test('a client gets its certificate from the servers of a closed cluster, and keeps it', async () => {
  const directory = await temporaryDirectory();
  const refused = await startClient(`acl { ${ACL} }`, directory);
  const tokens = `initial_management = "${TOKEN}" default = "${TOKEN}"`;
  const server = await startServer(`auto_encrypt { allow_tls = true }
    acl { ${ACL} tokens { ${tokens} } }`);
  await eventually(() => expect(refused.log()).toContain("lacks permission 'node:write'"));
  const cause = /no certificate yet: .*'node:write'.* send it SIGHUP or restart it/;
  // Retry the reload: while a new certificate request is in flight, the agent does not report why
  // the previous one was refused.
  await eventually(async () => {
    const text = expect.stringMatching(cause);
    expect(await refused.put('/v1/agent/reload', '')).toEqual({ status: 403, text });
  });
  await refused.stop();

  const joining = `acl { ${ACL} tokens { default = "${TOKEN}" } }`;
  const roots = { Roots: [{ Active: true }] };
  // The first request waits until the agent has joined and has its certificate.
  const patient = 'performance { rpc_hold_timeout = "1m" }';
  const client = await startClient(`${joining}\n${patient}`, directory);
  expect(await client.get('/v1/agent/connect/ca/roots')).toMatchObject(roots);
  const registered = await client.put('/v1/agent/service/register', { Name: 'web' });
  expect(registered).toMatchObject({ status: 200 });
  await eventually(async () => expect(await server.get('/v1/catalog/service/web')).toHaveLength(1));
  const file = join(directory, 'certificates', 'agent.pem');
  const given = await readFile(file, 'utf8');
  await client.stop();
  await server.stop();

  const alone = await startClient(joining, directory);
  expect(await alone.get('/v1/agent/connect/ca/roots')).toMatchObject(roots);
  expect(await readFile(file, 'utf8')).toBe(given);
});

test('a server that gives no certificates is named in the log, with the missing setting', async () => {
  await startServer();
  const client = await startClient('performance { rpc_hold_timeout = "100ms" }');
  const cause = `127.0.0.1:${SERVER.server} gives none, which it would with auto_encrypt { allow_tls = true }`;
  await eventually(() => expect(client.log()).toContain(cause));
  // Ask again: the agent does not report the cause while a new certificate request is in flight.
  await expect
    .poll(() => client.put('/v1/kv/a', 'b'))
    .toEqual({ status: 500, text: `this agent has no certificate yet: ${cause}` });
});

test('a caller without a certificate may ask for one, and can reach nothing else', async () => {
  await startServer('auto_encrypt { allow_tls = true }');
  const peer = { host: '127.0.0.1', port: SERVER.server, datacenter: 'dc1' };
  const identity = { datacenter: 'dc1', nodeName: 'stranger' };
  const tls = createTlsCredentials({ authorityPem: authority.pem });
  const pools: ConnectionPool[] = [];
  const poolFor = (callProtocol: string): ConnectionPool => {
    const pool = createConnectionPool({ identity, tls, callProtocol });
    pools.push(pool);
    return pool;
  };
  const protocols = ['rpc', 'raft', 'raft-snapshot', 'gossip-packet', 'gossip-stream', 'none'];
  for (const protocol of protocols) {
    const opening = poolFor(protocol).open(peer, protocol);
    await expect(opening).rejects.toMatchObject({ refusalCode: 'CERTIFICATE_REQUIRED' });
  }
  const question = requestEnvelopeCodec.encode({
    ...{ endpoint: 'Status.Leader', datacenter: '', token: '', consistency: 'stale' },
    ...{ minIndex: 0, waitMs: 0, maxStaleMs: 0, body: new Uint8Array(0) },
  });
  for (const method of [REQUEST_METHOD, 'konsul.other']) {
    const pool = poolFor(CERTIFICATE_PROTOCOL);
    await expect(pool.call(peer, method, question)).rejects.toMatchObject({
      remote: {
        code: 'DENIED',
        message: expect.stringContaining('may only request a certificate'),
      },
    });
    await eventually(() => expect(pool.connectionCount).toBe(0));
  }
  await Promise.all(pools.map((pool) => pool.close()));
});

test('a client proves itself by the intermediate certificate of its datacenter, which it sends too', async () => {
  const nowMs = Date.now();
  const life = { nowMs, ttlMs: 3_600_000 };
  const place = { trustDomain: 'x.consul', datacenter: 'dc2' };
  const root = await createRoot(place.trustDomain, life, await createKey());
  const signerKey = await createKey();
  const between = await issueIntermediate(place, {
    ...{ signer: root, life },
    publicKeyPem: publicKeyOf(signerKey),
  });
  const privateKeyPem = await createKey();
  const leaf = await issueLeaf(
    { identity: { type: 'client', ...place, node: 'n' }, commonName: 'n' },
    {
      ...{ signer: { certificatePem: between, privateKeyPem: signerKey }, life },
      publicKeyPem: publicKeyOf(privateKeyPem),
    },
  );
  const listener = createPortListener({
    ...{ host: '127.0.0.1', port: 0, areStrangersHeard: true },
    identity: { datacenter: 'dc2', nodeName: 'server' },
    tls: createTlsCredentials(await authority.issue({ dnsName: 'server.dc2.consul' })),
  });
  const issuer = { rootPems: [root.certificatePem], datacenter: 'dc2' };
  const strangerObjection = (shown: readonly Uint8Array[]): string | undefined =>
    clientCertificateProblem(shown, issuer, nowMs);
  listener.handle({ protocol: 'rpc', strangerObjection }, ({ stream }) => stream.end());
  const pool = createConnectionPool({
    identity: { datacenter: 'dc2', nodeName: 'n' },
    tls: createTlsCredentials({
      ...{ certificatePem: `${leaf}${between}`, privateKeyPem },
      authorityPem: authority.pem,
    }),
  });
  const peer = { ...(await listener.listen()), datacenter: 'dc2' };
  await expect(pool.open(peer, 'rpc')).resolves.toMatchObject({ isEncrypted: true });
  await pool.close();
  await listener.close();
});
