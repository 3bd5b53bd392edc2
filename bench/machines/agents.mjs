// Real client agents with applications on each machine, beside Consul; see ../README.md.
import { once } from 'node:events';
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { requestJson } from '../../test/support/load/http-connection.mjs';
import { memoryOf } from '../../test/support/load/machine.mjs';
import { Applications } from '../../test/support/load/machines/applications.mjs';
import { agentSecretOf, MANAGEMENT_SECRET } from '../../test/support/load/machines/model.mjs';
import { readOptions } from '../../test/support/load/options.mjs';
import { quantile, sorted } from '../../test/support/load/statistics.mjs';
import { eventually } from '../../test/support/processes/agent-process.mjs';
import { put } from '../agent/consul/access-control.mjs';
import { withProfiles } from '../agent/speed/profiles.mjs';
import { report } from '../harness/pairs.mjs';
import { compareAtOnce } from '../harness/series.mjs';
import { coreSharesDuring, reportFailures, SERVERS, withDatacenter } from './datacenter.mjs';
import { LocalAgent } from './local-agent.mjs';
import { random } from './random.mjs';
import { enterWithSides } from './sides.mjs';

/** Cold agents that share a few cores miss timeouts if all applications start at once. */
const RAMP_MS_MAX = 20_000;

const options = readOptions(
  {
    machines: 20,
    warm: 180,
    secs: 60,
    sides: ['konsul', 'consul'],
    profile: '',
    'in-own-network': false,
  },
  {
    machines: 'The client agents of each side. Each serves ten instances.',
    warm: 'The seconds of load before the measurement. Node optimizes code for minutes.',
    secs: 'The measured seconds.',
    sides: [
      'Some of konsul, consul and peer. They run at the same time, and the first is divided by each',
      'of the others. A failed call of an application ends the bench with status 1.',
    ],
    profile: [
      "A folder for CPU profiles of Konsul's first server (0) and first client agent (1).",
      'Profiling raises their CPU time and the delays.',
    ],
    peer: 'The command of the side peer, such as an earlier release.',
  },
);
const sides = enterWithSides(options);

/** Lets all sides begin their load together, so that none is measured while another starts. */
const everySideReady = barrier(sides.length);
const everySideMeasured = barrier(sides.length);

if (sides.length > 0) {
  const target = createServer((_request, response) => response.end('ok'));
  await once(target.listen(0, '127.0.0.1').unref(), 'listening');
  const { port } = /** @type {import('node:net').AddressInfo} */ (target.address());
  const { machines, warm, secs } = options;
  await compareAtOnce({
    bench: 'machines',
    sides: Object.fromEntries(
      sides.map((side) => [side.name, () => measureSide(side, `127.0.0.1:${port}`)]),
    ),
    settings: { machines, warm, secs },
  });
}

function measureSide(side, checkTarget) {
  return withDatacenter({ ...side, clientCount: options.machines }, async (cluster) => {
    const server = new LocalAgent(cluster, 0);
    const clients = cluster.numbers.slice(SERVERS.length);
    const agents = clients.map((number) => new LocalAgent(cluster, number));
    const applications = new Applications({
      agents,
      server,
      managementSecret: MANAGEMENT_SECRET,
      checkTarget,
      nowMs: () => performance.now(),
      sleep: (durationMs) => sleep(durationMs, undefined, { ref: false }),
      random,
    });
    try {
      await applications.writeData();
      for (const number of clients) await startClient(cluster, number);
      await applications.register();
      await eventually('the catalog has all instances', () => requireInstances(cluster, clients));
      await everySideReady();
      return await measureLoad(side, cluster, applications);
    } finally {
      applications.stop();
      for (const agent of [server, ...agents]) agent.close();
    }
  });
}

async function startClient(cluster, number) {
  const Name = `client-${number}`;
  const Rules = `node "${Name}" { policy = "write" }\nservice_prefix "" { policy = "read" }`;
  await put(cluster.http(0), '/v1/acl/policy', { Name, Rules });
  const token = { SecretID: agentSecretOf(number), Policies: [{ Name }] };
  await put(cluster.http(0), '/v1/acl/token', token);
  cluster.startAgent(number);
  await eventually(`${Name} accepts tokens`, () =>
    requestJson(cluster.http(number), 'GET', '/v1/agent/self'),
  );
}

async function requireInstances(cluster, clients) {
  for (const number of clients) {
    const own = await requestJson(cluster.http(number), 'GET', '/v1/agent/checks');
    const known = await requestJson(cluster.http(0), 'GET', `/v1/health/node/client-${number}`);
    // The catalog also has the check of the node itself.
    if (known.length <= Object.keys(own).length) throw new Error(`client-${number} lacks checks`);
  }
}

async function measureLoad({ name, profile }, cluster, applications) {
  const { warm, secs } = options;
  report(`${name}: warming up for ${warm} s, then measuring for ${secs} s`);
  const warmedUp = sleep(warm * 1000);
  await applications.startCalls(Math.min(RAMP_MS_MAX, (warm * 1000) / 2));
  applications.startChanges();
  await warmedUp;
  applications.forgetDelays();
  const profiled = { numbers: [0, SERVERS.length], pid: (number) => cluster.pid(number) };
  const shares = await withProfiles(profiled, profile, 'machines', () =>
    coreSharesDuring(cluster, () => sleep(secs * 1000)),
  );
  applications.stop();
  const uses = shares.map(({ all }, number) => ({
    'CPU ms/s': all * 10,
    MB: memoryOf(cluster.pid(number)).resident,
  }));
  await everySideMeasured();
  const { delaysMs, failures } = applications;
  reportFailures(name, failures);
  return {
    'all servers': sumOf(uses.slice(0, SERVERS.length)),
    'a client agent': sumOf(uses.slice(SERVERS.length), options.machines),
    'poll of a key': quantilesOf(delaysMs.poll),
    'DNS lookup': quantilesOf(delaysMs.lookup),
    'change to watcher': quantilesOf(delaysMs.change),
    failures: { count: failures.length },
  };
}

function sumOf(uses, divisor = 1) {
  const total = (figure) => uses.reduce((sum, use) => sum + use[figure], 0) / divisor;
  return { 'CPU ms/s': total('CPU ms/s'), MB: total('MB') };
}

function quantilesOf(delaysMs) {
  const ordered = sorted(delaysMs);
  return {
    'p50 ms': quantile(ordered, 0.5),
    'p99 ms': quantile(ordered, 0.99),
    count: ordered.length,
  };
}

/** @returns a function whose promises resolve when it has been called `count` times. */
function barrier(count) {
  const waiting = [];
  return () =>
    new Promise((resolve) => {
      if (waiting.push(resolve) === count) for (const release of waiting) release();
    });
}
