import { silentLogger } from '@konsul/runtime';
import { expect, test } from 'vitest';
import { answerChanges } from '../../../../request/cache/changes-endpoint.js';
import type { Endpoint } from '../../../../request/endpoint.js';
import { healthCheckOutputs } from '../../../data/health/check-outputs.js';
import { createRequestLimits, type RequestRates } from './request-limits.js';

const get = { name: 'KVS.Get', kind: 'read' } as Endpoint;
const put = { name: 'KVS.Apply', kind: 'write' } as Endpoint;
const leader = { name: 'Status.Leader', kind: 'server' } as Endpoint;

function rig(settings: RequestRates) {
  const world = { settings, nowMs: 0, isLeader: false, counted: [] as string[] };
  const admit = createRequestLimits({
    limits: () => world.settings,
    isLeader: () => world.isLeader,
    clock: { nowMs: () => world.nowMs } as never,
    logger: silentLogger,
    metrics: { increment: (name: string) => void world.counted.push(name) } as never,
  });
  const admittedOf = (endpoint: Endpoint, count: number): number => {
    let admitted = 0;
    for (let index = 0; index < count; index += 1) {
      try {
        admit(endpoint);
        admitted += 1;
      } catch {
        // Ignore the refusal: the test only counts the admitted requests.
      }
    }
    return admitted;
  };
  return { world, admit, admittedOf };
}

test('ten times the rate may come at once, then only the rate; reads and writes count separately', () => {
  const { world, admittedOf } = rig({ mode: 'enforcing', readRate: 2, writeRate: 1 });
  expect([admittedOf(get, 50), admittedOf(put, 50), admittedOf(leader, 50)]).toEqual([20, 10, 50]);
  world.nowMs = 3000;
  expect([admittedOf(get, 50), admittedOf(put, 50)]).toEqual([6, 3]);
});

test('a write that the leader refuses says that no other server can execute it', () => {
  const { world, admit, admittedOf } = rig({ mode: 'enforcing', readRate: -1, writeRate: 1 });
  admittedOf(put, 10);
  expect(() => admit(put)).toThrow('try again later or against a different server');
  world.isLeader = true;
  expect(() => admit(put)).toThrow('can only be performed by the leader');
  expect(admittedOf(get, 1000)).toBe(1000);
});

test('the mode permissive counts requests above the rate, and a reload changes the rate', () => {
  const { world, admittedOf } = rig({ mode: 'permissive', readRate: 1, writeRate: 1 });
  expect(admittedOf(get, 15)).toBe(15);
  expect(world.counted).toHaveLength(5);
  world.settings = { mode: 'enforcing', readRate: 3, writeRate: 1 };
  expect(admittedOf(get, 50)).toBe(30);
  world.settings = { mode: 'disabled', readRate: 3, writeRate: 1 };
  expect(admittedOf(get, 50)).toBe(50);
});

test('urgent endpoints have buckets of their own, at the same rates', () => {
  const { admittedOf } = rig({ mode: 'enforcing', readRate: 2, writeRate: 1 });
  const renew = { name: 'Session.Renew', kind: 'server', isUrgent: true } as Endpoint;
  const register = { name: 'Catalog.Register', kind: 'write', isUrgent: true } as Endpoint;
  const counts = [get, put, answerChanges as Endpoint, renew, register].map((endpoint) =>
    admittedOf(endpoint, 50),
  );
  expect(counts).toEqual([20, 10, 20, 20, 10]);
});

test('batches of outputs are limited as writes', () => {
  const { admittedOf } = rig({ mode: 'enforcing', readRate: -1, writeRate: 1 });
  expect([admittedOf(put, 4), admittedOf(healthCheckOutputs, 50)]).toEqual([4, 10]);
});
