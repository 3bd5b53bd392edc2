import { fc, test as property } from '@fast-check/vitest';
import { seededRng } from '@konsul/runtime/core';
import { expect, test } from 'vitest';
import { Balancer } from './balancer.js';
import { instanceKeys } from './instance.js';

const settings = { failureCountMax: 3, retryDelayMs: 1000, returnMs: 10_000 };
const instance = (datacenter: string, id: string) => ({
  ...{ service: 'web', node: `node-${id}`, id, datacenter, address: '127.0.0.1', port: 80 },
  ...{ tags: [], meta: {} },
});
const near = ['a', 'b'].map((id) => instance('dc1', id));
const far = ['a', 'b'].map((id) => instance('dc2', id));

function balancerOf(instances: ReturnType<typeof instance>[], seed = 1) {
  const balancer = new Balancer(instanceKeys, settings, seededRng(seed));
  balancer.setInstances(instances, 0);
  return balancer;
}

/** The share of 1000 calls that the nearest datacenter gets. */
function nearShare(balancer: ReturnType<typeof balancerOf>, nowMs: number): number {
  let count = 0;
  for (let call = 0; call < 1000; call += 1) {
    const chosen = balancer.choose(nowMs);
    if (chosen === undefined) throw new Error('no instance');
    if (chosen.datacenter === 'dc1') count += 1;
    balancer.onEnded(chosen, false, nowMs);
  }
  return count / 1000;
}

test('calls stay in the nearest datacenter and are spread over its instances', () => {
  const balancer = balancerOf([...near, ...far]);
  const chosen = [balancer.choose(0), balancer.choose(0), balancer.choose(0), balancer.choose(0)];
  expect(chosen.map((one) => one?.datacenter)).toEqual(['dc1', 'dc1', 'dc1', 'dc1']);
  expect(chosen.filter((one) => one?.id === 'a')).toHaveLength(2);
});

test('an instance that failed gets no call while others work', () => {
  const balancer = balancerOf(near);
  const [a] = near;
  if (a === undefined) throw new Error('no instance');
  balancer.onEnded(a, true, 0);
  for (let call = 0; call < 10; call += 1) expect(balancer.choose(0)?.id).toBe('b');
});

test('an instance that keeps failing gets few calls, even from a caller with one call a second', () => {
  const balancer = balancerOf(near);
  const failedAtMs: number[] = [];
  for (let nowMs = 0; nowMs < 600_000; nowMs += 1000) {
    const chosen = balancer.choose(nowMs)!;
    if (chosen.id === 'a') failedAtMs.push(nowMs);
    balancer.onEnded(chosen, chosen.id === 'a', nowMs);
  }
  expect(failedAtMs.length).toBeLessThan(30);
  expect(failedAtMs.at(-1)).toBeGreaterThan(550_000);
});

test('a datacenter whose calls fail gets one call a second, and all of them back by and by', () => {
  const balancer = balancerOf([...near, ...far]);
  for (let call = 0; call < settings.failureCountMax; call += 1) {
    const chosen = balancer.choose(0);
    if (chosen !== undefined) balancer.onEnded(chosen, true, 0);
  }
  expect(balancer.choose(0)?.datacenter).toBe('dc2');
  expect(balancer.choose(999)?.datacenter).toBe('dc2');
  const trial = balancer.choose(1000);
  expect(trial?.datacenter).toBe('dc1');
  expect(balancer.choose(1000)?.datacenter).toBe('dc2');
  if (trial !== undefined) balancer.onEnded(trial, false, 1000);
  expect(nearShare(balancer, 1000)).toBe(0);
  expect(nearShare(balancer, 6000)).toBeCloseTo(0.5, 1);
  expect(nearShare(balancer, 11_000)).toBe(1);
});

test('instances that return to a near datacenter get their share in steps', () => {
  const balancer = balancerOf([...near, ...far]);
  balancer.setInstances(far, 1000);
  expect(nearShare(balancer, 1000)).toBe(0);
  balancer.setInstances([...near, ...far], 20_000);
  expect(nearShare(balancer, 22_000)).toBeCloseTo(0.2, 1);
  expect(nearShare(balancer, 30_000)).toBe(1);
});

test('instances that return get all calls at once if there are no others', () => {
  const balancer = balancerOf([]);
  balancer.setInstances(near, 1000);
  expect(nearShare(balancer, 1000)).toBe(1);
});

const step = fc.oneof(
  fc.record({ kind: fc.constant('call'), hasFailed: fc.boolean() }),
  fc.record({ kind: fc.constant('list'), places: fc.subarray([...near, ...far]) }),
  fc.record({ kind: fc.constant('wait'), ms: fc.nat(20_000) }),
);

property.prop([fc.array(step, { maxLength: 60 }), fc.nat()])(
  'there is an instance for a call exactly if any is healthy and not tried yet',
  (steps, seed) => {
    const balancer = balancerOf([], seed);
    let known: ReturnType<typeof instance>[] = [];
    let nowMs = 0;
    for (const next of steps) {
      if ('ms' in next) nowMs += next.ms;
      if ('places' in next) {
        known = next.places;
        balancer.setInstances(known, nowMs);
      }
      if (!('hasFailed' in next)) continue;
      const tried = [];
      for (let left = known.length; left > 0; left -= 1) {
        const chosen = balancer.choose(nowMs, tried);
        if (chosen === undefined) throw new Error('an instance must be found');
        expect(known).toContain(chosen);
        expect(tried).not.toContain(chosen);
        tried.push(chosen);
        balancer.onEnded(chosen, next.hasFailed, nowMs);
      }
      expect(balancer.choose(nowMs, tried)).toBeUndefined();
    }
  },
);

test.each([1, 2, 1000])(
  'weights of 9 and 1 divide calls 9 to 1, with %i open at a time',
  (openCount) => {
    const balancer = new Balancer(instanceKeys, settings, seededRng(1));
    balancer.setInstances(
      near.map((one) => ({ ...one, weight: one.id === 'a' ? 9 : 1 })),
      0,
    );
    const chosen = Array.from({ length: 2000 / openCount }, () => {
      const open = Array.from({ length: openCount }, () => balancer.choose(0)!);
      for (const one of open) balancer.onEnded(one, false, 0);
      return open;
    }).flat();
    expect(chosen.filter(({ id }) => id === 'a').length / 2000).toBeCloseTo(0.9, 1);
  },
);
