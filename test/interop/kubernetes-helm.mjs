// Installs, upgrades and uninstalls the Helm chart with all its parts, in a namespace with the Pod
// Security level "restricted". The API server and the controllers are Kubernetes' own;
// kubernetes/kubelet.mjs runs the pods.
//   node test/interop/kubernetes-helm.mjs            checks the chart, and that deploy/kubernetes is current
//   node test/interop/kubernetes-helm.mjs --full     also runs it, with IPv4 and with IPv6, and as a subchart
//   node test/interop/kubernetes-helm.mjs --subchart runs it as a subchart, and loses its Secrets
//   node test/interop/kubernetes-helm.mjs --agentless runs it without client agents, and cuts a server off; part of --full
//   node test/interop/kubernetes-helm.mjs --ip=6     runs it with IPv6, or with 4
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { parseAllDocuments } from 'yaml';
import { MANIFESTS, renderManifests } from '../../tools/render-manifests.mjs';
import { eventually } from '../support/processes/agent-process.mjs';
import { findPrograms } from '../support/processes/programs.mjs';
import { CHART, ChartRelease } from './kubernetes/chart-release.mjs';
import { kubernetesTest } from './kubernetes/control-plane.mjs';
import { checkCutOffServer } from './kubernetes/cut-off-server.mjs';
import { checkParentValues, checkSubchart, writeParent } from './kubernetes/subchart.mjs';
import { step } from './peers/peer-test.mjs';

const WRONG_VALUES = {
  'server.replicas=5': /'server' not allowed/,
  'servers.replicas=0': /servers\/replicas/,
  'datacenter=East 1': /datacenter/,
  'global.datacenter=east': /global.datacenter has no effect/,
  'image.repository=registry:5000/konsul:1.2': /belongs in image.tag/,
  'enabled=false': /has no effect unless a parent/,
  'servers.podLabels.app=web': /podLabels cannot set/,
  'externalServers.enabled=true': /externalServers\/httpsAddress/,
  'sync.nodePorts=nodes': /sync\/nodePorts/,
  'agentless.callers={10.0.0.1}': /agentless\/callers/,
  'agentless.callers={10.0.0.0/8},externalServers.enabled=true,externalServers.join={a},externalServers.httpsAddress=a:1':
    /no effect on external servers/,
  'areas[0].relayTo={*}': /peerDatacenter/,
  'areas[0].peerDatacenter=hub,externalServers.enabled=true,externalServers.join={a},externalServers.httpsAddress=a:1':
    /areas has no effect on external servers/,
  'gateways.enabled=true': /gateways\/wanAddress/,
  'sync.enabled=true,sync.namespaces={kube-system}': /and in sync.excludedNamespaces/,
};

const BREAKING_CHANGES = [
  [{ datacenter: 'west' }, /belongs to "east"/],
  [{ domain: 'example' }, /certificates name "consul"/],
  [{ servers: { replicas: 1 } }, /no majority of the 3 servers/],
];

function checkWithoutClients({ stdout }) {
  const objects = parseAllDocuments(stdout).map((document) => document.toJS());
  const find = (kind, name) =>
    objects.find((one) => one.kind === kind && one.metadata.name === `release-name${name}`);
  assert.deepEqual(find('Service', '-dns').spec.selector, { app: 'release-name-server' });
  assert.ok(
    find('Job', '-setup-1').spec.template.spec.containers[0].args.includes('-token-for=dns'),
  );
  assert.match(find('ConfigMap', '').data['server.hcl'], /callers += \["fd00::\/8"\]/);
  assert.match(find('ConfigMap', '').data['server.hcl'], /trusted_proxies = \["10.1.0.0\/16"\]/);
}

