// Runs `konsul sync kubernetes` against Kubernetes' own API server, for two secured datacenters, and
// measures how soon a change is in DNS.
//   node test/interop/kubernetes-sync.mjs [--services=2000]   each Service has five endpoints
import assert from 'node:assert/strict';
import { Resolver } from 'node:dns/promises';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import {
  AgentProcess,
  endProgram,
  eventually,
  startProgram,
} from '../support/processes/agent-process.mjs';
import { konsul } from '../support/processes/closed-datacenter.mjs';
import { checkBesideConsul } from './kubernetes/beside-consul.mjs';
import { kubernetesTest } from './kubernetes/control-plane.mjs';
import { PROGRAM } from './kubernetes/pod-process.mjs';
import { serviceObjects } from './kubernetes/services.mjs';
import { step } from './peers/peer-test.mjs';

const { values } = parseArgs({ options: { services: { type: 'string' } }, strict: false });
const SERVICE_COUNT = Number(values.services ?? 2000);
const ENDPOINTS = [1, 2, 3, 4, 5];
const CHANGE_COUNT = 60;
const DELAY_MS_MAX = 2000;
const SLICES = '/apis/discovery.k8s.io/v1/namespaces/shop/endpointslices';
const SECRETS = '/api/v1/namespaces/default/secrets';

function objectsOf(at, isReady) {
  const addresses = ENDPOINTS.map((last) => `10.${100 + (at >> 8)}.${at & 255}.${last}`);
  return serviceObjects({ name: `web${at}`, addresses, isReady });
}

/** A server and a client agent, with the Secrets and tokens that the chart's setup would make. */
class Datacenter {
  #machine;

  constructor(number, machine, token) {
    this.name = `dc${number}`;
    this.#machine = machine;
    const { directory } = machine;
    const agent = (role, last, flags) =>
      new AgentProcess({
        ...{ name: `${this.name}-${role}`, host: `127.0.${number}.${last}`, directory, token },
        flags: [`-datacenter=${this.name}`, ...flags],
        config: { security_file: join(directory, `konsul-${role}-security.json`) },
      });
    this.server = agent('server', 1, ['-server', '-bootstrap']);
    this.client = agent('client', 2, [`-retry-join=${this.server.host}`]);
    this.env = { CONSUL_HTTP_TOKEN: token, CONSUL_HTTP_ADDR: this.server.address };
    this.resolver = new Resolver({ timeout: 5000, tries: 1 });
    this.resolver.setServers([`${this.client.host}:8600`]);
  }

  async start(serverFile) {
    const metadata = { name: `${this.name}-server-security` };
    const stringData = { 'konsul-server-security.json': serverFile };
    await this.#machine.api.call('POST', SECRETS, { metadata, stringData });
    await this.server.start();
    await this.setUp();
    await this.client.start();
  }

  setUp() {
    const kubeconfig = `-kubeconfig=${this.#machine.api.kubeconfig}`;
    return this.run(
      `secure kubernetes -name=${this.name} -token-for=dns -token-for=sync`,
      kubeconfig,
    );
  }

  run(line, ...more) {
    return konsul([...line.split(' '), ...more], { env: this.env });
  }

