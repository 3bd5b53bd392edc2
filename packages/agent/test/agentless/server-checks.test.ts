import type { Explanation, HealthCheck } from '@konsul/client/api';
import { beforeAll, test as check, expect } from 'vitest';
import { type Scenario, startScenario } from '../federation/simulated-calls.js';
import { callsOf, succeed } from './balanced-calls.js';
import { addTarget, type Target } from './simulated-target.js';

let scene: Scenario;

beforeAll(async () => {
  scene = await startScenario({
    datacenters: ['dc1'],
    serverCount: 3,
    config: ({ name }) => `
      agentless { callers = ["10.0.0.0/24"], check_targets = ["10.7.0.0/16", "10.1.0.0/16"] }
      ports { http = ${8500 + Number(name.at(-1))} }`,
  });
});

/** The tests share the servers, so each uses addresses of its own. */
function test(name: string, play: () => Promise<void>): void {
  check(name, () => scene.federation.run(play));
}

async function register(name: string, address: string, more: object = {}): Promise<Target> {
  const target = addTarget(scene.federation.world, address);
  const Check = { HTTP: 'http://localhost/', Interval: '5s', Timeout: '2s', ...more };
  await succeed(callsOf(scene.federation), 'PUT service/register', {
    Name: name,
    Address: address,
    Check,
  });
  await becomes(name, 'passing: HTTP status 200');
  return target;
}

async function shown(service: string): Promise<string> {
  const checks = await scene.dc1.ok<HealthCheck[]>(`GET health/checks/${service}`);
  return checks.map(({ Status, Output }) => `${Status}: ${Output}`).join();
}

async function becomes(service: string, wanted: string, withinS = 30): Promise<void> {
  for (let count = 0; count < withinS && (await shown(service)) !== wanted; count += 1) {
    await scene.federation.sleep(1000);
  }
  expect(await shown(service)).toBe(wanted);
}

async function roles(): Promise<{ leader: string; followers: string[] }> {
  const leaderAddress = await scene.dc1.ok<string>('GET status/leader');
  const { agents } = scene.federation;
  const leader = agents.find(({ address }) => leaderAddress.startsWith(`${address}:`))!.name;
  return { leader, followers: agents.map(({ name }) => name).filter((name) => name !== leader) };
}

async function causesOf(name: string): Promise<Explanation['Causes']> {
  // The asked server explains from its own state, which follows the leader's.
  await scene.federation.sleep(500);
  return (await scene.dc1.ok<Explanation>(`GET internal/explain/${name}`)).Causes;
}

test('followers probe an instance, which is hidden when it is silent and comes back', async () => {
  const { world } = scene.federation;
  const web = await register('web', '10.7.0.1', { Header: { Key: ['secret'] } });
  await scene.federation.sleep(11_000);
  expect(web.requests.map(({ from }) => from).slice(1)).not.toContain(
    world.addressOf((await roles()).leader),
  );
  expect(web.requests.at(-1)?.text).toContain('Key: secret');
  for (const path of [
    'health/service/web',
    'agent/checks',
    'agent/health/service/name/web',
    'internal/explain/web',
  ]) {
    expect((await scene.dc1.ask(`GET ${path}`)).text).not.toContain('secret');
  }
  web.answer = undefined;
  await becomes('web', 'critical: No answer within 2s');
  expect(await causesOf('web')).toMatchObject([{ Cause: 'probe-failing' }]);
  await becomes('web', '', 70);
  expect(await causesOf('web')).toMatchObject([
    { Cause: 'instance-delisted', Subject: 'web at 10.7.0.1' },
  ]);
  web.answer = '200 OK';
  await becomes('web', 'passing: HTTP status 200');
  await succeed(callsOf(scene.federation), 'PUT service/deregister/web');
  const { connectionCount } = web;
  await scene.federation.sleep(6000);
  expect(web.connectionCount).toBe(connectionCount);
});

test('one server that reaches the target keeps it passing, and one that does not fails nothing', async () => {
  const { world } = scene.federation;
  const target = await register('cut', '10.7.0.2');
  const { leader, followers } = await roles();
  const index = async (): Promise<unknown> =>
    (await scene.dc1.ask('GET health/checks/cut')).headers['x-consul-index'];
  const before = await index();
  const heal = world.block(followers, ['10.7.0.2']);
  await scene.federation.sleep(20_000);
  expect(target.requests.at(-1)?.from).toBe(world.addressOf(leader));
  heal();
  expect(await index()).toBe(before);
  await succeed(callsOf(scene.federation), 'PUT service/deregister/cut');
});

test('a new leader keeps counting failures, and a paused follower fails nothing', async () => {
  const { world } = scene.federation;
  const target = await register('calm', '10.7.0.3', { FailuresBeforeCritical: 3 });
  await scene.dc1.ok('POST operator/raft/transfer-leader');
  target.answer = '500 Broken';
  await scene.federation.sleep(6000);
  expect(await shown('calm')).toBe('passing: HTTP status 200');
  await becomes('calm', 'critical: HTTP status 500');
  target.answer = '200 OK';
  await becomes('calm', 'passing: HTTP status 200');
  const paused = (await roles()).followers.at(-1)!;
  world.pause(paused);
  await scene.federation.sleep(20_000);
  expect(await shown('calm')).toBe('passing: HTTP status 200');
  world.resume(paused);
  await succeed(callsOf(scene.federation), 'PUT service/deregister/calm');
});

