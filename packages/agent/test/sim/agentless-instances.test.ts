import type { ServiceEntry } from '@konsul/client/api';
import { expect, test } from 'vitest';
import { AGENTLESS_FORMAT } from '../../src/features/data/agentless/model.js';
import { writtenFormat } from '../../src/store/log-format.js';
import { behindBalancer, callsOf, succeed } from '../agentless/balanced-calls.js';
import { type DatacenterCalls, inFederation } from '../federation/simulated-calls.js';
import { AddedMachine } from '../support/added-machine.js';

const WEB = { Name: 'web', Port: 80, Check: { TTL: '1h', Status: 'passing' } };

async function nodesOf(calls: DatacenterCalls, query: string): Promise<string[]> {
  const entries = await calls.ok<ServiceEntry[]>(`GET health/service/${query}`);
  return entries.map(({ Node }) => Node.Node);
}

test('instances are ordinary ones in DNS, watches, cached answers and failover', async () => {
  const options = { serverCount: 3, clientCount: 1, acl: false, config: behindBalancer };
  await inFederation(options, async ({ federation, dc1, dc2, until }) => {
    const dataOf = async (agent: string, name: string, type = 'A'): Promise<unknown[]> =>
      (await federation.agent(agent).resolve(name, type)).answers.map(({ data }) => data);
    const four = callsOf(federation, { forwardedFor: '10.7.0.1' });
    const six = callsOf(federation, { forwardedFor: '2001:db8::1' });
    for (const call of [four, six]) await succeed(call, 'PUT service/register', WEB);
    await succeed(four, 'PUT service/register', { Name: 'db', Address: 'db.example.com' });
    await until(async () => (await nodesOf(dc1, 'db?stale')).length === 1);
    expect(await dataOf('dc1', 'web.service.consul')).toEqual(['10.7.0.1']);
    expect(await dataOf('dc2', 'web.service.dc1.consul', 'AAAA')).toEqual(['2001:db8::1']);
    expect(await dataOf('dc1', 'agentless-10-7-0-1.node.consul')).toEqual(['10.7.0.1']);
    expect(await dataOf('dc1', 'db.service.consul')).toEqual(['db.example.com']);

    await dc2.ok('POST query', {
      Name: 'near',
      Service: { Service: 'web', Failover: { Datacenters: ['dc1'] } },
    });
    expect(await dataOf('dc2', 'near.query.consul')).toEqual(['10.7.0.1']);
    await until(async () => (await dataOf('dc2', 'web.service.global.consul')).length === 1);

    // The queries fill the caches, which the heartbeat must then empty.
    const queries = ['web?passing', 'web?passing&stale', 'web?passing&cached'];
    for (const query of queries) expect(await nodesOf(dc1, query)).toHaveLength(2);
    const index = (await dc1.ask('GET health/service/web?passing')).headers['x-consul-index'];
    const watching = nodesOf(dc1, `web?passing&index=${index}`);
    for (let count = 0; count < 3; count += 1) await succeed(four, 'PUT check/pass/service:web');
    await succeed(six, 'PUT check/fail/service:web');
    expect(await watching).toEqual(['agentless-10-7-0-1']);
    await federation.sleep(1000);
    for (const query of queries) expect(await nodesOf(dc1, query)).toHaveLength(1);

    const Failover = [{ Datacenter: 'dc2' }];
    await succeed(four, 'PUT service/register', { Name: 'pay', Check: { TTL: '1h' }, Failover });
    const body = { Name: 'pay', Address: '10.8.0.1' };
    await federation.agent('dc2-server1').request('PUT', '/v1/agent/service/register', { body });
    await until(async () => (await dataOf('dc1', 'pay.service.consul'))[0] === '10.8.0.1');
  });
});

test('a backup brings an instance back, and its heartbeats find it', async () => {
  const options = { datacenters: ['dc1'], serverCount: 3, config: behindBalancer };
  await inFederation(options, async ({ federation, dc1 }) => {
    const call = callsOf(federation, { forwardedFor: '10.7.0.1' });
    await succeed(call, 'PUT service/register', WEB);
    const { bytes } = await dc1.ask('GET snapshot');
    await succeed(call, 'PUT service/deregister/web');
    await dc1.ok('PUT snapshot', bytes);
    await federation.sleep(5000);
    await succeed(call, 'PUT check/warn/service:web');
    expect(await dc1.ok('GET health/checks/web')).toMatchObject([{ Status: 'warning' }]);
  });
});

test.each([
  ['without the block', ''],
  ['outside of callers', 'agentless { callers = ["10.9.0.0/24"] }'],
])('%s, a server keeps its local services and writes no new format', async (_, block) => {
  await inFederation({ datacenters: ['dc1'], config: () => block }, async (scene) => {
    const { federation, dc1, until } = scene;
    const call = callsOf(federation, { forwardedFor: '10.9.0.1' });
    await succeed(call, 'PUT service/register', WEB);
    await dc1.ok('PUT catalog/register', { Node: 'agentless-10-7-0-1', Address: '10.7.0.1' });
    await dc1.ok('PUT catalog/deregister', { Node: 'agentless-10-7-0-1' });
    await until(async () => (await nodesOf(dc1, 'web'))[0] === 'dc1-server1');
    await federation.sleep(120_000);
    const state = await dc1.state();
    expect(Object.keys({ ...state.trees, ...state.tableIndexes }).join()).not.toContain(
      'agentless',
    );
    expect(writtenFormat(state)).toBeLessThan(AGENTLESS_FORMAT);
  });
});

test('agents whose names look reserved work, and take no instance from its node', async () => {
  const options = { datacenters: ['dc1'], acl: false, config: behindBalancer };
  await inFederation(options, async ({ federation, dc1 }) => {
    await succeed(callsOf(federation, { forwardedFor: '10.7.0.1' }), 'PUT service/register', WEB);
    const hcl = 'retry_join = ["10.1.0.1"]\nservice { name = "local" }';
    const namesake = new AddedMachine(federation, '10.1.2.1');
    await namesake.start('agentless-10-7-0-1', hcl);
    await new AddedMachine(federation, '10.1.2.2').start('agentless-10-7-0-2', hcl);
    await federation.sleep(90_000);
    expect(await nodesOf(dc1, 'local?passing')).toEqual(['agentless-10-7-0-2']);
    expect(namesake.log).toContain('is reserved');
    await namesake.agent?.leave();
    await federation.sleep(30_000);
    expect(await nodesOf(dc1, 'web?passing')).toEqual(['agentless-10-7-0-1']);
  });
});
