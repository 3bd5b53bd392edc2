import { expect, test } from 'vitest';
import { instancesOf, type Wanted } from './instances.js';
import type { EndpointSlice } from './objects.js';

const SELECTION = { isForAll: true, excludedNamespaces: [], namePattern: '{name}-{namespace}' };
const SLICE: EndpointSlice = {
  metadata: { name: 'web-1' },
  ports: [
    { name: 'admin', port: 9090 },
    { name: 'http', port: 8080 },
  ],
  endpoints: [{ addresses: ['fd00::1'], targetRef: { name: 'web-x' }, zone: 'a' }],
};

function wanted(given: Record<string, string>, slices = [SLICE], selection = {}): Wanted {
  const annotations = Object.fromEntries(
    Object.entries(given).map(([name, value]) => [`consul.hashicorp.com/service-${name}`, value]),
  );
  const ports = [
    { name: 'http', port: 80 },
    { name: 'admin', port: 90 },
  ];
  const service = { metadata: { name: 'web', namespace: 'shop', annotations }, spec: { ports } };
  return instancesOf({ service, slices }, { ...SELECTION, ...selection });
}

test('an endpoint becomes an instance with the fields of the annotations', () => {
  const given = { name: 'front', tags: 'v1, a\\,b,,v1', weight: '7', 'meta-team': 'blue' };
  expect([...wanted(given).instances.values()]).toEqual([
    {
      isReady: true,
      service: {
        ID: 'web.shop:[fd00::1]:8080',
        Service: 'front',
        Address: 'fd00::1',
        Port: 8080,
        Ports: [
          { Name: 'http', Port: 8080, Default: true },
          { Name: 'admin', Port: 9090, Default: false },
        ],
        Tags: ['k8s', 'v1', 'a,b'],
        Weights: { Passing: 7, Warning: 1 },
        Meta: {
          team: 'blue',
          'external-source': 'kubernetes',
          'external-k8s-ns': 'shop',
          'external-k8s-service': 'web',
          'external-k8s-ref-name': 'web-x',
          'external-k8s-topology-zone': 'a',
          'port-admin': '9090',
          'port-http': '8080',
        },
      },
    },
  ]);
});

test.each([
  ['', 8080],
  ['admin', 9090],
  ['90', 9090],
  ['9090', 9090],
  ['7000', 7000],
])('the annotation "%s" chooses the port %d of the pods', (port, expected) => {
  const { instances, problems } = wanted({ port });
  expect([...instances.values()].map(({ service }) => service.Port)).toEqual([expected]);
  expect([...problems]).toEqual([]);
});

test.each([
  [{}, { isForAll: false }, 0],
  [{ sync: ' True' }, { isForAll: false }, 1],
  [{ sync: 'false' }, {}, 0],
  [{ sync: 'true' }, { excludedNamespaces: ['shop'] }, 0],
])('the annotations %o and the selection %o give %d instances', (given, selection, count) => {
  expect(wanted(given, [SLICE], selection).instances.size).toBe(count);
});

test.each([
  [{ sync: 'yes' }, 'must be "true" or "false"', 1],
  [{ port: 'htp' }, 'names no port', 1],
  [{ weight: '0' }, 'must be from 1 to 65535', 1],
  [{ 'meta-a.b': 'c' }, 'is left out', 1],
  [{ 'meta-external-k8s-kept-name': 'db' }, 'belongs to the sync', 1],
  [{ name: 'a'.repeat(64) }, 'cannot be found by DNS: it has a label of 64 characters', 1],
  [{ name: 'Consul' }, 'belongs to the servers', 0],
])('the wrong annotation %o is reported', (given, text, count) => {
  const { instances, problems } = wanted(given);
  expect([...problems]).toEqual([expect.stringContaining(text)]);
  expect(instances.size).toBe(count);
});

test('an address in two slices is one instance, and is ready if either slice says so', () => {
  const endpoints = [{ addresses: ['fd00::1'], conditions: { ready: false } }];
  const ending = { ...SLICE, endpoints };
  for (const slices of [
    [SLICE, ending],
    [ending, SLICE],
  ]) {
    expect([...wanted({}, slices).instances.values()]).toMatchObject([{ isReady: true }]);
  }
});

test('a pod that shuts down is not ready, even if its Service publishes it as ready', () => {
  const endpoints = [{ addresses: ['fd00::1'], conditions: { ready: true, terminating: true } }];
  const { instances } = wanted({}, [{ ...SLICE, endpoints }]);
  expect([...instances.values()]).toMatchObject([{ isReady: false }]);
});

test('a port that the Service lacks is the default beside the named ports', () => {
  const [instance] = wanted({ port: '7000' }).instances.values();
  expect(instance?.service.Ports).toEqual([
    { Name: 'default', Port: 7000, Default: true },
    { Name: 'admin', Port: 9090, Default: false },
    { Name: 'http', Port: 8080, Default: false },
  ]);
});

test('pods without the chosen port, and slices with null for their lists, give no instance', () => {
  const slices = [
    { ...SLICE, ports: [{ name: 'admin', port: 9090 }] },
    { ...SLICE, ports: null, endpoints: null },
  ];
  expect(wanted({}, slices).instances.size).toBe(0);
});
