// Measures the committed entries per second of three servers over TCP on loopback, and compares
// them with other implementations; see ../README.md.
import { machineReport, machineTimes } from '../../test/support/load/machine.mjs';
import { readOptions } from '../../test/support/load/options.mjs';
import { withDirectory } from '../../test/support/load/paths.mjs';
import { rounded } from '../../test/support/load/statistics.mjs';
import { report } from '../harness/pairs.mjs';
import { writeSpeedTable } from '../harness/speed-table.mjs';
import { Group } from './group.mjs';
import { raftSides, raftVersions } from './peers.mjs';
import { raftSections, writeRaftPictures } from './sections.mjs';

const options = readOptions(
  {
    runs: 5,
    secs: 2.5,
    callers: [1, 4, 16, 64, 256],
    bytes: 256,
    store: ['disk', 'mem'],
    warm: 3,
    port: 24_100,
  },
  {
    callers: "The numbers of concurrent callers in the leader's process.",
    store: 'The log is on disk, or in memory.',
    peer: [
      'The command of the implementation to compare with, in place of the default peers.',
      'bench/raft/raft-node.mjs describes its protocol.',
    ],
  },
);
const PORTS_PER_GROUP = 3;

/**
 * Measures all implementations ("sides") with one kind of log store. The Raft groups of all sides
 * run at the same time. For each number of callers, the groups are put under load one after the
 * other, so the values that are compared are measured within seconds of each other.
 *
 * @returns samples by side, number of callers and metric.
 */
async function measureStore(store, sides) {
  const samples = {};
  const groups = [];
  await withDirectory(async (directory) => {
    try {
      for (const [at, side] of sides.entries()) {
        const port = options.port + at * PORTS_PER_GROUP;
        const group = new Group(side, { directory: `${directory}/${at}`, port });
        groups.push({ name: side.name, group });
        samples[side.name] = {};
        await warm(group);
        report(`raft, ${store}: ${side.name} is warm`);
      }
      for (let run = 0; run < options.runs; run += 1)
        await measureRun({ store, run, groups, samples });
    } finally {
      await Promise.all(groups.map(({ group }) => group.stop()));
    }
  });
  return samples;
}

/**
 * Warms up a group, long enough for both of Node's JIT compilers to run and for the garbage
 * collector of any side to adapt.
 */
async function warm(group) {
  const size = options.bytes;
  await group.load({ conc: 64, secs: options.warm, size });
  await group.load({ conc: 1, secs: options.warm, size });
}

async function measureRun({ store, run, groups, samples }) {
  for (const callers of options.callers) {
    for (const { name, group } of run % 2 === 0 ? groups : [...groups].reverse()) {
      const result = await group.load({ conc: callers, secs: options.secs, size: options.bytes });
      const { rate, p50, p99, cpuUs, errs } = result;
      samples[name][callers] ??= { rate: [], p50: [], p99: [], cpuUs: [], errs: [] };
      const known = samples[name][callers];
      for (const metric of Object.keys(known)) known[metric].push(result[metric]);
      report(
        `raft, ${store}, run ${run + 1} of ${options.runs}, ${callers} callers, ${name}: ` +
          `${rounded(rate)}/s, p50 ${rounded(p50)} ms, p99 ${rounded(p99)} ms, ` +
          `${rounded(cpuUs)} us${errs > 0 ? `, ${errs} failed` : ''}`,
      );
    }
  }
}

const before = machineTimes();
const sides = raftSides(options.peer);
const stores = {};
for (const store of options.store) stores[store] = await measureStore(store, sides[store]);
const machine = machineReport(before);
writeRaftPictures(stores);
const sections = writeSpeedTable({
  name: 'raft',
  title: 'Raft: committed entries',
  intro: introduction(),
  sections: raftSections(stores),
  machine,
});
for (const { title, rows } of sections) {
  console.log(title);
  for (const { measure, ratio } of rows) {
    console.log(`${measure}: ${rounded(ratio)}`);
  }
}
console.log(JSON.stringify({ bench: 'raft', options, machine, stores }));

function introduction() {
  const { runs, secs, bytes } = options;
  return [
    `Written by \`npm run bench -- raft\` on ${new Date().toISOString().slice(0, 10)}.`,
    raftVersions(),
    `Three servers run as separate processes on one machine and talk over TCP. Entries have ${bytes} ` +
      "bytes, and count when a majority has them on disk. The callers are in the leader's process, and " +
      `each sends its next entry when the last one is committed. There are ${runs} runs of ${secs} s ` +
      'for each number of callers, alternately for each implementation. The figures are medians, with the lowest ' +
      'and highest value. CPU is the CPU time of all three processes. Right after the runs, this disk ' +
      `made ${machine.durableWritesPerSecond} durable writes of 512 bytes per second, and a plain loop ` +
      `reached ${machine.loopMops} Mop/s.`,
    '![Committed entries per second against callers](raft-throughput.svg)',
    '![Latency against callers](raft-latency.svg)',
    '![CPU per entry against callers](raft-cpu.svg)',
  ].join('\n\n');
}
