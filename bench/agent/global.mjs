// Measures the cost of replicating global data between real agents; see ../README.md.
import { setTimeout as sleep } from 'node:timers/promises';
import { machineReport, machineTimes } from '../../test/support/load/machine.mjs';
import { readOptions } from '../../test/support/load/options.mjs';
import { withDirectory } from '../../test/support/load/paths.mjs';
import { rounded } from '../../test/support/load/statistics.mjs';
import { Datacenter } from './datacenter.mjs';
import {
  deleteKey,
  LagMeter,
  watchMarks,
  writeKeys,
  writeMark,
  writeSteadily,
} from './global-load.mjs';

const options = readOptions(
  {
    parts: ['lag', 'two', 'many'],
    keys: 150_000,
    bytes: 256,
    rate: 500,
    secs: 20,
    warm: 40,
    gap: 1_000,
    secondaries: 12,
    trickle: 50,
    delay: 25,
    net: '127.0.32',
  },
  {
    warm: 'The seconds of writes before the lag is measured. Node compiles their code meanwhile.',
    gap: 'The number of keys that change while the link between the datacenters is cut.',
    trickle: 'The writes per second with many secondaries. They all share one machine.',
    delay: 'The delay of the link to each datacenter, in each direction.',
    parts: [
      'lag: The time of a first copy, and the replication lag under writes. With --keys 10000,',
      '  it takes about a minute.',
      'two: The traffic of that copy, and that after a link was down for so long that',
      '  tombstones expired.',
      "many: The CPU time that many secondaries add to the primary's leader.",
    ],
  },
);
/** How long a secondary is cut off: longer than tombstones are kept. */
const GAP_MS = 15_000;
/**
 * Tombstones expire after seconds, so that a short cut has the effect of a long one. The leaders
 * then search for them every second, which would distort other measurements.
 */
const SHORT_TOMBSTONES = { tombstone_ttl: '5s' };

const figures = {};
/**
 * Prints each figure at once, so that the first results are visible even if the run is stopped
 * early.
 */
function note(name, value) {
  figures[name] = value;
  console.log(`${name.padEnd(60)} ${value}`);
}

const secondsSince = (startedAtMs) => rounded((performance.now() - startedAtMs) / 1_000);
const report = (what) => process.stderr.write(`global: ${what}\n`);

/** Runs `use` with a primary and its secondaries, which are not connected yet. */
async function withDatacenters({ count, settings = {} }, use) {
  return await withDirectory(async (directory) => {
    const { net, delay: delayMs } = options;
    const create = (number) => new Datacenter({ directory, net, number, delayMs, settings });
    const primary = create(1);
    const secondaries = Array.from({ length: count }, (_, at) => create(at + 2));
    const all = [primary, ...secondaries];
    try {
      await Promise.all(all.map((datacenter) => datacenter.start()));
      await primary.whenIn('open');
      return await use(primary, secondaries);
    } finally {
      await Promise.all(all.map((datacenter) => datacenter.stop()));
    }
  });
}

async function federate(primary, secondaries) {
  for (const secondary of secondaries) {
    await primary.meet(secondary, { isDialling: false });
    await secondary.meet(primary, { isDialling: true });
  }
  await Promise.all(secondaries.map((secondary) => secondary.whenIn('level')));
}

const carried = (datacenters) => datacenters.reduce((sum, { link }) => sum + link.bytes, 0);

/** Measures the time that a new secondary needs for its copy, and until it returns a write. */
async function measureLag() {
  const { keys, bytes, rate, secs, warm } = options;
  return await withDatacenters({ count: 1 }, async (primary, [secondary]) => {
    report(`${keys} keys are written and copied`);
    await writeKeys(primary.http, { keys, bytes });
    const startedAtMs = performance.now();
    await federate(primary, [secondary]);
    note('joining: s until level', secondsSince(startedAtMs));
    report(`${rate} writes a second`);
    await writeSteadily(primary.http, { rate, secs: warm, keys, bytes, onSent: undefined });
    const lag = new LagMeter();
    const stopWatching = watchMarks(secondary.http, lag.onMark);
    const achieved = await writeSteadily(primary.http, {
      ...{ rate, secs, keys, bytes },
      onSent: lag.onSent,
    });
    await sleep(1_000);
    stopWatching();
    note('global writes a second', Math.round(achieved));
    note(`lag p50 of ${lag.count} marks, ms`, lag.at(0.5));
    note('lag p99, ms', lag.at(0.99));
    note('lag max, ms', lag.at(1));
  });
}

