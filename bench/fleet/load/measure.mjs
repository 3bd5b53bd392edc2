// Starts and fills the agents of one program, and measures them under a fleet's load.
import { writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { createSecureContext } from 'node:tls';
import { withCluster } from '../../../test/support/load/agent-cluster.mjs';
import { forEach } from '../../../test/support/load/fleet.mjs';
import { useOf } from '../../../test/support/load/machine.mjs';
import { withDirectory } from '../../../test/support/load/paths.mjs';
import { median, quantile, sorted } from '../../../test/support/load/statistics.mjs';
import {
  put,
  registerTtlChecks,
  TTL_CHECK_COUNT,
  WITH_ACCESS_CONTROL,
  writePolicyAndFolders,
  writeTokens,
} from '../../agent/consul/access-control.mjs';
import { range, writeOperations } from '../../agent/speed/data.mjs';
import { withProfiles } from '../../agent/speed/profiles.mjs';
import { createCertificates } from '../../harness/certificates.mjs';
import { report } from '../../harness/pairs.mjs';
import { FleetModel, operationsOf, TRIMMING_POLICY } from './model.mjs';
import { LOADS, sizeOf } from './rows.mjs';
import { Traffic } from './traffic.mjs';

const SETTINGS = {
  ...WITH_ACCESS_CONTROL.settings,
  retry_interval: '1s',
  // All instances and agents call from one address.
  limits: { http_max_conns_per_client: 65_535, rpc_max_conns_per_client: 1_000 },
};
const READING_COUNT = 20;

/** @returns the figures of the row `name`, for the program that `command` runs. */
export function measureLoad(name, command, options) {
  const { instanceCount, clientCount } = sizeOf(LOADS[name], options);
  const model = new FleetModel(instanceCount, LOADS[name].tokens);
  return withDirectory(async (directory) => {
    const tls = options.tls ? await prepareTls(directory) : undefined;
    const shape = {
      command,
      directory,
      basePort: options.port,
      size: 1,
      clientCount,
      token: WITH_ACCESS_CONTROL.token,
      hasHttps: options.tls,
      settings: { ...SETTINGS, ...tls?.settings },
    };
    return await withCluster(shape, async (cluster) => {
      const called = clientCount === 0 ? [0] : cluster.numbers.slice(1);
      const ttlCheckCount = Math.ceil(TTL_CHECK_COUNT / called.length);
      await fill(cluster, model);
      for (const number of called) await registerTtlChecks(cluster.http(number), ttlCheckCount);
      const agents = called.map((number) =>
        tls ? { ...cluster.https(number), secureContext: tls.secureContext } : cluster.http(number),
      );
      const traffic = new Traffic({ model, server: cluster.http(0), agents, ttlCheckCount });
      try {
        report(`${name}: starting ${instanceCount} instances`);
        await forEach(instanceCount, (instance) => traffic.startWatches(instance));
        await traffic.openPools();
        for (const instance of range(instanceCount)) traffic.startCalls(instance);
        return await measureTraffic(name, { cluster, traffic }, options);
      } finally {
        traffic.close();
      }
    });
  });
}

/** Writes a CA and one certificate for all agents. */
async function prepareTls(directory) {
  const pems = (await createCertificates(['dc1']))?.dc1;
  if (pems === undefined) throw new Error('--tls needs the command openssl');
  const fileWith = (name) => {
    writeFileSync(`${directory}/${name}`, pems[name], { mode: 0o600 });
    return `${directory}/${name}`;
  };
  return {
    secureContext: createSecureContext({ ca: pems.authorityPem }),
    settings: {
      ca_file: fileWith('authorityPem'),
      cert_file: fileWith('certificatePem'),
      key_file: fileWith('privateKeyPem'),
      verify_incoming_rpc: true,
      verify_outgoing: true,
      verify_server_hostname: true,
    },
  };
}

async function fill(cluster, model) {
  const server = cluster.http(0);
  await writePolicyAndFolders(cluster);
  await put(server, '/v1/acl/policy', TRIMMING_POLICY);
  const tokens = range(model.tokenCount).map((number) => model.tokenOf(number));
  await writeTokens(server, tokens);
  await writeOperations(server, operationsOf(model.instanceCount));
}

async function measureTraffic(name, { cluster, traffic }, { warm, secs, profile }) {
  report(`${name}: warming up for ${warm} s, then measuring for ${secs} s`);
  traffic.startChanges();
  await sleep(warm * 1000);
  const [server, ...clients] = await withProfiles(cluster, profile, name, async () => {
    traffic.isMeasured = true;
    const uses = await useDuring(cluster, secs);
    traffic.isMeasured = false;
    const [{ rssMb, cpuPercent }] = uses;
    report(`${name}: the server had ${rssMb.toFixed()} MB and ${cpuPercent.toFixed(1)} % CPU`);
    await traffic.drain();
    return uses;
  });
  const { delays, failureCount, firstFailure } = traffic;
  if (failureCount > 0) {
    console.error(`${name}: ${failureCount} failures; the first: ${firstFailure}`);
    process.exitCode = 1;
  }
  if (delays.change.length === 0) throw new Error('no watcher saw a change');
  const mean = (figure) => clients.reduce((sum, use) => sum + use[figure], 0) / clients.length;
  return {
    'server MB': server.rssMb,
    'server CPU %': server.cpuPercent,
    ...(clients.length > 0 && { 'client MB': mean('rssMb'), 'client CPU %': mean('cpuPercent') }),
    ...quantilesOf('change', delays.change),
    ...quantilesOf('poll', delays.poll),
    'heartbeat p99 ms': quantile(sorted(delays.heartbeat), 0.99),
    'changes seen': delays.change.length,
    failures: failureCount,
  };
}

/**
 * Watches the agents for `secs` seconds. The memory is a median, since it rises and falls with
 * garbage collection.
 *
 * @returns the resident memory of each agent, and its share of one core.
 */
async function useDuring(cluster, secs) {
  const read = () => cluster.numbers.map((number) => useOf(cluster.pid(number)));
  const [startedAtMs, readings] = [performance.now(), [read()]];
  while (readings.length <= READING_COUNT) {
    const dueAtMs = startedAtMs + (secs * 1000 * readings.length) / READING_COUNT;
    await sleep(Math.max(0, dueAtMs - performance.now()));
    readings.push(read());
  }
  const elapsedS = (performance.now() - startedAtMs) / 1000;
  return cluster.numbers.map((number) => {
    const own = readings.map((reading) => reading[number]);
    const cpuS = own.at(-1).cpuS - own[0].cpuS;
    if (Number.isNaN(cpuS)) throw new Error(`agent ${number} has ended`);
    return { rssMb: median(own.map(({ rssMb }) => rssMb)), cpuPercent: (100 * cpuS) / elapsedS };
  });
}

function quantilesOf(kind, delaysMs) {
  const ordered = sorted(delaysMs);
  return {
    [`${kind} p50 ms`]: quantile(ordered, 0.5),
    [`${kind} p99 ms`]: quantile(ordered, 0.99),
  };
}
