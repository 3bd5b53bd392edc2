// `/v1/internal/ui/services` takes its sums from a server, or else makes them from the whole catalog.
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { countedServices } from '../../src/features/operations/ui/counted-services.js';
import { uiSummedServices } from '../../src/features/operations/ui/summed-services.js';
import { stateSchema } from '../../src/features/state-machine.js';
import type { AclDemand } from '../../src/request/access-rule.js';
import { unknownEndpoint } from '../../src/request/request-error.js';
import { allOf } from '../../src/store/filtered.js';
import { StateHolder } from '../../src/store/state-holder.js';
import { ignoredWatches } from '../../src/store/watch-set.js';
import { HttpHarness, parse } from './http-harness.js';

const PATH = '/v1/internal/ui/services';

let api: HttpHarness;
let holder: StateHolder;
let hidden: Pick<AclDemand, 'resource' | 'name'> | undefined;

const may = ({ resource, name, isPrefix }: AclDemand): boolean =>
  resource !== hidden?.resource ||
  !(isPrefix ? hidden.name.startsWith(name) : hidden.name === name);

async function register(
  Node: string,
  Service: { ID: string; Service: string },
  Status: string,
): Promise<void> {
  const Checks = [
    { CheckID: 'disk', Status: 'passing' },
    { CheckID: Service.ID, ServiceID: Service.ID, Status },
  ];
  const body = { Node, Address: '10.0.0.1', Service, Checks };
  expect((await api.put('/v1/catalog/register', body)).status).toBe(200);
}

beforeEach(async () => {
  hidden = undefined;
  holder = new StateHolder(stateSchema);
  api = await new HttpHarness({ holder, authorizer: { permissionsOf: () => may } }).start();
  const instance = (ID: string, Service: string, rest = {}) => ({ ID, Service, ...rest });
  const proxy = (ID: string, DestinationServiceName: string) =>
    instance(ID, ID, { Kind: 'connect-proxy', Port: 1, Proxy: { DestinationServiceName } });
  await register('a', instance('web-1', 'Web', { Tags: ['blue'] }), 'passing');
  await register('a', instance('web-2', 'Web'), 'critical');
  await register('a', proxy('sidecar', 'web'), 'warning');
  await register('b', instance('web-3', 'web', { Tags: ['green'] }), 'passing');
  await register('b', proxy('loop', 'loop'), 'critical');
});

afterEach(() => api.stop());

test('a caller that may read everything gets the same answer with and without the sums of a server', async () => {
  const read = api.requester.read.bind(api.requester);
  const spy = vi.spyOn(api.requester, 'read');
  const asked = (): readonly string[] => spy.mock.calls.map(([{ name }]) => name);
  const answer = await api.get(PATH);
  expect(parse(answer)).toMatchObject([
    { Name: 'loop', ChecksPassing: 1, ChecksCritical: 1 },
    { Name: 'sidecar', Kind: 'connect-proxy', ChecksPassing: 1, ChecksWarning: 1 },
    { Name: 'Web', Nodes: ['a', 'b'], Tags: ['blue', 'green'], ChecksPassing: 4, ChecksWarning: 1 },
  ]);
  expect(asked()).not.toContain('Internal.NodeDump');

  spy.mockImplementation((endpoint, request, options) =>
    endpoint.name === uiSummedServices.name
      ? Promise.reject(unknownEndpoint(endpoint.name))
      : read(endpoint, request, options),
  );
  expect((await api.get(PATH)).body).toBe(answer.body);
  expect(asked()).toContain('Internal.NodeDump');
});

test.each([
  ['node', 'b', { Nodes: ['a'], Tags: ['blue'], ChecksPassing: 2, ConnectedWithProxy: true }],
  ['service', 'sidecar', { Nodes: ['a', 'b'], ChecksWarning: 0, ConnectedWithProxy: false }],
] as const)('the sums leave out a hidden %s', async (resource, name, expected) => {
  await api.get(PATH);
  hidden = { resource, name };
  expect((parse(await api.get(PATH)) as object[]).at(-1)).toMatchObject(expected);
});

async function itemOf(path: string, name: string): Promise<unknown> {
  const items = parse(await api.get(`/v1/internal/ui/${path}`)) as Record<string, unknown>[];
  return items.find((item) => (item['Name'] ?? item['Node']) === name);
}

test.each(['services', 'short-services'])('%s counts the readable instances', async (path) => {
  expect(await itemOf(path, 'Web')).toMatchObject({ InstanceCount: 3, InstancesCritical: 1 });
  hidden = { resource: 'node', name: 'a' };
  expect(await itemOf(path, 'Web')).toMatchObject({
    InstanceCount: 1,
    InstancesPassing: 1,
    InstancesCritical: 0,
    InstancesUsable: 1,
    Verdict: { Status: 'passing' },
  });
  hidden = undefined;
  expect(await itemOf(path, 'Web')).toMatchObject({ InstanceCount: 3 });
});

test('a service is not called down while some of its instances are hidden', async () => {
  hidden = { resource: 'node', name: 'a' };
  expect(await itemOf('short-services', 'sidecar')).toMatchObject({
    InstanceCount: 0,
    Verdict: { Status: 'unknown' },
  });
  expect(await itemOf('short-services', 'loop')).toMatchObject({ Verdict: { Status: 'critical' } });
});

test('a node counts the instances of readable services', async () => {
  expect(await itemOf('short-nodes', 'a')).toMatchObject({ InstanceCount: 3 });
  hidden = { resource: 'service', name: 'sidecar' };
  expect(await itemOf('short-nodes', 'a')).toMatchObject({ InstanceCount: 2 });
  expect(await itemOf('short-services', 'sidecar')).toBeUndefined();
  hidden = { resource: 'node', name: 'a' };
  expect(await itemOf('short-nodes', 'a')).toBeUndefined();
});

test('more healthy instances cost no more steps for a caller that may read all nodes', async () => {
  hidden = { resource: 'service', name: 'sidecar' };
  const stepCount = (): number => [...countedServices(holder.state, may)].length;
  const before = stepCount();
  for (const ID of ['web-4', 'web-5']) await register('b', { ID, Service: 'web' }, 'passing');
  expect(stepCount()).toBe(before);
});

test('the sums reach another agent unchanged', () => {
  const { response } = uiSummedServices;
  const sums = allOf(uiSummedServices.read(holder.state, {}, ignoredWatches).value);
  expect(sums).toHaveLength(3);
  expect(response.decode(response.encode(sums))).toEqual(sums);
});
