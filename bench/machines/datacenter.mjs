// Three servers and some client agents, with mutual TLS, access control and encrypted gossip. Konsul
// and Consul get the same files, and otherwise keep their default settings.
import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { AgentCluster } from '../../test/support/load/agent-cluster.mjs';
import { threadTimesOf } from '../../test/support/load/machine.mjs';
import {
  agentSecretOf,
  DNS_TOKEN,
  MANAGEMENT_SECRET,
  range,
} from '../../test/support/load/machines/model.mjs';
import { withDirectory } from '../../test/support/load/paths.mjs';
import { eventually } from '../../test/support/processes/agent-process.mjs';
import { put } from '../agent/consul/access-control.mjs';
import { issueCertificates } from '../harness/certificates.mjs';

export const SERVERS = range(3);

/**
 * Starts the servers, runs `use`, and kills all agents afterwards. `use` gets the cluster, whose
 * client agents it must start, and the client agents' certificate.
 */
export async function withDatacenter({ command, port, clientCount = 0 }, use) {
  const pems = await issueCertificates({
    server: 'server.dc1.consul',
    client: 'client.dc1.consul',
  });
  if (pems === undefined) throw new Error('this bench needs the command openssl');
  return await withDirectory(async (directory) => {
    const common = commonSettings();
    const settings = (number) => {
      const role = SERVERS.includes(number) ? 'server' : 'client';
      return { ...common, ...tlsSettings(`${directory}/${role}`, pems[role]), acl: aclOf(number) };
    };
    const cluster = new AgentCluster({
      command,
      directory,
      basePort: port,
      size: SERVERS.length,
      clientCount,
      token: MANAGEMENT_SECRET,
      settings,
    });
    try {
      for (const number of SERVERS) cluster.startAgent(number);
      // Consul accepts policies some seconds later than keys.
      await eventually('the servers accept policies', () =>
        put(cluster.http(0), '/v1/acl/policy', { Name: 'ready' }),
      );
      return await use(cluster, pems.client);
    } finally {
      await cluster.stop();
    }
  });
}

/**
 * Runs `work`.
 *
 * @returns each agent's share of a core in that time, in percent: `main` for its main thread, and
 *   `all` for all its threads.
 */
export async function coreSharesDuring(cluster, work) {
  const read = () => cluster.numbers.map((number) => threadTimesOf(cluster.pid(number)));
  const [startedAtMs, before] = [performance.now(), read()];
  await work();
  const percentOf = (ms) => (100 * ms) / (performance.now() - startedAtMs);
  return read().map(({ mainMs, allMs }, number) => ({
    main: percentOf(mainMs - before[number].mainMs),
    all: percentOf(allMs - before[number].allMs),
  }));
}

/** Prints the first failure, and makes the bench end with status 1. */
export function reportFailures(side, failures) {
  if (failures.length === 0) return;
  console.error(`${side}: ${failures.length} failures; the first: ${failures[0]}`);
  process.exitCode = 1;
}

function commonSettings() {
  return {
    primary_datacenter: 'dc1',
    encrypt: randomBytes(32).toString('base64'),
    retry_interval: '1s',
    disable_host_node_id: true,
    // Replaces the short Raft timeouts of `AgentCluster` by the program's own.
    performance: {},
  };
}

function tlsSettings(prefix, pems) {
  const fileWith = (name) => {
    writeFileSync(`${prefix}-${name}`, pems[name], { mode: 0o600 });
    return `${prefix}-${name}`;
  };
  return {
    ca_file: fileWith('authorityPem'),
    cert_file: fileWith('certificatePem'),
    key_file: fileWith('privateKeyPem'),
    verify_incoming_rpc: true,
    verify_outgoing: true,
    verify_server_hostname: true,
  };
}

function aclOf(number) {
  const tokens = SERVERS.includes(number)
    ? { master: MANAGEMENT_SECRET, agent: MANAGEMENT_SECRET }
    : { agent: agentSecretOf(number), default: DNS_TOKEN.SecretID };
  return { enabled: true, default_policy: 'deny', tokens };
}