/** Measures a secondary that joins, and is cut off. */
async function measureTwo() {
  const { keys, bytes, gap } = options;
  return await withDatacenters(
    { count: 1, settings: SHORT_TOMBSTONES },
    async (primary, [secondary]) => {
      report(`${keys} keys are written`);
      let startedAtMs = performance.now();
      await writeKeys(primary.http, { keys, bytes });
      note(
        'keys written in transactions, a second',
        Math.round((keys * 1_000) / (performance.now() - startedAtMs)),
      );
      report('the other datacenter joins');
      await federate(primary, [secondary]);
      note(
        'joining: bytes on the wire for each byte of values',
        rounded(carried([primary, secondary]) / (keys * bytes)),
      );

      report(`the link is cut for ${GAP_MS / 1_000} s`);
      const links = [primary.link, secondary.link];
      for (const link of links) link.cut();
      await deleteKey(primary.http, `global/${keys - 1}`);
      await writeKeys(primary.http, { keys: gap, bytes });
      await sleep(GAP_MS);
      const mark = 1e6;
      await writeMark(primary.http, mark);
      const before = carried([primary, secondary]);
      const isInSync = new Promise((resolve) => {
        const stop = watchMarks(secondary.http, (seen) => {
          if (seen !== mark) return;
          stop();
          resolve(undefined);
        });
      });
      for (const link of links) link.heal();
      startedAtMs = performance.now();
      await isInSync;
      await secondary.whenIn('level');
      note(`after a gap with ${gap} keys that differ: s until level`, secondsSince(startedAtMs));
      note('after the gap: bytes on the wire', carried([primary, secondary]) - before);
      note(
        'after the gap: bytes for each byte that differs',
        rounded((carried([primary, secondary]) - before) / (gap * bytes)),
      );
    },
  );
}

/** Measures how much CPU each of many secondaries adds to the leader of the primary. */
async function measureMany() {
  const { secondaries: count, trickle: rate, secs, bytes } = options;
  const keys = 10_000;
  return await withDatacenters({ count }, async (primary, secondaries) => {
    await writeKeys(primary.http, { keys, bytes });
    const shareOfCore = async (perSecond) => {
      const [startedAtMs, usedS] = [performance.now(), primary.cpuS];
      const achieved = await writeSteadily(primary.http, {
        rate: perSecond,
        secs,
        keys,
        bytes,
        onSent: undefined,
      });
      const share = ((primary.cpuS - usedS) * 1_000) / (performance.now() - startedAtMs);
      return { achieved: Math.round(achieved), share };
    };
    report(`${rate} writes a second, for the primary alone`);
    const alone = await shareOfCore(rate);
    report(`${count} datacenters join`);
    await federate(primary, secondaries);
    report(`${rate} writes a second, for all`);
    const idle = await shareOfCore(0);
    const followed = await shareOfCore(rate);
    await Promise.all(secondaries.map((secondary) => secondary.whenIn('level')));
    note('writes a second, alone and followed', `${alone.achieved}, ${followed.achieved}`);
    note('share of a core, alone', rounded(alone.share));
    note(`share of a core, ${count} secondaries, no writes`, rounded(idle.share));
    note(`share of a core, ${count} secondaries`, rounded(followed.share));
    note(`what ${count} secondaries cost, share of a core`, rounded(followed.share - alone.share));
  });
}

const before = machineTimes();
if (options.parts.includes('lag')) await measureLag();
if (options.parts.includes('two')) await measureTwo();
if (options.parts.includes('many')) await measureMany();
console.log(JSON.stringify({ bench: 'global', options, figures, machine: machineReport(before) }));
process.exit(0);
