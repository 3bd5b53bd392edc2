import type * as api from '@konsul/client/api';
import { expect, test } from 'vitest';
import { inFederation, type Scenario } from '../federation/simulated-calls.js';

const CLIENT = 'dc1-client1';
const SERVER = 'dc1-server1';
const ONE = { datacenters: ['dc1'], clientCount: 1 };

function toolsOf({ federation, dc1 }: Scenario) {
  const call = async (at: string, line: string, body?: object, token = federation.token) => {
    const [method = '', path] = line.split(' ');
    const answer = await federation
      .agent(at)
      .request(method, `/v1/${path}`, { token, ...(body && { body }) });
    expect(answer.status, answer.text).toBe(200);
    return answer;
  };
  const explain = async (at: string, name: string, token?: string) =>
    (await call(at, `GET internal/explain/${name}`, undefined, token)).json() as api.Explanation;
  let policyCount = 0;
  return {
    call,
    explain,
    causes: async (at: string, name: string, token?: string) =>
      (await explain(at, name, token)).Causes.map(({ Cause, Subject }) => `${Cause} ${Subject}`),
    register: (Name: string, more = {}, token?: string) => {
      const service = { Name, Port: 80, Check: { TTL: '10h', Status: 'passing' }, ...more };
      return call(CLIENT, 'PUT agent/service/register', service, token);
    },
    async tokenWith(Rules: string) {
      policyCount += 1;
      const Name = `policy-${policyCount}`;
      await dc1.ok('PUT acl/policy', { Name, Rules });
      return dc1.ok<{ SecretID: string; AccessorID: string }>('PUT acl/token', {
        Policies: [{ Name }],
      });
    },
    async nodesWith(condition: string) {
      const { Gauges } = (await call(SERVER, 'GET agent/metrics')).json() as {
        Gauges: { Name: string; Value: number; Labels: Record<string, string> }[];
      };
      return Gauges.find(
        ({ Name, Labels }) =>
          Name.endsWith('conditions.nodes') && Labels['condition'] === condition,
      )?.Value;
    },
  };
}

test("a client's condition shows everywhere, outlasts the leader, and ends with a restart", () =>
  inFederation({ clientCount: 1 }, async (scenario) => {
    const { federation } = scenario;
    const { causes, explain, tokenWith, nodesWith } = toolsOf(scenario);
    const reload = federation
      .agent(CLIENT)
      .running?.reload(() => Promise.reject(new Error('s3cr3t')));
    await expect(reload).rejects.toThrow();
    await federation.sleep(12_000);
    const failed = [`reload-failed ${CLIENT}`];
    expect(await causes(SERVER, '')).toEqual(failed);
    expect(await causes(CLIENT, CLIENT)).toEqual(failed);
    expect(await causes(CLIENT, 'new')).toEqual(['unknown new', ...failed]);
    expect(await causes('dc2-client1', 'dc1')).toEqual(failed);
    expect(await causes('dc2-client1', `${CLIENT}?dc=dc1`)).toEqual(failed);
    expect([await causes(CLIENT, SERVER), await causes(CLIENT, 'dc2')]).toEqual([[], []]);
    expect(JSON.stringify(await explain(SERVER, ''))).not.toContain('s3cr3t');
    expect(await nodesWith('reload-failed')).toBe(1);
    expect(
      await explain(CLIENT, '', (await tokenWith('operator = "read"')).SecretID),
    ).toMatchObject({
      Causes: [],
      Unchecked: ['reports about nodes or services that this token may not read'],
    });
    for (const [name, left] of [
      [SERVER, failed],
      [CLIENT, []],
    ] as const) {
      federation.world.crash(name);
      federation.world.restart(name);
      await federation.sleep(15_000);
      expect(await causes(SERVER, CLIENT)).toEqual(left);
    }
  }));

test('a join that keeps failing is named', () =>
  inFederation({ datacenters: ['dc1'], topology: 'areas' }, async (scenario) => {
    const { causes } = toolsOf(scenario);
    const { ID } = await scenario.dc1.ok<{ ID: string }>('POST operator/area', {
      PeerDatacenter: 'dc9',
      RetryJoin: ['10.9.9.9'],
    });
    await scenario.federation.sleep(30_000);
    expect(await causes(SERVER, SERVER)).toEqual([`join-failing the area with dc9 on ${SERVER}`]);
    await scenario.dc1.ok(`DELETE operator/area/${ID}`);
    await scenario.until(async () => (await causes(SERVER, SERVER)).length === 0);
  }));

