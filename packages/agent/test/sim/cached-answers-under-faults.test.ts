import { expect, test } from 'vitest';
import type { MadeToken } from '../federation/global-pair.js';
import { inFederation } from '../federation/simulated-calls.js';

const PATH = '/v1/catalog/service/consul?cached';

test.each([1, 3])('a cut-off agent tells the age of ?cached (%i servers)', async (serverCount) => {
  const options = { datacenters: ['dc1'], serverCount, clientCount: 1 };
  await inFederation(options, async ({ federation, until }) => {
    const read = (control = '') =>
      federation.agent('dc1').request('GET', PATH, { headers: { 'cache-control': control } });
    const servers = federation.namesIn('dc1').filter((name) => name.includes('server'));
    await read();
    for (let round = 0; round < 2; round += 1) {
      await federation.sleep(10_000);
      expect((await read('max-age=5')).headers).toMatchObject({ 'x-cache': 'HIT', age: '0' });
      const heal = federation.world.block(['dc1-client1'], servers);
      await federation.sleep(8000);
      const { status, headers } = await read();
      expect([status, headers['x-cache']]).toEqual([200, 'HIT']);
      expect(Number(headers['age'])).toBeOneOf([7, 8, 9]);
      expect((await read('max-age=60')).status).toBe(200);
      expect((await read('max-age=5')).status).toBe(500);
      expect((await read('max-age=5, stale-if-error=600')).status).toBe(200);
      heal();
      await until(async () => (await read()).headers['age'] === '0');
    }
  });
});

test('?cached follows a lost right and a deleted token within the time of the rights', async () => {
  await inFederation({ datacenters: ['dc1'], clientCount: 1 }, async ({ federation, dc1 }) => {
    const { AccessorID, SecretID } = await dc1.ok<Record<string, string>>('PUT acl/token', {
      ServiceIdentities: [{ ServiceName: 'web' }],
    });
    const read = () => federation.agent('dc1').request('GET', PATH, { token: SecretID ?? '' });
    expect((await read()).json()).toHaveLength(1);
    await dc1.ok(`PUT acl/token/${AccessorID}`, {});
    await federation.sleep(30_000);
    expect((await read()).json()).toEqual([]);
    await dc1.ok(`DELETE acl/token/${AccessorID}`);
    await federation.sleep(30_000);
    expect((await read()).status).toBe(403);
  });
});

test.each([
  ['deny', 500],
  ['extend-cache', 200],
])('with down_policy %s, ?cached gives a deleted token %i in an outage', async (policy, status) => {
  const config = () => `acl { down_policy = "${policy}" }`;
  const options = { datacenters: ['dc1'], clientCount: 1, config };
  await inFederation(options, async ({ federation, dc1, until }) => {
    const { AccessorID, SecretID: token } = await dc1.ok<MadeToken>('PUT acl/token', {
      ServiceIdentities: [{ ServiceName: 'web' }],
    });
    const read = async (control = '') => {
      const headers = { 'cache-control': control };
      return (await federation.agent('dc1').request('GET', PATH, { token, headers })).status;
    };
    await read();
    await dc1.ok(`DELETE acl/token/${AccessorID}`);
    const heal = federation.world.block(['dc1-client1'], ['dc1-server1']);
    await federation.sleep(20_000);
    expect(await read()).toBe(200);
    await federation.sleep(11_000);
    for (const control of ['', 'max-age=9999', 'max-age=1, stale-if-error=9999'])
      expect(await read(control), control).toBe(status);
    await federation.sleep(400_000);
    heal();
    await until(async () => (await dc1.ask('GET catalog/nodes')).status === 200);
    expect(await read('max-age=9999')).toBe(403);
  });
});

test('a high max-age gets the cached answer in the outage after a long one', async () => {
  const options = { datacenters: ['dc1'], clientCount: 1 };
  await inFederation(options, async ({ federation, dc1, until }) => {
    const headers = { 'cache-control': 'max-age=9999' };
    const read = () => federation.agent('dc1').request('GET', PATH, { headers });
    await read();
    for (const outageMs of [400_000, 40_000]) {
      const heal = federation.world.block(['dc1-client1'], ['dc1-server1']);
      await federation.sleep(outageMs);
      expect((await read()).status).toBe(200);
      await federation.sleep(60_000);
      heal();
      await until(async () => (await dc1.ask('GET catalog/nodes')).status === 200);
      expect((await read()).headers['x-cache']).toBe('HIT');
      await federation.sleep(1000);
    }
  });
});

test('?cached answers for a datacenter that is down, and follows it when it is back', async () => {
  await inFederation({ clientCount: 1 }, async ({ federation, until }) => {
    const { world, sleep } = federation;
    const agents = ['dc2-client1', 'dc2-server1'];
    const read = (agent: string, control = '') =>
      federation
        .agent(agent)
        .request('GET', `${PATH}&dc=dc1`, { headers: { 'cache-control': control } });
    for (const agent of agents) await read(agent);
    world.crash('dc1-server1');
    await sleep(60_000);
    for (const agent of agents) {
      const { status, headers } = await read(agent);
      expect([status, headers['x-cache']], agent).toEqual([200, 'HIT']);
      expect(Number(headers['age'])).toBeGreaterThanOrEqual(45);
      expect((await read(agent, 'max-age=5')).status).toBe(500);
    }
    world.restart('dc1-server1');
    for (const agent of agents) await until(async () => (await read(agent)).headers['age'] === '0');

    world.crash('dc1-server1');
    await sleep(200_000);
    for (const agent of agents) expect((await read(agent)).status).toBe(200);
    await sleep(130_000);
    for (const agent of agents) expect((await read(agent)).status).toBe(500);
  });
});
