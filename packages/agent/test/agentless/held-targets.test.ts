import { expect, test } from 'vitest';
import { inFederation, type Scenario } from '../federation/simulated-calls.js';
import { behindBalancer } from './balanced-calls.js';
import { addressesIn, HeartbeatFleet } from './heartbeat-fleet.js';

const FAR = '10.7.2.1';
const LOCAL = addressesIn('10.7.1', 3);
/** Two TTLs and a second after the last heartbeat, and time for the summaries. */
const HELD_MS = 75_000;

/** One name for each kind of failover. */
const NAMES = ['near.query', 'pay.service', 'db.service', 'web.service.global'];

/** The sorted addresses of each name. */
function answersAt({ federation }: Scenario, datacenter: string): Promise<unknown[][]> {
  const answerTo = async (name: string): Promise<unknown[]> => {
    const { answers } = await federation.agent(datacenter).resolve(`${name}.consul`);
    return answers.map(({ data }) => data).sort();
  };
  return Promise.all(NAMES.map(answerTo));
}

/** Lets the instances of dc1 fall silent, while those of dc2 live. */
async function holdExpiry(scene: Scenario): Promise<void> {
  const { federation, dc1, dc2 } = scene;
  const fleet = new HeartbeatFleet(federation, 'dc1-server1', LOCAL);
  await fleet.start('web');
  await fleet.start('pay', { Failover: [{ Datacenter: 'dc2' }] });
  await fleet.start('db');
  for (const Service of ['web', 'pay', 'db']) {
    await dc2.ok('PUT catalog/register', { Node: 'far', Address: FAR, Service: { Service } });
  }
  const Service = { Service: 'web', Failover: { NearestN: 1 } };
  await dc1.ok('POST query', { Name: 'near', Service });
  const Failover = { '*': { Datacenters: ['dc2'] } };
  await dc1.ok('PUT config', { Kind: 'service-resolver', Name: 'db', Failover });
  fleet.isBeating = false;
  await federation.sleep(HELD_MS);
  expect(await answersAt(scene, 'dc1')).toEqual(NAMES.map(() => [FAR]));
}

const config: typeof behindBalancer = (place) =>
  `${behindBalancer(place)}\nacl { default_policy = "allow" }`;

test('held instances keep the callers that may not leave their region', async () => {
  await inFederation({ config }, async (scene) => {
    await holdExpiry(scene);
    const Services = ['web', 'pay', 'db'];
    await scene.dc1.ok('PUT config', {
      Kind: 'region',
      Name: 'eu',
      Datacenters: ['dc1'],
      Services,
    });
    await scene.federation.sleep(5000);
    expect(await answersAt(scene, 'dc1')).toEqual(NAMES.map(() => LOCAL));
  });
});

test('failover passes a held target for a later one, and takes it if there is no other', async () => {
  await inFederation({ config, datacenters: ['dc2', 'dc1', 'dc3'] }, async (scene) => {
    const { federation, dc2, dc3 } = scene;
    const fleet = new HeartbeatFleet(federation, 'dc1-server1', LOCAL);
    const Datacenters = ['dc1', 'dc3'];
    for (const Service of ['web', 'pay', 'db']) {
      await fleet.start(Service);
      await dc3.ok('PUT catalog/register', { Node: 'far', Address: FAR, Service: { Service } });
    }
    fleet.isBeating = false;
    await dc2.ok('PUT catalog/register', {
      Node: 'dead',
      Address: '10.7.3.1',
      Service: { Service: 'pay', Failover: Datacenters.map((Datacenter) => ({ Datacenter })) },
      Check: { Name: 'dead', Status: 'critical' },
    });
    const Service = { Service: 'web', Failover: { Datacenters } };
    await dc2.ok('POST query', { Name: 'near', Service });
    const Failover = { '*': { Datacenters } };
    await dc2.ok('PUT config', { Kind: 'service-resolver', Name: 'db', Failover });
    await federation.sleep(HELD_MS);
    expect.soft(await answersAt(scene, 'dc2')).toEqual(NAMES.map(() => [FAR]));
    await dc3.ok('PUT catalog/deregister', { Node: 'far' });
    await federation.sleep(10_000);
    expect(await answersAt(scene, 'dc2')).toEqual(NAMES.map(() => LOCAL));
  });
});

test('a resolver with held instances waits only a second for a target that does not answer', async () => {
  await inFederation({ config }, async (scene) => {
    const { world } = scene.federation;
    await holdExpiry(scene);
    await scene.dc1.ok('PUT config', {
      Kind: 'service-resolver',
      Name: 'web',
      Failover: { '*': { Datacenters: ['dc2'] } },
    });
    world.block(['dc2-server1'], ['dc1-server1']);
    const startMs = world.clock.nowMs();
    const { answers } = await scene.federation.agent('dc1').resolve('web.service.consul');
    expect(answers.map(({ data }) => data).sort()).toEqual(LOCAL);
    expect(world.clock.nowMs() - startMs).toBeLessThan(1200);
  });
});
