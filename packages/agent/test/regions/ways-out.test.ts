import { expect, test } from 'vitest';
import { EU, expectRefusal, fill, inRegionScene, register, SECRET } from './region-scene.js';

test('an outsider cannot deregister an instance or a check of a region', () =>
  inRegionScene({}, async ({ us, eu1 }) => {
    await fill(eu1);
    await eu1.ok('PUT config', EU);
    for (const field of ['ServiceID', 'CheckID']) {
      const instance = { Datacenter: 'eu-1', Node: 'host', [field]: `Payments-${SECRET}` };
      expectRefusal(await us.ask('PUT catalog/deregister', instance));
    }
    await us.ok('PUT catalog/deregister', {
      Datacenter: 'eu-1',
      Node: 'host',
      ServiceID: 'web-open',
    });
    expect(await eu1.ok('GET catalog/service/web')).toEqual([]);
  }));

test.each([
  ['service-resolver', { Redirect: { Service: 'spare' } }],
  ['service-router', { Routes: [{ Destination: { Service: 'spare' } }] }],
])(
  'a service that stands in for one of a region by a %s does not fail over to the outside',
  (Kind, fields) =>
    inRegionScene({}, async ({ us, eu1, federation, until }) => {
      const addresses = async (name: string): Promise<unknown[]> =>
        (await federation.agent('eu-1').resolve(`${name}.consul`)).answers.map(({ data }) => data);
      await register(eu1, 'spare', { Status: 'critical', Failover: [{ Datacenter: 'us-1' }] });
      await register(us, 'spare');
      await eu1.ok('PUT config', { Kind, Name: 'payments', ...fields });
      await until(async () => (await addresses('spare.service')).length > 0);
      const names = ['payments.service', 'payments.service.global', 'spare.service'];
      await eu1.ok('PUT config', EU);
      await federation.sleep(5000);
      expect(await Promise.all(names.map(addresses))).toEqual([[], [], []]);
    }),
);

test('the failover of an outsider goes on past a datacenter that refuses', () =>
  inRegionScene({ datacenters: ['us-1', 'eu-1', 'us-2'] }, async ({ us, eu1, federation }) => {
    await fill(eu1);
    await eu1.ok('PUT config', EU);
    const Service = { Service: 'payments', Port: 80 };
    await us.ok('PUT catalog/register', {
      Datacenter: 'us-2',
      Node: 'far',
      Address: '10.9.9.9',
      Service,
    });
    const Failover = { Datacenters: ['eu-1', 'us-2'] };
    await us.ok('POST query', { Name: 'pay', Service: { Service: 'payments', Failover } });
    await us.ok('PUT config', {
      Kind: 'service-resolver',
      Name: 'payments',
      Failover: { '*': Failover },
    });
    await federation.sleep(5000);
    for (const name of ['pay.query.consul', 'payments.service.consul']) {
      const { answers } = await federation.agent('us-1').resolve(name);
      expect(
        answers.map(({ data }) => data),
        name,
      ).toEqual(['10.9.9.9']);
    }
  }));

test('client agents without servers keep to the border in their direct calls', () =>
  inRegionScene({ datacenters: ['eu-2', 'eu-1', 'us-1'], clientCount: 1 }, async (scene) => {
    const { eu2, federation } = scene;
    await fill(eu2);
    await eu2.ok('PUT config', EU);
    await federation.sleep(70_000);
    for (const name of ['eu-1-server1', 'us-1-server1']) federation.world.crash(name);
    const { token } = federation;
    const ask = (from: string, method: string, path: string) =>
      federation.agent(`${from}-client1`).request(method, `/v1/kv/${path}`, { token });
    expect((await ask('eu-1', 'GET', 'data/eu/customer?dc=eu-2')).status).toBe(200);
    expect((await ask('us-1', 'GET', 'data/open?dc=eu-2')).status).toBe(200);
    expectRefusal(await ask('us-1', 'GET', 'data/eu/customer?dc=eu-2'), 'comes from "us-1"');
    federation.world.restart('us-1-server1');
    await scene.until(async () => (await scene.us.ask('GET kv/data/open')).status === 404);
    expect((await ask('eu-1', 'PUT', 'data/eu/customer?dc=us-1')).status).toBe(500);
    expect(await scene.us.key('data/eu/customer')).toBeUndefined();
  }));

test('every caller learns that a region hides items, also the anonymous one', () =>
  inRegionScene({}, async ({ us, eu1, federation }) => {
    await fill(eu1);
    await eu1.ok('PUT config', EU);
    for (const caller of [us, us.as('')]) {
      const told = async (path: string): Promise<unknown[]> => {
        const { headers } = await caller.ask(`GET ${path}&dc=eu-1`);
        return [
          headers['x-consul-results-filtered-by-acls'],
          headers['x-konsul-filtered-by-region'],
        ];
      };
      for (const path of [
        'kv/data/?recurse',
        'catalog/services?cached',
        'catalog/services?cached',
      ]) {
        expect(await told(path), path).toEqual(['true', 'true']);
      }
      expect(await told('kv/data/op?recurse')).toEqual([undefined, undefined]);
    }
    const Rules = 'key "data/eu/customer" { policy = "deny" }';
    await us.ok('PUT acl/policy', { Name: 'blind', Rules });
    const Policies = [{ Name: 'blind' }];
    const { SecretID } = await us.ok<{ SecretID: string }>('PUT acl/token', { Policies });
    await federation.sleep(2000);
    const { headers } = await us.as(SecretID).ask('GET kv/data/?recurse&dc=eu-1');
    expect(headers['x-consul-results-filtered-by-acls']).toBe('true');
    expect(headers['x-konsul-filtered-by-region']).toBeUndefined();
  }));
