// Compares membership and its codec with memberlist, and user events with Serf's own agents; see
// ../README.md.
import { spawnSync } from 'node:child_process';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { goPeer } from '../../test/support/load/go-peer.mjs';
import { machineReport, machineTimes } from '../../test/support/load/machine.mjs';
import { readOptions } from '../../test/support/load/options.mjs';
import { nodeCommand } from '../../test/support/load/paths.mjs';
import { commitOf } from '../harness/commit.mjs';
import { report } from '../harness/pairs.mjs';
import {
  machineText,
  renewSections,
  speedTableText,
  writeSpeedTable,
} from '../harness/speed-table.mjs';
import { measureCodec } from './codec.mjs';
import { measureEvents } from './events.mjs';
import { measureFaults } from './faults.mjs';
import { measureJoins, measureSlowJoins } from './joins.mjs';
import { measureLife } from './life.mjs';

const FULL = {
  runs: 5,
  broadcasts: 5,
  kills: 5,
  steadyMs: 20_000,
  codecRuns: 21,
  codecMs: 120,
  joinRuns: 7,
  joinMembers: [50, 100, 200],
  slowJoins: 100,
  slowJoinsOfPeer: 20,
  slowJoinMembers: 50,
  faultRuns: 3,
  faultMembers: 50,
  faultMs: 30_000,
  eventRuns: 5,
  agents: 20,
  events: 8,
};

/** Settings of a short run, which shows that everything works and gives rough figures. */
const QUICK = {
  ...FULL,
  runs: 1,
  broadcasts: 3,
  steadyMs: 8_000,
  codecRuns: 3,
  codecMs: 60,
  joinRuns: 2,
  slowJoins: 5,
  slowJoinsOfPeer: 2,
  faultRuns: 1,
  faultMs: 12_000,
  eventRuns: 1,
  agents: 10,
};

const PARTS = ['codec', 'life', 'joins', 'slow-joins', 'faults', 'events'];

const options = readOptions(
  {
    quick: false,
    parts: PARTS,
    members: 100,
    port: 21_000,
    serfPort: 26_000,
  },
  {
    quick: [
      'Takes five minutes. The report then goes to the temporary directory, as it does without',
      'a peer.',
    ],
    parts: 'The parts to measure. Each replaces its section of the report.',
    peer: [
      'The command of the implementation to compare with, in place of the default peers.',
      'bench/swim/swim-node.mjs describes its protocol.',
    ],
  },
);
const settings = {
  ...(options.quick ? QUICK : FULL),
  port: options.port,
  serfPort: options.serfPort,
};

const sides = {
  ours: nodeCommand('swim-node.mjs', import.meta.url),
  peer: options.peer ?? goPeer(new URL('../peers/memberlist', import.meta.url)),
};
// For measuring memory, tell Node to collect garbage early. Garbage that is left over from a burst
// of joins says nothing about the memory that a member needs.
const LEAN_FLAGS = ['--max-semi-space-size=1', '--optimize-for-size'];
const leanSides = { ...sides, ours: nodeCommand('swim-node.mjs', import.meta.url, LEAN_FLAGS) };
const codecs = {
  ours: nodeCommand('codec-node.mjs', import.meta.url),
  peer: goPeer(new URL('../peers/memberlist-codec', import.meta.url)),
};
const ownSerf = fileURLToPath(new URL('../../packages/serf/bin/konsul-serf.mjs', import.meta.url));
const agents = {
  ours: [process.execPath, ownSerf, 'agent'],
  peer: spawnSync('serf', ['version']).status === 0 ? ['serf', 'agent'] : undefined,
};

const measures = {
  codec: () => measureCodec({ commands: codecs, settings }),
  life: async () => [await measureLife({ sides: leanSides, n: options.members, settings })],
  joins: async () => [await measureJoins({ sides, settings })],
  'slow-joins': async () => [await measureSlowJoins({ sides, settings })],
  faults: async () => [await measureFaults({ sides, settings })],
  events: async () => [await measureEvents({ sides: agents, settings })],
};

const sections = [];
for (const part of options.parts) {
  if (measures[part] === undefined) throw new Error(`--parts ${part} is not one of ${PARTS}`);
  report(`${part} begins`);
  const before = machineTimes();
  const found = await measures[part]();
  const measured =
    `Measured on ${new Date().toISOString().slice(0, 10)} at commit ${commitOf('swim', 'serf', 'runtime')}. ` +
    machineText(machineReport(before));
  for (const section of found) {
    sections.push({ ...section, measured });
    report(`${section.title}\n${speedTableText(section.rows).join('\n')}`);
  }
}

// The documentation shows only complete comparisons. After a short run, or a run without a peer,
// write the results to a temporary folder.
const isShown = !options.quick && [sides, codecs, agents].every(({ peer }) => peer !== undefined);
const isWhole = options.parts.length === PARTS.length;
const compared = writeSpeedTable({
  ...(isShown ? {} : { folder: join(tmpdir(), 'konsul-bench-swim') }),
  name: 'swim',
  title: 'SWIM and Serf beside memberlist and serf',
  intro:
    'Written by `npm run bench -- swim`. The two sides, Konsul and its peer, run alternately on one machine, over loopback, with ' +
    "the profile `lan`. The peer is HashiCorp's memberlist, and for events the `serf` agent. The " +
    'figures are medians, with the lowest and highest value in brackets. The ratio is our median ' +
    "divided by the peer's, unless a section says otherwise.",
  sections: isShown && !isWhole ? renewSections('swim', sections) : sections,
});
console.log(JSON.stringify({ bench: 'swim', sections: compared }));
