import { expect, test } from 'vitest';
import { inRegions, placedStore } from '../placed-store.js';
import { COPY, durationOf } from './quiet-store.js';

const REGIONS = { eu: ['n1', 'n4'], us: ['n2', 'n5'], ap: ['n3', 'n6'] };
const ROUND_TRIPS = [
  ['eu', 'us', 40],
  ['us', 'ap', 60],
  ['eu', 'ap', 80],
];

test('across regions, a write goes to the leader once, and a read takes one round trip', async () => {
  const storeOf = ({ name }) => (name > 'n3' ? COPY : {});
  const sim = await placedStore(inRegions('eu us ap eu us ap', 'eu,us,ap'), { storeOf });
  await sim.until(() => sim.storeLeader()?.name === 'n1');
  for (const [one, other, tripMs] of ROUND_TRIPS) {
    const link = { latency: { type: 'uniform', minMs: tripMs / 2, maxMs: tripMs / 2 + 0.5 } };
    sim.world.degrade(link, { from: REGIONS[one], to: REGIONS[other] });
    sim.world.degrade(link, { from: REGIONS[other], to: REGIONS[one] });
  }
  const medianMs = async (work) => {
    const durations = [];
    for (let count = 0; count < 11; count += 1)
      durations.push(await durationOf(sim, () => work(count)));
    return durations.sort((a, b) => a - b)[5];
  };
  for (const [name, setMs, getMs] of [
    ['n4', 40, 40],
    ['n5', 80, 40],
    ['n6', 120, 80],
  ]) {
    const map = sim.at(name).store.map(name);
    const set = async (count) => {
      await map.set('k', count);
      expect(map.peek('k')).toBe(count);
    };
    expect(await medianMs(set)).toBeLessThan(setMs + 7);
    expect(await medianMs(() => map.get('k'))).toBeLessThan(getMs + 7);
  }
});
