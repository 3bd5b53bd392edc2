// Tests the ways to a new history beside a copy that still follows the old one.
import { expect, test } from 'vitest';
import { restoreBehindPartition } from './cut-off-restore.js';
import { storeWithRoles } from './store-with-roles.js';

const OLD = ['n1', 'n2', 'n3'];

test.each([
  { seed: 1, count: 1 },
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
