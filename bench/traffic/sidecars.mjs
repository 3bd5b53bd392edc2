// Measures what xDS costs an agent, with real Envoys; see ../README.md.
import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { machineReport, machineTimes, memoryOf, useOf } from '../../test/support/load/machine.mjs';
import { readOptions } from '../../test/support/load/options.mjs';
import { withDirectory } from '../../test/support/load/paths.mjs';
import { median, rounded } from '../../test/support/load/statistics.mjs';
import { until } from '../agent/datacenter.mjs';
import { machineText } from '../harness/speed-table.mjs';
import { envoyArguments, envoyProgram, KONSUL, XDS_FLAGS } from './envoy.mjs';

const HOST = '127.0.27.21';
const AGENT = `${HOST}:8500`;
const PORTS = { admin: 25_000, inbound: 26_000, db: 27_000, next: 28_000 };
const START_COUNT = 5;
const FIRST_TOKEN = randomUUID();
/** Without access control, all sidecars would share their reads, and cost less. */
const ACL_FLAG = `-hcl=acl { enabled = true, default_policy = "deny", tokens { initial_management = "${FIRST_TOKEN}" } }`;
/** The time after which a new agent's memory is read. */
const SETTLE_MS = 5000;

const options = readOptions(
  { count: 50, changes: 10, secs: 30, before: '' },
  {
    count: 'The number of Envoys.',
    before: 'Another built checkout, whose agent is measured too.',
  },
);
const envoy = envoyProgram();
const numbers = Array.from({ length: options.count }, (_, at) => at);
const children = [];
process.once('exit', () => {
  for (const child of children) child.kill('SIGKILL');
});

function start(program, words) {
  const child = spawn(program, words, { stdio: ['ignore', 'ignore', 'inherit'] });
  children.push(child);
  return child.pid;
}

async function stopAll() {
  for (const child of children.splice(0).reverse()) {
    if (child.kill('SIGKILL')) await once(child, 'exit');
  }
}

async function call(url, init) {
  const headers = { 'X-Consul-Token': FIRST_TOKEN };
  const response = await fetch(`http://${url}`, { ...init, headers });
  const text = await response.text();
  if (!response.ok) throw new Error(`${url}: ${response.status} ${text}`);
  return text;
}

const put = (path, body) =>
  call(`${AGENT}/v1/${path}`, { method: 'PUT', body: JSON.stringify(body) });

async function startAgent(program, flags) {
  const common = ['-dev', '-log-level=error', `-bind=${HOST}`, `-client=${HOST}`];
  const pid = start(process.execPath, [program, 'agent', ...common, ...flags]);
  await until('the agent has an authority', () => call(`${AGENT}/v1/agent/connect/ca/leaf/db`));
  return pid;
}

function print(what, { resident, private: own }) {
  console.log(`${what}: ${rounded(resident)} MB resident, ${rounded(own)} MB private`);
}

/** The agents take turns, and each figure is a median. */
async function measureEmptyAgents() {
  const before = join(options.before, 'packages/agent/bin/konsul.mjs');
  const agents = [
    ...(options.before ? [{ what: 'the agent of --before', program: before, flags: [] }] : []),
    { what: 'without xDS', program: KONSUL, flags: [] },
    { what: 'with xDS and no sidecar', program: KONSUL, flags: XDS_FLAGS },
  ];
  const samples = [];
  for (let run = 0; run < START_COUNT; run += 1) {
    for (const { what, program, flags } of agents) {
      const pid = await startAgent(program, flags);
      await sleep(SETTLE_MS);
      samples.push({ what, ...memoryOf(pid) });
      await stopAll();
    }
  }
  for (const { what } of agents) {
    const middle = (field) =>
      median(samples.filter((one) => one.what === what).map((one) => one[field]));
    print(what, { resident: middle('resident'), private: middle('private') });
  }
}

/** Each sidecar calls the next one's service, and `db`, which they all share. */
function registerSidecar(at) {
  const upstream = (DestinationName, port) => ({
    ...{ DestinationName, LocalBindAddress: HOST, LocalBindPort: port + at },
  });
  const next = `service-${(at + 1) % options.count}`;
  return put('agent/service/register', {
    ...{ Name: `proxy-${at}`, Kind: 'connect-proxy', Address: HOST, Port: PORTS.inbound + at },
    Proxy: {
      ...{ DestinationServiceName: `service-${at}`, LocalServicePort: 8080 },
      Upstreams: [upstream('db', PORTS.db), upstream(next, PORTS.next)],
    },
  });
}

const moveDb = (Port) =>
  put('agent/service/register', { Name: 'db', Address: HOST, Port, Connect: { Native: true } });

async function untilAllKnow(port) {
  for (const at of numbers) {
    await until(`Envoy ${at} knows db at port ${port}`, async () =>
      (await call(`${HOST}:${PORTS.admin + at}/clusters`)).includes(`${HOST}:${port}::`),
    );
  }
}

async function measureSidecars(directory) {
  const pid = await startAgent(KONSUL, [...XDS_FLAGS, ACL_FLAG]);
  const cpuMsOf = async (work) => {
    const { cpuS } = useOf(pid);
    await work();
    return (useOf(pid).cpuS - cpuS) * 1000;
  };
  const restingMs = async () => {
    await sleep(SETTLE_MS);
    return (await cpuMsOf(() => sleep(options.secs * 1000))) / options.secs;
  };
  await moveDb(9000);
  const commands = [];
  for (const at of numbers) {
    await registerSidecar(at);
    const admin = `${HOST}:${PORTS.admin + at}`;
    const ServiceIdentities = [{ ServiceName: `service-${at}` }];
    const token = JSON.parse(await put('acl/token', { ServiceIdentities })).SecretID;
    const id = `proxy-${at}`;
    commands.push(await envoyArguments({ host: HOST, id, admin, directory, token }));
  }
  print(`${options.count} sidecars registered, none running`, memoryOf(pid));
  const aloneMs = await restingMs();
  const startMs = await cpuMsOf(async () => {
    for (const words of commands) start(envoy.path, words);
    await untilAllKnow(9000);
    for (const at of numbers)
      await until(`Envoy ${at} is ready`, () => call(`${HOST}:${PORTS.admin + at}/ready`));
  });
  print(`${options.count} Envoys ${envoy.version} running`, memoryOf(pid));
  const restMs = await restingMs();
  print(`after ${options.secs} s at rest`, memoryOf(pid));
  const changesMs = await cpuMsOf(async () => {
    for (let port = 9001; port <= 9000 + options.changes; port += 1) {
      await moveDb(port);
      await untilAllKnow(port);
    }
  });
  print(`after ${options.changes} changes`, memoryOf(pid));
  console.log(`CPU for the start of all Envoys, with their certificates: ${rounded(startMs)} ms`);
  console.log(
    `CPU at rest: ${rounded(restMs)} ms a second, and ${rounded(aloneMs)} without Envoys`,
  );
  console.log(`CPU for a change that reaches all: ${rounded(changesMs / options.changes)} ms`);
}

const before = machineTimes();
try {
  await measureEmptyAgents();
  await withDirectory(measureSidecars);
} finally {
  await stopAll();
}
console.log(machineText(machineReport(before)));
