import { expect, test } from 'vitest';
import { FAILURES, failing, healthy } from './application.js';
import { keys } from './rollout-json.js';
import { type Scene, sharedFederation } from './scene.js';

/** `ALL_TRIES=1` makes 20 tries of each kind, which cover all `FAILURES`. */
const TRY_COUNT = process.env['ALL_TRIES'] === undefined ? 2 : 20;
/** Some failures show only after ten seconds. */
const TRY_MS_MAX = 15_000;
const regions = ['ap', 'eu', 'us'].flatMap((region) => [1, 2, 3, 4].map((at) => `${region}-${at}`));
const names = ['home', ...regions];

test('of thirteen datacenters, a bad value reaches only the first wave, and abort takes a second', () =>
  sharedFederation({ datacenters: names })(async (scene) => {
    await rollOutBadValues(scene);
    await abortRollouts(scene);
  }, TRY_COUNT * TRY_MS_MAX));

async function rollOutBadValues({ all, dc1: home, inSync, values, sleep }: Scene): Promise<void> {
  const seen = await Promise.all(all.map((datacenter) => datacenter.recordValues()));
  for (let at = 0; at < TRY_COUNT; at += 1) {
    const failure = FAILURES[at % FAILURES.length] ?? 'check';
    const ID = `${failure}-${at}`;
    await Promise.all(
      all.flatMap((datacenter) => healthy(ID).map((request) => datacenter.put(...request))),
    );
    // The datacenters take turns as the first wave. This includes the primary.
    const first = all[at % all.length] ?? home;
    const request = { ID, Waves: [first.name, 'eu-*'], Hold: '3s' };
    const starter = all[(5 * at + 3) % all.length] ?? home;
    await starter.start({ ...request, Changes: keys({ 'global/app': ID }) });
    await first.shows(ID);
    await sleep(50 * (1 + at));
    await first.put(...failing(ID, failure));
    await home.becomes('halted', ID);
    await inSync();
    expect(names.filter((_, place) => seen[place]?.includes(ID))).toEqual([first.name]);
    expect(new Set(await values())).toEqual(new Set(['old']));
  }
}

async function abortRollouts({ all, dc1: home, time }: Scene): Promise<void> {
  const everywhere = (value: string): Promise<unknown> =>
    Promise.all(all.map((datacenter) => datacenter.shows(value)));
  for (let at = 0; at < TRY_COUNT; at += 1) {
    const [ID, datacenter] = [`r${at}`, all[at % all.length] ?? home];
    await datacenter.start({ ID, Waves: ['*'], Hold: '1m' });
    await everywhere('new');
    const [tookMs] = await Promise.all([time(everywhere('old')), datacenter.steer('abort', ID)]);
    expect(tookMs).toBeLessThan(1000);
  }
}
