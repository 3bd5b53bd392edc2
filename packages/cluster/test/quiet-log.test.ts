import { expect, test } from 'vitest';
import { simulatedCluster } from './simulated-cluster.js';

const LINK_LINES = /cannot be reached|cannot connect|reached again|to the peer again/;

const linesOf = (sim, pattern) => sim.log.filter(({ message }) => pattern.test(message));

test.each([
  ['closed', (sim, name) => sim.close(name)],
  ['killed', (sim, name) => sim.world.crash(name, { type: 'process' })],
  ['without power', (sim, name) => sim.world.crash(name)],
])('the links to a member that is %s get no line, nor does their return', async (_, end) => {
  const sim = await simulatedCluster().settle();
  for (const awayMs of [3_000, 40_000]) {
    const { name } = sim.leader();
    await end(sim, name);
    await sim.sleep(awayMs);
    sim.world.restart(name);
    await sim.sleep(20_000);
  }
  expect(linesOf(sim, LINK_LINES)).toEqual([]);
});

test('a lasting broken link between living members is logged, and so is its end', async () => {
  // With one voter the leadership cannot move, so Raft goes on using the link.
  const sim = await simulatedCluster({ expect: 1 }).settle();
  const [leader, follower] = [sim.leader(), sim.followers()[0]];
  const heal = sim.world.block([leader.name], [follower.name]);
  const hasLine = (pattern) =>
    linesOf(sim, pattern).some(
      ({ node, address }) => node === leader.name && address === follower.cluster.name,
    );
  await sim.until(() => hasLine(/cannot be reached/) && hasLine(/cannot connect/));
  heal();
  await sim.until(() => hasLine(/reached again/));
  expect(JSON.stringify(sim.log)).not.toContain('recoverCluster');
});

test('a broken link that the leadership has left is logged, and so is its end', async () => {
  const sim = await simulatedCluster().settle();
  const heal = sim.world.block([sim.leader().name], [sim.followers()[0].name]);
  await sim.until(() => sim.log.some(({ warning }) => warning?.includes('the link between')));
  expect(linesOf(sim, /the leadership has moved/)).toHaveLength(1);
  heal();
  await sim.until(() => linesOf(sim, /placement of the voters have ended/).length > 0);
});
