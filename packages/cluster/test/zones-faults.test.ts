import { expect, test } from 'vitest';
import { runZonesSeed } from './campaign/zones/run-zones-seed.js';
import { inRegions, inZones, placedStore } from './placed-store.js';

const warningsOf = ({ log }) => log.flatMap(({ warning }) => warning ?? []);

test.each([2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12])('the scene zones holds: seed %i', async (seed) => {
  await runZonesSeed(seed);
});

test.each([1, 2, 3])('replicate follows the places beside the store: seed %i', async (seed) => {
  const sim = await placedStore(inRegions('eu us ap ap ap', 'eu,us,ap'), { seed, expect: 3 });
  const leads = (one) => one?.status().isLeader && one.status().survives === 'region';
  await sim.until(() => leads(sim.at('n1').group) && leads(sim.at('n1').store), 15_000);
  expect(sim.at('n1').gauges['cluster.group.survives']).toBe(3);
  for (const name of ['n3', 'n4', 'n5']) sim.world.crash(name);
  expect(await sim.run(() => sim.at('n2').group.submit({ add: 'a' }))).toBe(0);
});

test('the only vote moves home with its data', async () => {
  const sim = await placedStore(inRegions('us', 'eu'), { options: { expect: 1 } });
  await sim.run(() => sim.at('n1').store.map('m').set('k', 1));
  sim.options.cluster.n2 = { region: 'eu', home: 'eu' };
  sim.add('n2');
  await sim.until(() => sim.storeLeader()?.name === 'n2');
  sim.world.crash('n1');
  expect(await sim.run(() => sim.at('n2').store.map('m').get('k'))).toBe(1);
});

test.each([
  [inZones('aab'), 'the zone a holds a majority'],
  [inRegions('eu us ap', 'ue,us,ap'), 'home names ue'],
])('the log warns once of %j', async (places, text) => {
  const sim = await placedStore(places);
  await sim.sleep(40_000);
  const warnings = [expect.stringContaining(text)];
  expect(warningsOf(sim)).toEqual(warnings);
  for (const store of sim.stores()) expect(store.status().placementWarnings).toEqual(warnings);
});

test('a copy that is cut from the leader moves nothing, and names the link', async () => {
  const storeOf = ({ name }) =>
    name === 'n4' ? { role: 'copy', directory: undefined, expect: undefined } : {};
  const sim = await placedStore([{}, {}, {}, {}], { storeOf });
  const leader = sim.storeLeader();
  sim.world.partition([[leader.name], ['n4']]);
  await sim.sleep(15_000);
  const link = `between ${sim.at('n4').cluster.name} and ${leader.cluster.name}`;
  expect(sim.storeLeader().name).toBe(leader.name);
  expect(sim.at('n4').store.status().problem).toContain(link);
  expect(sim.log).toContainEqual(
    expect.objectContaining({ problem: expect.stringContaining(link) }),
  );
});

test.each([
  ['without places', [{}, {}, {}, {}, {}]],
  ['in zones', inZones('abcab')],
])('a lasting cut between two followers moves a vote to a spare, %s', async (_, places) => {
  const sim = await placedStore(places);
  await sim.sleep(8_000);
  const followers = sim.storeFollowers().filter(({ store }) => store.status().role === 'voter');
  sim.world.partition(followers.map(({ name }) => [name]));
  await sim.sleep(30_000);
  expect(followers.map(({ store }) => store.status().role).sort()).toEqual(['spare', 'voter']);
  sim.world.crash(sim.storeLeader().name);
  await sim.run(() => Promise.all(sim.stores().map((store) => store.map('m').increment('k'))));
});

test('a vote that has left a broken link stays away until the link works', async () => {
  const sim = await placedStore(inZones('abca'));
  await sim.untilSurvives('zone');
  const followers = sim.storeFollowers().filter(({ store }) => store.status().role === 'voter');
  const heal = sim.world.partition(followers.map(({ name }) => [name]));
  const changes = () => sim.log.filter((line) => line.changes?.includes('demote')).length;
  const before = changes();
  await sim.sleep(60_000);
  expect(changes()).toBe(before + 1);
  heal();
  await sim.untilSurvives('zone');
});

test('a cut just after a move for home stops reads for seconds only', async () => {
  const sim = await placedStore(inRegions('us us us', 'eu,us,ap'));
  sim.options.cluster.n4 = { region: 'eu', home: 'eu,us,ap' };
  sim.add('n4');
  await sim.until(() => sim.storeLeader()?.name === 'n4');
  await sim.sleep(1_000);
  sim.world.partition([['n4'], ['n1']]);
  expect(await sim.run(() => sim.at('n1').store.map('m').list())).toEqual([]);
});
