// A warning, an ended token and a machine that vanishes, as callers behind both proxies see them.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { eventually } from '../../support/processes/agent-process.mjs';
import { step } from '../peers/peer-test.mjs';
import { call, listening, nextPort, startHttp } from './mesh.mjs';

/** A proxy notices the end of its token within a minute, and keepalive takes 45 s. */
const WAIT_MS = 100_000;
const CALL_COUNT = 200;

const until = (name, check) => eventually(name, check, WAIT_MS);
const secondsSince = (atMs) => `${((performance.now() - atMs) / 1000).toFixed(1)} s`;

/** Counts the answers to calls on new connections: by instance, or by failure. */
async function tally(port) {
  const counts = {};
  for (let at = 0; at < CALL_COUNT; at += 1) {
    const signal = AbortSignal.timeout(2000);
    const { status, body } = await call(port, '/', { signal });
    assert.equal(status, 200, body);
    counts[body] = (counts[body] ?? 0) + 1;
  }
  return counts;
}

/** Waits until exactly these instances answer both callers, and no call fails. */
function untilServedBy({ callers }, ...names) {
  return until(`only ${names} answer`, async () => {
    const tallies = await Promise.all(callers.map(({ pay }) => tally(pay)));
    for (const counts of tallies) assert.deepEqual(Object.keys(counts).sort(), names);
    return tallies;
  });
}

/** `pay` has the instances `a` and `c` beside its callers, and `b` on another machine. */
async function startScene(mesh) {
  const { dc1 } = mesh;
  const other = await mesh.addSite(12);
  await mesh.write('service-defaults', 'pay', { Protocol: 'http' });
  for (const name of ['pay', 'near-echo', 'far-echo']) await mesh.allow('*', name);
  const pay = async (ID) => ({
    ...{ Name: 'pay', ID, Port: await startHttp((_, response) => response.end(ID)) },
    Weights: { Passing: 10, Warning: 1 },
    Check: { CheckID: `${ID}-up`, TTL: '1h', Status: 'passing' },
  });
  const served = [];
  const echo = async (Name) => {
    const server = createServer((socket) => {
      socket.on('error', () => undefined).once('data', () => served.push({ Name, socket }));
      socket.pipe(socket);
    });
    return { Name, Port: await listening(server) };
  };
  const callers = [0, 1].map(() => ({ pay: nextPort(), near: nextPort(), far: nextPort() }));
  const [ofEnvoy, ofBuiltIn] = callers.map(({ pay, near, far }) => ({
    Upstreams: Object.entries({ pay, 'near-echo': near, 'far-echo': far }).map(
      ([DestinationName, LocalBindPort]) => ({ DestinationName, LocalBindPort }),
    ),
  }));
  const [a, b, c, ...rest] = await Promise.all([
    dc1.startEnvoy(await pay('a')),
    other.startEnvoy(await pay('b')),
    dc1.startBuiltIn(await pay('c')),
    dc1.startEnvoy(await echo('near-echo')),
    other.startEnvoy(await echo('far-echo')),
    dc1.startEnvoy({ Name: 'till', Port: nextPort() }, ofEnvoy),
    dc1.startBuiltIn({ Name: 'kiosk', Port: nextPort() }, ofBuiltIn),
  ]);
  return { mesh, other, callers, served, pay: { a, b, c }, rest };
}

/** The states of the sidecars of `pay` by instance, as a server knows them. */
async function statesOf({ mesh }) {
  const all = await mesh.fleet.dc1.server.get('internal/sidecars/pay');
  return Object.fromEntries(all.map(({ ServiceID, State }) => [ServiceID, State]));
}

async function warning(scene) {
  const { mesh, other } = scene;
  await untilServedBy(scene, 'a', 'b', 'c');
  await other.api.ok('PUT agent/check/warn/b-up');
  const tallies = await until('b gets few calls', async () => {
    const found = await untilServedBy(scene, 'a', 'b', 'c');
    for (const { b } of found) assert(b < CALL_COUNT / 8, `b gets ${b}`);
    return found;
  });
  const Subsets = { strict: { OnlyPassing: true } };
  await mesh.write('service-resolver', 'pay', { DefaultSubset: 'strict', Subsets });
  await untilServedBy(scene, 'a', 'c');
  await mesh.remove('service-resolver', 'pay');
  await other.api.ok('PUT agent/check/pass/b-up');
  return `it gets ${tallies.map(({ b }) => b).join(' and ')} of ${CALL_COUNT} calls`;
}

