import type { ServiceEntry } from '@konsul/client/api';
import { beforeAll, test as check, expect } from 'vitest';
import { type Scenario, startScenario } from '../federation/simulated-calls.js';
import { type AgentCall, behindBalancer, callsOf, succeed } from './balanced-calls.js';

let scene: Scenario;
const TTL = { TTL: '1h', Status: 'passing' };

beforeAll(async () => {
  scene = await startScenario({
    datacenters: ['dc1'],
    config: (place) => `${behindBalancer(place)}\nservice { name = "own" }`,
  });
});

/** The tests share one server, so each uses services of its own. */
function test(name: string, play: () => Promise<void>): void {
  check(name, () => scene.federation.run(play));
}

function from(forwardedFor: string, token = scene.federation.token): AgentCall {
  return callsOf(scene.federation, { forwardedFor, token });
}

async function served(name: string): Promise<string[]> {
  const entries = await scene.dc1.ok<ServiceEntry[]>(`GET health/service/${name}?passing`);
  return entries.map(({ Service }) => `${Service.ID}@${Service.Address}`);
}

async function tokenFor(rules: string, name: string): Promise<string> {
  await scene.dc1.ok('PUT acl/policy', { Name: name, Rules: rules });
  const made = await scene.dc1.ok<{ SecretID: string }>('PUT acl/token', {
    Policies: [{ Name: name }],
  });
  return made.SecretID;
}

const CLIENTS: Record<string, { body: object; beat: [string, object?]; served: string }> = {
  spring: {
    body: {
      ID: 'spring-8080',
      Name: 'spring',
      Tags: [],
      Address: 'Orders-7f9c.Example.com',
      Meta: { secure: 'false' },
      Port: 8080,
      Check: { TTL: '30s', DeregisterCriticalServiceAfter: '3m', Header: {} },
    },
    beat: ['check/pass/service%3Aspring-8080?note=up'],
    served: 'spring-8080@Orders-7f9c.Example.com',
  },
  npm: {
    body: { name: 'npm', port: 80, check: { ttl: '10s', notes: 'a note' } },
    beat: ['check/pass/service:npm'],
    served: 'npm@2001:db8::7',
  },
  micro: {
    body: {
      ID: 'micro-6a1b',
      Name: 'micro',
      Tags: ['t-789c'],
      Port: 41_234,
      Address: '[2001:DB8:0::8]',
      Meta: null,
      Check: { TTL: '1m30s', DeregisterCriticalServiceAfter: '1m35s' },
      Checks: null,
      Connect: { Native: true },
    },
    beat: ['check/pass/service:micro-6a1b?note='],
    served: 'micro-6a1b@2001:db8::8',
  },
  go: {
    body: {
      Name: 'go',
      Kind: 'typical',
      Address: '10.7.0.9',
      Check: null,
      Checks: [{ CheckID: 'Go/TTL', TTL: '15s' }],
      Weights: { Passing: 3, Warning: 1 },
      Proxy: null,
      Locality: null,
    },
    beat: ['check/update/Go/TTL', { Status: 'passing', Output: 'fine' }],
    served: 'go@10.7.0.9',
  },
};

for (const [name, { body, beat, served: wanted }] of Object.entries(CLIENTS)) {
  test(`the client ${name} registers, beats and leaves with service:write alone`, async () => {
    const token = await tokenFor(`service "${name}" { policy = "write" }`, name);
    const call = from('[2001:db8::7]:50000', token);
    await succeed(call, 'PUT service/register', body);
    expect(await served(name)).toEqual([]);
    await succeed(call, `PUT ${beat[0]}`, beat[1]);
    expect(await served(name)).toEqual([wanted]);
    await succeed(call, `PUT service/deregister/${wanted.split('@')[0]}`);
    expect(await served(name)).toEqual([]);
    expect((await call(`PUT ${beat[0]}`, beat[1])).status).toBe(404);
  });
}

