// A release of the Helm chart with all its parts, and the checks of those parts.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { Resolver } from 'node:dns/promises';
import { readFileSync, writeFileSync } from 'node:fs';
import { request } from 'node:https';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import {
  endProgram,
  eventually,
  ownCheckout,
  startCommand,
} from '../../support/processes/agent-process.mjs';
import { Kubelet } from './kubelet.mjs';
import { hostOf } from './pod-network.mjs';
import { serviceObjects } from './services.mjs';

export const CHART = join(ownCheckout, 'deploy/helm/konsul');

/** A public top-level domain as namespace, because the agents refuse unknown names in those. */
const NAMESPACE = 'prod';
const OF_NAMESPACE = `/api/v1/namespaces/${NAMESPACE}`;
const MONITORS = `/apis/monitoring.coreos.com/v1/namespaces/${NAMESPACE}/servicemonitors`;
const ZONES = ['a', 'b', 'c'];
const VALUES = {
  datacenter: 'east',
  servers: { redundancyZones: true },
  clients: { nodeSelector: { 'topology.kubernetes.io/zone': 'a' } },
  gateways: { enabled: true, replicas: 1, wanAddress: 'east.example.com:8443' },
  ui: { ingress: { host: 'konsul.example.com' } },
  sync: { enabled: true },
  logins: { enabled: true },
  metrics: { serviceMonitor: true, consulNames: true },
};
const MONITOR_DEFINITION = {
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: 'servicemonitors.monitoring.coreos.com' },
  spec: {
    ...{ group: 'monitoring.coreos.com', scope: 'Namespaced' },
    names: { kind: 'ServiceMonitor', plural: 'servicemonitors' },
    versions: [
      {
        ...{ name: 'v1', served: true, storage: true },
        schema: {
          openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true },
        },
      },
    ],
  },
};

export class ChartRelease {
  #machine;
  #api;

  /** @param machine - the argument that `kubernetesTest` passes. */
  constructor(machine) {
    this.#machine = machine;
    this.#api = machine.api;
    const nodeOf = (name) => `machine-${ZONES[/server-(\d)$/.exec(name)?.[1] ?? 0]}`;
    this.kubelet = new Kubelet({ ...machine, namespace: NAMESPACE, nodeOf });
  }

  async prepareCluster() {
    const create = (kind, metadata, spec) =>
      this.#api.create({ apiVersion: 'v1', kind, metadata, spec });
    for (const zone of ZONES) {
      const labels = { 'topology.kubernetes.io/zone': zone };
      await create('Node', { name: `machine-${zone}`, labels });
    }
    const labels = Object.fromEntries(
      ['enforce', 'warn'].map((mode) => [`pod-security.kubernetes.io/${mode}`, 'restricted']),
    );
    await create('Namespace', { name: NAMESPACE, labels });
    await create('Namespace', { name: 'shop' });
    await create('ServiceAccount', { name: 'web', namespace: 'shop' });
    await this.#api.create(MONITOR_DEFINITION);
    const spec = { containers: [{ name: 'root', image: 'any' }] };
    await eventually('the namespace has its account', () =>
      assert.rejects(create('Pod', { name: 'root', namespace: NAMESPACE }, spec), /PodSecurity/),
    );
  }

