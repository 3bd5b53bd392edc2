import type * as api from '@konsul/client/api';
import { expect, test } from 'vitest';
import { behindBalancer, callsOf, succeed } from '../agentless/balanced-calls.js';
import { inFederation, type Scenario } from '../federation/simulated-calls.js';
import { hostAt } from '../support/agent-commands.js';
import { cure } from './operator.js';

const [at, other] = ['dc1-client1', 'dc1-client2'];
const TWO = { datacenters: ['dc1'], clientCount: 2 };
const PASSING = { TTL: '10h', Status: 'passing' };

async function register({ federation }: Scenario, fields: object, node = at): Promise<void> {
  const body = { Name: 'web', Port: 8080, ...fields };
  const answer = await federation
    .agent(node)
    .request('PUT', '/v1/agent/service/register', { body });
  expect(answer.status, answer.text).toBe(200);
}

function explain({ federation }: Scenario, name = 'web') {
  return hostAt(federation.agent(at)).run('explain', '-dial=false', name);
}

const sidecar = (proxy = {}) => ({ Connect: { SidecarService: { Check: PASSING, Proxy: proxy } } });
const probing = (host: string) => ({ Port: 8500, Check: { TCP: `${host}:8500`, Interval: '1s' } });

test("a check of another instance's host is a fault", () =>
  inFederation(TWO, async (scenario) => {
    const [own, foreign] = [at, other].map((name) => scenario.federation.agent(name).address);
    await register(scenario, probing(`${foreign}`), other);
    await register(scenario, probing(`${foreign}`));
    await scenario.federation.sleep(5000);
    expect(await explain(scenario)).toMatchObject({
      code: 1,
      stdout: expect.stringContaining(`probes ${foreign}:8500, the host of web on ${other}`),
    });
    const finish = () => register(scenario, probing(`${own}`));
    await cure(scenario, {
      cause: 'check-misdirected',
      at,
      name: 'web',
      says: 'own address',
      finish,
    });
    expect((await explain(scenario)).code).toBe(0);
  }));

test("an instance with the address of another node's instance is a fault", () =>
  inFederation(TWO, async (scenario) => {
    await register(scenario, {}, other);
    await register(scenario, { Address: scenario.federation.agent(other).address });
    expect((await explain(scenario)).code).toBe(1);
    const finish = () => register(scenario, {});
    await cure(scenario, { cause: 'address-copied', at, name: 'web', says: 'with none', finish });
  }));

test('an external service that an agent registers, too, is only noted', () =>
  inFederation(TWO, async (scenario) => {
    const Address = '10.7.0.1';
    const Service = { Service: 'web', Port: 8080 };
    await scenario.dc1.ok('PUT catalog/register', { Node: 'external', Address, Service });
    await register(scenario, { Address });
    const stdout = expect.stringContaining('(address-shared)');
    expect(await explain(scenario)).toMatchObject({ code: 0, stdout });
  }));

test('a report that begins with the URL of a peer is no probe of that peer', () =>
  inFederation(TWO, async (scenario) => {
    const { federation } = scenario;
    await register(scenario, {}, other);
    await register(scenario, { Check: { TTL: '10h' } });
    const Output = `http://${federation.agent(other).address}:8080 is the leader`;
    const body = { Status: 'passing', Output };
    await federation.agent(at).request('PUT', '/v1/agent/check/update/service:web', { body });
    await federation.sleep(5000);
    expect(await scenario.dc1.ok('GET health/checks/web')).toMatchObject([{ Output }]);
    expect((await explain(scenario)).code).toBe(0);
  }));