test("a missing address is the balancer's entry in X-Forwarded-For, never the connection's", async () => {
  const body = { Name: 'bare' };
  for (const call of [callsOf(scene.federation), from('10.7.1.1, unknown'), from('127.0.0.1')]) {
    const { status, text } = await call('PUT service/register', body);
    expect([status, text]).toEqual([400, expect.stringContaining('needs an Address')]);
  }
  await succeed(from('10.7.1.1, 10.7.1.2'), 'PUT service/register', body);
  expect(await served('bare')).toEqual(['bare@10.7.1.2']);
});

test('ids match in any letter case, and keep their registered spelling', async () => {
  const call = from('10.7.9.1');
  const Check = { CheckID: 'Beat', TTL: '1h' };
  await succeed(call, 'PUT service/register', { ID: 'Cased-1', Name: 'cased', Check });
  await succeed(call, 'PUT check/pass/bEAT');
  expect(await served('cased')).toEqual(['Cased-1@10.7.9.1']);
  await succeed(call, 'PUT service/deregister/cASED-1');
  expect(await served('cased')).toEqual([]);
});

test('a bound instance is found by its own address, or by ?address=', async () => {
  const [one, two, other] = [from('10.7.2.1'), from('10.7.2.2'), from('10.7.2.1, 10.7.2.3')];
  for (const call of [one, two]) {
    await succeed(call, 'PUT service/register', { Name: 'twin', Check: TTL });
  }
  for (const line of [
    'PUT check/fail/service:twin',
    'GET service/twin',
    'PUT service/deregister/twin',
  ]) {
    expect((await other(line)).status).toBe(404);
  }
  expect((await other('GET services')).json()).not.toHaveProperty('twin');
  expect((await two('GET services')).json()).toMatchObject({ twin: { Address: '10.7.2.2' } });
  await succeed(other, 'PUT check/fail/service:twin?address=10.7.2.2');
  expect(await served('twin')).toEqual(['twin@10.7.2.1']);
  const codes = [one, two].flatMap((call) =>
    ['id', 'name'].map(async (by) => (await call(`GET health/service/${by}/twin`)).status),
  );
  expect(await Promise.all(codes)).toEqual([200, 200, 503, 503]);
});

test("a token changes and sees no other service's instance, and is not stored", async () => {
  const body = { Name: 'guarded', Address: '10.7.3.1', Check: TTL };
  const owner = await tokenFor('service "guarded" { policy = "write" }', 'guarded');
  await succeed(from('10.7.3.9', owner), 'PUT service/register', { ...body, Token: owner });
  const call = from('10.7.3.1', await tokenFor('service "rival" { policy = "write" }', 'rival'));
  for (const [line, sent] of [
    ['PUT service/register', body],
    ['PUT check/register', { Name: 'more', ServiceID: 'guarded', ...TTL }],
    ['PUT check/fail/service:guarded'],
    ['PUT check/deregister/service:guarded'],
    ['PUT service/maintenance/guarded?enable=true'],
    ['PUT service/deregister/guarded'],
    ['GET service/guarded'],
    ['GET health/service/id/guarded'],
  ] as const) {
    expect((await call(line, sent)).status, line).toBe(403);
  }
  const taken = await call('PUT service/register', { Name: 'rival', ID: 'guarded' });
  expect([taken.status, taken.headers['x-konsul-error']]).toEqual([400, 'CONFLICT']);
  for (const list of ['services', 'checks']) expect((await call(`GET ${list}`)).json()).toEqual({});
  expect(await served('guarded')).toEqual(['guarded@10.7.3.1']);
  const rows = (await scene.dc1.state()).trees['agentlessInstances']?.entries('') ?? [];
  expect(JSON.stringify([...rows])).toContain('guarded');
  expect(JSON.stringify([...rows])).not.toContain(owner);
});

