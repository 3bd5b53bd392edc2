import { seededRng, silentLogger } from '@konsul/runtime';
import { VirtualClock, VirtualDisk } from '@konsul/simulation';
import { expect, test } from 'vitest';
import type { KnownNames } from '../known-summaries.js';
import { ServiceNames } from './service-names.js';

const DAY_MS = 86_400_000;

async function restarted() {
  const [clock, disk] = [new VirtualClock(), new VirtualDisk({ rng: seededRng(1) })];
  await disk.makeDirectory('/data');
  const removed: string[] = [];
  const start = async (): Promise<ServiceNames> => {
    const names = new ServiceNames({
      dataDirectory: { path: '/data', disk: disk.session() },
      clock,
      logger: silentLogger,
      mayExist: (datacenter) => datacenter === 'hub',
      isRemoved: (datacenter) => removed.includes(datacenter),
    });
    await names.load();
    return names;
  };
  const first = await start();
  first.noteRoute('spoke', 'hub');
  first.follow([summary('hub', 'heard', 'web'), summary('spoke', 'heard', 'web', 'db')]);
  await new Promise(setImmediate);
  disk.crash();
  return { names: await start(), clock, disk, removed, start };
}

function summary(datacenter: string, status: KnownNames['status'], ...names: string[]): KnownNames {
  return { datacenter, status, names: new Set(names), version: names.length };
}

test('the names and the hub outlast a loss of power, until the datacenter answers', async () => {
  const { names } = await restarted();
  names.follow([summary('spoke', 'silent')]);
  expect(names.datacentersWith('web')).toEqual(['hub', 'spoke']);
  expect([names.hubOf('spoke'), names.hubOf('hub')]).toEqual(['hub', undefined]);
  names.follow([summary('spoke', 'heard', 'db')]);
  expect(['web', 'db'].map((one) => names.datacentersWith(one))).toEqual([['hub'], ['spoke']]);
});

test.each([
  [1, 1000, ['hub']],
  [100_000, 14_999, []],
  [100_000, 15_000, ['hub']],
])('beside %i names, a new one is known after %i ms at %j', async (count, pauseMs, expected) => {
  const { names, clock, disk, start } = await restarted();
  const many = new Set(Array.from({ length: count }, (_, at) => `service-${at}`));
  names.follow([{ ...summary('hub', 'heard'), names: many, version: 1 }]);
  clock.advanceBy(pauseMs);
  names.follow([{ ...summary('hub', 'heard'), names: many.add('new'), version: 2 }]);
  await new Promise(setImmediate);
  disk.crash();
  expect((await start()).datacentersWith('new')).toEqual(expected);
});

test('a denial and a removal end the names', async () => {
  const { names, removed, start } = await restarted();
  removed.push('spoke');
  names.follow([summary('hub', 'denied')]);
  await names.stop();
  expect((await start()).datacentersWith('web')).toEqual([]);
});

test('a datacenter that nothing else tells of is forgotten after three days, through restarts', async () => {
  const { names, clock, start } = await restarted();
  await names.stop();
  clock.advanceBy(3 * DAY_MS);
  const later = await start();
  later.follow([]);
  expect(later.datacentersWith('web')).toEqual(['hub', 'spoke']);
  clock.advanceBy(1);
  later.follow([]);
  expect(later.datacentersWith('web')).toEqual(['hub']);
});

test.each(['', '{}', '[null]', '[{"datacenter":1}]'])(
  'the damaged file "%s" is ignored',
  async (text) => {
    const { disk, start } = await restarted();
    const file = await disk.open('/data/remote-services.json');
    await file.truncate(0);
    await file.write(0, Buffer.from(text));
    expect((await start()).datacentersWith('web')).toEqual([]);
  },
);
