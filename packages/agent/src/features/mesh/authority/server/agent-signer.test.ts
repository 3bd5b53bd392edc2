import { X509Certificate } from 'node:crypto';
import { systemClock } from '@konsul/runtime';
import { beforeAll, expect, test } from 'vitest';
import { clientMember, serverMember } from '../../../../../test/support/pool-members.js';
import { createAgentAuthority } from '../../../../certificates/agent-certificates.js';
import { createKey } from '../../../../certificates/keys.js';
import { createRequest } from '../../../../certificates/request.js';
import type { SecurityFile } from '../../../../config/security-file-fields.js';
import { isNamed } from '../../../../own-certificate/closed-cluster-certificate.js';
import { addressesOfOthers, certifyClient, issueOwnCertificate } from './agent-signer.js';

const nowMs = systemClock.wallMs();
const config = {
  security: undefined as SecurityFile | undefined,
  certificateTtlMs: 86_400_000,
  datacenter: 'dc1',
  domain: 'consul.',
  nodeName: 'a',
  advertiseAddress: '10.0.0.1',
  advertiseAddressWan: '192.0.2.1',
  listeners: { http: [], httpSockets: [], dns: [], https: [{ host: 'fd00::1', port: 8501 }] },
};
let file: SecurityFile;

beforeAll(async () => {
  const form = { commonName: 'x', domain: 'consul', permittedDomains: [], nowMs, days: 1 };
  const { certificatePem: certificate, privateKeyPem: key } = await createAgentAuthority(form);
  const secrets = { gossip_key: Buffer.alloc(32).toString('base64'), join_token: 'x' };
  const roots = { roots: [certificate], bridges: [] };
  file = { format: 1, role: 'server', certificate, key, ...secrets, ...roots };
  config.security = file;
});

const addressesIn = (pem: string): string[] =>
  ['10.0.0.1', '192.0.2.1', 'fd00::1', '127.0.0.1', '10.0.0.2'].filter((ip) =>
    new X509Certificate(pem).checkIP(ip),
  );

test("a server's certificate contains every address at which callers reach it", async () => {
  const pem = await issueOwnCertificate(file, config, nowMs);
  expect(addressesIn(pem)).toEqual(['10.0.0.1', '192.0.2.1', 'fd00::1', '127.0.0.1']);
  expect(isNamed(pem, config)).toBe(true);
  expect(isNamed(pem, { ...config, advertiseAddress: '10.0.0.2' })).toBe(false);
});

test("a server's certificate for another domain is replaced", async () => {
  const pem = await issueOwnCertificate(file, config, nowMs);
  expect(isNamed(pem, { ...config, domain: 'example.' })).toBe(false);
  const nested = await issueOwnCertificate(file, { ...config, domain: 'dc1.consul.' }, nowMs);
  expect(isNamed(nested, config)).toBe(false);
});

test('a client gets the addresses that it asks for, except those of other members', async () => {
  const ips = ['10.0.0.1', '10.0.0.2'];
  const requestPem = await createRequest(await createKey(), { ips, dns: ['server.dc1.consul'] });
  const isOfAnother = (address: string): boolean => address === '10.0.0.1';
  const pem = await certifyClient({ name: 'c', requestPem }, { config, isOfAnother, nowMs });
  expect(addressesIn(pem)).toEqual(['127.0.0.1', '10.0.0.2']);
  expect(new X509Certificate(pem).checkHost('server.dc1.consul')).toBeUndefined();
});

test("a client does not get the address of a server by using the server's name", () => {
  const members = [
    serverMember('a', {}, { endpoint: { host: '10.0.0.1', port: 8301 } }),
    clientMember('b', { endpoint: { host: '10.0.0.2', port: 8301 } }),
    clientMember('c', { endpoint: { host: '10.0.0.3', port: 8301 }, status: 'left' }),
  ];
  expect(addressesOfOthers(members, 'a')).toEqual(['10.0.0.1', '10.0.0.2']);
  expect(addressesOfOthers(members, 'b')).toEqual(['10.0.0.1']);
});
