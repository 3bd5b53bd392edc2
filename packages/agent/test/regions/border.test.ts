import { beforeAll, describe, expect, test } from 'vitest';
import { allEndpoints } from '../../src/features/registry.js';
import type { Endpoint } from '../../src/request/endpoint.js';
import { kvOperation } from '../federation/simulated-calls.js';
import {
  EU,
  expectRefusal,
  fill,
  inRegionScene,
  type RegionScene,
  register,
  SECRET,
  startRegionScene,
} from './region-scene.js';

/** The names with which the sweep fills each text field of a request. */
const NAMES = ['data/eu/customer', 'data/', 'payments', 'till', 'host', 'any', 'pay'];

/** The request itself, and each variant in which one text or list of texts is a name. */
function* variantsOf(request: unknown): Generator<unknown> {
  yield request;
  if (typeof request !== 'object' || request === null || request instanceof Uint8Array) return;
  for (const [field, value] of Object.entries(request)) {
    const others = value === '' ? NAMES : [...variantsOf(value)].slice(1);
    for (const other of others) yield { ...request, [field]: other };
  }
}

function textOf(value: unknown): string {
  return JSON.stringify(value ?? '', (_, part) => {
    if (part instanceof Uint8Array) return Buffer.from(part).toString('latin1');
    if (part?.type === 'Buffer') return Buffer.from(part.data).toString('latin1');
    return typeof part === 'bigint' ? String(part) : part;
  });
}

