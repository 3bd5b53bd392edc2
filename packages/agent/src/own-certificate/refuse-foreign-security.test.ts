import { silentLogger, systemClock } from '@konsul/runtime';
import { beforeAll, expect, test } from 'vitest';
import { createAgentAuthority } from '../certificates/agent-certificates.js';
import type { AgentConfig } from '../config/agent-config.js';
import type { SecurityFile } from '../config/security-file-fields.js';
import { issueOwnCertificate } from '../features/mesh/authority/server/agent-signer.js';
import { RequestError } from '../request/request-error.js';
import type { Requester } from '../request/requester.js';
import { refuseForeignSecurity } from './refuse-foreign-security.js';

const DAY_MS = 86_400_000;
const nowMs = systemClock.wallMs();
let own: SecurityFile;
let foreign: SecurityFile;
/** The certificate that the data directory contains. */
let shown: string;

async function newFile(joinToken: string): Promise<SecurityFile> {
  const form = { commonName: 'x', domain: 'consul', permittedDomains: [], nowMs, days: 9 };
  const { certificatePem: certificate, privateKeyPem: key } = await createAgentAuthority(form);
  const secrets = { gossip_key: Buffer.alloc(32).toString('base64'), join_token: joinToken };
  const roots = { roots: [certificate], bridges: [] };
  return { format: 1, role: 'server', certificate, key, ...secrets, ...roots };
}

function configOf(security: SecurityFile | undefined): AgentConfig {
  const listeners = { http: [], https: [], dns: [] };
  const place = { datacenter: 'dc1', domain: 'consul.', nodeName: 'a', listeners };
  const addresses = { advertiseAddress: '10.0.0.1', advertiseAddressWan: '10.0.0.1' };
  const files = { securityFile: '/k.json', dataDirectory: '/data', certificateTtlMs: DAY_MS };
  return { ...place, ...addresses, ...files, security } as unknown as AgentConfig;
}

beforeAll(async () => {
  own = await newFile('known');
  foreign = await newFile('known');
  shown = await issueOwnCertificate(own, configOf(own), nowMs);
});

/** Fakes the servers' answer to a request with this join token: only `known` succeeds. */
async function answer(token: string | undefined): Promise<never> {
  if (token === 'known') return { value: [] } as never;
  if (token === 'off')
    throw new RequestError('DENIED', 'ACL support disabled', { reason: 'DISABLED' });
  if (token === 'leaderless') throw new RequestError('NO_LEADER', 'No cluster leader');
  throw new RequestError('DENIED', 'ACL not found');
}

function takeOver(next: SecurityFile, running: SecurityFile | undefined, atMs = nowMs) {
  const read: Requester['read'] = (_endpoint, _request, options) => answer(options?.token);
  const agent = { config: configOf(running), requester: { read } as Requester };
  return refuseForeignSecurity(configOf(next), agent, {
    clock: { ...systemClock, wallMs: () => atMs },
    logger: silentLogger,
    host: { readText: () => shown },
  });
}

test('a reload refuses a file whose roots match no certificate in use, and names the way out', async () => {
  const text = 'none of its roots vouches for the certificate of this agent';
  await expect(takeOver(foreign, own)).rejects.toThrow(text);
  await expect(takeOver(foreign, own)).rejects.toThrow('run: konsul reload -force');
});

test('a reload refuses a join token that the servers do not know', async () => {
  const text = 'has a join_token that the servers do not know';
  await expect(takeOver({ ...own, join_token: 'nobodys' }, own)).rejects.toThrow(text);
});

test.each(['off', 'leaderless'])(
  'a token that no server can judge is accepted: %s',
  async (token) => {
    await expect(takeOver({ ...own, join_token: token }, own)).resolves.toBeUndefined();
  },
);

test('each step of a change to another authority is accepted', async () => {
  const roots = [...own.roots, ...foreign.roots];
  const both = { ...own, roots };
  await takeOver(both, own);
  const next = { ...foreign, roots };
  await takeOver(next, both);
  shown = await issueOwnCertificate(next, configOf(next), nowMs);
  await takeOver(foreign, next);
  // The agent's certificate comes from the new authority by now, so a security file of the former
  // authority is refused.
  await expect(takeOver(own, foreign)).rejects.toThrow('is of another cluster');
});

test('the file in force is not checked, nor is one beside an expired certificate', async () => {
  await takeOver(own, own);
  await takeOver(own, undefined);
  await takeOver(own, foreign, nowMs + 2 * DAY_MS);
});