  async secret(name, key) {
    return atob((await this.#machine.api.call('GET', `${SECRETS}/${this.name}-${name}`)).data[key]);
  }
}

/** Follows the guide. The sync's token is made before its datacenter joins the federation. */
async function startFederation(machine) {
  await konsul(['secure', 'init', '-shared'], { cwd: machine.directory });
  const file = readFileSync(join(machine.directory, 'konsul-server-security.json'), 'utf8');
  const both = [1, 2].map((at) => new Datacenter(at, machine, JSON.parse(file).management_token));
  const [dc1, dc2] = both;
  await Promise.all(both.map((one) => one.start(file)));
  const syncToken = await dc2.secret('sync-token', 'token');
  await dc2.run('operator area create -peer-datacenter=dc1');
  await dc1.run(`operator area create -peer-datacenter=dc2 -retry-join=${dc2.server.host}`);
  await eventually('dc2 reaches dc1', () => dc2.server.get('/v1/status/leader?dc=dc1'));
  for (const one of both) await one.run('datacenter federate -primary=dc1 -yes');
  for (const one of both) {
    await one.setUp();
    const [, dns] = /"(.+)"/.exec(await one.secret('dns-token', 'dns.hcl'));
    await eventually('the token is set', () => one.client.reload({ acl: { tokens: { dns } } }));
  }
  assert.equal(await dc2.secret('sync-token', 'token'), syncToken);
  return { dc1, dc2, syncToken };
}

async function fill(api) {
  await api.create({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop' } });
  const objects = Array.from({ length: SERVICE_COUNT }, (_, at) => objectsOf(at))
    .flat()
    .values();
  const create = async () => {
    for (const object of objects) await api.create(object);
  };
  await Promise.all(Array.from({ length: 8 }, create));
}

/** Polls DNS until it names just this address. @returns the time since `sinceMs`. */
async function untilOnly({ resolver }, { name, address, sinceMs }) {
  for (; performance.now() - sinceMs < 60_000; await delay(10)) {
    const found = await resolver.resolve4(name).catch(() => []);
    if (found.join() === address) return performance.now() - sinceMs;
  }
  throw new Error(`${name} never has only ${address}`);
}

/** Replaces the ready pods of a Service by a new one. @returns a function that waits for DNS. */
async function change(api, at) {
  const [, slice] = objectsOf(at, () => false);
  const address = `10.200.${at >> 8}.${at & 255}`;
  slice.endpoints[0] = { addresses: [address], conditions: { ready: true } };
  const sinceMs = performance.now();
  await api.call('PUT', `${SLICES}/web${at}`, slice);
  const name = `web${at}-shop.service.dc2.consul`;
  return (datacenter) => untilOnly(datacenter, { name, address, sinceMs });
}

async function measure(api, datacenters) {
  const delays = datacenters.map(() => []);
  for (let at = 0; at < CHANGE_COUNT; at += 1) {
    // Ask first, so that the agents have the old answer in their caches.
    for (const { resolver } of datacenters)
      await resolver.resolve4(`web${at}-shop.service.dc2.consul`);
    const tookMs = await Promise.all(datacenters.map(await change(api, at)));
    for (const [place, one] of tookMs.entries()) delays[place].push(Math.round(one));
    await delay(300);
  }
  const texts = delays.map((all, at) => {
    all.sort((a, b) => a - b);
    return `in ${datacenters[at].name} median ${all[all.length >> 1]} ms, at most ${all.at(-1)} ms`;
  });
  assert.ok(Math.max(...delays.flat()) <= DELAY_MS_MAX, texts.join('; '));
  return texts.join('; ');
}

await kubernetesTest({ name: 'sync', programs: ['helm'] }, async (machine) => {
  const { api, directory } = machine;
  const instanceCount = SERVICE_COUNT * ENDPOINTS.length;
  await step(`Kubernetes has ${SERVICE_COUNT} Services`, () => fill(api));
  const { dc1, dc2, syncToken } = await startFederation(machine);
  const access = [
    ...[`-http-addr=https://${dc2.server.host}:8501`, `-token=${syncToken}`],
    `-ca-file=${dc2.server.dataDirectory}/certificates/ca.pem`,
  ];
  await checkBesideConsul(machine, dc2, access);
  let sync;
  let logPath;
  const log = () => readFileSync(logPath, 'utf8');
  const start = async (name, line) => {
    logPath = join(directory, `${name}.log`);
    const words = [
      ...['sync', 'kubernetes', '-all', '-k8s-namespace=shop', `-kubeconfig=${api.kubeconfig}`],
      ...access,
      // Compare often, so that some of the measured changes meet a comparison.
      '-compare-interval=10s',
    ];
    sync = startProgram(PROGRAM, words, logPath);
    await eventually('the first round ends', () => assert.match(log(), /^Instances: /m));
    assert.equal(log(), `Instances: ${line}\n`);
  };
  const registeredCount = async () =>
    (await dc2.server.get('/v1/catalog/node-services/k8s-sync')).Services.length;

  await step(`${instanceCount} instances are registered`, () =>
    start('first', `${instanceCount} written, 0 removed`),
  );
  await step(`${CHANGE_COUNT} changes reach DNS`, () => measure(api, [dc2, dc1]));
  await step('nothing is removed while the API server is down', async () => {
    await api.killServer();
    await eventually('the sync reports it', () => assert.match(log(), /ECONNREFUSED/));
    await delay(12_000);
    assert.equal(await registeredCount(), instanceCount);
  });
  await step('the sync catches up with an API server that has forgotten its versions', async () => {
    sync.kill('SIGSTOP');
    await api.startServer();
    const untilInDns = await change(api, CHANGE_COUNT);
    await api.killServer();
    await api.startServer();
    sync.kill('SIGCONT');
    await untilInDns(dc1);
    await eventually('the replaced pod is gone', async () => {
      assert.equal(await registeredCount(), instanceCount);
    });
    const [, kilobytes] = /VmHWM:\s+(\d+)/.exec(readFileSync(`/proc/${sync.pid}/status`, 'utf8'));
    return `it has used at most ${Math.round(kilobytes / 1024)} MiB`;
  });
  await step('a restart writes only the differences', async () => {
    assert.equal(await endProgram(sync), 0);
    await api.call('DELETE', '/api/v1/namespaces/shop/services/web0');
    await start('second', '0 written, 5 removed');
  });
  console.log(`OK: the sync, in ${Math.round(performance.now() / 1000)} s`);
});
