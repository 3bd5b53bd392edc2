// Measures one server's share of a large fleet, with access control and TLS; see ../README.md.
// Each file in rows/ exports `measure(fleet)`, which resolves to `{ case: { metric: number } }`.
// The rows of load/ run beside Consul instead, each with agents of its own.
import { readdirSync } from 'node:fs';
import { basename } from 'node:path';
import { ownAgentCommand } from '../../test/support/load/agent-cluster.mjs';
import { withFleet } from '../../test/support/load/fleet.mjs';
import { readOptions } from '../../test/support/load/options.mjs';
import { compare, sidesWithPeer } from '../harness/series.mjs';
import { LOADS } from './load/rows.mjs';
import { runLoads } from './load/run.mjs';

const files = readdirSync(new URL('rows', import.meta.url)).map((file) => basename(file, '.mjs'));
const known = [...files.sort(), ...Object.keys(LOADS)];
const options = readOptions(
  {
    rows: [...files, 'load'],
    runs: 1,
    agents: 2_000,
    instances: 2_000,
    changes: 10,
    dials: 6_000,
    members: 10_000,
    segments: 10,
    port: 28_900,
    secs: 30,
    warm: 10,
    behind: 200,
    'client-agents': 8,
    tls: false,
    sides: ['konsul', 'peer'],
    profile: '',
    'in-own-network': false,
  },
  {
    rows: [
      "The files in bench/fleet/rows, and these rows of a fleet's steady load beside Consul:",
      ...Object.entries(LOADS).map(([name, { about }]) => `${name}: ${about}`),
      'A row of load takes about two minutes, and 2,000 instances need about 9,000 open files.',
      '  Failures are errors, answers with a wrong number of instances or keys, calls that are',
      '  still open when the next is due, and changes that never reach a watcher. The bench',
      '  counts them, prints the first, and ends with status 1. The figures of several client',
      '  agents are the mean of one.',
      'The rows herd, join, segments and idle start agents of their own. The row idle needs',
      '  Consul.',
    ],
    runs: 'A figure is the median of this many runs.',
    agents: 'The stand-ins for client agents.',
    instances: 'The instances of the large service, or of the whole fleet in the rows of load.',
    changes: 'The measured changes of the large service.',
    dials: 'Row herd: the agents that dial at once.',
    members: 'Rows join and segments: the members of a pool.',
    segments: 'Row segments: the number of pools.',
    port: 'The first port of the agents.',
    secs: 'Rows of load: the measured seconds of each side.',
    warm: 'Rows of load: the seconds of full load before the measurement.',
    behind: 'Rows load-client and load-client-one-token: the instances, in place of --instances.',
    'client-agents': 'Rows load-clients and load-clients-one-token: the number of client agents.',
    tls: 'Rows of load: HTTPS for the instances, and TLS between the agents. The start takes longer.',
    sides: 'Rows of load: the programs to run. `--sides konsul` needs no Consul.',
    profile: [
      "Rows of load: a folder for CPU profiles of Konsul's agents, the server first. The start of",
      'a profile blocks its agent for a moment, which raises the p99 delays.',
    ],
    peer: [
      'The command of another agent, such as an earlier release. It replaces Consul. Outside',
      'the rows of load, it must be a release of Konsul.',
    ],
  },
);
const { runs, agents, instances, changes, peer } = options;
for (const name of options.rows) {
  if (!known.includes(name)) throw new Error(`there is no row "${name}"; there are ${known}`);
}
const rows = options.rows.filter((name) => files.includes(name));
const loads = options.rows.filter((name) => !files.includes(name));

const measure = (command) =>
  withFleet(command, options, async (fleet) => {
    const cases = {};
    for (const name of rows) {
      const row = await import(`./rows/${name}.mjs`);
      Object.assign(cases, await row.measure(fleet));
    }
    return cases;
  });

// `runLoads` starts this program again in a network of its own, where these rows must not repeat.
if (rows.length > 0 && !options['in-own-network']) {
  await compare({
    bench: 'fleet',
    runCount: runs,
    sides: sidesWithPeer(measure, peer, ownAgentCommand()),
    settings: { agents, instances, changes },
  });
}
if (loads.length > 0) await runLoads(loads, options);