function checkOwnCertificate({ stdout }) {
  const objects = parseAllDocuments(stdout).map((document) => document.toJS());
  const { spec } = objects.find(({ kind }) => kind === 'StatefulSet').spec.template;
  const volume = spec.volumes.find(({ secret }) => secret?.secretName === 'api-tls');
  const { mountPath } = spec.containers[0].volumeMounts.find(({ name }) => name === volume.name);
  const settings = objects.find(({ data }) => data?.['server.hcl']).data['server.hcl'];
  assert.ok(settings.includes(`cert_file = "${mountPath}/tls.crt"`));
  assert.ok(settings.includes(`key_file  = "${mountPath}/tls.key"`));
}

/** The blocks reach the servers by a file, and leave their pods as they are. */
function checkAreas(run) {
  const areas = [
    { peerDatacenter: ['east', 'west'], relayTo: ['*'], tokenInOverviews: false },
    { peerDatacenter: 'shop', retryJoin: ['10.0.0.1'], tenant: true },
  ];
  const [without, given] = [[], areas].map((list) => {
    const { stdout } = run('template', `--set-json=areas=${JSON.stringify(list)}`);
    return parseAllDocuments(stdout).map((document) => document.toJS());
  });
  const serversOf = (objects) => objects.find(({ kind }) => kind === 'StatefulSet');
  assert.deepEqual(serversOf(given), serversOf(without));
  assert.match(JSON.stringify(serversOf(given)), /"path":"areas.hcl"/);
  const [, ...lines] = given.find(({ data }) => data?.['areas.hcl']).data['areas.hcl'].split('\n');
  assert.equal(
    lines.map((line) => line.trim()).join(' '),
    'area { peer_datacenter = ["east","west"] relay_to = ["*"] token_in_overviews = false } area { peer_datacenter = "shop" retry_join = ["10.0.0.1"] tenant = true } ',
  );
}

function checkChart(helm) {
  const run = (...words) => spawnSync(helm, [...words, CHART], { encoding: 'utf8' });
  assert.equal(run('lint', '--strict').status, 0);
  for (const [value, reason] of Object.entries(WRONG_VALUES)) {
    assert.match(run('template', `--set=${value}`).stderr, reason);
  }
  const sync = '--set-json=sync={"enabled":true,"namespaces":["no"]}';
  const odd = run('template', '--namespace=2024', '--set=servers.podAnnotations=null', sync);
  assert.equal(odd.stderr, '');
  assert.doesNotMatch(odd.stdout, /namespace: (2024|no)\b/, 'YAML reads these as no text');
  const agentless = 'agentless.callers={fd00::/8},agentless.trustedProxies={10.1.0.0/16}';
  checkWithoutClients(run('template', `--set=clients.enabled=false,${agentless}`));
  checkAreas(run);
  checkOwnCertificate(run('template', '--set=servers.tlsSecret=api-tls'));
  const directory = mkdtempSync(join(tmpdir(), 'konsul-parent-'));
  try {
    checkParentValues(helm, writeParent(directory));
  } finally {
    rmSync(directory, { recursive: true });
  }
  const files = renderManifests(helm);
  assert.deepEqual(readdirSync(MANIFESTS).sort(), Object.keys(files).sort());
  for (const [name, text] of Object.entries(files)) {
    const advice = `deploy/kubernetes/${name} is not current; run node tools/render-manifests.mjs`;
    assert.ok(readFileSync(join(MANIFESTS, name), 'utf8') === text, advice);
    assert.ok(!/^kind: Secret$/m.test(text), `${name} has a Secret`);
  }
}

