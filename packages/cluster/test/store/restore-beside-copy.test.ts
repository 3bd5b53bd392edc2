// Tests the ways to a new history beside a copy that still follows the old one.
import { expect, test } from 'vitest';
import { FILE, putFile } from '../simulated-restore.js';
import { storeWithRoles } from './store-with-roles.js';

const OLD = ['n1', 'n2', 'n3'];
const NEW = ['new1', 'new2', 'new3'];

/**
 * Three new voters have `restoreFrom`, and list the copy. They cannot reach the old voters, which their
 * gossip shows as failed, since the link to the copy has just been down, too.
 */
async function restoreBehindPartition(seed, count) {
  const sim = await storeWithRoles({ seed, count });
  const { world } = sim;
  const old = sim.voters();
  const bytes = await sim.backUp();
  await sim.run(() => sim.roles.copy.map('m').set('later', 1));
  for (const name of NEW) {
    sim.storeOptions[name] = { restoreFrom: FILE, expect: 3 };
    sim.options.cluster[name] = { peers: 'new' };
    sim.add(name);
    world.crash(name);
  }
  world.dns.set('app', [...old, 'web']);
  world.dns.set('new', [...NEW, 'web']);
  await putFile(sim, 'new1', bytes);
  const heal = world.partition([old, NEW]);
  for (const name of NEW) world.restart(name);
  await sim.sleep(3_000);
  const healCopy = world.partition([['web'], NEW]);
  await sim.sleep(25_000);
  healCopy();
  const groupIds = () => NEW.map((name) => sim.at(name).store.status().groupId);
  return { sim, heal, groupIds };
}

test.each([
  { seed: 1, count: 1 },
  { seed: 2, count: 1 },
  { seed: 3, count: 1 },
  { seed: 2, count: 3 },
])('no restore begins while a copy hears its leader: %o', async ({ seed, count }) => {
  const { sim, heal, groupIds } = await restoreBehindPartition(seed, count);
  // The copy has no leader during an election.
  if (count > 1) sim.world.crash(sim.storeLeader().name);
  await sim.sleep(15_000);
  expect(groupIds()).toEqual([undefined, undefined, undefined]);
  heal();
  await sim.until(() => groupIds().every((id) => id === sim.roles.copy.status().groupId));
  expect(await sim.run(() => sim.at('new1').store.map('m').get('later'))).toBe(1);
});

test('a restore names the copy for which it waits, and begins once the old voters stop', async () => {
  const { sim } = await restoreBehindPartition(2, 1);
  const problem = () => sim.at('new1').store.status().problem;
  await sim.until(() => /the copy at \S+ still hears the leader/.test(problem()), 10_000);
  sim.world.crash('n1');
  await sim.untilReady(NEW);
  expect(await sim.run(() => sim.at('new1').store.map('m').list())).toEqual([]);
});

test('recover is neither advised nor followed while a copy hears its leader', async () => {
  const sim = await storeWithRoles();
  const { name } = sim.storeFollowers().find((one) => one.name !== 'web');
  const problem = () => sim.at(name).store?.status().problem ?? '';
  const others = OLD.filter((one) => one !== name);
  const heal = sim.world.partition([[name], [...others, 'web']]);
  const advised = () => /recover: '(.*?)'/.exec(problem())?.[1];
  await sim.until(advised, 120_000);
  sim.storeOptions[name] = { recover: advised() };
  sim.world.crash(name);
  sim.world.partition([[name], others]);
  heal();
  sim.world.restart(name);
  await sim.sleep(45_000);
  const messages = sim.log.filter(({ node }) => node === name).map(({ message }) => message);
  expect(messages.filter((one) => one.includes('is recovered'))).toEqual([]);
  expect(messages.join('\n')).toMatch(/recover has no effect, since \S+ has a leader/);
  expect(advised()).toBeUndefined();
});
