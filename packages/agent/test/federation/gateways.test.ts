import { Gateway, meshWorld } from '@konsul/mesh/internal';
import { expect, onTestFinished, test } from 'vitest';
import { createAuthority } from '../../../../test/support/certificate-authority.js';
import { eventually } from '../../../../test/support/eventually.js';
import { needsMoreAddresses } from '../../../../test/support/more-addresses.js';
import { callOnce, startEcho } from '../support/echo-calls.js';
import { start, stopAgentsAfterEach, type TestAgent, tlsFiles } from './agents.js';
import { type HiddenServer, PrivateAddresses } from './private-addresses.js';

const PORT = 8443;
const serverAt = (at: number): HiddenServer => ({
  host: `127.0.94.${at}`,
  announced: `127.0.94.${at + 100}`,
});
const WEST = { servers: [serverAt(1)], gateways: ['127.0.94.51'] };
const EAST = { servers: [serverAt(11), serverAt(12)], gateways: ['127.0.94.61', '127.0.94.62'] };

interface Explanation {
  readonly Causes: readonly { readonly Cause: string; readonly Subject: string }[];
}

stopAgentsAfterEach();
const authority = await createAuthority('Two Sites');

async function startSite(datacenter: string, site: typeof EAST): Promise<TestAgent[]> {
  const issued = await authority.issue({ dnsName: `server.${datacenter}.consul` });
  const tls = await tlsFiles(issued, 'verify_incoming = true\nverify_server_hostname = true');
  const [first] = site.servers;
  // Only the first server votes, so that a pause of this process causes no election.
  const agents = site.servers.map(({ host, announced }) =>
    start({
      ...{ host, datacenter, name: `Server.${host.split('.')[3]}`, isClient: host !== first?.host },
      hcl: `${tls}
        server = true
        read_replica = ${host !== first?.host}
        retry_join = ${JSON.stringify(host === first?.host ? [] : [first?.host])}
        retry_interval = "1s"
        primary_datacenter = "west"
        connect { run_proxies = true }
        ports { serf_wan = -1 }
        advertise_addr_wan = "${announced}"
        wan_gateway = ${JSON.stringify(site.gateways)}`,
    }),
  );
  return await Promise.all(agents);
}

async function startGateway(agent: TestAgent, datacenter: string, host = ''): Promise<Gateway> {
  const world = meshWorld({ agent: `${agent.host}:8500` });
  const gateway = new Gateway({ world, datacenter, listen: { host, port: PORT } });
  onTestFinished(() => gateway.stop());
  await gateway.start();
  const service = { ID: host, Name: 'mesh-gateway', Kind: 'mesh-gateway' };
  await agent.put('/v1/agent/service/register', { ...service, Address: host, Port: PORT });
  return gateway;
}

async function createArea(agent: TestAgent, area: object): Promise<string> {
  const { text } = await agent.ask('/v1/operator/area', {
    method: 'POST',
    body: JSON.stringify(area),
  });
  return (JSON.parse(text) as { ID: string }).ID;
}

async function causesOf(agent: TestAgent, name: string): Promise<readonly string[]> {
  const { Causes } = await agent.get<Explanation>(`/v1/internal/explain/${name}`);
  return Causes.map(({ Cause, Subject }) => `${Cause}: ${Subject}`);
}

test('rule 11: with only port 8443 open, two datacenters join, federate, call each other and stay level', async (context) => {
  needsMoreAddresses(context);
  const walls = new PrivateAddresses();
  onTestFinished(() => walls.close());
  await Promise.all([walls.add(WEST.servers), walls.add(EAST.servers)]);
  const sites = await Promise.all([startSite('west', WEST), startSite('east', EAST)]);
  const [[west], [east, second]] = sites as [[TestAgent], [TestAgent, TestAgent]];
  const [, leaving] = await Promise.all([
    startGateway(west, 'west', WEST.gateways[0]),
    ...EAST.gateways.map((host) => startGateway(east, 'east', host)),
  ]);

  await createArea(east, { PeerDatacenter: 'west' });
  const RetryJoin = EAST.gateways.map((host) => `${host}:${PORT}`);
  const id = await createArea(west, { PeerDatacenter: 'east', RetryJoin });
  await eventually(async () => {
    const members = await west.get<{ Status: string }[]>(`/v1/operator/area/${id}/members`);
    expect(members.map(({ Status }) => Status)).toEqual(['alive', 'alive', 'alive']);
  });
  // Create the federation explicitly: the primary would wait ten seconds before doing so itself.
  await west.put('/v1/operator/federation/found');
  await eventually(async () => {
    const status = await east.get('/v1/operator/federation');
    expect(status).toMatchObject({ Role: 'secondary', State: 'level' });
  });
  const expectTraffic = async (value: number): Promise<void> => {
    expect((await west.put('/v1/kv/far?dc=east', value)).text).toBe('true');
    expect((await second.put('/v1/kv/global/motd', value)).text).toBe('true');
    expect(await east.get('/v1/kv/far?raw')).toBe(value);
    expect(await second.get('/v1/kv/global/motd?raw&dc=west')).toBe(value);
    await eventually(async () => expect(await east.get('/v1/kv/global/motd?raw')).toBe(value));
  };
  await eventually(() => expectTraffic(1));
  // Poll the causes, because an explanation gives up on each address after two seconds or less.
  const causes = () => expect.poll(() => causesOf(west, 'east'));
  await causes().toEqual([]);

  await startEcho(east.host, 5432);
  await east.put('/v1/agent/service/register', {
    ...{ Name: 'db', Port: 5432, Address: east.host },
    Connect: { SidecarService: { Proxy: { LocalServiceAddress: east.host } } },
  });
  const db = { DestinationName: 'db', Datacenter: 'east', MeshGateway: { Mode: 'remote' } };
  const Upstreams = [{ ...db, LocalBindAddress: west.host, LocalBindPort: 9191 }];
  await west.put('/v1/agent/service/register', {
    ...{ Name: 'web', Port: 8080, Address: west.host },
    Connect: { SidecarService: { Proxy: { Upstreams } } },
  });
  await eventually(async () => expect(await callOnce(west.host, 9191)).toBe('hello'));

  // Drain a gateway in the same way as `konsul gateway` does. No call may fail when its last
  // connections are cut.
  void leaving?.drain();
  await east.put(`/v1/agent/service/deregister/${EAST.gateways[0]}`);
  await eventually(() => {
    for (const server of [east, second]) expect(server.log()).toContain('asked to dial again');
  });
  await expectTraffic(2);
  const waiting = west.put('/v1/kv/far?dc=east', 3);
  leaving?.stop();
  expect((await waiting).text).toBe('true');
  await expectTraffic(4);
  await causes().toEqual(['gateway-down: the gateway 127.0.94.61:8443 of east']);

  await second.stop();
  await causes().toContain('behind-gateway: Server.12.east');
  expect(walls.intruderCount).toBe(0);
});
