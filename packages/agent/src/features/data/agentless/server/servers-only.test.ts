import { X509Certificate } from 'node:crypto';
import { expect, test } from 'vitest';
import { createAuthority } from '../../../../../../../test/support/certificate-authority.js';
import type { Call } from '../../../../request/call.js';
import type { Sender } from '../../../../request/datacenter-rules.js';
import { agentlessRegister } from '../endpoints.js';
import { isServerOf, serversOnlyFilter } from './servers-only.js';

const authority = await createAuthority('Datacenter');
const server1 = { datacenter: 'dc1', nodeName: 'server1' };

function checkerOf(isVerified: boolean): (sender: Sender, options?: object) => () => void {
  const internalRpc = { verifyIncoming: isVerified, verifyServerHostname: isVerified };
  const config = { datacenter: 'dc1', domain: 'consul.', tls: { internalRpc } };
  const servers = [{ name: 'server1' }, { name: 'server2', status: 'left' }];
  const filter = serversOnlyFilter(isServerOf(config as never, () => servers as never));
  return (sender, options = {}) =>
    () =>
      filter.checkCall?.({ endpoint: agentlessRegister, options } as unknown as Call, sender);
}

async function showing(dnsName: string): Promise<Sender> {
  const peerCertificate = new X509Certificate((await authority.issue({ dnsName })).certificatePem);
  return { peer: { ...server1 }, connection: { peerCertificate } };
}

test("only this datacenter's servers pass on the calls of services without an agent", () => {
  const check = checkerOf(false);
  expect(check({ peer: server1 })).not.toThrow();
  expect(check({ peer: { ...server1, nodeName: 'server2' } })).not.toThrow();
  expect(check({ peer: { ...server1, nodeName: 'client1' } })).toThrow('only the servers');
  expect(check({ peer: { ...server1, datacenter: 'dc2' } })).toThrow('only the servers');
  expect(check({ peer: server1 }, { route: ['dc2'] })).toThrow('only the servers');
});

test("where names are verified, a server's name needs a server's certificate", async () => {
  const check = checkerOf(true);
  expect(check(await showing('server.dc1.consul'))).not.toThrow();
  expect(check(await showing('client.dc1.consul'))).toThrow('only the servers');
  expect(check(await showing('server.dc2.consul'))).toThrow('only the servers');
  expect(check({ peer: server1 })).toThrow('only the servers');
});
