import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createAreaTransport } from '@konsul/area-transport';
import {
  createConnectionPool,
  createPortListener,
  createTlsCredentials,
  type TlsMaterial,
} from '@konsul/rpc/internal';
import {
  formatEndpoint,
  seededRng,
  silentLogger,
  silentMetrics,
  systemClock,
  TurnQueue,
} from '@konsul/runtime/internal';
import { VirtualClock } from '@konsul/simulation';
import { createSwim, type Swim } from '@konsul/swim';
import { afterEach, describe, expect, test } from 'vitest';
import { freePort } from '../../../test/support/free-port.js';
import { createAgentCertificate } from '../src/certificates/agent-certificates.js';
import { nodeHttpTransport } from '../src/cli/http-transport.js';
import type { AgentConfig } from '../src/config/agent-config.js';
import { defaultSettings } from '../src/config/defaults.js';
import { createFetchDocument } from '../src/features/access/auth-methods/server/fetch-document.js';
import { createMachineTrust } from '../src/outgoing/machine-trust.js';
import { createHttpListeners } from '../src/surfaces/http/http-listeners.js';
import { createFakeLocal } from './http/fake-local.js';
import { defaultConfig } from './http/http-harness.js';
import { MemoryRequester } from './http/memory-requester.js';
import { type BroughtAuthority, broughtAuthorities } from './support/foreign-authorities.js';

const nowMs = systemClock.wallMs();
const authorities = await broughtAuthorities(nowMs);

const closers: (() => Promise<unknown>)[] = [];
afterEach(async () => {
  for (const close of closers.splice(0).reverse()) await close();
});

/**
 * Issues the certificate and key of a server, and combines them with the authority's certificates
 * as an operator would.
 */
async function filesOf(authority: BroughtAuthority, datacenter: string): Promise<TlsMaterial> {
  const { signer, between, trusted: authorityPem } = authority;
  const identity = { role: 'server', datacenter, domain: 'consul' } as const;
  const made = await createAgentCertificate(identity, signer, { nowMs, days: 9 });
  const { certificatePem, privateKeyPem } = made;
  return { certificatePem: `${certificatePem}${between}`, privateKeyPem, authorityPem };
}

/**
 * Starts a SWIM member of the network area between two datacenters, on a server port of its own.
 */
async function startMember(
  [datacenter, peerDatacenter]: readonly [string, string],
  material: TlsMaterial,
): Promise<{ readonly member: Swim; readonly address: string }> {
  const tls = createTlsCredentials(material);
  const identity = { datacenter, nodeName: `a.${datacenter}` };
  const listener = createPortListener({ host: '127.0.0.1', port: 0, identity, tls });
  const bind = await listener.listen();
  closers.push(() => listener.close());
  const pool = createConnectionPool({ identity, tls });
  closers.push(() => pool.close());
  const area = { datacenter, peerDatacenter };
  const transport = createAreaTransport({ area, pool, listener });
  const tuning = { streamTimeoutMs: 60_000 };
  const member = createSwim({ name: identity.nodeName, tuning, transport, bind });
  await member.start();
  closers.push(() => member.stop());
  return { member, address: formatEndpoint(bind) };
}

/** Writes the certificate, key and authority to files, and returns their paths as configuration keys. */
async function writtenFiles({ certificatePem, privateKeyPem, authorityPem }: TlsMaterial) {
  const directory = await mkdtemp(join(tmpdir(), 'konsul-authorities-'));
  closers.push(() => rm(directory, { recursive: true }));
  const write = async (name: string, text: string): Promise<string> => {
    await writeFile(join(directory, name), text);
    return join(directory, name);
  };
  return {
    certFile: await write('cert.pem', certificatePem),
    keyFile: await write('key.pem', privateKeyPem),
    caFile: await write('ca.pem', authorityPem),
  };
}

/** Starts the HTTPS port of an agent that refuses clients without a certificate. */
async function startHttps(files: Awaited<ReturnType<typeof writtenFiles>>): Promise<number> {
  const port = await freePort();
  const clock = new VirtualClock();
  const listeners = createHttpListeners({
    config: {
      ...defaultConfig,
      audit: defaultSettings.audit,
      limits: { ...defaultConfig.limits, httpsHandshakeTimeoutMs: 5000 },
      listeners: { http: [], dns: [], https: [{ host: '127.0.0.1', port }], httpSockets: [] },
      tls: { https: { ...files, minVersion: 'TLSv1_2', verifyIncoming: true } },
    } as unknown as AgentConfig,
    requester: new MemoryRequester(clock),
    local: createFakeLocal(),
    context: {
      ...{ clock, rng: seededRng(1), logger: silentLogger, metrics: silentMetrics },
      turns: new TurnQueue(),
      offload: (work) => work(),
    },
  });
  await listeners.start();
  closers.push(() => listeners.stop());
  return port;
}

describe.each(authorities)('certificates of the authority $name', (authority) => {
  test('are accepted on the server port and by the gossip of a network area', async () => {
    const one = await startMember(['dc1', 'dc2'], await filesOf(authority, 'dc1'));
    const other = await startMember(['dc2', 'dc1'], await filesOf(authority, 'dc2'));
    await other.member.join([one.address]);
    expect(
      one.member
        .members()
        .map(({ name }) => name)
        .sort(),
    ).toEqual(['a.dc1', 'a.dc2']);
  });

  test('are accepted by HTTPS and by the command line', async () => {
    const port = await startHttps(await writtenFiles(await filesOf(authority, 'dc1')));
    const caller = await writtenFiles(await filesOf(authority, 'dc1'));
    const tls = { ...caller, caPath: undefined, serverName: undefined, isVerified: true };
    const url = new URL(`https://127.0.0.1:${port}/v1/agent/self`);
    const answer = await nodeHttpTransport({
      ...{ method: 'GET', url, headers: {}, body: undefined },
      tls,
    });
    expect(answer.status).toBe(200);
  });

  test('are accepted from the issuer of the tokens for logins', async () => {
    const { certificatePem: cert, privateKeyPem: key, ...files } = await filesOf(authority, 'dc1');
    const issuer = createServer({ cert, key }, (_, response) => response.end('{"keys":[]}'));
    await new Promise<void>((resolve) => issuer.listen(0, '127.0.0.1', resolve));
    closers.push(async () => issuer.close());
    const url = `https://127.0.0.1:${(issuer.address() as AddressInfo).port}/keys`;
    const fetchDocument = createFetchDocument({
      env: {},
      trust: createMachineTrust({}, silentLogger),
    });
    expect(await fetchDocument({ url, caCert: files.authorityPem })).toEqual({ keys: [] });
  });
});
