// Checks the manifests for Kubernetes against its schemas, and runs their pods as a kubelet would.
import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { parseAllDocuments } from 'yaml';
import { until } from '../serf-processes.mjs';
import { api, Container, createNetwork, EXECUTABLE, ROOT, run } from './containers.mjs';

const FOLDER = `${ROOT}deploy/kubernetes`;
const paths = fs.readdirSync(FOLDER).map((name) => `${FOLDER}/${name}`);
const objects = paths.flatMap((path) =>
  parseAllDocuments(fs.readFileSync(path, 'utf8')).map((document) => document.toJS()),
);
const find = (kind, name) => objects.find((one) => one.kind === kind && one.metadata.name === name);

export async function checkSchemas() {
  // Without --strict, the validator accepts misspelt fields.
  const { stdout } = await run(['kubernetes-validate', '--strict', '-k', '1.36', ...paths]);
  assert.equal(stdout.match(/ passed for resource /g)?.length, objects.length, stdout);
  // Check that every selector matches a pod, which a schema cannot do.
  const labels = objects.flatMap(({ spec }) => spec?.template?.metadata.labels.app ?? []);
  for (const { kind, metadata, spec } of objects.filter((one) => one.spec?.selector)) {
    const { app } = spec.selector.matchLabels ?? spec.selector;
    assert.ok(labels.includes(app), `${kind} ${metadata.name} selects no pod`);
    assert.equal(metadata.namespace, 'konsul-system');
  }
}

/** The parts of Kubernetes that the manifests use: names, volumes, variables and probes. */
class Cluster {
  secrets = {};

  constructor(image, work) {
    this.image = image;
    this.work = work;
    fs.writeFileSync(`${work}/host.conf`, 'multi on\n');
  }

  /** Makes a host name resolve to the addresses of these networks, in all pods. */
  publish(name, networks) {
    const lines = networks.map(({ address }) => `${address} ${name}\n`);
    fs.writeFileSync(`${this.work}/hosts`, lines.join(''));
  }

  /** Starts the containers of a pod in order. Resolves with them when all their probes pass. */
  async startPod({ spec }, name, network) {
    const pod = spec.template.spec;
    const started = [];
    for (const container of [...(pod.initContainers ?? []), ...pod.containers]) {
      const options = this.#optionsOf(container, { pod, name, network });
      if (options.args[0] === 'agent') {
        const check = new Container(this.image, {
          ...options,
          args: ['validate', '/consul/config'],
        });
        assert.deepEqual([await check.ended, check.output], [0, 'Configuration is valid!\n']);
      }
      const running = new Container(this.image, options);
      started.push(running);
      await until(`${name}/${container.name} is ready`, () => {
        assert.equal(running.process.exitCode, null, `${name}/${container.name} has ended`);
        return this.#probe(container, options);
      });
    }
    return started;
  }