async function endedToken(scene) {
  const { mesh, other, pay } = scene;
  const { server } = mesh.fleet.dc1;
  const startedAtMs = performance.now();
  for (const { token } of [pay.b, pay.c]) await server.ok(`DELETE acl/token/${token.AccessorID}`);
  await until('both are closed', async () =>
    assert.deepEqual(await statesOf(scene), { a: 'connected', b: 'closed', c: 'closed' }),
  );
  const closedAfter = secondsSince(startedAtMs);
  await other.agent.stop('SIGKILL');
  await other.agent.start();
  await untilServedBy(scene, 'a');
  await until('the service is healthy, and only the mesh lacks two', async () => {
    const far = mesh.dc2.api;
    assert.equal((await far.get('health/service/pay?passing&dc=dc1')).length, 3);
    assert.equal((await far.get('health/connect/pay?passing&dc=dc1')).length, 1);
    const { stdout } = await server.run('explain pay');
    assert.match(stdout, /b-sidecar-proxy on dc1-client-12 admits nobody.*ACL not found/s);
    assert.match(stdout, /^Sidecars: 1 connected, 2 closed\.$/m);
  });
  await pay.b.stop();
  pay.b = await other.runEnvoy({ ...pay.b, ...(await other.newToken('pay')) });
  await untilServedBy(scene, 'a', 'b');
  return `both proxies are closed after ${closedAfter}`;
}

async function absence(scene) {
  const { mesh, pay } = scene;
  await pay.a.stop();
  await until('explain at another agent shows it', async () => {
    const { stdout } = await mesh.dc2.api.run('explain -datacenter=dc1 pay');
    assert.match(stdout, /a-sidecar-proxy on dc1-client-11 is not connected.*absent since/s);
  });
  assert.equal((await mesh.dc1.api.get('health/service/pay?passing')).length, 3);
  pay.a = await mesh.dc1.runEnvoy(pay.a);
  await until('it is back', async () => assert.equal((await statesOf(scene)).a, 'connected'));
}

async function echoes(socket) {
  socket.write('x');
  await once(socket, 'data', { signal: AbortSignal.timeout(5000) });
  return socket;
}

/** The rules apply to this test's own network only. */
function dropPacketsOf(host) {
  const rules = `ip saddr ${host} drop; ip daddr ${host} drop;`;
  const input = `table ip vanished { chain input { type filter hook input priority 0; ${rules} }; }`;
  execFileSync('nft', ['-f', '-'], { input });
}

async function vanishedMachine(scene) {
  const { other, callers, served } = scene;
  const open = (port) => echoes(connect(port, '127.0.0.1').on('error', () => undefined));
  const near = await Promise.all(callers.map((ports) => open(ports.near)));
  const far = await Promise.all(callers.map((ports) => open(ports.far)));
  const behind = served.filter(({ Name }) => Name === 'far-echo').map(({ socket }) => socket);
  assert.equal(behind.length, 2);
  // This also leaves time for the last acknowledgement, without which TCP does not probe.
  await untilServedBy(scene, 'a', 'b');
  const startedAtMs = performance.now();
  dropPacketsOf(other.agent.host);
  await until('the lists lack it', async () => {
    const listed = await scene.mesh.dc1.api.get('health/connect/pay?passing');
    assert.equal(listed.length, 1);
  });
  const leftAfter = secondsSince(startedAtMs);
  await untilServedBy(scene, 'a');
  assert.equal((await statesOf(scene)).b, 'unknown');
  await until('both ends of its connections close', () =>
    assert.deepEqual(
      [...far, ...behind].map(({ destroyed }) => destroyed),
      [true, true, true, true],
    ),
  );
  const closedAfter = secondsSince(startedAtMs);
  for (const socket of near) (await echoes(socket)).destroy();
  return `out of the lists after ${leftAfter}, its connections closed after ${closedAfter}`;
}

/** An HTTP service would be called over the connections that Envoy keeps open, so this calls a TCP one. */
async function revokedCallers({ mesh, callers, rest }) {
  const isServed = async (port) => {
    const socket = connect(port, '127.0.0.1').on('error', () => undefined);
    const [{ status }] = await Promise.allSettled([echoes(socket)]);
    socket.destroy();
    return status === 'fulfilled';
  };
  const served = () => Promise.all(callers.map(({ near }) => isServed(near)));
  assert.deepEqual(await served(), [true, true]);
  for (const { token } of rest.slice(-2))
    await mesh.fleet.dc1.server.ok(`DELETE acl/token/${token.AccessorID}`);
  await until('both call nobody', async () => assert.deepEqual(await served(), [false, false]));
}

export async function testFaults(mesh) {
  const scene = await startScene(mesh);
  await step('an instance with a warning keeps its weight for warnings', () => warning(scene));
  await step('a sidecar whose token ends leaves the mesh, and returns', () => endedToken(scene));
  await step('an absent sidecar shows in explain', () => absence(scene));
  await step('a machine vanishes, and other silent connections stay', () => vanishedMachine(scene));
  await step('a sidecar whose token ends opens no connection', () => revokedCallers(scene));
  await Promise.all([...Object.values(scene.pay), ...scene.rest].map(({ stop }) => stop()));
  await scene.other.agent.stop('SIGKILL');
}
