import { X509Certificate } from 'node:crypto';
import { expect, test } from 'vitest';
import { createAuthority } from '../../../../../../../../test/support/certificate-authority.js';
import type { ServerParts } from '../../../../../cluster/server-module.js';
import { ProbeCalls } from './probe-calls.js';
import type { Prober } from './prober.js';

const authority = await createAuthority('Datacenter');
const tags = { role: 'consul', dc: 'dc1', port: '8300', id: 'id-of-leader' };
const internalRpc = { verifyIncoming: true, verifyServerHostname: true };
const follower = {
  context: {
    config: { datacenter: 'dc1', domain: 'consul.', nodeName: 'follower', tls: { internalRpc } },
    clock: { wallMs: () => 0 },
  },
  holder: { state: { trees: {} } },
  lanServers: () => [{ name: 'leader', status: 'alive', endpoint: { host: '10.1.0.1' }, tags }],
  isBelieved: () => true,
} as unknown as ServerParts;
const calls = new ProbeCalls(follower, {} as Prober);

async function ask(dnsName: string | undefined, claim: object = {}): Promise<string> {
  const issued = dnsName === undefined ? undefined : await authority.issue({ dnsName });
  const peer = { datacenter: 'dc1', nodeName: 'leader', nodeId: tags.id, ...claim };
  const peerCertificate = issued && new X509Certificate(issued.certificatePem);
  const caller = { peer, peerCertificate } as Parameters<ProbeCalls['answer']>[0];
  return Buffer.from(await calls.answer(caller, new Uint8Array())).toString();
}

test('a server has no opinion on a check that its own state lacks', async () => {
  expect(await ask('server.dc1.consul')).toContain('lags behind');
});

test.each([
  ['client.dc1.consul', {}],
  [undefined, {}],
  ['server.dc2.consul', {}],
  ['server.dc1.consul', { datacenter: 'dc2' }],
  ['server.dc1.consul', { nodeName: 'client' }],
])(
  'a caller with the certificate %s and the hello %j may request no probe',
  async (name, claim) => {
    await expect(ask(name, claim)).rejects.toThrow('only the servers');
  },
);
