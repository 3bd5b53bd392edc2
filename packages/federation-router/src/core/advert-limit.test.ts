import { seededRng } from '@konsul/runtime';
import { expect, test } from 'vitest';
import { ADVERT_COUNT_MAX, targetOf } from './advert.js';
import { ReachCore } from './reach-core.js';
import type { ReachInput } from './reach-messages.js';
import { ReceivedAdverts } from './received-adverts.js';

const namesOf = (prefix: string, length: number): string[] =>
  Array.from({ length }, (_, at) => `${prefix}${String(at).padStart(3, '0')}`);

/** A hub with the neighbours `a`, `b` and `c`, which a test lets advertise further datacenters. */
function hub() {
  const scene = { linked: ['a', 'b', 'c'], barred: [] as readonly string[], askedCount: 0 };
  const core = new ReachCore({
    localDatacenter: 'hub',
    neighbours: () =>
      scene.linked.map((name) => ({
        areaId: name,
        server: { name, datacenter: name, endpoint: { host: name, port: 8300 } },
      })),
    mayRelay(_, target) {
      scene.askedCount += 1;
      return !scene.barred.includes(target);
    },
    policyVersion: () => scene.barred,
    epoch: 1,
  });
  const behind = new Map<string, readonly string[]>();
  const advertsOf = (name: string) =>
    (behind.get(name) ?? []).map((target) => ({ path: [target], costMs: 1 }));
  let nowMs = 0;
  const step = (input: ReachInput): void => {
    for (const effect of core.step(input, nowMs)) {
      if (effect.type !== 'heartbeat') continue;
      const adverts = advertsOf(effect.neighbour.server.datacenter);
      step({ type: 'answered', heartbeatId: effect.heartbeatId, adverts });
    }
  };
  step({ type: 'tick' });
  return {
    core,
    scene,
    advertise(datacenter: string, targets: readonly string[]) {
      behind.set(datacenter, targets);
      const adverts = advertsOf(datacenter);
      step({ type: 'advertised', datacenter, serverName: datacenter, adverts });
    },
    round() {
      nowMs += 500;
      step({ type: 'tick' });
    },
  };
}

test('above the limit, a changed route is judged alone', () => {
  const { scene, advertise } = hub();
  const near = namesOf('m', 200);
  advertise('a', near);
  advertise('b', namesOf('x', 200));
  for (const targets of [near.slice(1), near]) {
    scene.askedCount = 0;
    advertise('a', targets);
    // Each neighbour is asked about that route, and about the one at the limit.
    expect(scene.askedCount).toBeLessThanOrEqual(2 * scene.linked.length);
  }
});

test('the hub names the datacenters that it leaves out, until they fit', () => {
  const { core, scene, advertise, round } = hub();
  const leftOut = () => {
    round();
    return core.leftOut;
  };
  advertise('a', namesOf('m', 200));
  advertise('b', namesOf('x', 54));
  expect(leftOut()).toEqual([]);
  advertise('b', namesOf('x', 56));
  expect(leftOut()).toEqual(['x054', 'x055']);
  scene.barred = ['m000'];
  expect(leftOut()).toEqual(['x055']);
  scene.barred = ['m000', 'x055'];
  expect(leftOut()).toEqual([]);
  scene.barred = [];
  expect(leftOut()).toEqual(['x054', 'x055']);
  scene.linked = ['a', 'b'];
  expect(leftOut()).toEqual([]);
});

test('after any changes, a neighbour holds the first routes by name', () => {
  const { core, scene, advertise, round } = hub();
  const rng = seededRng(1);
  const names = namesOf('s', 340);
  const some = (percent: number) => names.filter(() => rng.uint32() % 100 < percent);
  const received = new ReceivedAdverts();
  const counts = { above: 0, below: 0 };
  for (let count = 0; count < 24; count += 1) {
    if (count % 7 === 6) scene.barred = some(5);
    else advertise(count % 2 === 0 ? 'a' : 'b', some(40 + (rng.uint32() % 28)));
    round();
    received.take(core.answerFor('c', received.cursor));
    const all = core.advertsFor('c').map(targetOf);
    expect(received.adverts.map(targetOf).sort()).toEqual(all.slice(0, ADVERT_COUNT_MAX));
    expect(core.leftOut).toEqual(all.slice(ADVERT_COUNT_MAX));
    counts[all.length > ADVERT_COUNT_MAX ? 'above' : 'below'] += 1;
  }
  expect(Math.min(counts.above, counts.below)).toBeGreaterThan(3);
});
