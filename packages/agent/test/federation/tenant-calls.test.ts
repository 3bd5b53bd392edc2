import { areaKey, createAreaTransport } from '@konsul/area-transport/internal';
import { Gateway, meshWorld } from '@konsul/mesh/internal';
import {
  createConnectionPool,
  createPortListener,
  createTlsCredentials,
  type TlsTrust,
} from '@konsul/rpc';
import { createSerf, type Serf } from '@konsul/serf';
import { describe, expect, onTestFinished, test } from 'vitest';
import { eventually } from '../../../../test/support/eventually.js';
import { freePort } from '../../../../test/support/free-port.js';
import { needsMoreAddresses } from '../../../../test/support/more-addresses.js';
import { kvGet } from '../../src/features/data/kv/endpoints.js';
import { TENANT_ENDPOINTS } from '../../src/features/links/tenants/server/grants.js';
import { TENANT_METHODS } from '../../src/features/links/tenants/server/tenant-port-guard.js';
import {
  ENROLMENT_PROTOCOL,
  machineEnrol,
} from '../../src/features/operations/machines/endpoints.js';
import { certificatesOfFile, openNames, PortProbe, type Tried } from '../support/port-probe.js';
import { stopAgentsAfterEach } from './agents.js';
import { Caller, type MadeToken } from './global-pair.js';
import { createRoot, link, portOf, type Site, startSite, tokenWith } from './tenant-scene.js';

stopAgentsAfterEach();

const RULES = `service "vault" { policy = "read" }
  node_prefix "" { policy = "read" }
  key_prefix "alpha/" { policy = "write" }
  key_prefix "global/" { policy = "write" }`;
/** For a hub with two voters. On a busy machine, an election would fail a write or swap their roles. */
const LASTING_LEADER = 'performance { raft_multiplier = 10 }';
const TENANT = { Tenant: true };
const ANONYMOUS_ID = '00000000-0000-0000-0000-000000000002';
const LINK = [
  'protocol gossip-packet',
  'protocol gossip-stream',
  'protocol rpc',
  ...TENANT_METHODS,
];

function probe(...parts: ConstructorParameters<typeof PortProbe>): PortProbe {
  const made = new PortProbe(...parts);
  onTestFinished(() => made.close());
  return made;
}

/** A member of the area between the hub and alpha, with alpha's certificate and any name. */
async function liar(material: TlsTrust, node: string, dc: string): Promise<Serf> {
  const identity = { datacenter: 'alpha', nodeName: node };
  const tls = createTlsCredentials(material);
  const listener = createPortListener({ host: '127.0.0.1', port: 0, identity, tls });
  const { port } = await listener.listen();
  const pool = createConnectionPool({ identity, tls });
  const area = { datacenter: 'alpha', peerDatacenter: 'hub' };
  const serf = createSerf({
    name: `${node}.${dc}`,
    tags: { role: 'consul', konsul: '1', dc, id: node, port: String(port) },
    transport: createAreaTransport({ area, pool, listener }),
  });
  onTestFinished(async () => {
    await serf.stop();
    await Promise.all([pool.close(), listener.close()]);
  });
  await serf.start();
  return serf;
}

function register({ operator }: Site, Service: string): Promise<unknown> {
  const node = { Node: `${Service}-node`, Address: '10.1.0.9' };
  return operator.ok('PUT catalog/register', { ...node, Service: { Service, Port: 8200 } });
}

async function expectCallsBothWays(hub: Site, alpha: Site): Promise<void> {
  await register(hub, 'vault');
  await register(alpha, 'shop');
  const tenant = new Caller(alpha.operator.agent, await tokenWith(hub, 'alpha', RULES));
  const atHub = new Caller(hub.operator.agent, alpha.file.management_token);
  await eventually(async () => {
    expect(await tenant.ok('GET health/service/vault?dc=hub')).toHaveLength(1);
    expect(await atHub.ok('GET health/service/shop?dc=alpha')).toHaveLength(1);
  });
  expect((await tenant.ask('GET status/peers?dc=hub')).text).toContain('closed to tenants');
}

