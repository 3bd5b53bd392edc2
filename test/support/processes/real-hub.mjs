// A hub and its spokes as processes, with access control and TLS. Each spoke has a network of its
// own, so the kernel can limit and count its link. The caller must be in its own network, too.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Link } from '../load/link.mjs';
import { withDirectory } from '../load/paths.mjs';
import { AgentProcess, eventually, ownCheckout } from './agent-process.mjs';
import { emptyNetwork, ip } from './separate-network.mjs';

const TOKEN = '5b1d4b5c-6a06-4d1e-9c0a-0b2b6e3b8f11';
const SERVER_PORT = 8300;
const FEDERATION = '/v1/operator/federation';
/** Each site gets new addresses, so that nothing of an earlier hub is in the way. */
let siteCount = 0;

const run = (line, cwd) => execFileSync(line[0], line.slice(1), { cwd, encoding: 'utf8' });
const tls = (words, directory) =>
  run(
    [process.execPath, join(ownCheckout, 'packages/agent/bin/konsul.mjs'), 'tls', ...words],
    directory,
  );

/** Joins two networks through a bridge in a third, whose ports are `near` and `far`. */
function connectThrough(router, device, id) {
  ip('link add line type bridge', router.entry);
  ip('link set line up', router.entry);
  ip(`link add ${device} type veth peer name near netns ${router.id}`);
  ip(`link add far type veth peer name ${device} netns ${id}`, router.entry);
  for (const port of ['near', 'far']) ip(`link set ${port} master line up`, router.entry);
}

/** Joins a spoke's network to this one twice: `wide` is its link, and `desk` carries its HTTP API. */
async function connectSpoke(number, { hasRouters = false, tcp = '' }) {
  const { id, entry } = await emptyNetwork();
  const router = hasRouters ? await emptyNetwork() : undefined;
  for (const [kind, net] of [
    ['wide', 90],
    ['desk', 91],
  ]) {
    const device = `${kind}${number}`;
    if (router && kind === 'wide') connectThrough(router, device, id);
    else ip(`link add ${device} type veth peer name ${device} netns ${id}`);
    for (const [at, side] of [[], entry].entries()) {
      ip(`address add 10.${net}.${number}.${at + 1}/24 dev ${device}`, side);
      ip(`link set ${device} up`, side);
    }
  }
  ip(`route add default via 10.90.${number}.1`, entry);
  if (tcp) ip(`route add 10.90.${number}.2 dev wide${number} congctl ${tcp}`);
  return { id, entry, router };
}

async function createSite({
  name,
  checkout,
  directory,
  delayMs,
  joins,
  config: more = {},
  ...link
}) {
  siteCount += 1;
  const number = siteCount;
  const network = name === 'dc1' ? undefined : await connectSpoke(number, link);
  const [host, clientHost, proxyHost] = [90, 91, 92].map((net) => `10.${net}.${number}.2`);
  for (const own of network ? [proxyHost] : [host, clientHost, proxyHost])
    ip(`address add ${own}/32 dev lo`);
  const proxy = new Link({ to: { host, port: SERVER_PORT }, delayMs });
  await proxy.listen({ host: proxyHost, port: SERVER_PORT });
  const address = delayMs > 0 ? proxyHost : host;
  tls(['cert', 'create', '-server', `-dc=${name}`], directory);
  const config = {
    datacenter: name,
    primary_datacenter: joins || name === 'dc1' ? 'dc1' : undefined,
    server: true,
    bootstrap_expect: 1,
    advertise_addr_wan: address,
    ports: { serf_wan: -1 },
    ca_file: join(directory, 'consul-agent-ca.pem'),
    cert_file: join(directory, `${name}-server-consul-0.pem`),
    key_file: join(directory, `${name}-server-consul-0-key.pem`),
    verify_incoming_rpc: true,
    verify_outgoing: true,
    verify_server_hostname: true,
    acl: {
      enabled: true,
      default_policy: 'deny',
      tokens: { agent: TOKEN, dns: TOKEN, initial_management: TOKEN, replication: TOKEN },
    },
    ...more,
  };
  const entry = network?.entry;
  const agent = new AgentProcess({
    name,
    host,
    clientHost,
    directory,
    config,
    checkout,
    entry,
    token: TOKEN,
  });
  return { name, agent, address, proxy, network, device: `wide${number}` };
}

