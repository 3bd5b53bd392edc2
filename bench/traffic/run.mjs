// Compares `konsul connect proxy` and `konsul gateway` with HAProxy or Envoy by their throughput per
// CPU second; see ../README.md.
import { execFile, spawnSync } from 'node:child_process';
import { promisify } from 'node:util';
import { machineReport, machineTimes } from '../../test/support/load/machine.mjs';
import { readOptions } from '../../test/support/load/options.mjs';
import { withDirectory } from '../../test/support/load/paths.mjs';
import { commitOf } from '../harness/commit.mjs';
import { goModulePeer } from '../harness/go-module.mjs';
import { takePairs } from '../harness/pairs.mjs';
import { speedTableText, writeSpeedTable } from '../harness/speed-table.mjs';
import { envoyProgram } from './envoy.mjs';
import { Stage } from './stage.mjs';

/** The titles of the three kinds of proxying that are measured. */
const WAYS = {
  gateway: 'The gateway passes TLS on',
  inbound: 'The proxy of the service ends TLS',
  upstream: 'The proxy of the caller begins TLS',
};
const JOBS = {
  get: { measure: 'MB to the caller', unit: 1e6 },
  put: { measure: 'MB to the service', unit: 1e6 },
  connect: { measure: 'new connections', unit: 1 },
};
const ALL_CASES = Object.keys(WAYS).flatMap((way) =>
  Object.keys(JOBS).map((job) => `${way}-${job}`),
);
/**
 * The number of concurrent callers in the `connect` job. Each opens one connection after another.
 */
const CONNECTING_COUNT = 8;
/** Time for Node to compile the code of a case before it is measured, as a multiple of `secs`. */
const WARM_UP = { get: 0.5, put: 0.5, connect: 6 };

const options = readOptions(
  {
    runs: 5,
    secs: 0.8,
    connections: 50,
    cases: ALL_CASES,
    port: 24_700,
    profile: '',
    beside: 'haproxy',
  },
  {
    beside: [
      'haproxy, with one thread, or envoy. The latter compares only the proxy, and writes',
      'bench/reports/traffic-envoy.md.',
    ],
  },
);
if (!['haproxy', 'envoy'].includes(options.beside)) fail('--beside takes haproxy or envoy');
if (options.cases.some((name) => !ALL_CASES.includes(name))) fail(`--cases takes ${ALL_CASES}`);
const envoy = options.beside === 'envoy' ? envoyProgram() : undefined;
const haproxy = /version (\S+)/.exec(String(spawnSync('haproxy', ['-v']).stdout))?.[1];
const load =
  ((envoy || haproxy) && goModulePeer('traffic-load')) ||
  fail(`this bench needs the programs ${options.beside} and go`);

/** @returns {never} */
function fail(text) {
  console.error(text);
  process.exit(1);
}

/**
 * Sends traffic through one side's proxy.
 *
 * @returns the megabytes or connections that it handled per CPU second.
 */
async function measure(stage, { side, way, job, secs }) {
  const { address, pid } = stage.ways[side][way];
  const { certificate, serverName } = stage.caller;
  const settings = JSON.stringify({
    ...{ certificate, job, address, pid, secs, serverName: way === 'upstream' ? '' : serverName },
    connections: job === 'connect' ? CONNECTING_COUNT : options.connections,
  });
  const { stdout } = await promisify(execFile)(load, [settings], { timeout: 60_000 });
  return { work: Number(stdout) / JOBS[job].unit };
}

async function rowOf(stage, way, job) {
  const { secs, runs: runCount } = options;
  await measure(stage, { side: 'konsul', way, job, secs: secs * WARM_UP[job] });
  const [ours, peer] = ['konsul', 'peer'].map(
    (side) => () => measure(stage, { side, way, job, secs }),
  );
  const sides = { ours, peer };
  const samples = await takePairs({ name: `${way}-${job}`, runCount, sides, isPaired: true });
  return {
    ...{ label: JOBS[job].measure, measure: `${JOBS[job].measure} for each second of CPU` },
    ...{ ours: samples.ours.work ?? [], peer: samples.peer.work ?? [], isPaired: true },
  };
}

async function measureAll(directory) {
  const nodeFlags = options.profile ? ['--cpu-prof', `--cpu-prof-dir=${options.profile}`] : [];
  const stage = new Stage({ directory, load, nodeFlags, port: options.port, envoy: envoy?.path });
  try {
    await stage.start();
    const sections = [];
    for (const [way, title] of Object.entries(WAYS)) {
      if (stage.ways.peer[way] === undefined) continue;
      const rows = [];
      for (const job of Object.keys(JOBS)) {
        if (options.cases.includes(`${way}-${job}`)) rows.push(await rowOf(stage, way, job));
      }
      if (rows.length > 0) sections.push({ id: way, title, rows });
    }
    return sections;
  } finally {
    await stage.stop();
  }
}

const PROFILE =
  'A profile (`--profile FOLDER`) shows where the time goes. For a new connection at the gateway, 70 % is ' +
  "in Node's sockets and their system calls, and 21 % in our code. For bytes to the service, 62 % is in " +
  "the writes to the service's socket, and 3 % in our code; this ratio to HAProxy varies between runs by about 0.1.";

function sidesWithHaproxy() {
  return (
    `Ours is commit ${commitOf('mesh', 'discovery')}: the commands \`konsul connect proxy\` and ` +
    `\`konsul gateway\` with a real agent. The peer is HAProxy ${haproxy} with one thread and its ` +
    'default buffers. Both use the certificates of the agent (ECDSA P-256) and TLS 1.3, verify the ' +
    'certificate of the other end, and resume no session. Only ours checks identities and intentions.'
  );
}

function sidesWithEnvoy() {
  return (
    `Ours is the built-in proxy of commit ${commitOf('mesh', 'discovery')}. The peer is Envoy ${envoy?.version} with one ` +
    'worker, which the same agent configures. Both pass TCP on, and check certificates, identities and intentions.'
  );
}

function introduction() {
  const { runs, secs, connections } = options;
  const [command, sides] = envoy
    ? ['traffic --beside envoy', sidesWithEnvoy()]
    : ['traffic', sidesWithHaproxy()];
  return [
    `Written by \`npm run bench -- ${command}\` on ${new Date().toISOString().slice(0, 10)}.`,
    sides,
    `One Go program acts as both the caller and the service, on loopback. It moves messages of 1 MiB over ${connections} connections, or ` +
      `opens connections, ${CONNECTING_COUNT} at a time, that ask for one byte each. After a warm-up the ` +
      `two proxies take turns ${runs} times for ${secs} s. A figure is the work done, divided by the CPU time of ` +
      'all threads of the proxy. A ratio is our figure divided by that of the peer, as the median over the turns; above 1, ours needs less CPU.',
    ...(envoy ? [] : [PROFILE]),
  ].join('\n\n');
}

const before = machineTimes();
const sections = await withDirectory(measureAll);
const machine = machineReport(before);
for (const { title, rows } of sections) console.log([title, ...speedTableText(rows)].join('\n  '));
// Write the report only after a run of all cases without the profiler.
if (options.cases.length === ALL_CASES.length && !options.profile) {
  const title = `Service traffic beside ${envoy ? 'Envoy' : 'HAProxy'}`;
  writeSpeedTable({
    name: envoy ? 'traffic-envoy' : 'traffic',
    title,
    intro: introduction(),
    sections,
    machine,
  });
}
