import { expect, test } from 'vitest';
import { FAULTS, runApplication } from './application.js';
import { keys, rolloutAt, shown, start, steer } from './requests.js';
import { record, startScene } from './scene.js';
import type { Site } from './site.js';

/**
 * Each test makes 2 tries by default. Set `ALL_TRIES=1` for 20 tries, which cover all kinds of
 * `FAULTS`.
 */
const TRY_COUNT = process.env['ALL_TRIES'] === undefined ? 2 : 20;
const regions = ['ap', 'eu', 'us'].flatMap((region) => [1, 2, 3, 4].map((at) => `${region}-${at}`));
const names = ['home', ...regions];

test('of thirteen datacenters, a value that breaks a service only reaches the first wave', async () => {
  const { world, dc1: home, level } = await startScene({ names });
  const { sites } = world;
  const seen = sites.map((site) => record(site, () => shown(site)));
  for (let at = 0; at < TRY_COUNT; at += 1) {
    const fault = FAULTS[at % FAULTS.length] ?? 'check';
    const id = `${fault}-${at}`;
    const isBad = (site: Site): boolean => shown(site) === id;
    const application = { service: id, fault, delayMs: 50 * (1 + at), isBad };
    await world.finish(Promise.all(sites.map((site) => runApplication(world, site, application))));
    // The datacenters take turns as the first wave. This includes the primary.
    const first = names[at % names.length] ?? '';
    const request = {
      id,
      waves: [[first], ['eu-*']],
      holdMs: 3000,
      writes: keys({ 'global/app': id }),
    };
    await world.finish(start(sites[(5 * at + 3) % sites.length] ?? home, request));
    await world.until(() => rolloutAt(home, id)?.state === 'halted');
    await level();
    expect(names.filter((_, place) => seen[place]?.includes(id))).toEqual([first]);
    expect(sites.filter((site) => shown(site) !== 'old')).toEqual([]);
  }
});

test('of thirteen datacenters, all show the old value within a second after abort', async () => {
  const { world, values } = await startScene({ names });
  const tookMs: number[] = [];
  for (let at = 0; at < TRY_COUNT; at += 1) {
    const [id, site] = [`r${at}`, world.site(names[at % names.length] ?? '')];
    await world.finish(start(site, { id, waves: [['*']], holdMs: 60_000 }));
    await world.until(() => values().every((value) => value === 'new'));
    const aborting = steer(site, 'abort', id);
    tookMs.push(await world.until(() => values().every((value) => value === 'old')));
    await world.finish(aborting);
  }
  // The limit of one second is in virtual time, in which a round trip between datacenters takes
  // up to 160 ms.
  expect(Math.max(...tookMs)).toBeLessThan(1000);
});