test.each([
  { cause: 'no-port', says: 'again with one', wrong: { Port: 0 }, right: {} },
  {
    cause: 'proxy-port-differs',
    says: 'local_service_port',
    wrong: sidecar({ LocalServicePort: 8000 }),
    right: sidecar(),
  },
  { cause: 'address-shared', says: 'own address', wrong: { Address: '10.7.0.1' }, right: {} },
  {
    cause: 'wan-address-loopback',
    says: 'or with none',
    wrong: { TaggedAddresses: { wan: { Address: '127.0.0.1', Port: 8080 } } },
    right: {},
  },
])('$cause is noted, and changes no exit code', ({ cause, says, wrong, right }) =>
  inFederation(TWO, async (scenario) => {
    const both = (fields: object) =>
      Promise.all([at, other].map((node) => register(scenario, fields, node)));
    await both(wrong);
    const { code, stdout } = await explain(scenario);
    expect(stdout).toMatch(
      /^web works, as far as its checks tell, if it is registered as intended\.\n/,
    );
    expect(stdout).toMatch(new RegExp(`^Note: .*\\(${cause}\\)`, 'm'));
    expect(code).toBe(0);
    await cure(scenario, { cause, at, name: 'web', says, finish: () => both(right) });
    expect((await explain(scenario)).stdout).not.toContain('Note:');
  }),
);

test.each([
  { cause: 'address-loopback', says: 'or none', wrong: { Address: '127.0.0.1' }, right: {} },
  {
    cause: 'checks-failing',
    says: 'correct the port',
    wrong: { Check: { TCP: '10.1.1.1:1', Interval: '1s' } },
    right: probing('10.1.1.1'),
  },
  {
    cause: 'instance-unreachable',
    name: 'web?dial',
    says: 'registered address and port',
    wrong: {},
    right: { Port: 8500 },
  },
  {
    cause: 'service-removed',
    says: 'Register it again',
    wrong: { Check: { TTL: '10h', DeregisterCriticalServiceAfter: '1m' } },
    right: {},
  },
])('a new registration ends $cause', ({ cause, name = 'web', says, wrong, right }) =>
  inFederation(TWO, async (scenario) => {
    await register(scenario, wrong);
    await cure(scenario, { cause, at, name, says, finish: () => register(scenario, right) });
  }),
);

test('a splitter or a router that leads to a missing service is named, and corrected', () =>
  inFederation(TWO, async (scenario) => {
    const { dc1 } = scenario;
    for (const Name of ['web', 'web-next']) await register(scenario, { Name, ...sidecar() });
    await dc1.ok('PUT config', {
      Kind: 'proxy-defaults',
      Name: 'global',
      Config: { protocol: 'http' },
    });
    const splitter = (Service: string, Weight: number) => ({
      Kind: 'service-splitter',
      Name: 'web',
      Splits: [{ Weight: 100 - Weight }, { Service, Weight }],
    });
    await dc1.ok('PUT config', splitter('web-nxet', 100));
    expect((await explain(scenario)).stdout).toMatch(/^web does not work through the service mesh/);
    await dc1.ok('PUT config', splitter('web-nxet', 10));
    const { code, stdout } = await explain(scenario);
    expect(code).toBe(1);
    expect(stdout).toMatch(
      /^web works, as far as its checks tell, but some calls through the service mesh fail/,
    );
    expect(stdout).toContain('10 % of the calls to web-nxet');
    expect(stdout).toContain('no service "web-nxet"; did you mean web-next?');

    const Rules =
      'operator = "read"\nservice_prefix "web" { policy = "read" }\nservice "web-nxet" { policy = "deny" }\nnode_prefix "" { policy = "read" }';
    await dc1.ok('PUT acl/policy', { Name: 'narrow', Rules });
    const { SecretID } = await dc1.ok<api.AclToken>('PUT acl/token', {
      Policies: [{ Name: 'narrow' }],
    });
    expect(await dc1.as(SecretID).ok('GET internal/explain/web')).toMatchObject({
      Causes: [],
      Unchecked: expect.arrayContaining([expect.stringContaining('1 of the destinations')]),
    });

    const files = { 'web.json': JSON.stringify(splitter('web-next', 10)) };
    const steps = [
      { command: 'konsul config write FILE', at, values: { FILE: 'web.json' }, files },
    ];
    await cure(scenario, { cause: 'route-empty', at, name: 'web', steps });

    const Routes = [
      { Match: { HTTP: { PathPrefix: '/admin' } }, Destination: { Service: 'admin' } },
    ];
    await dc1.ok('PUT config', { Kind: 'service-router', Name: 'web', Routes });
    expect((await explain(scenario)).stdout).toContain('its service-router sends calls to admin');

    // No call gets past a route that matches all.
    const route = (...Routes: readonly object[]) =>
      dc1.ok('PUT config', { Kind: 'service-router', Name: 'web', Routes });
    const Match = { HTTP: { PathPrefix: '/' } };
    await route({ Match, Destination: { Service: 'admin' } });
    expect((await explain(scenario)).stdout).toMatch(/^web does not work through the service mesh/);
    await dc1.ok('PUT config', splitter('web-nxet', 10));
    await route({ Match, Destination: { Service: 'web-next' } }, ...Routes);
    expect((await explain(scenario)).stdout).not.toContain('route-empty');
  }));

