// The main jobs of the agent and of its client, once each on virtual time. Slow files have the details.
import { expect, test } from 'vitest';
import { inFederation } from './federation/simulated-calls.js';

test("two datacenters share global keys, and find each other's services", () =>
  inFederation({ datacenters: ['dc1', 'dc2'], clientCount: 1 }, async ({ federation }) => {
    const { agent, sleep } = federation;
    const body = { Name: 'web', Port: 80 };
    await agent('dc2').request('PUT', '/v1/agent/service/register', { body });
    await agent('dc1').request('PUT', '/v1/kv/global/a', { body: 'x' });
    await sleep(500);
    expect((await agent('dc2').request('GET', '/v1/kv/global/a?raw')).text).toBe('x');
    expect(await agent('dc1').resolve('web.service.dc2.consul')).toMatchObject({
      answers: [{ type: 'A', data: '10.2.1.1' }],
    });
  }));

test('a client keeps its keys and its watch when the leader of three servers dies, and locks', () =>
  inFederation({ datacenters: ['dc1'], serverCount: 3, clientCount: 1 }, async ({ federation }) => {
    const { agent, world, sleep } = federation;
    const konsul = agent('dc1').createClient();
    await konsul.kv.put('a', 'before');
    const watch = konsul.kv.watch('a')[Symbol.asyncIterator]();
    expect((await watch.next()).value).toMatchObject({ text: 'before' });
    const answer = await agent('dc1').request('GET', '/v1/operator/raft/configuration');
    const { Servers } = answer.json() as { Servers: { Node: string; Leader: boolean }[] };
    world.crash(String(Servers.find(({ Leader }) => Leader)?.Node));
    await sleep(5000);
    expect(await konsul.kv.get('a')).toMatchObject({ text: 'before' });
    await konsul.kv.put('a', 'after');
    expect((await watch.next()).value).toMatchObject({ text: 'after' });

    const order: string[] = [];
    const work = async () => {
      order.push('begin');
      await sleep(100);
      order.push('end');
    };
    await Promise.all([konsul.lead('job', work), konsul.lead('job', work)]);
    expect(order).toEqual(['begin', 'end', 'begin', 'end']);
    await konsul.close();
  }));
