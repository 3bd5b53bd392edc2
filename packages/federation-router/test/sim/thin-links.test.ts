import { randomBelow, seededRng, shuffle } from '@konsul/runtime/internal';
import { expect, test } from 'vitest';
import { SITES, ThinHub } from './thin-hub.js';

const seedCount = Number(process.env['SIM_SEEDS'] ?? 3);
const seeds = Array.from({ length: seedCount }, (_, at) => Number(process.env['SEED'] ?? 1) + at);
/** In these, the bandwidth collapses while the pieces of a transfer are large. */
const HARD_SEEDS = [6, 41, 49, 77];
const KBITS = [256, 256, 1000, 10_000];
const METHODS = ['upload', 'download'] as const;
/** Two heartbeats, and the time of the last answer on the line. */
const DETECTION_MS = 1020;
/** Answers that are queued behind a transfer still arrive after a cut. */
const QUEUE_MS = 500;

async function converge(hub: ThinHub): Promise<void> {
  hub.revise();
  expect(await hub.world.runUntilAsync(() => hub.hasConverged(), 10_000), 'converged').toBe(true);
}

async function start(seed: number, rttMs: number): Promise<ThinHub> {
  const hub = new ThinHub(seed, rttMs);
  await hub.pass(3000);
  await converge(hub);
  return hub;
}

test.each(METHODS)('routes hold when the bandwidth collapses during one %s', async (method) => {
  const hub = await start(1, 600);
  hub.limit(10_000);
  for (let count = 0; count < 3; count += 1) {
    await hub.world.complete(hub.transfer('a', 'hub', method), 60_000);
  }
  hub.limit(256);
  const outcome = await hub.world.complete(hub.transfer('a', 'hub', method), 60_000);
  await hub.pass(2000);
  expect([outcome, hub.losses]).toEqual(['done', []]);
});

test.each([...new Set([...seeds, ...HARD_SEEDS])])(
  'routes hold on slow links, and drop on broken ones: seed %i',
  async (seed) => {
    const rng = seededRng(seed);
    const one = <Item>(items: readonly Item[]): Item =>
      items[randomBelow(rng, items.length)] as Item;
    const ends = () => shuffle(rng, ['hub', 'a']) as [string, string];
    const rttMs = one([50, 600]);
    const hub = await start(seed, rttMs);
    const { world } = hub;

    const transfer = async (): Promise<void> => {
      hub.losses.length = 0;
      const transfers = Array.from({ length: one([1, 2]) }, () =>
        hub.transfer(...ends(), one(METHODS)),
      );
      for (let count = 0; count < 4; count += 1) {
        hub.limit(one(KBITS));
        hub.revise();
        await hub.pass(randomBelow(rng, 3000));
      }
      const outcomes = await world.complete(Promise.all(transfers), 61_000);
      expect([outcomes, hub.losses]).toEqual([transfers.map(() => 'done'), []]);
    };
    const cut = async (): Promise<void> => {
      hub.limit(256);
      // Let the senders forget the bandwidth of earlier transfers.
      await hub.pass(6000);
      const running = one([true, false]) ? hub.transfer(...ends(), one(METHODS)) : undefined;
      await hub.pass(3000 + randomBelow(rng, 2000));
      const [from, to] = ends();
      const heal = world[one(['mute', 'mute', 'block'] as const)]([from], [to]);
      hub.revise();
      await hub.pass(DETECTION_MS + rttMs + (running ? QUEUE_MS : 0));
      expect([hub.reaches(from, to), hub.reaches(to, from)]).toEqual([false, false]);
      await hub.pass(rttMs);
      expect(hub.reaches('b', 'a')).toBe(false);
      await hub.pass(randomBelow(rng, 5000));
      heal();
      if (running) await world.complete(running, 61_000);
    };
    const restart = async (): Promise<void> => {
      const site = one(SITES);
      world.crash(site, { type: one(['process', 'power'] as const) });
      await hub.pass(one([0, 3000]));
      world.restart(site);
      await hub.pass(1);
    };
    for (const step of shuffle(rng, [transfer, transfer, cut, restart])) {
      await step();
      await converge(hub);
      await hub.pass(2000);
    }
  },
);
