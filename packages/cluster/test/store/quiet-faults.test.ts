import { pick, randomBelow, seededRng } from '@konsul/runtime/internal';
import { describe, expect, test } from 'vitest';
import { durationOf, quietStore } from './quiet-store.js';

const SEEDS = [1, 2, 3, 4, 5, 6, 7, 8, 9];
const RUNS = Array.from({ length: Number(process.env['SIM_SEEDS'] ?? 3) }, (_, at) => at + 1);
const LAG_MS = 5_000;

async function pausesAfter(crash) {
  const pauses = [];
  for (const seed of SEEDS) {
    const { sim, leader, others } = await quietStore(seed);
    sim.world.crash(leader.name, crash);
    pauses.push(await durationOf(sim, () => others[seed % 3].store.map('m').set('k', 1)));
  }
  return pauses.sort((a, b) => a - b);
}

test('after a kill of the leader, a write waits less than the shortest election timeout', async () => {
  expect((await pausesAfter({ type: 'process' }))[4]).toBeLessThan(400);
});

test('after its power loss, a write waits for an election, and not for the next heartbeat', async () => {
  const pauses = await pausesAfter({});
  expect(pauses[4]).toBeLessThan(1_000);
  expect(pauses[8]).toBeLessThan(2_000);
});

describe.each(RUNS.slice(0, 5))('a quiet store, seed %i', (seed) => {
  test('shows a silent follower, and then a lost majority, within 5 s', async () => {
    const { sim, isQuiet, leader, others } = await quietStore(seed);
    sim.world.pause(others[0].name);
    const knows = ({ cluster, store }) =>
      !cluster.status().canStop && store.status().missingVoters.includes(others[0].cluster.name);
    await sim.until(() => [leader, others[1]].every(knows), LAG_MS);
    sim.world.resume(others[0].name);
    await sim.until(isQuiet);
    for (const { name } of [others[0], seed % 2 === 0 ? leader : others[1]]) sim.world.crash(name);
    await sim.until(() => sim.stores().every((store) => store.status().problem), LAG_MS);
  });

  test('does not hand its leadership to a voter that has just fallen silent', async () => {
    const { sim, leader, others } = await quietStore(seed);
    sim.world.pause(others[seed % 2].name);
    void leader.cluster.close();
    await sim.until(() => others[1 - (seed % 2)].store.status().isLeader, LAG_MS);
  });

  test('finds a cut between its followers, and a disk that hangs', async () => {
    const { sim, isQuiet, leader, others } = await quietStore(seed);
    const heal = sim.world.partition([[others[0].name], [others[1].name]]);
    // A busy store takes 5 s and a report for this, too.
    await sim.until(() => leader.store.status().survives === 'nothing', 6_000);
    heal();
    await sim.until(isQuiet);
    sim.hangDisk(others[0].name);
    // The probes of a disk take 9 s to tell.
    await sim.until(() => leader.store.status().missingVoters.length === 1, 9_000 + LAG_MS);
  });
});

test.each(RUNS)(
  'after each of ten faults, the store counts on and turns quiet: seed %i',
  async (seed) => {
    const { sim, isQuiet } = await quietStore(seed);
    const { world, names } = sim;
    const rng = seededRng(seed);
    const crash = (options) => (name) => {
      world.crash(name, options);
      return () => world.restart(name);
    };
    const faults = [
      crash({}),
      crash({ type: 'process' }),
      (name, rest) => world.partition([[name], rest]),
      (name, rest) => world.block(rest, [name]),
      (name) => {
        world.pause(name);
        return () => world.resume(name);
      },
    ];
    for (let count = 1; count <= 10; count += 1) {
      const name = pick(rng, [...names, sim.storeLeader().name]);
      const rest = names.filter((other) => other !== name);
      const mapAt = (among) => sim.at(pick(rng, among)).store.map('m');
      const mend = pick(rng, faults)(name, rest);
      await sim.sleep(randomBelow(rng, 3_000));
      expect(await sim.run(() => mapAt(rest).increment('k'))).toBe(count);
      expect(await sim.run(() => mapAt(rest).get('k'))).toBe(count);
      mend();
      await sim.until(() => names.every(sim.isReady));
      expect(await sim.run(() => mapAt([name]).get('k'))).toBe(count);
      await sim.until(isQuiet, 90_000);
      await sim.sleep(randomBelow(rng, 2_500));
    }
  },
);
