// The promises that `npm test` must not miss. The slow files beside this one have the details.
import { expect, test } from 'vitest';
import { simulatedCluster } from './simulated-cluster.js';

const outcomeOf = (sim, work) => sim.run(() => work().catch((error) => error));

/** Cuts the leader off before it can notice. */
function isolateLeader(sim) {
  const leader = sim.leader();
  const followers = sim.followers();
  sim.world.partition([[leader.name], followers.map(({ name }) => name)]);
  return { leader, followers };
}

test('a message and a command reach every member', async () => {
  const sim = await simulatedCluster().settle();
  const heard = [];
  for (const { name, cluster } of sim.running())
    cluster.topic('news').subscribe((text) => heard.push(`${name} ${text}`));
  sim.at('n1').cluster.topic('news').publish('hello');
  expect(await sim.run(() => sim.followers()[0].group.submit({ add: 'a' }))).toBe(0);
  for (const { group, machine } of sim.running())
    expect(await sim.run(() => group.read(() => machine.items))).toEqual(['a']);
  await sim.until(() => heard.length === 3);
  expect(heard.sort()).toEqual(['n1 hello', 'n2 hello', 'n3 hello']);
});

test('a leader that cannot confirm its majority answers no read', async () => {
  const sim = await simulatedCluster().settle();
  const { group } = isolateLeader(sim).leader;
  // The first read ends while it still leads, and the second after it has stepped down.
  for (const timeoutMs of [100, 4_000]) {
    expect(group.status().isLeader).toBe(true);
    const outcome = await outcomeOf(sim, () => group.read(() => 'stale', { timeoutMs }));
    expect(outcome).toMatchObject({ code: 'TIMEOUT' });
  }
});

test('a command that has reached the log may have run, although later attempts reach nobody', async () => {
  const sim = await simulatedCluster().settle();
  const [leader, [sender, other]] = [sim.leader(), sim.followers()];
  const unblock = sim.world.block([leader.name], [sender.name]);
  // A command also counts as `mayHaveRun` during an attempt, so they end at different instants.
  const outcomes = [1_500, 1_730, 1_960, 2_190].map((timeoutMs) =>
    sender.group.submit({ add: 'a' }, { timeoutMs }).catch((error) => error),
  );
  const { lastIndex } = leader.group.status().raft;
  await sim.world.runUntilAsync(() => other.group.status().raft.lastIndex > lastIndex, 1_000);
  for (const { name } of [leader, other]) sim.world.crash(name, { type: 'process' });
  unblock();
  for (const outcome of await sim.run(() => Promise.all(outcomes)))
    expect(outcome).toMatchObject({ code: 'TIMEOUT', mayHaveRun: true });
});

test('a voter whose log is gone does not start', async () => {
  const sim = await simulatedCluster({ keepsRefusals: true }).settle();
  await sim.run(() => sim.at('n1').group.submit({ add: 'a' }));
  sim.world.crash('n1', { type: 'process' });
  const logFiles = sim.saveDisk('n1').paths.filter((path) => path.includes('/log/'));
  for (const path of logFiles) await sim.world.disk('n1').remove(path);
  sim.world.restart('n1');
  await sim.until(() => sim.at('n1').refusal ?? sim.at('n1').group);
  expect(sim.at('n1').refusal).toMatchObject({
    code: 'DIRECTORY_UNUSABLE',
    message: expect.stringContaining('its log is missing'),
  });
});