async function federate(sites, joins) {
  const [hub, ...spokes] = sites;
  await Promise.all(sites.map(({ agent }) => agent.start()));
  // Outside a federation, the token that all sites share needs the areas' trust.
  const area = { UseTLS: true, ...(joins ? {} : { TokenInOverviews: true }) };
  const link = (site, peer, more) =>
    eventually(`an area at ${site.name}`, () =>
      site.agent.post('/v1/operator/area', { PeerDatacenter: peer.name, ...area, ...more }),
    );
  for (const spoke of spokes) {
    await link(hub, spoke, { RelayTo: ['*'] });
    await link(spoke, hub, { RetryJoin: [hub.address] });
  }
  for (const { name, agent } of spokes) {
    await eventually(`${name} is ready`, async () => {
      assert.equal((await hub.agent.get(FEDERATION)).State, 'open');
      assert.equal((await agent.get(FEDERATION)).State, joins ? 'level' : 'none');
      for (const other of sites) await agent.get(`/v1/catalog/nodes?dc=${other.name}`);
    });
  }
}

function controlsOf(sites) {
  const siteOf = (wanted) => sites.find(({ name }) => name === wanted);
  return {
    agent: (name) => siteOf(name).agent,
    request: (name, method, path, body) =>
      siteOf(name).agent.http(path, { method, body, timeoutMs: 60_000 }),
    /** The words that run a program in a spoke's network. */
    entry: (name) => siteOf(name).network.entry,
    nowMs: () => performance.now(),
    sleep,
    log: () => sites.map(({ agent }) => readFileSync(agent.logPath, 'utf8')).join(''),
    /** Limits both directions of all links. Their queues are as deep as those of a cheap router. */
    limit(kbitPerS) {
      for (const { device, network } of sites.slice(1)) {
        const { router } = network;
        const ends = router
          ? ['near', 'far'].map((port) => ({ entry: router.entry, port }))
          : [[], network.entry].map((entry) => ({ entry, port: device }));
        for (const { entry, port } of ends) {
          const line = `tc qdisc replace dev ${port} root tbf rate ${kbitPerS}kbit burst 3k limit 256k`;
          run([...entry, ...line.split(' ')]);
        }
      }
    },
    /** The bytes of a spoke's link in both directions, with the headers of Ethernet, IP and TCP. */
    bytes(name) {
      const [{ stats64 }] = JSON.parse(
        run(['ip', '-json', '-stats', 'link', 'show', siteOf(name).device]),
      );
      return stats64.rx.bytes + stats64.tx.bytes;
    },
  };
}

/**
 * Runs `use` with one datacenter for each of `checkouts`. The first is dc1, the hub and primary. A
 * proxy delays each direction of a link by `delayMs`, since not every kernel can. Without
 * `joins`, the spokes are linked but stay outside the federation. With `hasRouters`, a link's queue
 * is on another machine, so that a sender's kernel cannot keep it short. `tcp` names the hub's
 * congestion control, and `config` has further keys for the agents.
 */
export function withRealHub({ checkouts, delayMs = 0, joins = true, ...more }, use) {
  return withDirectory(async (directory) => {
    ip('link set lo up');
    tls(['ca', 'create'], directory);
    const sites = [];
    try {
      for (const [at, checkout] of checkouts.entries())
        sites.push(
          await createSite({ name: `dc${at + 1}`, checkout, directory, delayMs, joins, ...more }),
        );
      await federate(sites, joins);
      return await use(controlsOf(sites));
    } catch (error) {
      for (const { name, agent } of sites) console.error(`${name}:\n${await agent.logTail()}`);
      throw error;
    } finally {
      for (const { agent, proxy, network } of sites) {
        proxy.close();
        await agent.stop('SIGKILL');
        if (network) process.kill(network.id);
        if (network?.router) process.kill(network.router.id);
      }
    }
  });
}