test('explain follows the lookup of a service', () =>
  inFederation(ONE, async (scenario) => {
    const { call, causes, explain, register } = toolsOf(scenario);
    await register('web', { Tags: ['v1'] });
    expect(await causes(CLIENT, 'v1.web.service.consul')).toEqual([]);
    expect(await explain(CLIENT, 'v2.web.service.consul')).toMatchObject({
      Working: false,
      Causes: [{ Cause: 'dns-empty', Evidence: ['the name asks for instances with the tag v2'] }],
    });
    await scenario.dc1.ok('POST query', { Name: 'q', Service: { Service: 'web', Tags: ['v2'] } });
    expect(await causes(CLIENT, 'q.query.consul')).toEqual(['dns-empty q.query.consul']);
    expect(await causes(SERVER, 'q')).toEqual(['dns-empty q.query.consul']);
    const Template = { Type: 'name_prefix_match' };
    await scenario.dc1.ok('POST query', { Name: '', Template, Service: { Service: 'web' } });
    expect(await causes(SERVER, 'wbe')).toEqual(['unknown wbe']);
    await register('legacy', { Address: 'db.invalid' });
    expect((await explain(SERVER, 'legacy')).Unchecked).toContain(
      `whether callers can resolve db.invalid, the address on ${CLIENT}`,
    );
    expect(await explain(SERVER, 'web?dial')).toMatchObject({
      Working: false,
      Causes: [{ Cause: 'instance-unreachable' }],
    });
    await register('api', { Port: 8500, Check: undefined });
    expect(await explain(SERVER, 'api?dial')).toMatchObject({
      Causes: [],
      Unchecked: expect.arrayContaining([expect.stringContaining('it has no check')]),
    });
    await register('com.acme.sales');
    expect(await causes(SERVER, 'com.acme.sales')).toEqual(['no-dns-name com.acme.sales']);
    await register('db', { Address: '127.0.0.1' });
    expect(await causes(SERVER, 'db?dial')).toEqual([`address-loopback db on ${CLIENT}`]);

    const nodeName = `${SERVER}.node.consul`;
    expect(await causes(CLIENT, nodeName)).toEqual([]);
    await call(CLIENT, 'PUT agent/token/dns', { Token: '' });
    expect(await causes(CLIENT, nodeName)).toEqual([`dns-denied ${nodeName}`]);
    expect((await explain(CLIENT, 'web')).Causes).toMatchObject([
      { Cause: 'dns-denied', Evidence: [expect.stringContaining('the anonymous token')] },
    ]);
    expect(await causes(SERVER, 'web')).toEqual([]);
  }));

test("explain compares the agent's instances with the catalogue", () =>
  inFederation(ONE, async (scenario) => {
    const { causes, explain, register, tokenWith } = toolsOf(scenario);
    await register('web', { Check: { TTL: '10h' } });
    await scenario.federation.sleep(5000);
    const Check = { CheckID: 'service:web', Name: 'web', ServiceID: 'web', Status: 'passing' };
    await scenario.dc1.ok('PUT catalog/register', {
      Node: CLIENT,
      Address: '10.1.1.1',
      SkipNodeUpdate: true,
      Check,
    });
    expect((await explain(CLIENT, 'web')).Causes).toMatchObject([
      { Evidence: ['service:web is critical at the agent, and passing in the catalog'] },
    ]);
    await scenario.dc1.ok('PUT catalog/deregister', { Node: CLIENT, ServiceID: 'web' });
    expect(await causes(CLIENT, 'web')).toEqual([`not-registered web on ${CLIENT}`]);
    const { SecretID } = await tokenWith('operator = "read"');
    expect(await causes(CLIENT, 'web', SecretID)).toEqual(['name-hidden web', 'unknown web']);
  }));

test('an agent without a working token says by gossip that its health is out of date', () =>
  inFederation(ONE, async (scenario) => {
    const { call, causes, explain, register, tokenWith, nodesWith } = toolsOf(scenario);
    const token = await tokenWith(
      'node_prefix "" { policy = "write" }\nservice "web" { policy = "write" }',
    );
    await call(CLIENT, 'PUT agent/token/agent', { Token: token.SecretID });
    await register('web', {}, token.SecretID);
    await scenario.dc1.ok(`DELETE acl/token/${token.AccessorID}`);
    await call(CLIENT, 'PUT agent/check/fail/service:web');
    await scenario.federation.sleep(25_000);
    for (const [name, kind] of [
      ['web', 'service'],
      [CLIENT, 'node'],
    ] as const) {
      const { Verdicts, Causes } = await explain(SERVER, name);
      expect(Verdicts).toMatchObject([{ Title: `The health of this ${kind} is out of date` }]);
      expect(Causes.find(({ Cause }) => Cause === 'health-out-of-date')?.Evidence[0]).toContain(
        'refuse its agent token',
      );
    }
    expect(await nodesWith('health-out-of-date')).toBe(1);
    await call(CLIENT, 'PUT agent/token/agent', { Token: scenario.federation.token });
    await register('web');
    await scenario.federation.sleep(12_000);
    expect(await causes(SERVER, CLIENT)).toEqual([]);
    expect(await nodesWith('health-out-of-date')).toBe(0);
  }));

