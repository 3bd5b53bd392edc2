import { X509Certificate } from 'node:crypto';
import { expect, test } from 'vitest';
import { createAuthority } from '../../../../../../../../test/support/certificate-authority.js';
import { instanceAt } from '../../../../../../test/support/instance-leader.js';
import { stateWith } from '../../../../../../test/support/instance-state.js';
import type { ServerParts } from '../../../../../cluster/server-module.js';
import { tableKey } from '../../../../../store/byte-string.js';
import type { Opinion } from './opinions.js';
import { ProbeCalls } from './probe-calls.js';
import { probedCheckAt } from './probed-check.js';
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

const PASSING: Opinion = { kind: 'answer', status: 'passing', output: 'fine' };
const SILENCE: Opinion = { kind: 'silence', status: 'critical', output: 'refused' };
const BROKEN: Opinion = { kind: 'answer', status: 'critical', output: 'broken' };
const instance = instanceAt(1, { tcp: 'localhost:80', intervalMs: 10_000 });

/** The verdict of two servers, of which the leader reaches the target. */
function verdictWith(ofFollower: Opinion, known = instance): Promise<Opinion> {
  const serverOf = (
    nodeName: string,
    other: string,
    more: object,
    opinion: Opinion,
  ): ProbeCalls => {
    const config = { ...follower.context.config, nodeName, tls: { internalRpc: {} } };
    const server = {
      ...follower,
      context: { ...follower.context, config },
      lanServers: () => follower.lanServers().map((member) => ({ ...member, name: other })),
      ...more,
    };
    const prober = { probe: async () => opinion };
    return new ProbeCalls(server as unknown as ServerParts, prober as unknown as Prober);
  };
  const asked = serverOf('follower', 'leader', { holder: { state: stateWith(known) } }, ofFollower);
  const caller = { peer: { datacenter: 'dc1', nodeName: 'leader' } };
  const call = (_peer: unknown, _method: string, body: Uint8Array): Promise<Uint8Array> =>
    asked.answer(caller as Parameters<ProbeCalls['answer']>[0], body);
  const configuration = { voters: [{ id: 'a' }, { id: 'b' }], votersOutgoing: [], learners: [] };
  const group = { raft: { configuration: () => configuration } };
  const leader = serverOf('leader', 'follower', { group, connections: { call } }, PASSING);
  const name = { isExternal: false, key: tableKey('check-0', instance.node) };
  return leader.verdictOn(probedCheckAt(stateWith(instance), name, 0)!, { server: undefined });
}

test("one follower's answer counts, but its silence does not", async () => {
  expect(await verdictWith(BROKEN)).toEqual(BROKEN);
  expect(await verdictWith(SILENCE)).toEqual(PASSING);
});

test('a follower does not probe another registration in place of the asked one', async () => {
  expect(await verdictWith(BROKEN, { ...instance, registrationIndex: 2 })).toEqual(PASSING);
});
