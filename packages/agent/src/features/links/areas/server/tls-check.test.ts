import { areaKey } from '@konsul/area-transport/internal';
import { createConnectionPool, createPortListener, createTlsCredentials } from '@konsul/rpc';
import type { SerfMember } from '@konsul/serf';
import { expect, onTestFinished, test } from 'vitest';
import { createAuthority } from '../../../../../../../test/support/certificate-authority.js';
import type { AgentContext } from '../../../../cluster/agent-context.js';
import { checkTls } from './tls-check.js';

test('a server that serves its area only without TLS is cut off', async () => {
  const authority = await createAuthority('Areas CA');
  const tlsOf = async (datacenter: string) =>
    createTlsCredentials(await authority.issue({ dnsName: `server.${datacenter}.consul` }));
  const members: SerfMember[] = [];
  for (const datacenter of ['dc1', 'dc2']) {
    const own = { identity: { datacenter, nodeName: 'old' }, tls: await tlsOf(datacenter) };
    const listener = createPortListener({
      host: '127.0.0.1',
      port: 0,
      isTlsRequired: false,
      ...own,
    });
    onTestFinished(() => listener.close());
    const route = { protocol: 'gossip-packet', area: areaKey('dc1', 'dc2'), isEncrypted: false };
    listener.handle(route, ({ stream }) => stream.destroy());
    const place = { endpoint: await listener.listen(), tags: { dc: datacenter } };
    members.push({ name: `old.${datacenter}`, status: 'alive', ...place } as unknown as SerfMember);
  }
  const identity = { datacenter: 'dc1', nodeName: 'new' };
  const connections = createConnectionPool({ identity, tls: await tlsOf('dc1') });
  onTestFinished(() => connections.close());
  const context = { config: identity } as unknown as AgentContext;
  const pool = { members: () => members, localMember: () => ({ name: 'new.dc1' }) as SerfMember };
  expect(await checkTls({ context, connections }, 'dc2', pool)).toMatchObject([
    { name: 'old', datacenter: 'dc1', status: 'cut-off' },
    { name: 'old', datacenter: 'dc2', status: 'cut-off' },
  ]);
});
