// Two federated datacenters and a witness, with a gateway and two proxies, and requests that keep them
// busy. No agent has a `telemetry` setting.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { Resolver } from 'node:dns/promises';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import {
  AgentProcess,
  eventually,
  leaderOf,
  ownCheckout,
  startProgram,
} from '../../support/processes/agent-process.mjs';

const KONSUL = join(ownCheckout, 'packages/agent/bin/konsul.mjs');
const [FIRST, SECOND, FAR, WITNESS] = [1, 2, 3, 4].map((number) => `127.0.72.${number}`);
const ECHO_PORT = 7000;
const UPSTREAM_PORT = 9191;
const GATEWAY_PORT = 8443;

/** The addresses to scrape, by the jobs of prometheus.yml. */
export const targets = {
  konsul: [FIRST, SECOND, FAR, WITNESS].map((host) => `${host}:8500`),
  'konsul-gateway': [`${FAR}:9102`],
  'konsul-proxy': [`${FIRST}:9103`, `${FAR}:9103`],
};

/** Starts all programs. They end with this process. */
export async function startFleet(directory) {
  execFileSync(process.execPath, [KONSUL, 'tls', 'ca', 'create'], { cwd: directory });
  const shared = {
    primary_datacenter: 'dc1',
    retry_interval: '1s',
    retry_interval_wan: '1s',
    connect: { enabled: true },
    global_data: { automatic_failover: true },
  };
  const server = (name, host, flags, config) =>
    new AgentProcess({
      ...{ directory, name, host },
      flags: ['-server', ...flags],
      config: { ...shared, ...config },
    });
  // This CA file is not used for connections. It only gives the agent a certificate whose expiry it
  // monitors.
  const tls = { internal_rpc: { ca_file: join(directory, 'consul-agent-ca.pem') } };
  const sidecar = { sidecar_service: { checks: [{ name: 'up', ttl: '1h', status: 'passing' }] } };
  const service = { name: 'echo', port: ECHO_PORT, connect: sidecar };
  const agents = [
    server('first', FIRST, ['-bootstrap'], {}),
    server('second', SECOND, [], { retry_join: [FIRST], tls }),
    server('far', FAR, ['-bootstrap', '-datacenter=dc2'], { retry_join_wan: [FIRST], service }),
    server('witness', WITNESS, ['-bootstrap', '-datacenter=dc3'], {
      retry_join_wan: [FIRST],
      global_data: { witness: true },
    }),
  ];
  const [first, , far, witness] = agents;
  createServer((socket) => socket.on('error', () => undefined).pipe(socket)).listen(
    ECHO_PORT,
    '127.0.0.1',
  );
  await Promise.all(agents.map((agent) => agent.start()));
  await Promise.all(agents.map(leaderOf));
  // Create and join the federation through the API, since the servers would wait ten seconds before
  // doing so automatically.
  for (const agent of [far, witness]) {
    await eventually(`${agent.host} joins the federation`, async () => {
      await first.http('/v1/operator/federation/found', { method: 'PUT' });
      await agent.http('/v1/operator/federation/join?name=dc1', { method: 'PUT' });
      assert.equal((await agent.get('/v1/operator/federation')).State, 'level');
    });
  }
  await first.post('/v1/mirror', { From: 'dc2', Prefix: 'out/', To: 'sites/dc2/' });
  await eventually('dc2 signs certificates', () => far.get('/v1/agent/connect/ca/leaf/echo'));
  const run = (name, agent, line) => {
    const words = [...line.split(' '), `-http-addr=${agent.address}`];
    return startProgram(KONSUL, words, join(directory, `${name}.log`));
  };
  const gateway = run(
    'gateway',
    far,
    `gateway -address=${FAR}:${GATEWAY_PORT} -metrics=${FAR}:9102`,
  );
  run('echo', far, `connect proxy -sidecar-for=echo -metrics=${FAR}:9103`);
  run(
    'web',
    first,
    `connect proxy -service=web -upstream=echo@dc2:${UPSTREAM_PORT} -metrics=${FIRST}:9103`,
  );
  return { agents, far, gateway, work: () => work(first) };
}

/** Sends one request of each kind that appears on a dashboard. */
async function work(agent) {
  await agent.put('/v1/kv/global/motd?dc=dc2', 'hello');
  assert.equal((await agent.http('/v1/kv/missing')).status, 404);
  const resolver = new Resolver();
  resolver.setServers([`${agent.host}:8600`]);
  await resolver.resolve4('consul.service.consul');
  assert.equal(await exchange('127.0.0.1', UPSTREAM_PORT), 'ping, please');
  // Produce a refused connection for the dashboard: the gateway refuses a caller without TLS.
  await exchange(FAR, GATEWAY_PORT).catch(() => undefined);
}

/** Sends a word, and returns the first response; empty if the connection ends without one. */
async function exchange(host, port) {
  const socket = connect(port, host).setTimeout(3000, () => socket.destroy());
  socket.write('ping, please');
  const [data] = await Promise.race([once(socket, 'data'), once(socket, 'close').then(() => [''])]);
  socket.destroy();
  return String(data);
}