test('a service that was removed for being critical is named, but is no fault of its node', () =>
  inFederation(ONE, async (scenario) => {
    const { call, causes, register, nodesWith } = toolsOf(scenario);
    await register('web', { Check: { TTL: '1s', DeregisterCriticalServiceAfter: '1m' } });
    await scenario.federation.sleep(105_000);
    for (const at of [SERVER, CLIENT]) {
      expect(await causes(at, 'web')).toEqual([`service-removed web on ${CLIENT}`]);
      expect([await causes(at, ''), await causes(at, CLIENT)]).toEqual([[], []]);
    }
    expect(await nodesWith('service-removed')).toBe(0);
    await call(SERVER, 'PUT agent/service/register', { Name: 'web' });
    expect([await causes(SERVER, 'web'), await causes(CLIENT, 'web')]).toEqual([[], []]);
  }));

test('a check that flaps is named while it passes, but is no fault of the datacenter', () =>
  inFederation(ONE, async (scenario) => {
    const { call, causes, register, nodesWith } = toolsOf(scenario);
    const flap = async (count: number) => {
      for (let done = 0; done < count; done += 1) {
        await call(CLIENT, 'PUT agent/check/fail/service:web');
        await call(CLIENT, 'PUT agent/check/pass/service:web');
      }
      await scenario.federation.sleep(3000);
    };
    await register('web');
    await register('db');
    await flap(4);
    expect(await causes(SERVER, 'web')).toEqual([]);
    await flap(1);
    const flapping = [`check-flapping the check service:web on ${CLIENT}`];
    for (const at of [SERVER, CLIENT]) {
      expect([await causes(at, 'web'), await causes(at, CLIENT)]).toEqual([flapping, flapping]);
      expect([await causes(at, ''), await causes(at, 'db')]).toEqual([[], []]);
    }
    expect(await nodesWith('check-flapping')).toBe(0);
    await call(CLIENT, 'PUT agent/service/deregister/web');
    expect(await causes(CLIENT, CLIENT)).toEqual([]);
  }));

test('an upstream that intentions deny is named for both services', () =>
  inFederation(ONE, async (scenario) => {
    const { causes, register, tokenWith } = toolsOf(scenario);
    await register('web');
    await register('db');
    const Upstreams = [{ DestinationName: 'db', LocalBindPort: 5432 }];
    await register('proxy', {
      Kind: 'connect-proxy',
      Proxy: { DestinationServiceName: 'web', Upstreams },
    });
    const denied = [`upstream-denied proxy on ${CLIENT}`];
    expect(await causes(CLIENT, 'db')).toEqual(denied);
    for (const [Action, found] of [
      ['allow', []],
      ['deny', denied],
    ] as const) {
      await scenario.dc1.ok('PUT connect/intentions/exact?source=web&destination=db', { Action });
      expect([await causes(CLIENT, 'web'), await causes(CLIENT, 'db')]).toEqual([found, found]);
      expect(await causes(SERVER, 'web')).toEqual(found);
    }
    const { SecretID } = await tokenWith(
      'operator = "read"\nnode_prefix "" { policy = "read" }\nservice "db" { policy = "read" }',
    );
    expect(await causes(CLIENT, 'db', SecretID)).toEqual([]);
  }));

test('a secondary judges names by their lookup', () =>
  inFederation({ clientCount: 1 }, async (scenario) => {
    const { federation } = scenario;
    const { causes, explain, register } = toolsOf(scenario);
    const at = 'dc2-server1';
    await register('web');
    await federation.sleep(5000);
    expect(await causes(at, 'web.service.global.consul')).toEqual([]);
    expect((await explain(at, 'web.service.consul')).Causes).toMatchObject([
      { Cause: 'service-elsewhere' },
      { Cause: 'dns-empty', Evidence: ['dc2 has no instance of it'] },
    ]);
  }));