test('checks and maintenance are added, listed by a filter, and removed', async () => {
  const call = from('10.7.4.1');
  const checkIds = async (filter: string): Promise<string[]> =>
    Object.keys((await call(`GET checks?filter=${encodeURIComponent(filter)}`)).json<object>());
  await succeed(call, 'PUT service/register', { Name: 'kept' });
  await succeed(call, 'PUT check/register', { Name: 'disk', ServiceID: 'kept', TTL: '1h' });
  await succeed(call, 'PUT service/maintenance/kept?enable=true&reason=repair');
  expect(await checkIds('ServiceID == "kept"')).toEqual(['_service_maintenance:kept', 'disk']);
  expect(await checkIds('CheckID == disk or CheckID == none')).toEqual(['disk']);
  expect(await checkIds('ServiceName == kept and CheckID != disk')).toHaveLength(1);
  await succeed(call, 'PUT check/deregister/disk');
  expect(await served('kept')).toEqual([]);
  await succeed(call, 'PUT service/maintenance/kept?enable=false');
  expect(await served('kept')).toEqual(['kept@10.7.4.1']);
});

test("no answer shows a check's headers or URL", async () => {
  const call = from('10.7.8.1');
  const Header = { Authorization: ['s3cret'] };
  const Check = { HTTP: 'http://localhost:8080/health?key=s3cret', Interval: '10s', Header };
  await succeed(call, 'PUT service/register', { Name: 'probed', Check });
  await scene.federation.sleep(30_000);
  for (const path of [
    'agent/checks',
    'agent/health/service/name/probed',
    'health/service/probed',
    'health/node/agentless-10-7-8-1',
  ]) {
    const { text } = await scene.dc1.ask(`GET ${path}?address=10.7.8.1`);
    expect([text.includes('service:probed'), text.includes('s3cret')], path).toEqual([true, false]);
  }
});

test('a read with a hash waits until the instance changes', async () => {
  const call = from('10.7.5.1');
  await succeed(call, 'PUT service/register', { Name: 'watched', Check: TTL });
  const { ContentHash } = (await call('GET service/watched')).json<{ ContentHash: string }>();
  const waiting = call(`GET service/watched?hash=${ContentHash}`);
  await scene.federation.sleep(100);
  await succeed(call, 'PUT check/warn/service:watched');
  await succeed(call, 'PUT service/register', { Name: 'watched', Port: 81 });
  expect((await waiting).json()).toMatchObject({ Port: 81 });
});

test("work for a local agent is refused, and unknown ids are those of the server's own services", async () => {
  const call = from('10.7.6.1');
  const proxy = { Kind: 'connect-proxy', Port: 1, Proxy: { DestinationServiceName: 'a' } };
  for (const [line, body] of [
    ['PUT maintenance?enable=true'],
    ['PUT check/register', { Name: 'node', TTL: '1h' }],
    ['PUT service/register', { Name: 'a', Connect: { SidecarService: {} } }],
    ['PUT service/register', { Name: 'a-proxy', ...proxy }],
    ['PUT service/register', { Name: 'a-gateway', Kind: 'mesh-gateway', Port: 1 }],
  ] as const) {
    const { status, text } = await call(line, body);
    expect([status, text]).toEqual([400, expect.stringContaining('needs a local agent')]);
  }
  expect((await call('GET service/own')).json()).toMatchObject({ Service: 'own' });
});

test('a transaction cannot change an instance, and its deletion is final', async () => {
  const call = from('10.7.7.1');
  await succeed(call, 'PUT service/register', { Name: 'txn', Check: TTL });
  const Node = 'agentless-10-7-7-1';
  const Service = { ID: 'txn', Service: 'txn' };
  for (const operation of [
    { Node: { Verb: 'set', Node: { Node, Address: '10.9.9.9' } } },
    { Service: { Verb: 'set', Node, Service } },
    { Check: { Verb: 'set', Check: { Node, CheckID: 'more' } } },
  ]) {
    expect((await scene.dc1.ask('PUT txn', [operation])).text).toContain('is reserved');
  }
  await scene.dc1.ok('PUT txn', [{ Service: { Verb: 'delete', Node, Service } }]);
  expect((await call('PUT check/pass/service:txn')).status).toBe(404);
  expect(await scene.dc1.ok(`GET catalog/node/${Node}`)).toBeNull();
});