describe.each([
  { acl: true, datacenters: ['us-1', 'eu-1', 'eu-2'] },
  { acl: false, datacenters: ['eu-1', 'us-1', 'eu-2'] },
])('access control: $acl; primary: $datacenters.0', (options) => {
  let scene: RegionScene;
  const step = (title: string, play: (scene: RegionScene) => Promise<void>): void =>
    test(title, () => scene.federation.run(() => play(scene), 3_600_000));
  const addresses = async (datacenter: string, name: string): Promise<unknown[]> =>
    (await scene.federation.agent(datacenter).resolve(name)).answers.map(({ data }) => data);

  beforeAll(async () => {
    scene = await startRegionScene(options);
    const { us, eu1, eu2, until } = scene;
    await scene.federation.run(async () => {
      await Promise.all([fill(eu1), fill(eu2)]);
      await eu1.ok('POST query', { Name: 'pay', Service: { Service: 'payments' } });
      await until(
        async () => (await addresses('us-1', 'payments.service.global.consul')).length > 0,
      );
      await us.ok('PUT config', EU);
    });
  });

  step('an outsider forgets the summary that it had, and keeps the rest', async ({ us, until }) => {
    await until(async () => !(await us.ask('GET catalog/services?dc=*')).text.includes(SECRET));
    expect(await us.ok('GET catalog/services?dc=*')).toHaveProperty('web');
    expect(await addresses('us-1', 'payments.service.global.consul')).toEqual([]);
    expect(await addresses('us-1', 'payments.service.eu-1.consul')).toEqual([]);
    expect(await addresses('us-1', 'pay.query.eu-1.consul')).toEqual([]);
    expect(await addresses('eu-2', 'payments.service.eu-1.consul')).toEqual(['10.9.1.1']);
  });

  step('no endpoint gives an outsider what it gives an insider', async ({ federation }) => {
    const telling = async (from: string): Promise<string[]> => {
      const requester = federation.agent(from).running?.requester;
      const how = { datacenter: 'eu-1', token: options.acl ? federation.token : '' };
      const ask = async (endpoint: Endpoint, request: unknown): Promise<unknown> => {
        if (endpoint.kind === 'read') return await requester?.read(endpoint, request, how);
        if (endpoint.kind === 'write' || !endpoint.isRepeatable) return undefined;
        return await requester?.serve(endpoint, request, how);
      };
      // This one would release the region for the insider.
      const endpoints = [...allEndpoints.values()].filter(({ name }) => name !== 'Region.Pin');
      const found: string[] = [];
      for (const endpoint of endpoints) {
        const requests = [...variantsOf(endpoint.request.decode(new Uint8Array()))];
        const answers = await Promise.all(requests.map((one) => ask(endpoint, one).catch(String)));
        if (textOf(answers).includes(SECRET)) found.push(endpoint.name);
      }
      return found;
    };
    expect(await telling('us-1')).toEqual([]);
    expect(await telling('eu-2')).toEqual(
      expect.arrayContaining([
        ...[
          'KVS.Get',
          'KVS.List',
          'KVS.ListKeys',
          'Ui.Keys',
          'Snapshot.Save',
          'Status.Summary',
        ].filter((name) => name !== 'Status.Summary' || !options.acl),
        ...['Catalog.ConnectNodes', 'Catalog.NodeServices', 'Health.ChecksInState', 'Ui.Node'],
        ...['Internal.NodeDump', 'PreparedQuery.Execute', 'Summary.Instances', 'Ui.Service'],
      ]),
    );
  });

  step('a request by name is refused with the name of the region', async ({ us }) => {
    for (const path of [
      'kv/data/eu/customer?',
      'kv/data/eu/missing?stale&',
      'kv/data/eu/?recurse&',
      'kv/data/eu/?keys&',
      'health/service/PAYMENTS?',
      'health/checks/till?',
      'catalog/connect/payments?',
      'catalog/service/payments-sidecar-proxy?',
      'query/pay/execute?',
      'snapshot?',
    ]) {
      expectRefusal(await us.ask(`GET ${path}dc=eu-1`), 'this call comes from "us-1"');
    }
    expectRefusal(await us.ask('PUT txn?dc=eu-1', [kvOperation('get', 'data/eu/customer')]));
    expectRefusal(await us.ask('PUT kv/data/eu/customer?dc=eu-1', 'x'));
    expectRefusal(await us.ask('DELETE kv/data/?recurse&dc=eu-1'));
  });

  step('a wider request is answered without the data, and says so', async ({ us }) => {
    const keys = await us.ask('GET kv/data/?keys&separator=/&dc=eu-1');
    expect(keys.json()).toEqual(['data/open']);
    expect(keys.headers['x-consul-results-filtered-by-acls']).toBe('true');
    const tree = await us.ok('PUT txn?dc=eu-1', [kvOperation('get-tree', 'data/')]);
    expect(tree).toMatchObject({ Results: [{ KV: { Key: 'data/open' } }] });
    const told = await us.ask('GET internal/explain/payments?dc=eu-1');
    expect(told.text).toContain('by region');
    expect(told.text).not.toContain('healthy instances');
  });

  step("global data about the service is still everybody's", async ({ us }) => {
    const entry = { Kind: 'service-defaults', Name: 'payments', Protocol: 'tcp' };
    await us.ok('PUT config', entry);
    await us.ok('PUT config?dc=eu-1', { ...entry, Protocol: 'http' });
    expect(await us.ok('GET config/service-defaults/payments?dc=eu-1')).toMatchObject({
      Protocol: 'http',
    });
  });

  step('an insider cannot carry the data out', async ({ us, eu1 }) => {
    expectRefusal(await eu1.ask('PUT kv/data/eu/customer?dc=us-1', SECRET), 'would go to "us-1"');
    expectRefusal(await eu1.ask('PUT txn?dc=us-1', [kvOperation('set', 'data/eu/customer')]));
    await eu1.ok('PUT kv/data/open?dc=us-1', 'x');
    await us.ok('PUT kv/data/eu/own', 'x');
    expect(await us.ok('GET kv/data/?keys')).toEqual(['data/eu/own', 'data/open']);
  });

  step('proxies neither take calls from outside nor make them', async ({ eu1 }) => {
    const authorize = (Target: string, datacenter: string): Promise<unknown> => {
      const ClientCertURI = `spiffe://x.consul/ns/default/dc/${datacenter}/svc/shop`;
      return eu1.ok('POST agent/connect/authorize', { Target, ClientCertURI });
    };
    const refused = expect.stringContaining('region "eu"');
    expect(await authorize('payments', 'us-1')).toEqual({ Authorized: false, Reason: refused });
    expect(await authorize('payments', 'eu-2')).toMatchObject({ Authorized: true });
    expect(await authorize('web', 'us-1')).toMatchObject({ Authorized: true });
    const access = (name: string): Promise<unknown> => eu1.ok(`GET connect/access/${name}`);
    // The second service is a proxy of the first.
    for (const name of ['Payments', 'till'])
      expect(await access(name)).toMatchObject({ Regions: [{ Datacenters: ['eu-*'] }] });
    expect(await access('web')).toEqual({ Intentions: [], DefaultAllow: true, Regions: [] });
    const check = (path: string): Promise<unknown> => eu1.ok(`GET connect/region/${path}`);
    expect(await check('payments?target=us-1')).toEqual({ Allowed: false, Reason: refused });
    expect(await check('payments?target=eu-2')).toMatchObject({ Allowed: true });
    expect(await check('web?target=us-1')).toMatchObject({ Allowed: true });
  });

  step('the reason of a halted rollout tells nothing', async ({ us, eu1, until }) => {
    const Changes = [{ Key: 'global/flag', Value: btoa('on') }];
    await us.ok('PUT rollout', { ID: 'flag', Changes, Waves: [['eu-1']], Hold: '1m' });
    await until(async () => (await eu1.key('global/flag')) !== undefined);
    await register(eu1, 'Payments', { Status: 'critical' });
    await until(async () => (await us.ask('GET rollout/flag')).text.includes('became critical'));
    expect((await us.ask('GET rollout/flag/datacenters')).text).not.toContain(SECRET);
  });

  step('failover stays inside', async ({ us, eu1, eu2, until, federation }) => {
    const Failover = [{ Datacenter: 'us-1' }, { Datacenter: 'eu-2' }];
    await register(eu1, 'Payments', { Status: 'critical', Failover });
    await register(us, 'payments', { mark: 'abroad' });
    await register(us, 'spare', { mark: 'abroad' });
    const query = { Service: 'payments', Failover: { Datacenters: ['us-1', 'eu-2'] } };
    await eu1.ok('POST query', { Name: 'far', Service: query });
    await until(async () => 'spare' in (await eu1.ok<object>('GET catalog/services?dc=*')));
    const found = (): Promise<unknown[][]> =>
      Promise.all(
        ['payments.service', 'payments.service.global', 'far.query'].map((name) =>
          addresses('eu-1', `${name}.consul`),
        ),
      );
    expect(await found()).toEqual([['10.9.2.1'], ['10.9.2.1'], ['10.9.2.1']]);
    const Targets = [{ Service: 'spare', Datacenter: 'us-1' }, { Datacenter: 'us-1' }];
    const resolver = { Kind: 'service-resolver', Name: 'payments', Failover: { '*': { Targets } } };
    await eu1.ok('PUT config', resolver);
    await register(eu2, 'Payments', { Status: 'critical' });
    await federation.sleep(5000);
    expect(await found()).toEqual([[], [], []]);
    expectRefusal(await eu1.ask('GET health/connect/spare?dc=us-1'), 'are sent to "spare"');
    expect(await addresses('us-1', 'payments.service.consul')).toEqual(['10.9.0.1']);
  });
});

