import { expect, test } from 'vitest';
import { addQuery, inOutageScene, type OutageScene, register, USE_CACHE } from './outage-scene.js';

const config = (): string => `${USE_CACHE}\nacl { enable_token_persistence = true }`;
const READ_ALL = 'node_prefix "" { policy = "read" }\nservice_prefix "" { policy = "read" }';
const OF_DB = [
  'db.service.dc3',
  'db.query',
  'db.query.dc3',
  'alias.service',
  'health/service/db',
  'health/connect/db',
  'catalog/services',
];
const OF_HOST = ['web.service.dc3', 'host1.node.dc3', 'health/service/web', 'catalog/nodes'];
/** A prepared query with a token of its own, and a read with a local token of dc3. */
const OF_OTHERS = ['lent.query.dc3', 'catalog/service/db'];
const ALL = [...OF_DB, ...OF_HOST, ...OF_OTHERS];

type Created = Record<'ID' | 'AccessorID' | 'SecretID', string>;

/** Reads all of dc3's names in dc2, with a token whose policy applies only in dc3, and cuts dc3 off. */
async function prepare(scene: OutageScene) {
  const { dc1, dc2, dc3, federation, look } = scene;
  const body = { Name: 'reader', Rules: READ_ALL, Datacenters: ['dc3'] };
  const policy = await dc1.ok<Created>('PUT acl/policy', body);
  const TemplatedPolicies = [{ TemplateName: 'builtin/dns', Datacenters: ['dc2'] }];
  const token = await dc1.ok<Created>('PUT acl/token', {
    Policies: [{ ID: policy.ID }],
    TemplatedPolicies,
  });
  const local = await dc3.ok<Created>('PUT acl/token', {
    Local: true,
    TemplatedPolicies: [{ TemplateName: 'builtin/dns' }],
  });
  await dc2.ok('PUT agent/token/dns', { Token: token.SecretID });
  for (const service of ['db', 'web']) await register(dc3, service);
  await Promise.all([addQuery(dc2, 'db', 'dc3'), addQuery(dc3, 'db')]);
  await dc3.ok('POST query', { Name: 'lent', Token: local.SecretID, Service: { Service: 'db' } });
  const Redirect = { Service: 'db', Datacenter: 'dc3' };
  await dc2.ok('PUT config', { Kind: 'service-resolver', Name: 'alias', Redirect });
  await federation.sleep(5000);
  const isServed = async (name: string): Promise<boolean> => {
    if (!name.includes('/')) return (await look(name)).startsWith('10.9.3.1');
    const { SecretID } = OF_OTHERS.includes(name) ? local : token;
    return (await dc2.as(SecretID).ask(`GET ${name}?dc=dc3&cached`)).status === 200;
  };
  const served = async (): Promise<string[]> => {
    await federation.sleep(3000);
    const results = await Promise.all(ALL.map(isServed));
    return ALL.filter((_, at) => results[at]);
  };
  expect(await served()).toEqual(ALL);
  const heal = scene.cut('dc3');
  const setPolicy = (changes: object) =>
    dc1.ok(`PUT acl/policy/${policy.ID}`, { ...body, ...changes });
  return { policy, token, served, setPolicy, heal };
}

const datacenters = ['dc1', 'dc2', 'dc3'];

test.each([0, 1])(
  'old answers end with the permission that they need, with %i client agents',
  (clientCount) =>
    inOutageScene({ datacenters, clientCount, config }, async (scene) => {
      const { policy, served, setPolicy } = await prepare(scene);
      await setPolicy({ Rules: `${READ_ALL}\nservice "other" { policy = "deny" }` });
      expect(await served()).toEqual(ALL);
      await setPolicy({ Rules: `${READ_ALL}\nservice "db" { policy = "deny" }` });
      expect(await served()).toEqual([...OF_HOST, ...OF_OTHERS]);
      await scene.dc1.ok(`DELETE acl/policy/${policy.ID}`);
      expect(await served()).toEqual(OF_OTHERS);
    }),
);

test.each([0, 1])('old answers end with their token, with %i client agents', (clientCount) =>
  inOutageScene({ datacenters, clientCount, config }, async (scene) => {
    const { token, served } = await prepare(scene);
    await scene.dc1.ok(`DELETE acl/token/${token.AccessorID}`);
    await scene.federation.sleep(35_000);
    expect(await served()).toEqual(['catalog/service/db']);
  }),
);

test('a loss counts also if the agent was down, and ends when the permission is back', () =>
  inOutageScene({ datacenters, clientCount: 1, config }, async (scene) => {
    const { federation, agent } = scene;
    const { served, setPolicy, heal } = await prepare(scene);
    await federation.sleep(5000);
    federation.world.crash(agent.name);
    await setPolicy({ Datacenters: ['dc2'] });
    await federation.sleep(3000);
    await scene.restart();
    expect(await served()).toEqual(['lent.query.dc3']);
    await setPolicy({});
    heal();
    await federation.sleep(90_000);
    expect(await served()).toEqual(ALL);
    scene.cut('dc3');
    await federation.sleep(10_000);
    expect(await served()).toEqual(ALL);
  }));

test("a local token's old answers end when the anonymous token may not read their node", () =>
  inOutageScene({ config }, async ({ federation, dc1, dc2, look, cut }) => {
    const { ID } = await dc1.ok<Created>('PUT acl/policy', { Name: 'reader', Rules: READ_ALL });
    await dc1.ok('PUT acl/token/00000000-0000-0000-0000-000000000002', { Policies: [{ ID }] });
    const local = await dc2.ok<Created>('PUT acl/token', { Local: true });
    await dc2.ok('PUT agent/token/dns', { Token: local.SecretID });
    for (const number of [1, 2]) await register(dc1, 'db', { number });
    await federation.sleep(3000);
    expect(await look('db.service.dc1')).toBe('10.9.1.1,10.9.1.2');
    await federation.sleep(3000);
    const Rules = `${READ_ALL}\nnode "host1" { policy = "deny" }`;
    await dc2.ok(`PUT acl/policy/${ID}`, { Name: 'reader', Rules });
    cut('dc1');
    await federation.sleep(3000);
    expect(await look('db.service.dc1')).toBe('10.9.1.2 stale');
  }));