test('a prepared query whose token was deleted is written without it', () =>
  inFederation(TWO, async (scenario) => {
    const { dc1 } = scenario;
    await register(scenario, {});
    const ServiceIdentities = [{ ServiceName: 'web' }];
    const token = await dc1.ok<api.AclToken>('PUT acl/token', { ServiceIdentities });
    const query = { Name: 'near', Service: { Service: 'web' } };
    const { ID } = await dc1.ok<api.CreatedId>('POST query', { ...query, Token: token.SecretID });
    await dc1.ok(`DELETE acl/token/${token.AccessorID}`);
    for (const name of ['near', 'near.query.consul']) {
      const { code, stdout } = await explain(scenario, name);
      expect([code, stdout.match(/\([a-z-]+\)\.$/gm)]).toEqual([1, ['(query-token-unknown).']]);
      expect(stdout).not.toContain(token.SecretID);
    }
    const finish = () => dc1.ok(`PUT query/${ID}`, query);
    await cure(scenario, {
      cause: 'query-token-unknown',
      at,
      name: 'near',
      says: 'or with none',
      finish,
    });
  }));

test('a port that another service of the node has is noted to those who may read both', () =>
  inFederation(TWO, async (scenario) => {
    const { dc1, federation } = scenario;
    const { address } = federation.agent(at);
    for (const Name of ['web', 'shop']) await register(scenario, { Name, ...probing(address) });
    await federation.sleep(5000);
    const stdout = expect.stringContaining('the port 8500 is also registered for shop');
    expect(await explain(scenario)).toMatchObject({ code: 0, stdout });

    const Rules =
      'operator = "read"\nservice "web" { policy = "read" }\nnode_prefix "" { policy = "read" }';
    await dc1.ok('PUT acl/policy', { Name: 'narrow', Rules });
    const { SecretID } = await dc1.ok<api.AclToken>('PUT acl/token', {
      Policies: [{ Name: 'narrow' }],
    });
    expect(await dc1.as(SecretID).ok('GET internal/explain/web')).not.toHaveProperty('Notes');

    const finish = () => register(scenario, {});
    await cure(scenario, { cause: 'port-shared', at, name: 'web', says: 'its own port', finish });
  }));

