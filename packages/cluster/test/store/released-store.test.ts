import { readFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { describe, expect, test } from 'vitest';
import { ReleaseRecordings, releasesWith } from '../../../../test/support/release-recordings.js';
import { simulatedStore } from './simulated-store.js';

// `test/e2e/releases/record-store.mjs` wrote the same rows under both names, before and after a snapshot.
const NAMES = ['snapshot', 'log'];
const RARITIES = [new Set(['ö😀']), new Date(86_400_000), 2n ** 70n, Uint8Array.of(0, 255)];
const YEAR_MS = 365 * 86_400_000;
const ENTRIES = [
  ['contested', 1],
  ['counter', 3.5],
  ['first', 1],
  ['lasting', 2],
  ['rarities', RARITIES],
  ['to', 11],
];

/** Starts three members, an hour after the recording, on disks with these files. */
async function startOn(filesOfMembers, facts, options) {
  const sim = await simulatedStore({ isStarted: false, isFounded: false, options });
  for (const [at, name] of sim.names.entries()) {
    sim.options.cluster[name] = { name: 'recorded' };
    sim.add(name);
    sim.world.crash(name);
    const disk = sim.world.disk(name);
    for (const [path, bytes] of filesOfMembers[at]) {
      await sim.run(async () => {
        await disk.makeDirectory(dirname(path));
        const file = await disk.open(path, { create: true });
        await file.writeDurably(0, bytes).finally(() => file.close());
        await disk.syncDirectory(dirname(path));
      });
    }
  }
  for (const name of sim.names) {
    sim.world.restart(name);
    sim.world.jumpWall(name, facts.log.tickMs + 3_600_000 - sim.world.clock.wallMs());
  }
  await sim.untilStoreWorks();
  return sim;
}

async function expectMaps(sim, name) {
  for (const store of sim.stores()) {
    const map = store.map(name);
    expect(await sim.run(() => map.list())).toEqual(ENTRIES);
    expect(await sim.run(() => map.ttl('first'))).toBe(Infinity);
    for (const key of ['counter', 'lasting'])
      expect((await sim.run(() => map.ttl(key))) / YEAR_MS).toBeCloseTo(50, 2);
  }
  // A transaction of the ended processes had reserved this key.
  expect(await sim.run(() => sim.stores()[0].map(name).increment('contested'))).toBe(2);
}

async function expectJobs(sim, name) {
  const queue = sim.stores()[1].queue(name);
  expect(await sim.run(() => queue.failed())).toMatchObject([
    { id: 'failed', data: { throws: true }, attempt: 2, error: 'the printer is on fire' },
  ]);
  const runs = {};
  const stop = queue.work((data, { id, attempt }) => {
    runs[id] = { data, attempt };
  });
  await sim.until(() => 'running' in runs);
  await sim.sleep(1_000);
  await sim.run(stop);
  expect(runs).toEqual({
    retried: { data: { throws: true }, attempt: 1 },
    waiting: { data: RARITIES, attempt: 1 },
    running: { data: {}, attempt: 2 },
  });
  expect(await sim.run(() => queue.counts())).toMatchObject({ waiting: 1, running: 0, failed: 1 });
  expect(await sim.run(() => queue.remove('delayed'))).toBe(true);
}

async function expectPausedQueue(sim, name) {
  const [store] = sim.stores();
  const queue = store.queue(`${name}-paused`);
  expect(await sim.run(() => queue.status())).toMatchObject({ isPaused: true });
  expect(await sim.run(() => queue.list())).toMatchObject([
    { id: 'due', state: 'waiting', priority: 7 },
    { id: 'cancelled', state: 'failed', error: 'the job was cancelled' },
    { id: 'done', state: 'done', progress: 50, result: RARITIES },
  ]);
  expect(await sim.run(() => store.map(`${name}-fenced`).get('runs'))).toBe(2);
}

async function expectWhole(sim, facts) {
  const [store] = sim.stores();
  for (const name of NAMES) {
    const locking = () => store.lock(name, () => undefined, { ifFree: true });
    expect(await sim.failure(locking)).toMatchObject({ code: 'LOCKED' });
  }
  for (const name of NAMES) {
    await expectMaps(sim, name);
    await expectJobs(sim, name);
    if (facts.version > 1) await expectPausedQueue(sim, name);
    const token = await sim.run(() => store.lock(name, (_, token) => token));
    expect(token).toBeGreaterThan(facts.log.token);

    // Only a schedule that has run before makes up for a tick that it has missed.
    // The call is made between two ticks, so that no new one comes due while the schedule starts.
    await sim.sleep(1_500 - (sim.at('n1').node.clock.wallMs() % 1_000));
    const calledAtMs = sim.at('n1').node.clock.wallMs();
    const ticks = [];
    const stop = store.schedule(name, 1_000, (at) => ticks.push(at.getTime()));
    await sim.until(() => ticks.length > 0);
    stop();
    expect(ticks[0]).toBeGreaterThan(facts[name].tickMs);
    expect(ticks[0]).toBeLessThan(calledAtMs);
  }
  for (const one of sim.stores()) expect(one.status().version).toBe(2);
  expect(sim.log.filter(({ level }) => level === 'error')).toEqual([]);
  expect(sim.log.filter(({ message }) => /differ|repair/.test(message))).toEqual([]);
}

const releases = releasesWith('store-facts.json', 'cluster');

test('no recorded release is missing', () => {
  expect(releases.length).toBeGreaterThanOrEqual(6);
});

describe.each(releases)('the store of %s', (release) => {
  const recordings = new ReleaseRecordings('cluster', release);

  test('opens whole from the directories that a crash has left', async () => {
    const facts = await recordings.readJson('store-facts.json');
    const files = await recordings.readFiles('store-data.json.gz');
    const filesOfMembers = Object.keys(facts.servers).map((member) =>
      files
        .filter(([path]) => path.startsWith(`${member}/`))
        .map(([path, bytes]) => [`/data${path.slice(member.length)}`, bytes]),
    );
    const sim = await startOn(filesOfMembers, facts, {});
    expect(sim.stores().map((store) => store.status().id)).toEqual(Object.values(facts.servers));
    for (const store of sim.stores()) expect(store.status().groupId).toBe(facts.groupId);
    await expectWhole(sim, facts);
  });

  test('opens whole from its backup', async () => {
    const facts = await recordings.readJson('store-facts.json');
    const backup = gunzipSync(await readFile(recordings.pathOf('store-backup.gz')));
    const options = { restoreFrom: '/data/backup' };
    await expectWhole(await startOn([[['/data/backup', backup]], [], []], facts, options), facts);
  });
});
