import type { HealthCheck } from '@konsul/client/api';
import { beforeAll, test as check, expect } from 'vitest';
import { type Scenario, startScenario } from '../federation/simulated-calls.js';
import { behindBalancer, callsOf, succeed } from './balanced-calls.js';
import { addTarget } from './simulated-target.js';

const PROBE = { HTTP: 'http://localhost/', Interval: '5s', Timeout: '1s' };
let scene: Scenario;

beforeAll(async () => {
  scene = await startScenario({ datacenters: ['dc1'], serverCount: 1, config: behindBalancer });
});

/** The tests share the server, so each uses an address and names of its own. */
function test(name: string, play: () => Promise<void>): void {
  check(name, () => scene.federation.run(play));
}

const wait = (seconds: number): Promise<void> => scene.federation.sleep(seconds * 1000);

function register(ID: string, Address: string, Checks: object[] = [PROBE]): Promise<void> {
  const body = { ID, Name: ID.split('-')[0], Address, Port: 80, Checks };
  return succeed(callsOf(scene.federation), 'PUT service/register', body);
}

async function passingAt(address: string): Promise<string[]> {
  const node = `agentless-${address.replaceAll('.', '-')}`;
  const checks = await scene.dc1.ok<HealthCheck[]>(`GET health/node/${node}`);
  return checks.filter(({ Status }) => Status === 'passing').map(({ ServiceID }) => ServiceID);
}

test('the new owner of an address and port replaces a former one whose probes it has answered', async () => {
  const target = addTarget(scene.federation.world, '10.7.0.1');
  await register('old-1', '10.7.0.1');
  await wait(2);
  target.answer = undefined;
  await wait(70);
  target.answer = '200 OK';
  await wait(7);
  expect(await passingAt('10.7.0.1')).toEqual(['old-1']);
  await register('new-1', '10.7.0.1');
  await wait(2);
  expect(await passingAt('10.7.0.1')).toEqual(['new-1']);
});

test('a program that registers two services on one port before it listens keeps both', async () => {
  const target = addTarget(scene.federation.world, '10.7.0.2');
  target.answer = undefined;
  await register('shop-1', '10.7.0.2');
  await wait(3);
  await register('stock-1', '10.7.0.2');
  target.answer = '200 OK';
  await wait(7);
  expect(await passingAt('10.7.0.2')).toEqual(['shop-1', 'stock-1']);
});

test('an instance that sends heartbeats is back when the probe that removed it passes', async () => {
  const target = addTarget(scene.federation.world, '10.7.0.3');
  target.answer = '503 Busy';
  await register('both-1', '10.7.0.3', [
    { CheckID: 'beat', TTL: '1h' },
    { ...PROBE, DeregisterCriticalServiceAfter: '1m' },
  ]);
  const beat = (): Promise<void> => succeed(callsOf(scene.federation), 'PUT check/pass/beat');
  await beat();
  await wait(65);
  await beat();
  expect(await passingAt('10.7.0.3')).toEqual([]);
  target.answer = '200 OK';
  await wait(7);
  await beat();
  expect(await passingAt('10.7.0.3')).toEqual(['both-1', 'both-1']);
});
