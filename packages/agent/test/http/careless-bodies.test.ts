// Consul accepts each body that is accepted here.
import { afterAll, expect, test } from 'vitest';
import { healthOf } from '../../src/features/operations/consul-links/server/consul-rows.js';
import { packedOf } from '../../src/features/operations/snapshots/consul/consul-records.js';
import { startTestAgent } from '../../src/testing/index.js';

const agent = await startTestAgent();
afterAll(() => agent.stop());

async function call(method: string, path: string, given?: object | string) {
  const body = typeof given === 'object' ? JSON.stringify(given) : (given ?? null);
  const response = await fetch(`${agent.address}/v1/${path}`, { method, body });
  const notice = response.headers.get('x-konsul-no-effect');
  return { status: response.status, notice, text: await response.text() };
}

const read = async (path: string): Promise<unknown> => JSON.parse((await call('GET', path)).text);
const node = { Node: 'external', Address: '10.0.0.1' };
const Connect = { Native: true, Proxy: null };
const Check = { Node: 'external', Name: 'c', Definition: { HTTP: 'http://a', Retries: 3 } };
const inContainer = { TTL: '1h', DockerContainerID: 'a' };
const CONTAINER = 'DockerContainerID has no effect without Args';
const setService = (Service: object) => [
  { Node: { Verb: 'set', Node: node } },
  { Service: { Verb: 'set', Node: 'external', Service: { Service: 'a', ...Service } } },
];

test.each([
  ['agent/service/register', { Name: 'a', Connect }, 'unknown fields: Proxy'],
  [
    'agent/service/register',
    { Name: 'b', Port: 1, Connect: { SidecarService: { Connect: { Old: 1 } } } },
    'unknown fields: Old',
  ],
  ['agent/service/register', { Name: 'c', Checks: [inContainer] }, CONTAINER],
  [
    'agent/service/register',
    { Name: 'd', Port: 1, Connect: { SidecarService: { Check: inContainer } } },
    CONTAINER,
  ],
  ['agent/service/register', { Name: 'e', Check: { TTL: '1h' } }, null],
  ['agent/check/register', { Name: 'f', ...inContainer }, CONTAINER],
  ['catalog/register', { ...node, CreateIndex: 1, ModifyIndex: 2 }, null],
  ['catalog/register', { ...node, Checks: [Check, Check] }, 'unknown fields: Retries'],
  [
    'catalog/register',
    { ...node, Token: 'secret', Locality: { Zone: 'a' } },
    "unknown fields: Token; a node's Locality is not stored; use its metadata instead",
  ],
  ['catalog/deregister', { Node: 'none', Token: 'secret' }, 'unknown fields: Token'],
  ['session/create', { ServiceChecks: [{ ID: 'serfHealth', Old: 1 }] }, 'unknown fields: Old'],
  ['txn', setService({ ContentHash: 'c0ffee' }), null],
  ['txn', setService({ Connect }), 'unknown fields: Proxy'],
])('%s takes %j, and names each part without effect', async (path, body, notice) => {
  expect(await call('PUT', path, body)).toMatchObject({ status: 200, notice });
});

test('known fields count beside unknown ones', async () => {
  const proxy = { Upstreams: [{ DestinationName: 'db', CentrallyConfigured: true }] };
  const Service = { Service: 'kept', Connect, Proxy: proxy };
  await call('PUT', 'catalog/register', { ...node, Service, Check });
  expect(await read('health/service/kept')).toMatchObject([
    {
      Service: { Connect: { Native: true }, Proxy: proxy },
      Checks: [{ Definition: { HTTP: 'http://a' } }],
    },
  ]);
});

test.each([
  ['}', 200],
  ['\0', 200],
  [' ],;\n', 200],
  [',"Port":80}', 400],
  ['{"Name":"b"}', 400],
])('%j after a body gets %i', async (rest, status) => {
  const answer = await call('PUT', 'agent/service/register', `{"Name":"rest"}${rest}`);
  expect(answer.status).toBe(status);
});

test('a transaction takes a value as a list of bytes', async () => {
  const set = (Value: unknown) => call('PUT', 'txn', [{ KV: { Verb: 'set', Key: 'k', Value } }]);
  await set([0, 255]);
  for (const odd of [256, -1, 1.5, '1']) expect((await set([1, odd])).status).toBe(400);
  expect(await read('kv/k')).toMatchObject([{ Value: 'AP8=' }]);
});

test.each(['Checks', 'NodeChecks'])(
  'a session with a null for %s depends on gossip, if its node has that check',
  async (name) => {
    await call('PUT', 'catalog/register', node);
    for (const [Node, NodeChecks] of [
      ['', ['serfHealth']],
      ['external', []],
    ] as const) {
      const { ID } = JSON.parse((await call('PUT', 'session/create', { Node, [name]: null })).text);
      const [session] = (await read(`session/info/${ID}`)) as [{ NodeChecks: unknown }];
      expect(session.NodeChecks ?? []).toEqual(NodeChecks);
    }
    const unasked = await call('PUT', 'session/create', { Node: 'external', Name: null });
    expect(unasked.text).toContain("Missing check 'serfHealth'");
  },
);

test('a link to Consul leaves out only the instances that nobody could call', () => {
  const addressOf = (Service: object) =>
    healthOf(packedOf({ Node: node, Service: { Service: 'a', ...Service } }), 'dc2')?.service
      .address;
  expect(addressOf({ Address: 'a', Weights: { Passing: -1 } })).toBe('a');
  expect(addressOf({ Address: 'http://a' })).toBeUndefined();
  expect(addressOf({ Address: 'a', Port: -1 })).toBeUndefined();
});