  /** Installs or upgrades, and waits as Helm does. */
  async apply(verb, values) {
    const files = [VALUES, values].map((one, at) => {
      const path = join(this.#machine.directory, `values-${at}.json`);
      writeFileSync(path, JSON.stringify(one));
      return `--values=${path}`;
    });
    await this.helm(verb, 'konsul', CHART, ...files, '--wait', '--wait-for-jobs', '--timeout=4m');
  }

  async uninstall(name = 'konsul') {
    await this.helm('uninstall', name);
    await eventually('all pods are gone', async () => {
      assert.deepEqual(await this.#names(`${OF_NAMESPACE}/pods`), []);
    });
  }

  /** The volume claims, and the Secrets that the setup has made. */
  async keptObjects() {
    const claims = await this.#items(`${OF_NAMESPACE}/persistentvolumeclaims`);
    const secrets = await this.#items(`${OF_NAMESPACE}/secrets?fieldSelector=type=Opaque`);
    assert.deepEqual([claims.length, secrets.length], [3, 8]);
    return [...claims, ...secrets].map(({ metadata, data }) => [metadata.name, metadata.uid, data]);
  }

  /** Calls a server over HTTPS, by default with the first token. @returns the answer's text. */
  async call(method, path, body, token) {
    return await eventually(`${method} ${path}`, async () => {
      const answer = await this.#send(this.#pod('server').address, {
        ...{ method, path: `/v1/${path}`, body, servername: 'server.east.consul' },
        token: token ?? (await this.#secret('konsul-first-token', 'token')),
      });
      assert.equal(answer.status, 200, answer.text);
      return answer.text;
    });
  }

  async json(path) {
    return JSON.parse(await this.call('GET', path));
  }

  /** Like `json`, but asks one pod, and only once. */
  async jsonAt({ address }, path) {
    const answer = await this.#send(address, {
      path: `/v1/${path}`,
      ...(await this.requestOptions()),
    });
    assert.equal(answer.status, 200, answer.text);
    return JSON.parse(answer.text);
  }

  /** The options of an HTTPS request to a server, with the bootstrap token. */
  async requestOptions() {
    const token = await this.#secret('konsul-first-token', 'token');
    const headers = { Authorization: `Bearer ${token}` };
    const ca = await this.#secret('konsul-ca', 'ca.pem');
    return { port: 8501, servername: 'server.east.consul', ca, headers };
  }

  /** The pods to which a Service sends new connections, by its selector and their status in the API. */
  async endpointsOf(service) {
    const { spec } = await this.#api.call('GET', `${OF_NAMESPACE}/services/${service}`);
    const pods = await this.#items(`${OF_NAMESPACE}/pods?labelSelector=app=${spec.selector.app}`);
    const isReady = ({ type, status }) => type === 'Ready' && status === 'True';
    return pods
      .filter(({ status }) => spec.publishNotReadyAddresses || status.conditions.some(isReady))
      .map(({ metadata }) => this.kubelet.pods.get(metadata.name));
  }

  /** The number of servers that their disruption budget lets Kubernetes evict. */
  async allowedDisruptions() {
    const path = `/apis/policy/v1/namespaces/${NAMESPACE}/poddisruptionbudgets/konsul-server`;
    return (await this.#api.call('GET', path)).status.disruptionsAllowed;
  }

  async checkClosed() {
    const { address } = this.#pod('server');
    await assert.rejects(fetch(`http://${hostOf(address)}:8500/v1/status/leader`), ({ cause }) => {
      return cause.code === 'ECONNREFUSED';
    });
    const statusOf = async (path) =>
      (await this.#send(address, { path, servername: 'server.east.consul', token: '' })).status;
    assert.deepEqual([await statusOf('/v1/kv/greeting'), await statusOf('/ui/')], [403, 200]);
  }

  async checkParts() {
    await eventually('the parts are in the catalogue', async () => {
      const servers = await this.json('health/service/consul?passing');
      assert.deepEqual(servers.map(({ Node }) => Node.Meta.zone).sort(), ZONES);
      const { RedundancyZones } = await this.json('operator/autopilot/state');
      assert.deepEqual(Object.keys(RedundancyZones).sort(), ZONES);
      const [gateway] = await this.json('health/service/mesh-gateway?passing');
      assert.equal(gateway?.Service.TaggedAddresses.wan.Address, 'east.example.com');
    });
  }

  async checkSync(name) {
    const address = this.#machine.network.machineAddress.replace(/1$/, '250');
    const annotations = { 'consul.hashicorp.com/service-sync': 'true' };
    for (const object of serviceObjects({ name, annotations, addresses: [address] })) {
      await this.#api.create(object);
    }
    await this.#checkName(`${name}-shop`, address);
  }

  async checkAgentless() {
    const Address = this.#machine.network.machineAddress;
    const instance = { Name: 'web', Address, Check: { TTL: '1h', Status: 'passing' } };
    await this.call('PUT', 'agent/service/register', JSON.stringify(instance));
    assert.match((await this.json('catalog/service/web'))[0].Node, /^agentless-/);
    await this.#checkName('web', Address);
  }

  /** Runs CoreDNS with the guide's block. A pod of the DNS Service stands in for its address. */
  async #checkName(name, address) {
    const { directory, programs } = this.#machine;
    const { spec } = await this.#api.call('GET', `${OF_NAMESPACE}/services/konsul-dns`);
    const pod = this.#pod(spec.selector.app.replace('konsul-', ''));
    const guide = readFileSync(join(ownCheckout, 'docs/guides/kubernetes.md'), 'utf8');
    const [block] = /^consul:53 \{[^}]+\}/m.exec(guide);
    const path = join(directory, 'Corefile');
    writeFileSync(path, block.replace('CLUSTER_IP', `${hostOf(pod.address)}:8600`));
    const coredns = startCommand([programs.coredns, '-conf', path], join(directory, 'coredns.log'));
    const resolver = new Resolver();
    resolver.setServers(['127.0.0.1']);
    await eventually('DNS names the pod', async () => {
      const type = address.includes(':') ? 'AAAA' : 'A';
      assert.deepEqual(await resolver.resolve(`${name}.service.consul`, type), [address]);
    });
    await endProgram(coredns);
  }

  async checkLogin() {
    if ((await this.json('acl/binding-rules')).length === 0) {
      const rule = { AuthMethod: 'kubernetes', BindType: 'service' };
      const BindName = ['$', '{serviceaccount.name}'].join('');
      await this.call('PUT', 'acl/binding-rule', JSON.stringify({ ...rule, BindName }));
    }
    const path = '/api/v1/namespaces/shop/serviceaccounts/web/token';
    const { status } = await this.#api.call('POST', path, { spec: {} });
    const login = JSON.stringify({ AuthMethod: 'kubernetes', BearerToken: status.token });
    const token = JSON.parse(await this.call('POST', 'acl/login', login, ''));
    assert.deepEqual(token.ServiceIdentities, [{ ServiceName: 'web' }]);
  }

  /** Finds and scrapes the targets as the Prometheus Operator would configure it. */
  async checkMonitors() {
    let count = 0;
    for (const { spec } of await this.#items(MONITORS)) {
      const labels = Object.entries(spec.selector.matchLabels).map((pair) => pair.join('='));
      const [service] = await this.#items(`${OF_NAMESPACE}/services?labelSelector=${labels}`);
      const { address } = this.#pod(service.spec.selector.app.replace('konsul-', ''));
      for (const { port: portName, path, params, authorization, tlsConfig } of spec.endpoints) {
        const { port } = service.spec.ports.find(({ name }) => name === portName);
        count += 1;
        if (tlsConfig === undefined) {
          assert.ok((await fetch(`http://${hostOf(address)}:${port}${path}`)).ok);
          continue;
        }
        const { credentials } = authorization;
        const answer = await this.#send(address, {
          ...{ port, path: `${path}?${new URLSearchParams(params)}` },
          ...{ servername: tlsConfig.serverName, authority: tlsConfig.ca.secret },
          token: await this.#secret(credentials.name, credentials.key),
        });
        assert.match(answer.text, params ? /^consul_client_rpc \d/m : /^konsul_agent_info/m);
      }
    }
    assert.equal(count, 5);
  }

  async helm(...words) {
    const { programs, directory } = this.#machine;
    const env = { HOME: directory, KUBECONFIG: this.#api.kubeconfig };
    const all = [...words, `--namespace=${NAMESPACE}`];
    const { stderr } = await promisify(execFile)(programs.helm, all, { env });
    assert.doesNotMatch(stderr, /PodSecurity|unknown field/);
  }

  #pod(part) {
    const pods = [...this.kubelet.pods.values()];
    return pods.find(({ labels, isReady }) => isReady && labels.app === `konsul-${part}`);
  }

  async #items(path) {
    return (await this.#api.call('GET', path)).items;
  }

  async #names(path) {
    return (await this.#items(path)).map(({ metadata }) => metadata.name);
  }

  async #secret(name, key) {
    return atob((await this.#api.call('GET', `${OF_NAMESPACE}/secrets/${name}`)).data[key]);
  }

  async #send(host, { body, token, authority = { name: 'konsul-ca', key: 'ca.pem' }, ...call }) {
    const ca = await this.#secret(authority.name, authority.key);
    const headers = token === '' ? {} : { Authorization: `Bearer ${token}` };
    const signal = AbortSignal.timeout(15_000);
    const options = { host, port: 8501, ca, headers, signal, agent: false, ...call };
    const response = await new Promise((resolve, reject) => {
      request(options, resolve).on('error', reject).end(body);
    });
    return { status: response.statusCode, text: await text(response) };
  }
}
