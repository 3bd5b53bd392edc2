import { createConnectionPool, createTlsCredentials, type TlsMaterial } from '@konsul/rpc/internal';
import { createSwim, type Swim } from '@konsul/swim';
import { afterEach, beforeAll, describe, expect, test } from 'vitest';
import { type Authority, createAuthority } from '../../../test/support/certificate-authority.js';
import { areaKey } from '../src/core/area-key.js';
import { type AreaServer, type ServerOptions, Servers } from './area.js';

const servers = new Servers();
afterEach(() => servers.close());

const hub = { datacenter: 'dc1', peerDatacenter: 'dc2' };
const tenant = { datacenter: 'dc2', peerDatacenter: 'dc1' };

/** The certificates of a hub and of its tenants dc2 and dc3, all of one authority. */
let authority: Authority;
let dc1: TlsMaterial;
let dc2: TlsMaterial;
let dc3: TlsMaterial;

beforeAll(async () => {
  authority = await createAuthority('Hub CA');
  [dc1, dc2, dc3] = await Promise.all([
    authority.issue({ dnsName: 'server.dc1.consul' }),
    authority.issue({ dnsName: 'server.dc2.consul' }),
    authority.issue({ dnsName: 'server.dc3.consul' }),
  ]);
});

async function startMember(name: string, options: ServerOptions) {
  const server = await servers.start(options);
  const member = createSwim({
    name,
    tuning: { streamTimeoutMs: 60_000 },
    transport: server.transport,
    bind: server.endpoint,
  });
  await member.start();
  servers.onClose(() => member.stop());
  return { server, member };
}

function addressOf({ endpoint }: AreaServer): string {
  return `${endpoint.host}:${endpoint.port}`;
}

async function joinFailure(member: Swim, address: string): Promise<string> {
  const error: unknown = await member.join([address]).then(
    () => new Error('joined'),
    (reason: unknown) => reason,
  );
  return String(error);
}

test('only a transport with TLS allows seeds without a label', async () => {
  const seeded = async (options: ServerOptions) => {
    const { transport } = await servers.start(options);
    return createSwim({ name: 'alpha.dc1', transport, seeds: ['dc2.example'] });
  };
  await expect(seeded({ ...hub, tls: dc1 })).resolves.toBeDefined();
  await expect(seeded(hub)).rejects.toThrow('seeds needs a label');
});

describe('a server with the certificate of another datacenter', () => {
  test('is not accepted as a server of the peer', async () => {
    const { server, member } = await startMember('alpha.dc1', { ...hub, tls: dc1 });
    const { member: poser } = await startMember('beta.dc2', { ...tenant, tls: dc3 });
    const reason = await joinFailure(poser, addressOf(server));
    expect(reason).toContain('WRONG_CERTIFICATE');
    expect(reason).toContain(addressOf(server));
    expect(member.members()).toHaveLength(1);
  });

  test('is not joined, whether its name is known or only its address', async () => {
    const { member } = await startMember('alpha.dc1', { ...hub, tls: dc1 });
    const { server } = await startMember('beta.dc2', { ...tenant, tls: dc3 });
    for (const address of [addressOf(server), `beta.dc2/${addressOf(server)}`])
      expect(await joinFailure(member, address)).toContain('server.dc2.consul');
    expect(member.members()).toHaveLength(1);
  });

  test('cannot send packets either', async () => {
    const { server } = await startMember('alpha.dc1', { ...hub, tls: dc1 });
    const pool = createConnectionPool({
      identity: { datacenter: 'dc2', nodeName: 'beta' },
      tls: createTlsCredentials(dc3),
    });
    servers.onClose(() => pool.close());
    const area = areaKey('dc1', 'dc2');
    await expect(pool.acquire(server.endpoint, 'gossip-packet', { area })).rejects.toThrow(
      'WRONG_CERTIFICATE',
    );
  });
});

describe('two sides with different TLS settings', () => {
  test.each([
    { name: 'the joined side has none', left: true, right: false, says: 'seems not to use TLS' },
    { name: 'the joined side asks for it', left: false, right: true, says: 'TLS_REQUIRED' },
  ])('lead to an error with the address if $name', async ({ left, right, says }) => {
    const { member } = await startMember('alpha.dc1', { ...hub, ...(left ? { tls: dc1 } : {}) });
    const { server } = await startMember('beta.dc2', { ...tenant, ...(right ? { tls: dc2 } : {}) });
    const reason = await joinFailure(member, addressOf(server));
    expect(reason).toContain(says);
    expect(reason).toContain(addressOf(server));
  });
});
