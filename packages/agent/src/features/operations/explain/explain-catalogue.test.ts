import { beforeEach, expect, test } from 'vitest';
import { checkWith, serviceWith } from '../../../../test/support/definitions.js';
import { StateLog } from '../../../../test/support/state-log.js';
import type { Diagnosis } from './explain-datacenter.js';
import { explainNode } from './explain-node.js';
import { explainService } from './explain-service.js';
import { nearestName } from './nearest-name.js';

const place = { id: '', address: '10.0.0.1', datacenter: '', taggedAddresses: {}, meta: {} };
let log: StateLog;

beforeEach(() => {
  log = new StateLog();
});

function register(node: string, ...checks: readonly Parameters<typeof checkWith>[0][]): void {
  log.apply({
    type: 'register',
    node: { node, ...place },
    skipNodeUpdate: false,
    service: serviceWith({ id: 'web-1', service: 'web' }),
    checks: checks.map((check) => checkWith({ node, serviceId: 'web-1', ...check })),
  });
}

function shown({ isWorking, causes }: Diagnosis): readonly (string | boolean)[] {
  return [
    isWorking,
    ...causes.map(({ cause, subject, evidence }) => [cause, subject, ...evidence].join(': ')),
  ];
}

test('a service works while one instance does, and each unhealthy one has its reason', () => {
  const ill = { checkId: 'db', name: 'db', status: 'critical', output: 'timeout\n' } as const;
  const resting = {
    checkId: '_service_maintenance:web-1',
    status: 'critical',
    notes: 'new disk',
  } as const;
  expect(explainService(log.state, 'web', () => true)).toBeUndefined();
  register('a', ill);
  expect(shown(explainService(log.state, 'Web', () => true) as Diagnosis)).toEqual([
    false,
    'checks-failing: web-1 on a: db is critical: timeout',
  ]);
  register('b', resting);
  register('c');
  expect(shown(explainService(log.state, 'web', () => true) as Diagnosis)).toEqual([
    true,
    'checks-failing: web-1 on a: db is critical: timeout',
    'maintenance: web-1 on b: reason: new disk',
  ]);
});

test('a node is explained by its agent, its checks and what it said before it fell silent', () => {
  const well = { name: 'a', status: 'alive', isDiskFull: false, checks: [] };
  expect(shown(explainNode(well))).toEqual([true]);
  expect(shown(explainNode({ ...well, status: undefined }))).toEqual([true]);
  expect(shown(explainNode({ ...well, status: 'left' }))[1]).toMatch(/^node-left: a/);
  const failure = { cause: 'refused', detail: 'port 8301' } as const;
  expect(explainNode({ ...well, failure }).isWorking).toBe(false);
  const gone = explainNode({ ...well, status: 'failed', isDiskFull: true, failure });
  expect(gone.isWorking).toBe(false);
  expect(gone.causes.map(({ cause }) => cause).sort()).toEqual([
    'disk-full',
    'node-failed',
    'refused',
  ]);
});

test("a service's failing proxy is named, unless it only repeats the service's failure", () => {
  const proxyOn = (node: string, ...checks: readonly Parameters<typeof checkWith>[0][]): void => {
    const proxy = { destinationServiceName: 'web', destinationServiceId: 'web-1', settings: '' };
    log.apply({
      type: 'register',
      node: { node, ...place },
      skipNodeUpdate: false,
      service: serviceWith({ id: 'side', service: 'side', kind: 'connect-proxy', proxy }),
      checks: checks.map((check) => checkWith({ node, serviceId: 'side', ...check })),
    });
  };
  const web = (): readonly unknown[] =>
    shown(explainService(log.state, 'web', () => true) as Diagnosis);
  const stopped = 'proxy-failing: side on a: port is critical';
  proxyOn('a', { checkId: 'port', status: 'critical' });
  expect(web()).toEqual([false, stopped]);
  register('a');
  expect(web()).toEqual([false, stopped]);
  register('b');
  proxyOn('b');
  expect(web()).toEqual([true, stopped]);
  register('b', { checkId: 'db', status: 'critical' });
  proxyOn('b', { checkId: 'copy', type: 'alias', status: 'critical' });
  expect(web()).toEqual([false, 'checks-failing: web-1 on b: db is critical', stopped]);
  proxyOn('a', { checkId: '_sidecar_closed:side', status: 'critical', output: 'no token' });
  expect(web()).toContain('sidecar-closed: side on a: no token');
  expect(web()).toContain(stopped);
});

test('a mistyped name leads to the nearest one that the caller may read', () => {
  register('alpha');
  const nearest = (asked: string, hidden = ''): string =>
    nearestName(log.state, asked, ['paris'], ({ name }) => name !== hidden);
  expect(['wbe', 'alhpa', 'pairs', 'database'].map((asked) => nearest(asked))).toEqual([
    'web',
    'alpha',
    'paris',
    '',
  ]);
  expect([nearest('wbe', 'web'), nearest('alhpa', 'alpha')]).toEqual(['', '']);
});

test('the search for a similar name ends early even if the caller may read no name', () => {
  const count = 2500;
  for (let at = 0; at < count; at += 1) register(`node-${at}`);
  let askedCount = 0;
  const mayNothing = (): boolean => {
    askedCount += 1;
    return false;
  };
  expect(nearestName(log.state, 'node-x', [], mayNothing)).toBe('');
  expect(askedCount).toBeLessThan(count);
});
