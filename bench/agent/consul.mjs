// Measures the agent beside a real Consul, and writes the figures into docs/measurements.md; see
// ../README.md.
import { execFileSync } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ownAgentCommand } from '../../test/support/load/agent-cluster.mjs';
import { readOptions } from '../../test/support/load/options.mjs';
import { findPrograms } from '../../test/support/processes/programs.mjs';
import { ip, isInOwnNetwork } from '../../test/support/processes/separate-network.mjs';
import { findNode } from '../../tools/executable/find-node.mjs';
import { chartOf } from './consul/chart.mjs';
import { ROWS } from './consul/rows.mjs';
import { runRows } from './speed/run-rows.mjs';

const CHART = new URL('../reports/consul.svg', import.meta.url);
const BUILT_EXECUTABLE = fileURLToPath(new URL('../../dist/konsul', import.meta.url));

const options = readOptions({
  rows: Object.keys(ROWS),
  rounds: 3,
  secs: 2,
  /** The longest warm-up of each side, in seconds. */
  warm: 5,
  /** The size of the catalogue in the row `services`. */
  instances: 100_000,
  /** The seconds between the load and the last reading of the row `memory`. */
  pause: 30,
  kills: 9,
  /** The single executable, which the rows `memory` and `command` measure too. */
  executable: existsSync(BUILT_EXECUTABLE) ? BUILT_EXECUTABLE : '',
  /** A folder for CPU profiles of Konsul's agents during the measured rounds. */
  profile: '',
  port: 27_700,
  /** Only print the figures, and leave the page as it is. */
  dry: false,
  /** Set by `isInOwnNetwork`. */
  'in-own-network': false,
});

// The variables of Consul would redirect commands. With extra certificates, Node 20 parses all of
// its certificates at each start, which triples the time of an empty program.
for (const name of Object.keys(process.env)) {
  if (name.startsWith('CONSUL_') || name === 'NODE_EXTRA_CA_CERTS') delete process.env[name];
}
process.env['CHECKPOINT_DISABLE'] = '1';

/** The name and release of a program, such as "Consul v1.7.3". */
function versionOf(command) {
  const [program, ...words] = command.split(' ');
  return execFileSync(program, [...words, 'version'], { encoding: 'utf8' }).split('\n')[0];
}

const peer = options.peer ?? findPrograms('consul')?.['consul'];
if (peer === undefined) process.exit(1);

// This may download Node, so it comes before the bench leaves the network.
const node24 = options.rows.includes('memory') ? findNode(undefined) : process.execPath;

// Consul runs only in a network without a route, so that it cannot call out.
if (isInOwnNetwork()) {
  ip('link set lo up');
  const profile = options.profile && resolve(options.profile);
  const commands = { ours: ownAgentCommand({ isProfiled: profile !== '' }), peer };
  const peerName = versionOf(peer);
  // The page shows only the comparison with Consul, and none that a profiler has slowed.
  const dry = options.dry || options.peer !== undefined || profile !== '';
  const settings = { ...options, commands, peerName, profile, dry, node24 };
  const results = await runRows('consul', ROWS, settings);
  if (results !== undefined) writeFileSync(CHART, chartOf(results, peerName));
} else process.exitCode ??= 1;
