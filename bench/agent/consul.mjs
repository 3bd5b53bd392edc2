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
import { chartOf } from './consul/chart.mjs';
import { clearConsulVariables } from './consul/clusters.mjs';
import { ROWS } from './consul/rows.mjs';
import { TOKEN_COUNT, TOKEN_REQUESTS } from './consul/tokens.mjs';
import { runRows } from './speed/run-rows.mjs';

const CHART = new URL('../reports/consul.svg', import.meta.url);
const BUILT_EXECUTABLE = fileURLToPath(new URL('../../dist/konsul', import.meta.url));

const options = readOptions(
  {
    rows: Object.keys(ROWS),
    rounds: 3,
    secs: 2,
    warm: 5,
    requests: Object.keys(TOKEN_REQUESTS),
    tokens: TOKEN_COUNT,
    instances: 100_000,
    pause: 30,
    idle: false,
    kills: 9,
    executable: existsSync(BUILT_EXECUTABLE) ? BUILT_EXECUTABLE : '',
    profile: '',
    port: 27_700,
    dry: false,
    'in-own-network': false,
  },
  {
    rows: [
      'The rows to measure; docs/measurements.md describes them. The others keep their figures',
      'on the page.',
    ],
    rounds: 'A rate is the median of this many rounds.',
    secs: 'The seconds of a round. The row tokens takes half as many, rounded up.',
    warm: [
      'The longest warm-up of each side in seconds.',
      'Raise it on a busy machine, where Node needs longer to compile its code.',
    ],
    requests: 'Row tokens: the requests to measure. A part of them implies --dry.',
    tokens: 'Row tokens: the number of tokens. Another number implies --dry.',
    instances: 'Row services: the size of the catalog.',
    pause: 'Row memory: the seconds from the load to the last reading. "Idle" is after a third.',
    idle: 'Row memory: only the idle agents. Implies --dry.',
    kills: 'Row failover: the leaders to kill.',
    executable: 'The single executable, which the rows command and memory measure too.',
    profile: [
      "A folder for CPU profiles of Konsul's agents, servers first. The most expensive functions",
      'are printed. Not for the rows failover, command and memory. Implies --dry.',
    ],
    port: 'The first port of the agents.',
    dry: 'Only print the figures, and leave the page as it is.',
    peer: 'The command of another agent in place of Consul, such as an earlier release. Implies --dry.',
  },
);

clearConsulVariables();

/** The name and release of a program, such as "Consul v1.7.3". */
function versionOf(command) {
  const [program, ...words] = command.split(' ');
  return execFileSync(program, [...words, 'version'], { encoding: 'utf8' }).split('\n')[0];
}

const peer = options.peer ?? findPrograms('consul')?.['consul'];
if (peer === undefined) process.exit(1);

// Consul runs only in a network without a route, so that it cannot call out.
if (isInOwnNetwork()) {
  ip('link set lo up');
  const profile = options.profile && resolve(options.profile);
  const commands = { ours: ownAgentCommand({ isProfiled: profile !== '' }), peer };
  const peerName = versionOf(peer);
  const isWhole =
    !options.idle &&
    options.tokens === TOKEN_COUNT &&
    Object.keys(TOKEN_REQUESTS).every((name) => options.requests.includes(name));
  // The page shows only whole rows beside Consul, and none that a profiler has slowed.
  const dry = options.dry || !isWhole || options.peer !== undefined || profile !== '';
  const settings = { ...options, commands, peerName, profile, dry };
  const results = await runRows('consul', ROWS, settings);
  if (results !== undefined) writeFileSync(CHART, chartOf(results, peerName));
} else process.exitCode ??= 1;
