import { X509Certificate } from 'node:crypto';
import type { Identity } from '@konsul/mesh/core';
import { beforeAll, describe, expect, test } from 'vitest';
import type { KeyedCertificate } from './agent-certificates.js';
import {
  createRoot,
  issueIntermediate,
  issueLeaf,
  type LeafSubject,
} from './authority-certificates.js';
import { issueCertificate } from './issue.js';
import { createKey, publicKeyOf } from './keys.js';
import { clientCertificateProblem, uriOf } from './shown-certificates.js';

const nowMs = Date.parse('2030-01-01T00:00:00Z');
const life = { nowMs, ttlMs: 3_600_000 };
const trustDomain = 'x.consul';
const client: Identity = { type: 'client', trustDomain, datacenter: 'dc1', node: 'n' };

let root: KeyedCertificate;
let publicKeyPem: string;

beforeAll(async () => {
  root = await createRoot(trustDomain, life, await createKey());
  publicKeyPem = publicKeyOf(await createKey());
});

const leafOf = (subject: Partial<LeafSubject> = {}, signer = root): Promise<string> =>
  issueLeaf({ identity: client, commonName: 'n', ...subject }, { signer, life, publicKeyPem });

function problem(pems: readonly string[], atMs = nowMs): string | undefined {
  const shown = pems.map((pem) => new X509Certificate(pem).raw);
  const issuer = { rootPems: [root.certificatePem], datacenter: 'dc1' };
  return clientCertificateProblem(shown, issuer, atMs);
}

describe('the certificates that a caller shows', () => {
  test('prove a client agent by a certificate from the servers, until it expires', async () => {
    const own = await leafOf();
    expect(problem([own])).toBeUndefined();
    expect(problem([own], nowMs + life.ttlMs)).toContain('was valid until');
    expect(problem([own], nowMs - life.ttlMs)).toBeDefined();
  });

  test('prove a client agent by the intermediate of its datacenter, if the agent sends it too', async () => {
    const privateKeyPem = await createKey();
    const certificatePem = await issueIntermediate(
      { trustDomain, datacenter: 'dc1' },
      { signer: root, life, publicKeyPem: publicKeyOf(privateKeyPem) },
    );
    const own = await leafOf({}, { certificatePem, privateKeyPem });
    expect(problem([own, certificatePem])).toBeUndefined();
    expect(problem([own])).toContain('neither by our CA');
  });

  test('prove nothing if another agent or another authority has signed them', async () => {
    const privateKeyPem = await createKey();
    const others = { signer: root, life, publicKeyPem: publicKeyOf(privateKeyPem) };
    const certificatePem = await issueLeaf({ identity: client, commonName: 'n' }, others);
    const signedByAgent = await leafOf({}, { certificatePem, privateKeyPem });
    expect(problem([signedByAgent, certificatePem])).toContain('neither by our CA');
    const foreign = await createRoot(trustDomain, life, await createKey());
    expect(problem([await leafOf({}, foreign), foreign.certificatePem])).toContain('neither');
    expect(problem([])).toContain('auto_encrypt.tls');
  });

  test.each<[string, Identity]>([
    ['a service', { type: 'service', trustDomain, datacenter: 'dc1', service: 'web' }],
    ['a server', { type: 'server', trustDomain, datacenter: 'dc1' }],
    ['a client of another datacenter', { ...client, datacenter: 'dc2' } as Identity],
  ])('prove nothing with a certificate of %s', async (_, identity) => {
    expect(problem([await leafOf({ identity })])).toContain('not that of a client agent');
  });
});

test('a DNS name that contains "URI:" does not count as a URI', async () => {
  const uri = 'spiffe://x.consul/agent/client/dc/dc1/id/n';
  const privateKeyPem = await createKey();
  const certificateOf = async (names: { dns?: string[]; uris?: string[] }) => {
    const form = { commonName: 'n', names, notBeforeMs: nowMs, notAfterMs: nowMs + 1000 };
    return new X509Certificate(
      await issueCertificate({ ...form, use: 'peer' }, publicKeyPem, { privateKeyPem }),
    );
  };
  expect(uriOf(await certificateOf({ dns: ['a'], uris: [uri] }))).toBe(uri);
  expect(uriOf(await certificateOf({ dns: [`a, URI:${uri}`] }))).toBeUndefined();
  expect(uriOf(await certificateOf({ uris: [uri, 'spiffe://y'] }))).toBeUndefined();
});
