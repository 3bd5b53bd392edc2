// Measures how long a group commits nothing after its leader is killed under load; see
// ../README.md.
import { mkdirSync, writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { cdfPlot } from '@konsul/simulation/report/internal';
import { machineReport, machineTimes } from '../../test/support/load/machine.mjs';
import { readOptions } from '../../test/support/load/options.mjs';
import { withDirectory } from '../../test/support/load/paths.mjs';
import { quantile, rounded, sorted } from '../../test/support/load/statistics.mjs';
import { report } from '../harness/pairs.mjs';
import { writeSpeedTable } from '../harness/speed-table.mjs';
import { Group } from './group.mjs';
import { presentSides, raftVersions } from './peers.mjs';

const options = readOptions(
  {
    kills: 100,
    block: 10,
    callers: 8,
    pause: 2,
    bytes: 256,
    settle: 1_500,
    port: 24_140,
  },
  {
    kills: 'The leaders to kill.',
    peer: [
      'The command of the implementation to compare with, in place of the default peers.',
      'bench/raft/raft-node.mjs describes its protocol.',
    ],
  },
);
const REPORTS = fileURLToPath(new URL('../reports/', import.meta.url));
const RECOVERY_TIMEOUT_MS = 60_000;

/** Kills the present leader `killCount` times. All three servers run before every kill. */
async function killAgainAndAgain(side, killCount, onPause) {
  await withDirectory(async (directory) => {
    const group = new Group(side, { directory, port: options.port, snapshots: true });
    try {
      await Promise.all(group.ids.map((id) => group.isUp(id)));
      for (const id of group.ids) trickle(group, id);
      for (let kill = 0; kill < killCount; kill += 1) {
        await committedBy(group, () => true);
        await sleep(options.settle);
        onPause(await pauseOfKill(group));
      }
    } finally {
      await group.stop();
    }
  });
}

function trickle(group, id) {
  const { callers: conc, pause: pauseMs, bytes: size } = options;
  group.send(id, { cmd: 'trickle', conc, pauseMs, size });
}

/**
 * The time from killing the leader until another server reports a commit. Both moments are measured
 * on this process's clock.
 */
async function pauseOfKill(group) {
  const leader = await group.leader();
  const killedAtMs = performance.now();
  const committing = committedBy(group, (id) => id !== leader);
  await group.kill(leader);
  const pauseMs = (await committing) - killedAtMs;
  group.start(leader);
  await group.isUp(leader);
  trickle(group, leader);
  return pauseMs;
}

/**
 * Waits for the next commit on any server for which `isWanted` returns true. Resolves with the time
 * at which the commit was reported.
 */
function committedBy(group, isWanted) {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(
      () => reject(new Error(`nothing was committed for ${RECOVERY_TIMEOUT_MS} ms`)),
      RECOVERY_TIMEOUT_MS,
    );
    group.onCommitted = (id) => {
      if (!isWanted(id)) return;
      clearTimeout(timer);
      resolve(performance.now());
    };
  });
}

const before = machineTimes();
const sides = presentSides(options.peer);
/** @type {Record<string, number[]>} */
const pausesMs = Object.fromEntries(sides.map(({ name }) => [name, []]));
for (let done = 0; done < options.kills; done += options.block) {
  const count = Math.min(options.block, options.kills - done);
  for (const side of sides) {
    const known = pausesMs[side.name] ?? [];
    await killAgainAndAgain(side, count, (pauseMs) => {
      known.push(pauseMs);
      report(
        `raft-failover: ${side.name}, kill ${known.length} of ${options.kills}: ` +
          `${rounded(pauseMs)} ms`,
      );
    });
  }
}
const machine = machineReport(before);
writeReport();
console.log(JSON.stringify({ bench: 'raft-failover', options, machine, pausesMs }));

function writeReport() {
  const [own = '', ...peers] = Object.keys(pausesMs);
  mkdirSync(REPORTS, { recursive: true });
  writeFileSync(
    `${REPORTS}raft-failover.svg`,
    cdfPlot({
      title: 'Time without a committed write after kill -9 of the leader',
      subtitle: `${options.kills} kills of each under load, all with their defaults`,
      x: { title: 'ms', min: 0 },
      series: Object.entries(pausesMs).map(([label, values]) => ({ label, values })),
    }),
  );
  const shares = [
    ['median', 0.5],
    ['p99', 0.99],
  ];
  const at = (name, share) => [quantile(sorted(pausesMs[name]), share)];
  const sections = (peers.length > 0 ? peers : [undefined]).map((peer) => ({
    id: `beside-${peer ?? 'nobody'}`,
    title: peer === undefined ? 'Time without writes' : `Beside ${peer}`,
    rows: [
      ...shares.map(([label, share]) => ({
        measure: `without a write, ${label}, ms`,
        label,
        ours: at(own, share),
        ...(peer !== undefined && { peer: at(peer, share) }),
      })),
      {
        measure: 'all kills, ms',
        label: 'all',
        ours: pausesMs[own],
        ...(peer !== undefined && { peer: pausesMs[peer] }),
      },
    ],
  }));
  writeSpeedTable({
    name: 'raft-failover',
    title: 'Raft: the leader is killed',
    intro: introduction(),
    sections,
    machine,
  });
  for (const name of Object.keys(pausesMs)) {
    console.log(
      `${name}: median ${rounded(...at(name, 0.5))} ms, p99 ${rounded(...at(name, 0.99))} ms`,
    );
  }
}

function introduction() {
  const { callers, pause, bytes, kills, block, settle } = options;
  return [
    `Written by \`npm run bench -- raft-failover\` on ${new Date().toISOString().slice(0, 10)}.`,
    raftVersions(),
    'Three servers run on loopback with their logs on disk and default settings. An election begins ' +
      'after 250 to 500 ms without a leader in Konsul, and after 1 to 2 s in hashicorp/raft and etcd. ' +
      `${callers} callers in the leader's process write ${bytes} bytes and wait ${pause} ms after each ` +
      'write. The leader is killed with SIGKILL. One process watches all servers, and measures the time ' +
      'until it hears that another server has committed a write. Then the killed server is started ' +
      `again. The next kill follows ${settle} ms after the first commit with all three servers. Each ` +
      `implementation's leader is killed ${kills} times, in turns of ${block} kills, each turn with a new ` +
      'group.',
    '![Time without a committed write](raft-failover.svg)',
  ].join('\n\n');
}