test('a blocking query that began before the region gets no later change', () =>
  inRegionScene({}, async ({ us, eu1, federation }) => {
    await eu1.ok('PUT kv/data/eu/customer', 'x');
    const index = (await eu1.key('data/eu/customer'))?.index;
    const waiting = ['data/eu/customer?', 'data/?recurse&'].map((path) =>
      us.ask(`GET kv/${path}dc=eu-1&index=${index}&wait=10s`),
    );
    const startMs = federation.world.clock.nowMs();
    const match = 'GET connect/intentions/match?by=destination&name=payments';
    const seen = (await eu1.ask(match)).headers['x-consul-index'];
    const proxy = Promise.all(
      [`${match}&`, 'GET connect/access/payments?'].map((read) =>
        eu1.ask(`${read}index=${seen}&wait=5m`),
      ),
    ).then(() => federation.world.clock.nowMs());
    await eu1.ok('PUT config', EU);
    // A proxy is woken, so that it authorises its connected callers again.
    expect(await proxy).toBeLessThan(startMs + 5000);
    await eu1.ok('PUT kv/data/eu/customer', SECRET);
    expect((await Promise.all(waiting)).map(({ status }) => status)).toEqual([403, 404]);
  }));

test('the cache of an agent outside follows a region', () =>
  inRegionScene({}, async ({ us, eu1, until }) => {
    await fill(eu1);
    const cached = async (): Promise<boolean[]> => {
      const paths = ['health/service/payments', 'catalog/services'];
      const answers = await Promise.all(paths.map((path) => us.ask(`GET ${path}?cached&dc=eu-1`)));
      return answers.map(({ text }) => text.includes(SECRET));
    };
    expect(await cached()).toEqual([true, true]);
    await eu1.ok('PUT config', EU);
    await until(async () => !(await cached()).includes(true));
    await eu1.ok('DELETE config/region/eu');
    await until(async () => !(await cached()).includes(false));
  }));

test('nothing of a region passes through a hub outside', () =>
  inRegionScene({ topology: 'hub' }, async ({ eu1, eu2, until }) => {
    await fill(eu1);
    await eu1.ok('PUT config', EU);
    expectRefusal(await eu2.ask('PUT kv/data/eu/new?dc=eu-1', 'x'), 'would go to "us-1"');
    expectRefusal(await eu2.ask('GET snapshot?dc=eu-1'), 'passed through "us-1"');
    expect(await eu2.ok('GET kv/data/?keys&dc=eu-1')).toEqual(['data/open']);
    await until(async () => 'web' in (await eu2.ok<object>('GET catalog/services?dc=*')));
    await until(async () => !(await eu2.ask('GET catalog/services?dc=*')).text.includes(SECRET));

    const { status, text } = await eu1.ask('DELETE config/region/eu');
    expect([status, text]).toEqual([500, expect.stringMatching(/repeat.*eu-2: .*"us-1"/)]);
    expect(await eu1.ok('GET operator/regions')).toEqual([]);
    expect(await eu2.ok('GET operator/regions')).toMatchObject([{ MatchesEntry: false }]);
    await eu2.ok('DELETE config/region/eu');
    expect(await eu2.ok('GET operator/regions')).toEqual([]);
  }));

test('a hub inside keeps the origin of the calls that it relays', () =>
  inRegionScene(
    { topology: 'hub', datacenters: ['eu-2', 'eu-1', 'us-1'], serverCount: 2, clientCount: 1 },
    async ({ us, eu1, eu2, federation }) => {
      await fill(eu1);
      await eu2.ok('PUT config', EU);
      expectRefusal(await us.ask('GET kv/data/eu/customer?dc=eu-1'), 'comes from "us-1"');
      for (const { name } of federation.agents.filter(({ datacenter }) => datacenter === 'us-1')) {
        const { text } = await federation.agent(name).request('GET', '/v1/kv/?keys&dc=eu-1');
        expect(JSON.parse(text)).toEqual(['data/open']);
      }
      expect(await eu2.ok('GET kv/?keys&dc=eu-1')).toHaveLength(3);
    },
  ));
