// Konsul uses the tagged addresses for `lan` and `wan`. All others are strings that it only stores.
import type { ServiceEntry } from '@konsul/client/api';
import { beforeAll, test as check, expect } from 'vitest';
import { persistedServiceOf, readConsulFile } from '../src/agent/consul-registrations.js';
import { addressText } from '../src/features/operations/ui/search-terms.js';
import { behindBalancer, callsOf, succeed } from './agentless/balanced-calls.js';
import { inFederation, type Scenario, startScenario } from './federation/simulated-calls.js';
import { hostAt } from './support/agent-commands.js';
import { consulSnapshot } from './support/consul-snapshot.js';

const JUNK = ' [<b>"\u001b[2J\n\0é] ';
const STORED = {
  grpc: { Address: 'grpc://10.7.0.1:9000?isSecure=false', Port: 9000 },
  any: { Address: '0.0.0.0', Port: 70_000 },
  wan_ipv5: { Address: JUNK, Port: 0 },
  WAN: { Address: '[::1]', Port: 1 },
};
const OF_NODE = { admin: 'https://10.7.0.1:8443/', junk: JUNK };
const PLACE = { Address: '10.7.0.1', Port: 9000, TaggedAddresses: STORED };
const FILE = `translate_wan_addrs = true
  service {
    name = "filed"  address = "10.7.0.1"  port = 9000
    tagged_addresses {
      grpc { address = "${STORED.grpc.Address}"  port = 9000 }
      any { address = "0.0.0.0"  port = 70000 }
    }
  }`;

let scene: Scenario;

beforeAll(async () => {
  scene = await startScenario({
    clientCount: 1,
    acl: false,
    config: (place) => (place.isServer ? behindBalancer(place) : FILE),
  });
});

function test(name: string, play: () => Promise<void>): void {
  check(name, () => scene.federation.run(play));
}

const clientOf = (datacenter: string) =>
  scene.federation.agents.find((one) => !one.isServer && one.datacenter === datacenter)!;

/** The instance has these addresses in the API, and DNS gives its plain one in both datacenters. */
async function expectServed(name: string, addresses: object = STORED): Promise<void> {
  const read = () => scene.dc2.ok<ServiceEntry[]>(`GET health/service/${name}?dc=dc1`);
  await scene.until(async () => (await read()).length > 0);
  expect(await read()).toMatchObject([{ Service: { TaggedAddresses: addresses } }]);
  for (const agent of [clientOf('dc1'), clientOf('dc2')]) {
    const { answers, additionals } = await agent.resolve(`${name}.service.dc1.consul`, 'SRV');
    expect(answers).toMatchObject([{ data: { port: 9000 } }]);
    expect(additionals).toMatchObject([{ data: '10.7.0.1' }]);
  }
}

test('an agent keeps them, also over a restart', async () => {
  const agent = clientOf('dc1');
  const body = { Name: 'local', ...PLACE };
  expect((await agent.request('PUT', '/v1/agent/service/register', { body })).text).toBe('');
  await expectServed('local');
  scene.federation.world.crash(agent.name);
  scene.federation.world.restart(agent.name);
  await scene.federation.sleep(5000);
  const kept = await agent.request('GET', '/v1/agent/service/local');
  expect(kept.json()).toMatchObject({ TaggedAddresses: STORED });
});

test('a file gives them', () => expectServed('filed', { grpc: STORED.grpc, any: STORED.any }));

test('servers keep them for a service without an agent, whose global name resolves', async () => {
  await succeed(callsOf(scene.federation), 'PUT service/register', { Name: 'alone', ...PLACE });
  await expectServed('alone');
  const answers = async () =>
    (await clientOf('dc2').resolve('alone.service.global.consul')).answers;
  await scene.until(async () => (await answers()).length > 0);
  expect(await answers()).toMatchObject([{ data: '10.7.0.1' }]);
});