/** Installs, upgrades, uninstalls and installs again. A key and all Secrets outlast each step. */
async function checkLife(release, ipVersion) {
  // Each run finds the servers in another way.
  const values = { join: { provider: ipVersion === 4 ? 'dns' : 'kubernetes' } };
  await step('Pod Security refuses a privileged pod', () => release.prepareCluster());
  await step('helm install', () => release.apply('install', values));
  await release.call('PUT', 'kv/greeting', 'hello');
  const kept = await release.keptObjects();
  const checkKept = async () => {
    assert.equal(await release.call('GET', 'kv/greeting?raw'), 'hello');
    assert.deepEqual(await release.keptObjects(), kept);
  };
  await step('requests without TLS or token are refused', () => release.checkClosed());
  await step('the servers know their zones, and a gateway is healthy', () => release.checkParts());
  await step('CoreDNS finds a pod that the sync has registered', () => release.checkSync('web'));
  await step('a pod logs in', () => release.checkLogin());
  await step('the targets of the ServiceMonitors answer', () => release.checkMonitors());

  const checkRefusals = async (verb) => {
    for (const [change, reason] of BREAKING_CHANGES) {
      await assert.rejects(release.apply(verb, { ...values, ...change }), reason);
    }
  };
  await step('an upgrade refuses values that break the cluster', () => checkRefusals('upgrade'));
  await step('helm upgrade replaces each server', async () => {
    const servers = { extraConfig: 'node_meta { revision = "2" }' };
    await release.apply('upgrade', { ...values, servers });
    await eventually('all servers have the new setting', async () => {
      assert.equal((await release.json('catalog/nodes?node-meta=revision:2')).length, 3);
    });
    await checkKept();
  });
  await step('helm uninstall keeps Secrets and volumes', async () => {
    await release.uninstall();
    assert.deepEqual(await release.keptObjects(), kept);
  });
  await step('a new install refuses those values, too', () => checkRefusals('install'));
  await step('a new install has the key', async () => {
    await release.apply('install', values);
    await checkKept();
  });
  await step('logins and the sync work again', async () => {
    await release.checkLogin();
    await release.checkSync('cart');
  });
  console.log(`OK: the chart with IPv${ipVersion}, in ${Math.round(performance.now() / 1000)} s`);
}

/** The servers start before their token for DNS exists, and must load it without a restart. */
async function checkAgentless(release, { machineAddress }) {
  const values = {
    clients: { enabled: false },
    gateways: { enabled: false },
    sync: { enabled: false },
    agentless: { callers: [`${machineAddress}/32`] },
  };
  await release.prepareCluster();
  await step('helm install without client agents', () => release.apply('install', values));
  await step('the servers take an instance, and CoreDNS finds it', () => release.checkAgentless());
  await step('a server is cut off, and its caller moves', () =>
    checkCutOffServer(release, machineAddress),
  );
  console.log(`OK: the chart without client agents, in ${Math.round(performance.now() / 1000)} s`);
}

const options = {
  agentless: { type: 'boolean' },
  ip: { type: 'string' },
  full: { type: 'boolean' },
  subchart: { type: 'boolean' },
};
const { ip, full, subchart, agentless } = parseArgs({ options, strict: false }).values;
if (subchart) {
  const programs = ['kube-controller-manager', 'helm'];
  await kubernetesTest({ name: 'subchart', programs }, checkSubchart);
} else if (agentless) {
  const programs = ['kube-controller-manager', 'helm', 'coredns'];
  await kubernetesTest({ name: 'agentless', programs }, async (machine) => {
    const release = new ChartRelease(machine);
    await Promise.race([release.kubelet.run(), checkAgentless(release, machine.network)]);
  });
} else if (ip !== undefined) {
  const programs = ['kube-controller-manager', 'helm', 'coredns'];
  await kubernetesTest({ name: 'helm', programs, ipVersion: Number(ip) }, async (machine) => {
    const release = new ChartRelease(machine);
    await Promise.race([release.kubelet.run(), checkLife(release, Number(ip))]);
  });
} else {
  const helm = findPrograms('helm')?.helm;
  if (helm !== undefined) {
    await step('the chart is valid, and deploy/kubernetes is current', () => checkChart(helm));
  }
  for (const flag of full ? ['--ip=4', '--ip=6', '--subchart', '--agentless'] : []) {
    const words = [process.argv[1], flag];
    process.exitCode ||= spawnSync(process.execPath, words, { stdio: 'inherit' }).status ?? 1;
  }
}