test('a check that has not probed what callers get is pointed out, and is no fault', () =>
  inFederation(TWO, async (scenario) => {
    const { dc1, federation } = scenario;
    const { address } = federation.agent(at);
    await register(scenario, { Address: '10.7.0.1', ...probing(address) });
    await register(scenario, { Name: 'right', Address: address, ...probing(address) });
    const Check = { TCP: `${address}:81`, Interval: '1000h', Status: 'passing' };
    await register(scenario, { Name: 'slow', Port: 81, Check });
    await dc1.ok('PUT catalog/register', {
      Node: 'external',
      Address: '10.7.0.2',
      Service: { Service: 'db', Port: 82 },
      Check: { Name: 'db', ServiceID: 'db', Status: 'passing', Definition: { TCP: '10.7.0.2:82' } },
    });
    await federation.sleep(5000);
    for (const [name, gap] of [
      ['web', `the address 10.7.0.1 of web on ${at}: its check probes ${address}`],
      ['slow', `the health of slow on ${at}: the catalog has no output of its check`],
      ['db', 'the health of db on external: the catalog has no output of its check'],
    ]) {
      const { code, stdout } = await explain(scenario, name);
      expect(stdout).toContain(`Not checked: ${gap}`);
      expect([code, stdout.split('\n')[0]]).toEqual([
        0,
        `${name} works, as far as its checks tell.`,
      ]);
    }
    expect((await explain(scenario, 'right')).stdout).not.toMatch(
      /Not checked: the (address|health|port)/,
    );
  }));

test('a prepared query that misses the datacenter of its service shows its failover', () =>
  inFederation({ clientCount: 1 }, async (scenario) => {
    const { dc1, federation } = scenario;
    await register(scenario, {}, 'dc2-client1');
    await federation.sleep(5000);
    const query = (...Datacenters: readonly string[]) => ({
      Name: 'near',
      Service: { Service: 'web', Failover: { Datacenters } },
    });
    const { ID } = await dc1.ok<api.CreatedId>('POST query', query('dc-2'));
    const printed = async () => (await explain(scenario, 'near.query.consul')).stdout;
    expect(await printed()).toContain('its Failover leads only to dc-2');
    await dc1.ok(`PUT query/${ID}`, query());
    expect(await printed()).toContain('it has no Failover');
    await dc1.ok(`PUT query/${ID}`, query('dc2'));
    expect(await printed()).toMatch(/^web works/);
  }));

test("a failover block that has ended is replaced by a resolver's Failover", () =>
  inFederation({ clientCount: 1 }, async (scenario) => {
    const { federation } = scenario;
    await register(scenario, {}, 'dc2-client1');
    await register(scenario, { Failover: [{ Datacenter: 'dc2' }] });
    await federation.agent(at).request('PUT', '/v1/agent/service/deregister/web');
    await federation.sleep(5000);
    const { stdout } = await explain(scenario);
    expect(stdout).toMatch(/^web has no instance in this datacenter/);
    expect(stdout).toContain('web.service.consul, which gives you no address');
    const entry = {
      Kind: 'service-resolver',
      Name: 'web',
      Failover: { '*': { Datacenters: ['dc2'] } },
    };
    const files = { 'web.json': JSON.stringify(entry) };
    const steps = [
      { command: 'konsul config write FILE', at, values: { FILE: 'web.json' }, files },
    ];
    await cure(scenario, {
      cause: 'service-elsewhere',
      at,
      name: 'web',
      says: 'a Failover',
      steps,
    });
    expect((await explain(scenario)).stdout).toMatch(/^web works by DNS/);
  }));

test('the maintenance of an instance without an agent is ended by its address', () =>
  inFederation({ datacenters: ['dc1'], config: behindBalancer }, async (scenario) => {
    const call = callsOf(scenario.federation, { forwardedFor: '10.7.0.1' });
    await succeed(call, 'PUT service/register', { Name: 'web', ID: 'web-1', Check: PASSING });
    await succeed(call, 'PUT service/maintenance/web-1?enable=true');
    const server = scenario.federation.agent('dc1').name;
    const command = 'konsul maint -disable -service=ID -address=ADDRESS';
    const values = { ID: 'web-1', ADDRESS: '10.7.0.1' };
    await cure(scenario, {
      cause: 'agentless-maintenance',
      at: server,
      name: 'web',
      steps: [{ command, at: server, values }],
    });
  }));