test('the catalog and transactions keep them, and commands print no control character', async () => {
  const node = (Node: string) => ({ Node, Address: '10.7.0.2', TaggedAddresses: OF_NODE });
  await scene.dc1.ok('PUT catalog/register', { ...node('a'), Service: { Service: 'a', ...PLACE } });
  await scene.dc1.ok('PUT txn', [
    { Node: { Verb: 'set', Node: node('b') } },
    { Service: { Verb: 'set', Node: 'b', Service: { Service: 'b', ...PLACE } } },
  ]);
  for (const name of ['a', 'b']) {
    await expectServed(name);
    expect(await scene.dc1.ok(`GET catalog/node/${name}`)).toMatchObject({ Node: node(name) });
    const { answers } = await clientOf('dc2').resolve(`${name}.node.dc1.consul`);
    expect(answers).toMatchObject([{ data: '10.7.0.2' }]);
  }
  const host = hostAt(scene.federation.agent('dc1'), scene.federation.world.clock.wallMs());
  const nodes = await host.run('catalog', 'nodes', '-detailed');
  expect(nodes.stdout).toContain(`admin=${OF_NODE.admin}`);
  const explained = await host.run('explain', 'a');
  expect(explained).toMatchObject({ code: 0, stderr: '' });
  for (const control of ['\u001b', '\0']) {
    expect(nodes.stdout + explained.stdout).not.toContain(control);
  }
});

test('those that callers are sent to must be addresses', async () => {
  for (const tag of ['lan', 'lan_ipv4', 'lan_ipv6', 'wan', 'wan_ipv4', 'wan_ipv6']) {
    const service = (place: object) => ({ Name: 'odd', TaggedAddresses: { [tag]: place } });
    for (const [path, body, reason] of [
      ['agent/service', service(STORED.grpc), 'neither an IP address nor a host name'],
      ['agent/service', service({ Address: '0.0.0.0' }), 'Invalid service address'],
      ['agent/service', service({ Port: 70_000 }), 'from 0 to 65535'],
      ['catalog', { Node: 'odd', Address: 'a', TaggedAddresses: { [tag]: JUNK } }, 'neither'],
    ] as const) {
      const answer = await clientOf('dc1').request('PUT', `/v1/${path}/register`, { body });
      expect(answer).toMatchObject({ status: 400, text: expect.stringContaining(reason) });
    }
  }
  const Service = { Service: 'odd', TaggedAddresses: { grpc: { Port: -1 } } };
  const answer = await scene.dc1.ask('PUT catalog/register', { Node: 'a', Address: 'a', Service });
  expect(answer).toMatchObject({ status: 400, text: 'Invalid Port: must not be negative, got -1' });
});

check("a move from Consul keeps them, from its snapshot and from an agent's files", async () => {
  const Service = { ID: 'moved', Service: 'moved', ...PLACE };
  const file = new TextEncoder().encode(JSON.stringify({ Service }));
  expect(readConsulFile(file, persistedServiceOf)).toMatchObject({
    content: { service: { taggedAddresses: { wan_ipv5: { address: JUNK } } } },
  });
  await inFederation({ datacenters: ['dc1'] }, async ({ federation, dc1 }) => {
    const host = hostAt(federation.agent('dc1'), federation.world.clock.wallMs());
    const node = { Node: 'old', Address: '10.7.0.2', TaggedAddresses: OF_NODE };
    host.files['c.snap'] = consulSnapshot([[0, { ...node, Service }]]);
    expect((await host.run('snapshot', 'import', 'c.snap')).stdout).not.toContain('Left out');
    expect(await dc1.ok('GET health/service/moved')).toMatchObject([{ Node: node, Service }]);
  });
});

check.each([
  ['10.7.0.1', '10.7.0.1:9000'],
  ['2001:db8::1', '[2001:db8::1]:9000'],
  ['fe80::1%eth0', '[fe80::1%eth0]:9000'],
  ['grpc://10.7.0.1:9000', 'grpc://10.7.0.1:9000'],
  ['db:80', 'db:80 (port 9000)'],
])('the web interface shows %s with its port as %s', (address, shown) => {
  expect(addressText(address, 9000)).toBe(shown);
});