test("a check outside the targets, or of any server's ports, is refused", async () => {
  const ofServers = [
    '10.1.0.1:8501',
    '10.1.0.2:8502',
    '10.1.0.3:8503',
    '10.1.0.2:8300',
    '10.1.0.3:8301',
  ];
  for (const TCP of ['10.8.0.1:80', ...ofServers]) {
    const body = { Name: 'no', Address: '10.7.0.4', Check: { TCP, Interval: '5s' } };
    const { status, text } = await callsOf(scene.federation)('PUT service/register', body);
    expect([status, text]).toEqual([400, expect.stringContaining(`(${TCP})`)]);
  }
});

async function registerExternal(name: string, Definition: object, isMarked = true): Promise<void> {
  await scene.dc1.ok('PUT catalog/register', {
    Node: `${name}-host`,
    Address: '10.7.1.1',
    NodeMeta: { 'external-node': String(isMarked) },
    Service: { Service: name },
    Check: {
      Name: name,
      ServiceID: name,
      Status: 'warning',
      Definition: { Interval: '5s', ...Definition },
    },
  });
}

test('servers run the definitions of external nodes, and remove nothing', async () => {
  const target = addTarget(scene.federation.world, '10.7.1.1');
  const definition = { HTTP: 'http://10.7.1.1/', DeregisterCriticalServiceAfter: '30s' };
  await registerExternal('db', definition, false);
  await scene.federation.sleep(6000);
  expect(target.connectionCount).toBe(0);
  await scene.dc1.ok('PUT catalog/register', {
    Node: 'db-host',
    Address: '10.7.1.1',
    NodeMeta: { 'external-node': 'true' },
  });
  await becomes('db', 'passing: HTTP status 200');
  target.answer = undefined;
  await scene.federation.sleep(100_000);
  expect(await shown('db')).toBe('critical: No answer within 10s');
  await scene.dc1.ok('PUT catalog/deregister', { Node: 'db-host' });
});

test('a check that may not run keeps its status, and raises a condition until it may', async () => {
  await registerExternal('far', { TCP: '10.8.0.1:80' });
  await becomes('far', 'warning: Not run: its target is not in agentless.check_targets');
  const isRaised = async (): Promise<boolean> =>
    (await causesOf('far')).some(({ Cause }) => Cause === 'check-not-run');
  await scene.until(isRaised);
  await registerExternal('far', { TCP: 'localhost:80' });
  await becomes('far', 'passing: TCP connection accepted');
  await scene.until(async () => !(await isRaised()));
});

test('explain does not blame a port for an instance that has sent no heartbeat yet', async () => {
  const call = callsOf(scene.federation);
  await succeed(call, 'PUT service/register', {
    Name: 'mute',
    Address: '10.7.2.9',
    Check: { TTL: '1h' },
  });
  expect(await causesOf('mute')).toMatchObject([{ Cause: 'heartbeat-failing' }]);
  await succeed(call, 'PUT service/deregister/mute?address=10.7.2.9');
});

test('explain names a missing heartbeat and maintenance, and notes hidden instances beside living ones', async () => {
  const call = callsOf(scene.federation);
  for (const [ID, Address, TTL] of [
    ['beat-1', '10.7.2.1', '1h'],
    ['beat-2', '10.7.2.2', '1s'],
  ]) {
    await succeed(call, 'PUT service/register', {
      ID,
      Name: 'beat',
      Address,
      Check: { TTL, Status: 'passing' },
    });
  }
  await scene.federation.sleep(5000);
  expect(await causesOf('beat')).toMatchObject([
    { Cause: 'heartbeat-missing', Subject: 'beat-2 at 10.7.2.2' },
  ]);
  await scene.federation.sleep(65_000);
  const explanation = await scene.dc1.ok<Explanation>('GET internal/explain/beat');
  expect(explanation).toMatchObject({ Working: true, Causes: [] });
  expect(explanation.Notes?.map(({ Cause }) => Cause)).toContain('instance-delisted');
  expect(explanation.Unchecked?.join() ?? '').not.toContain('no agent');
  await succeed(call, 'PUT service/maintenance/beat-1?enable=true');
  expect((await causesOf('beat')).map(({ Cause }) => Cause)).toEqual([
    'agentless-maintenance',
    'instance-delisted',
  ]);
  await succeed(call, 'PUT service/maintenance/beat-1?enable=false&address=10.7.2.1');
  expect(await causesOf('beat')).toEqual([]);
});

test('an isolated copy sends no probes', async () => {
  const target = await register('copied', '10.7.3.1');
  const { bytes } = await scene.dc1.ask('GET snapshot');
  const restored = await scene.federation
    .agent('dc1')
    .request('PUT', '/v1/snapshot/isolated', { body: bytes });
  expect(restored.status, restored.text).toBe(200);
  const { connectionCount } = target;
  await scene.federation.sleep(11_000);
  expect(target.connectionCount).toBe(connectionCount);
  expect(await shown('copied')).toBe('passing: HTTP status 200');
});