  #optionsOf({ env: variables, args, volumeMounts = [] }, { pod, name, network }) {
    const fields = { 'status.podIP': network.address, 'spec.nodeName': 'machine-1' };
    const read = ({ fieldRef, configMapKeyRef: map, secretKeyRef: secret }) => {
      if (fieldRef !== undefined) return fields[fieldRef.fieldPath];
      return map
        ? find('ConfigMap', map.name).data[map.key]
        : this.secrets[secret.name][secret.key];
    };
    const env = Object.fromEntries(variables.map((one) => [one.name, read(one.valueFrom)]));
    const { runAsUser, runAsGroup } = pod.securityContext;
    const mounts = {
      '/etc/hosts': `${this.work}/hosts`,
      '/etc/host.conf': `${this.work}/host.conf`,
    };
    for (const mount of volumeMounts) {
      mounts[mount.mountPath] = this.#volume(pod, mount.name, `${this.work}/${name}-${mount.name}`);
    }
    const filled = args.map((word) => word.replace(/\$\((\w+)\)/g, (_, key) => env[key]));
    return { name, network, env, mounts, args: filled, user: `${runAsUser}:${runAsGroup}` };
  }

  /** Makes a volume that belongs to root and to the pod's fsGroup. */
  #volume({ volumes, securityContext: { fsGroup } }, name, folder) {
    const volume = volumes.find((one) => one.name === name) ?? {};
    // The token for DNS in the projected volume is left out, since no step asks DNS.
    const { configMap = volume.projected?.sources[0].configMap, secret } = volume;
    fs.mkdirSync(folder, { recursive: true });
    fs.chownSync(folder, 0, fsGroup);
    fs.chmodSync(folder, 0o2775);
    for (const { key, path } of configMap?.items ?? []) {
      fs.writeFileSync(`${folder}/${path}`, find('ConfigMap', configMap.name).data[key]);
    }
    for (const [path, text] of Object.entries(secret ? this.secrets[secret.secretName] : {})) {
      fs.writeFileSync(`${folder}/${path}`, text, { mode: secret.defaultMode });
    }
    return folder;
  }

  async #probe({ startupProbe, readinessProbe, ports }, options) {
    const { exec, httpGet, tcpSocket } = startupProbe ?? readinessProbe;
    if (exec !== undefined) {
      const probe = new Container(this.image, { ...options, command: exec.command, args: [] });
      return (await probe.ended) === 0;
    }
    const { containerPort } = ports.find(({ name }) => name === (httpGet ?? tcpSocket).port);
    const url = `http://${options.network.address}:${containerPort}${httpGet?.path ?? ''}`;
    // A tcpSocket probe passes if the port is open, even if it does not speak HTTP.
    const isOpen = (error) => tcpSocket !== undefined && error.cause?.code !== 'ECONNREFUSED';
    return await fetch(url).then(({ ok }) => ok, isOpen);
  }
}

/** Runs the pods with Secrets that are made by hand, then replaces all servers' pods at once. */
export async function checkPods(image, work) {
  const cluster = new Cluster(image, work);
  await run([EXECUTABLE, 'secure', 'init', '-shared'], { cwd: work });
  const fileOf = (role) => fs.readFileSync(`${work}/konsul-${role}-security.json`, 'utf8');
  for (const role of ['server', 'client']) {
    cluster.secrets[`konsul-${role}-security`] = { [`konsul-${role}-security.json`]: fileOf(role) };
  }
  const token = JSON.parse(fileOf('server')).management_token;
  const headers = { 'X-Consul-Token': token };
  const startServers = async () => {
    const set = find('StatefulSet', 'konsul-server');
    const networks = await Promise.all(Array.from({ length: set.spec.replicas }, createNetwork));
    cluster.publish(find('Service', set.spec.serviceName).metadata.name, networks);
    const pods = networks.map((one, index) => cluster.startPod(set, `konsul-server-${index}`, one));
    return (await Promise.all(pods)).flat();
  };
  const servers = await startServers();
  const client = await createNetwork();
  await cluster.startPod(find('DaemonSet', 'konsul-client'), 'konsul-client-x', client);
  const write = () => api(client, '/v1/kv/kept', { method: 'PUT', body: '7', headers });
  await until('a write through the client', write);
  assert.equal(await api(client, '/v1/kv/kept'), undefined, 'a read without a token is refused');

  const { stdout } = await run([
    ...[EXECUTABLE, 'acl', 'token', 'create', '-local', '-service-identity=mesh-gateway'],
    ...['-format=json', `-http-addr=${client.address}:8500`, `-token=${token}`],
  ]);
  cluster.secrets['konsul-gateway-token'] = { token: JSON.parse(stdout).SecretID };
  const deployment = find('Deployment', 'konsul-mesh-gateway');
  const [, gateway] = await cluster.startPod(deployment, 'gateway-x', await createNetwork());
  const gateways = () => api(client, '/v1/health/service/mesh-gateway?passing', { headers });
  await until('a gateway in the catalogue', async () => (await gateways())?.length === 1);
  const [{ Service }] = await gateways();
  assert.equal(Service.TaggedAddresses.wan.Address, 'mesh-gateway.us-east.example.com');
  assert.equal(await gateway.stop('SIGTERM'), 0);

  await Promise.all(servers.map((server) => server.stop('SIGTERM')));
  await startServers();
  const read = () => api(client, '/v1/kv/kept?raw', { headers });
  await until('the key, from servers at new addresses', async () => (await read()) === 7);
}
