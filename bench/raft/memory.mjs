// Measures the memory of a group under load while one follower is away for minutes; see
// ../README.md.
import { mkdirSync, writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { linePlot } from '@konsul/simulation/report';
import { machineReport, machineTimes } from '../../test/support/load/machine.mjs';
import { readOptions } from '../../test/support/load/options.mjs';
import { withDirectory } from '../../test/support/load/paths.mjs';
import { median, rounded } from '../../test/support/load/statistics.mjs';
import { report } from '../harness/pairs.mjs';
import { writeSpeedTable } from '../harness/speed-table.mjs';
import { Group } from './group.mjs';
import { presentSides, raftVersions } from './peers.mjs';

const options = readOptions(
  {
    minutes: 10,
    callers: 64,
    pause: 10,
    bytes: 256,
    sample: 5,
    port: 24_180,
  },
  {
    minutes: 'The time for which the follower is away.',
    peer: [
      'The command of the implementation to compare with, in place of the default peers.',
      'bench/raft/raft-node.mjs describes its protocol.',
    ],
  },
);
const REPORTS = fileURLToPath(new URL('../reports/', import.meta.url));
const CATCH_UP_TIMEOUT_MS = 120_000;
const POLL_MS = 50;
/**
 * The share of the run that counts as warm-up, in which the garbage collector adapts to the load.
 */
const WARM_SHARE = 0.25;

/**
 * Measures the leader's memory over time, the number of applied entries, and the time that the
 * absent follower needs to catch up.
 */
async function measureSide(side) {
  return withDirectory(async (directory) => {
    const group = new Group(side, { directory, port: options.port, snapshots: true });
    try {
      await Promise.all(group.ids.map((id) => group.isUp(id)));
      const { callers: conc, pause: pauseMs, bytes: size } = options;
      const leader = await group.leader();
      for (const id of group.ids) group.send(id, { cmd: 'trickle', conc, pauseMs, size });
      await sleep(options.sample * 1_000);
      const away = group.ids.find((id) => id !== leader) ?? 0;
      await group.kill(away);
      const samples = await watch(group, leader, side.name);
      const applied = await appliedOf(group, leader);
      return { samples, applied, catchUpS: await catchUp(group, { leader, away }) };
    } finally {
      await group.stop();
    }
  });
}

async function watch(group, leader, name) {
  const samples = [];
  const startedAtMs = performance.now();
  for (let minutes = 0; minutes < options.minutes;) {
    await sleep(options.sample * 1_000);
    minutes = (performance.now() - startedAtMs) / 60_000;
    const { rss } = await group.ask(leader, { cmd: 'cpu' });
    samples.push([minutes, rss]);
    report(
      `raft-memory: ${name}, ${rounded(minutes)} of ${options.minutes} min: ${rounded(rss)} MB`,
    );
  }
  return samples;
}

async function appliedOf(group, id) {
  return (await group.ask(id, { cmd: 'applied' })).index;
}

/**
 * The seconds from the restart of the absent server until it has applied as many entries as the
 * leader had at that moment; NaN after a timeout.
 */
async function catchUp(group, { leader, away }) {
  const startedAtMs = performance.now();
  group.start(away);
  await group.isUp(away);
  const wanted = await appliedOf(group, leader);
  while ((await appliedOf(group, away)) < wanted) {
    if (performance.now() - startedAtMs > CATCH_UP_TIMEOUT_MS) return Number.NaN;
    await sleep(POLL_MS);
  }
  return (performance.now() - startedAtMs) / 1_000;
}

const before = machineTimes();
const sides = presentSides(options.peer);
const results = {};
for (const side of sides) results[side.name] = await measureSide(side);
const machine = machineReport(before);
writeReport();
console.log(JSON.stringify({ bench: 'raft-memory', options, machine, results }));

function writeReport() {
  mkdirSync(REPORTS, { recursive: true });
  writeFileSync(
    `${REPORTS}raft-memory.svg`,
    linePlot({
      title: 'Resident memory of the leader while a follower is away',
      subtitle: `${options.callers} callers with ${options.pause} ms between their writes`,
      x: { title: 'minutes', min: 0 },
      y: { title: 'MB', min: 0 },
      series: Object.entries(results).map(([label, { samples }]) => ({ label, points: samples })),
    }),
  );
  const [own = '', ...peers] = Object.keys(results);
  writeSpeedTable({
    name: 'raft-memory',
    title: 'Raft: a follower is away',
    intro: introduction(),
    sections: (peers.length > 0 ? peers : [undefined]).map((peer) => ({
      id: `beside-${peer ?? 'nobody'}`,
      title: peer === undefined ? 'Memory' : `Beside ${peer}`,
      rows: rowsOf(results[own], peer === undefined ? undefined : results[peer]),
    })),
    machine,
  });
  for (const [name, { samples, catchUpS }] of Object.entries(results)) {
    const { warm, late } = levels(samples);
    console.log(
      `${name}: ${rounded(median(warm))} MB, later ${rounded(median(late))} MB, ` +
        `caught up in ${rounded(catchUpS)} s`,
    );
  }
}

function levels(samples) {
  const inQuarter = (from, to) =>
    samples.filter(([at]) => at > from && at <= to).map(([, rssMb]) => rssMb);
  const { minutes } = options;
  return {
    warm: inQuarter(minutes * WARM_SHARE, minutes * 2 * WARM_SHARE),
    late: inQuarter(minutes * (1 - WARM_SHARE), minutes * 2),
  };
}

function rowsOf(own, peer) {
  const growth = ({ samples }) => {
    const { warm, late } = levels(samples);
    return median(late) / median(warm);
  };
  const row = (measure, take) => ({
    measure,
    ours: take(own),
    ...(peer && { peer: take(peer) }),
  });
  return [
    row('leader, MB in the last quarter', ({ samples }) => levels(samples).late),
    row('last quarter over the second', (one) => [growth(one)]),
    row('entries applied', ({ applied }) => [applied]),
    row('until the follower has caught up, s', ({ catchUpS }) => [catchUpS]),
  ];
}

function introduction() {
  const { minutes, callers, pause, bytes } = options;
  return [
    `Written by \`npm run bench -- raft-memory\` on ${new Date().toISOString().slice(0, 10)}.`,
    raftVersions(),
    'Three servers run on loopback with their logs on disk and default settings, so they take ' +
      `snapshots and shorten their logs. ${callers} callers in the leader's process write ${bytes} ` +
      `bytes and wait ${pause} ms after each write. One follower is killed and started again after ` +
      `${minutes} minutes.`,
    '![Memory of the leader](raft-memory.svg)',
  ].join('\n\n');
}
