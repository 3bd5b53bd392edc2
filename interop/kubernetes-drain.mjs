// Evicts the servers of deploy/kubernetes in turn, as a drain of their machines does, and checks
// that the disruption budget admits no eviction that costs the quorum. The API server and the
// controllers are Kubernetes' own; kubernetes/kubelet.mjs runs the pods.
//   node interop/kubernetes-drain.mjs          two evictions, the first server away for 20 s
//   node interop/kubernetes-drain.mjs --full   all three servers, each away for 30 s
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { Resolver } from 'node:dns/promises';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { parseAllDocuments } from 'yaml';
import { isInOwnNetwork } from './federation/separate-network.mjs';
import { startControlPlane } from './kubernetes/control-plane.mjs';
import { Kubelet } from './kubernetes/kubelet.mjs';
import { createBridge, MACHINE_ADDRESS } from './kubernetes/pod-network.mjs';
import { PROGRAM } from './kubernetes/pod-process.mjs';
import { findPrograms } from './peers/programs.mjs';
import { AgentProcess, eventually, ownCheckout } from './releases/agent-process.mjs';

const IS_FULL = process.argv.includes('--full');
/** How long each evicted server stays away. Autopilot notices a dead one within 20 s. */
const AWAY_MS = IS_FULL ? [30_000, 30_000, 30_000] : [20_000, 0];
const SERVERS = [0, 1, 2].map((at) => `konsul-server-${at}`);
const NAMESPACE = 'konsul-system';
const NODE = 'machine-1';
const EVICTION_RETRY_MS = 200;
const EVICTION_MS_MAX = 150_000;
const ELECTION_MS_MAX = 40_000;

const say = (text) =>
  console.log(`${(performance.now() / 1000).toFixed(1).padStart(6)} s  ${text}`);

/** Follows docs/guides/kubernetes.md up to `kubectl apply`. @returns the management token. */
async function install(api, { directory, dnsToken }) {
  execFileSync(process.execPath, [PROGRAM, 'secure', 'init'], { cwd: directory });
  const fileOf = (name) => readFileSync(join(directory, `${name}.json`), 'utf8');
  const create = (kind, metadata, rest) =>
    api.create({ apiVersion: 'v1', kind, metadata, ...rest });
  const secret = (name, stringData) =>
    create('Secret', { name, namespace: NAMESPACE }, { stringData });
  // With the taint, the machine gets a client agent only if the DaemonSet tolerates it.
  const taints = [{ key: 'dedicated', effect: 'NoSchedule' }];
  await create('Node', { name: NODE }, { spec: { taints } });
  await create('Namespace', { name: NAMESPACE });
  for (const name of ['konsul-server-security', 'konsul-client-security']) {
    await secret(name, { [`${name}.json`]: fileOf(name) });
  }
  await secret('konsul-dns-token', { 'dns.hcl': `acl { tokens { dns = "${dnsToken}" } }` });
  const folder = join(ownCheckout, 'deploy/kubernetes');
  for (const name of readdirSync(folder)) {
    const documents = parseAllDocuments(readFileSync(join(folder, name), 'utf8'));
    for (const document of documents) await api.create(document.toJS());
  }
  return JSON.parse(fileOf('konsul-server-security')).management_token;
}

function serversReady(kubelet) {
  return eventually('all servers are ready', () => {
    const late = SERVERS.filter((name) => kubelet.pods.get(name)?.isReady !== true);
    assert.deepEqual(late, []);
  });
}

async function checkDns(client, dnsToken) {
  const policies = [{ TemplateName: 'builtin/dns' }];
  const token = { SecretID: dnsToken, Local: true, TemplatedPolicies: policies };
  await eventually('the token for DNS is created', () => client.put('/v1/acl/token', token));
  const resolver = new Resolver();
  resolver.setServers([`${client.host}:8600`]);
  await eventually('DNS names the servers', async () => {
    assert.equal((await resolver.resolve4('consul.service.consul')).length, SERVERS.length);
  });
}

/** Asks for an eviction until the budget admits it. @returns the number of refusals. */
async function evict(api, name) {
  const path = `/api/v1/namespaces/${NAMESPACE}/pods/${name}/eviction`;
  const eviction = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name } };
  for (let count = 0; count < EVICTION_MS_MAX / EVICTION_RETRY_MS; count += 1) {
    const { status, body } = await api.send('POST', path, eviction);
    if (status === 201) return count;
    assert.equal(status, 429, body.message);
    await delay(EVICTION_RETRY_MS);
  }
  throw new Error(`the budget never admits the eviction of ${name}`);
}

/** Evicts each server at the first moment that the budget allows, and writes while it is away. */
async function drain(api, kubelet, client) {
  for (const [at, awayMs] of AWAY_MS.entries()) {
    const name = SERVERS[at];
    kubelet.held.add(name);
    const refusalCount = await evict(api, name);
    say(`${name} is evicted, after ${refusalCount} refusals`);
    if (at > 0) assert.ok(refusalCount > 0, 'the budget holds while a server is away');
    await eventually(`${name} has ended`, () => assert.ok(!kubelet.pods.has(name)));
    const returnsAtMs = performance.now() + awayMs;
    // The server is held back until the write has succeeded, so it cannot restore a lost quorum.
    const write = () => client.put(`/v1/kv/without/${name}`, 'written');
    await eventually(`a write without ${name}`, write, ELECTION_MS_MAX);
    const { Servers } = await client.get('/v1/operator/raft/configuration');
    say(`a write succeeds without it; ${Servers.filter(({ Voter }) => Voter).length} voters`);
    setTimeout(() => kubelet.held.delete(name), Math.max(0, returnsAtMs - performance.now()));
  }
}

async function check(api, kubelet, directory) {
  const dnsToken = randomUUID();
  const token = await install(api, { directory, dnsToken });
  await serversReady(kubelet);
  const [name, { address }] = await eventually('the tainted machine has a client agent', () => {
    const found = [...kubelet.pods].find(([pod]) => pod.startsWith('konsul-client'));
    assert.ok(found?.[1].isReady);
    return found;
  });
  const client = new AgentProcess({ name, host: address, directory, token });
  await checkDns(client, dnsToken);
  say('three servers are ready, and the client agent answers DNS');
  await drain(api, kubelet, client);
  if (IS_FULL) await serversReady(kubelet);
  const { Servers } = await client.get('/v1/operator/raft/configuration');
  assert.equal(Servers.filter(({ Voter }) => Voter).length, SERVERS.length);
  assert.equal((await client.get('/v1/kv/without/?keys')).length, AWAY_MS.length);
  say(`PASSED: ${AWAY_MS.length} evictions, and none cost the quorum`);
}

const programs = findPrograms('etcd', 'kube-apiserver', 'kube-controller-manager');
if (programs !== undefined && isInOwnNetwork()) {
  const directory = mkdtempSync(join(tmpdir(), 'konsul-drain-'));
  try {
    createBridge();
    const api = await startControlPlane(programs, { directory, address: MACHINE_ADDRESS });
    say('Kubernetes runs');
    const kubelet = new Kubelet({ api, namespace: NAMESPACE, node: NODE, directory });
    await Promise.race([kubelet.run(), check(api, kubelet, directory)]);
    // Registered last, this runs after the handler that kills the processes.
    process.once('exit', () => rmSync(directory, { recursive: true, force: true, maxRetries: 5 }));
    process.exit(0);
  } catch (error) {
    console.error(`FAILED: ${error.message}\nThe logs are in ${directory}`);
    process.exit(1);
  }
}