function secretsOf({ file }: Site): string[] {
  const { management_token, server_token, dns_token, gossip_key, enrolment_secret } = file;
  return [management_token, server_token, dns_token, gossip_key, enrolment_secret].map(String);
}

describe('a hub with tenants', () => {
  test('answers only the listed requests, and a tenant reaches no other one', async () => {
    const root = await createRoot();
    const [hub, alpha, bravo] = [
      await startSite(root, 'hub', LASTING_LEADER),
      await startSite(root, 'alpha'),
      await startSite(root, 'bravo'),
    ];
    const follower = await hub.addServer();
    await link(hub, alpha, TENANT);
    await link(hub, bravo, TENANT);
    const issued = await tokenWith(hub, 'alpha', RULES);
    // A tenant gets nothing of the rights that the hub gives to its own callers without a token.
    await hub.operator.ok(`PUT acl/token/${ANONYMOUS_ID}`, { Policies: [{ Name: 'alpha' }] });
    await eventually(() => new Caller(follower, issued).ok('GET catalog/nodes?stale'));
    const { server, ...disguises } = await certificatesOfFile(alpha.file, 'hub');
    const ownTokens = ['', 'anonymous', ...secretsOf(alpha).slice(0, 3)];
    const seen: Tried[] = [];
    const open = async (made: PortProbe, tokens: readonly string[]) => {
      const tried = await made.tryEverything(tokens);
      seen.push(...tried);
      return openNames(tried);
    };

    const atLeader = probe(portOf(hub.operator.agent, 'hub'), server, 'alpha');
    const atFollower = probe(portOf(follower, 'hub'), server, 'alpha');
    expect(await open(atLeader, ownTokens)).toEqual([...LINK, 'Status.Ping'].sort());
    const granted = [...LINK, ...TENANT_ENDPOINTS].sort();
    expect(await open(atLeader, [issued])).toEqual(granted);
    expect(await open(atFollower, [issued, String(hub.file.management_token)])).toEqual(granted);

    const atBravo = portOf(bravo.operator.agent, 'bravo');
    const tokens = [issued, String(bravo.file.management_token)];
    for (const claimed of ['alpha', 'hub', 'bravo', ''])
      expect(openNames(await probe(atBravo, server, claimed).tryEverything(tokens))).toEqual([]);
    for (const [kind, tls] of Object.entries(disguises)) {
      for (const claimed of ['alpha', 'hub', '']) {
        const made = probe(portOf(hub.operator.agent, 'hub'), tls, claimed);
        expect(await open(made, [issued]), `${kind} as "${claimed}"`).toEqual([]);
      }
    }

    const read = { endpoint: kvGet.name, body: kvGet.request.encode({ key: 'alpha/a' }) };
    const refusals = new Set<string>();
    for (const datacenter of ['bravo', 'nowhere']) {
      const relayed = await atLeader.ask({ ...read, token: issued, datacenter });
      expect(relayed.isOpen).toBe(false);
      refusals.add(relayed.text);
    }
    expect(refusals.size).toBe(1);
    // The leader answers a consistent read, and must still know whose it is.
    const claims = {
      route: ['bravo'],
      tenant: 'bravo',
      node: 'x',
      consistency: 'consistent',
    } as const;
    expect((await atFollower.ask({ ...read, ...claims })).text).toContain('"alpha" is a tenant of');

    const all = seen.map(({ text }) => text).join('\n');
    for (const hidden of ['bravo', ...secretsOf(hub), ...secretsOf(bravo)])
      expect(all).not.toContain(hidden);

    const [area] = (await hub.operator.ok<Record<string, string>[]>('GET operator/area')).filter(
      ({ PeerDatacenter }) => PeerDatacenter === 'alpha',
    );
    await hub.operator.ok(`DELETE operator/area/${area?.['ID']}`);
    expect((await atLeader.ask({ ...read, token: issued })).text).toContain('has no link');
  });

  test('serves a tenant by the rights of the token that it has issued', async () => {
    const root = await createRoot();
    const [hub, alpha, partner] = [
      await startSite(root, 'hub', LASTING_LEADER),
      await startSite(root, 'alpha'),
      await startSite(root, 'partner'),
    ];
    await hub.addServer();
    await link(hub, alpha, TENANT);
    await link(hub, partner, {});
    await register(hub, 'vault');
    await register(hub, 'payroll');
    const tenant = new Caller(alpha.operator.agent, await tokenWith(hub, 'alpha', RULES));
    const found = (line: string) => tenant.ok<unknown[]>(`GET ${line}`);

    await eventually(async () =>
      expect(await found('health/service/vault?dc=hub')).toHaveLength(1),
    );
    for (const mode of [
      'stale',
      'consistent',
      'cached',
      'filter=Service.Port==8200',
      'near=_agent',
    ])
      expect(await found(`health/service/vault?dc=hub&${mode}`), mode).toHaveLength(1);
    expect(await found('catalog/service/vault?dc=hub')).toHaveLength(1);
    expect(await found('health/service/payroll?dc=hub')).toEqual([]);
    expect(await found('catalog/services?dc=hub')).toEqual({ vault: [] });

    await tenant.ok('PUT kv/alpha/a?dc=hub', 'one');
    const [pair] = (await found('kv/alpha/a?dc=hub')) as [{ ModifyIndex: number }];
    const waiting = found(`kv/alpha/a?dc=hub&index=${pair.ModifyIndex}`);
    await tenant.ok('PUT kv/alpha/a?dc=hub', 'two');
    expect(await waiting).toMatchObject([{ Value: btoa('two') }]);
    const large = 'x'.repeat(512 * 1024);
    await tenant.ok('PUT kv/alpha/large?dc=hub', large);
    expect((await tenant.ask('GET kv/alpha/large?dc=hub&raw')).text).toBe(large);
    expect(await found('kv/alpha/?dc=hub&recurse')).toHaveLength(2);
    for (const line of [
      'PUT kv/b?dc=hub',
      'PUT kv/global/a?dc=hub',
      'GET kv/global/a?dc=hub&consistent',
    ])
      expect((await tenant.ask(line)).status, line).toBe(403);

    const Token = hub.file.management_token;
    const Failover = { NearestN: 3, Datacenters: ['partner'] };
    for (const Name of ['vault', 'payroll'])
      await hub.operator.ok('POST query', { Name, Token, Service: { Service: Name, Failover } });
    expect(await found('query/vault/execute?dc=hub')).toMatchObject({ Nodes: [{}] });
    const payroll = await found('query/payroll/execute?dc=hub');
    expect(payroll).toMatchObject({ Nodes: [], Datacenter: 'hub', Failovers: 0 });

    const neighbour = new Caller(partner.operator.agent, Token);
    expect(await neighbour.ok('GET status/peers?dc=hub')).not.toEqual([]);
  });

  test('tells a tenant that guesses names nothing of the other tenants', async () => {
    const root = await createRoot();
    const [hub, alpha] = [await startSite(root, 'hub'), await startSite(root, 'alpha')];
    await link(hub, alpha, TENANT);
    await hub.operator.ok('POST operator/area', { PeerDatacenter: 'bravo', ...TENANT });
    await eventually(() => expect(hub.operator.agent.log()).toMatch(/area started.*bravo/));
    const port = portOf(hub.operator.agent, 'hub');
    const { server } = await certificatesOfFile(alpha.file, 'hub');
    const stranger = { authorityPem: server.authorityPem };
    const enrol = (claimed: string, route: string[]) =>
      probe(port, stranger, claimed, ENROLMENT_PROTOCOL).ask({
        endpoint: machineEnrol.name,
        route,
      });
    const guess = async (name: string): Promise<string[]> => {
      const tried = [
        await probe(port, server, 'alpha').open('gossip-stream', areaKey('hub', name)),
        await enrol(name, []),
        await enrol('hub', [name]),
      ];
      return tried.map(({ text }) => text.replaceAll(name, 'NAME'));
    };
    expect(await guess('bravo')).toEqual(await guess('delta'));
  });

  test('tells a tenant without a grant nothing of its regions', async () => {
    const root = await createRoot();
    const [hub, alpha] = [await startSite(root, 'hub'), await startSite(root, 'alpha')];
    await link(hub, alpha, TENANT);
    const region = { Kind: 'region', Name: 'home', Datacenters: ['hub'], KeyPrefixes: ['alpha/'] };
    await eventually(() => hub.operator.ok('PUT config', region));
    const granted = new Caller(alpha.operator.agent, await tokenWith(hub, 'alpha', RULES));
    await eventually(async () =>
      expect((await granted.ask('GET kv/alpha/a?dc=hub')).text).toContain('denied by region'),
    );

    const anonymous = new Caller(alpha.operator.agent, 'anonymous');
    expect(await anonymous.ask('GET kv/alpha/a?dc=hub')).toMatchObject({
      status: 403,
      text: expect.stringContaining('needs a token that "hub" has issued'),
    });
  });

  test('serves a tenant behind NAT, and calls it over its own connections', async () => {
    const root = await createRoot();
    const hub = await startSite(root, 'hub');
    const alpha = await startSite(root, 'alpha', 'dial_only = true');
    await link(hub, alpha, TENANT);
    await expectCallsBothWays(hub, alpha);
  });

  test('serves a tenant while both are behind gateways', async (context) => {
    needsMoreAddresses(context);
    const root = await createRoot();
    const behindGateway = async (name: string) => {
      const listen = { host: '127.0.0.1', port: await freePort() };
      const address = `${listen.host}:${listen.port}`;
      // Nothing listens on the announced address, so only the gateway leads to the server.
      const hcl = `advertise_addr_wan = "127.0.95.1"\nwan_gateway = ["${address}"]`;
      const site = await startSite(root, name, hcl);
      const rights = { Local: true, ServiceIdentities: [{ ServiceName: 'mesh-gateway' }] };
      const { SecretID: token } = await site.operator.ok<MadeToken>('PUT acl/token', rights);
      const world = meshWorld({ agent: site.operator.agent.at('http'), token });
      const gateway = new Gateway({ world, datacenter: name, listen });
      onTestFinished(() => gateway.stop());
      await gateway.start();
      return { ...site, address };
    };
    const [hub, alpha] = [await behindGateway('hub'), await behindGateway('alpha')];
    await link(hub, alpha, TENANT, hub.address);
    await expectCallsBothWays(hub, alpha);
  });

  test("takes neither false servers nor queries from a tenant's gossip", async () => {
    const root = await createRoot();
    const [hub, alpha] = [await startSite(root, 'hub'), await startSite(root, 'alpha')];
    await link(hub, alpha, TENANT);
    const { server } = await certificatesOfFile(alpha.file, 'hub');
    const address = hub.operator.agent.at('server');

    const ghost = await liar(server, 'ghost', 'hub');
    await ghost.join([address]).catch(() => undefined);
    await eventually(() =>
      expect(hub.operator.agent.log()).toContain("'ghost.hub' is not a server"),
    );
    await ghost.stop();

    const asker = await liar(server, 'asker', 'alpha');
    await asker.join([address]);
    await asker.query('who');
    await asker.userEvent('deploy', new Uint8Array(0));
    const rejected = /pool="?area alpha.*serf-unexpected-type|serf-unexpected-type.*area alpha/;
    await eventually(() => expect(hub.operator.agent.log()).toMatch(rejected));
    const [area] = await hub.operator.ok<{ ID: string }[]>('GET operator/area');
    const members = await hub.operator.ok<{ Name: string }[]>(
      `GET operator/area/${area?.ID}/members`,
    );
    expect(members.map(({ Name }) => Name)).toContain('asker.alpha');
    expect(members.map(({ Name }) => Name)).not.toContain('ghost.hub');
    const tags = JSON.stringify(asker.members().map((member) => member.tags));
    for (const secret of secretsOf(hub)) expect(tags).not.toContain(secret);
  });
});
