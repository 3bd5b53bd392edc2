import assert from 'node:assert/strict';
import { NOTICE_MS } from '../truth.js';

/** A closing voter waits this long for a spare that stays. */
const HAND_OVER_MS = 15_000;
const SPREADS_MS = [0, 0, 5, 50, 500];

/** Closes members for good, while a spare stays for each of their votes. */
async function retire(operator, names) {
  const { sim } = operator;
  const tookMs = await operator.close(names, operator.pick(SPREADS_MS));
  operator.remove(names);
  const [newest] = sim
    .running()
    .map(({ group }) => group.status().raft)
    .sort((a, b) => b.configurationIndex - a.configurationIndex);
  const voting = names.filter((name) =>
    newest.configuration.voters.some(({ id }) => id === sim.at(name).id),
  );
  if (voting.length > 0) operator.report('a voter has closed before a spare had its vote', voting);
  if (tookMs >= HAND_OVER_MS)
    operator.report('close has timed out in a sound group', `${tookMs} ms`);
  await operator.untilCommandsRun(`after ${names} have closed`);
}

export async function blueGreen(operator) {
  const blue = operator.running();
  await operator.untilReady(blue.map(() => operator.add()));
  await operator.sleep(0, operator.pick([0, 2_000]));
  await retire(operator, blue);
}

/** Any members close together, and as many stay as there are votes. */
export async function scaleDown(operator) {
  const leaving = operator.shuffle(operator.running()).slice(operator.expect);
  await retire(operator, leaving);
}

export async function scaleToZero(operator) {
  const { voters, spares } = await operator.roles();
  const spreadMs = operator.pick(SPREADS_MS);
  const tookMs = await operator.close(operator.running(), spreadMs);
  assert.ok(tookMs < HAND_OVER_MS, `close took ${tookMs} ms, although no spare stays`);
  // A spare that closes later than a voter may rightly get its vote.
  if (spreadMs === 0) operator.remove(spares);
  await operator.sleep(0, 20_000);
  for (const name of operator.shuffle(operator.sim.names)) {
    operator.start([name]);
    await operator.sleep(0, operator.pick([0, 3_000]));
  }
  await operator.untilCommandsRun(`after the voters ${voters} have returned`);
}

/** Replaces each member by one with an empty disk, and waits only for `isReady`. */
export const replaceEach = (how) => async (operator) => {
  const startsFirst = operator.pick([false, false, true]);
  for (const name of operator.shuffle(operator.running())) {
    if (startsFirst) await operator.untilReady([operator.add()]);
    await operator[how]([name]);
    if (startsFirst) operator.remove([name]);
    else {
      operator.emptyDisks([name]);
      operator.start([name]);
      await operator.untilReady([name]);
    }
  }
  await operator.untilCommandsRun('after all members were replaced');
};

export async function restartMajority(operator) {
  const dead = (await operator.roles()).voters.slice(0, (operator.expect - 1) / 2);
  operator.kill(dead);
  await operator.sleep(0, 8_000);
  const others = operator.running();
  await operator.stop(others);
  operator.start(others);
  await operator.untilCommandsRun('at a restarted majority');
  await operator.untilReady();
  await operator.sleep(4_000);
  if (operator.toss()) operator.emptyDisks(dead);
  operator.start(dead);
}

/** Stops members for as long as one says that it can stop, and then one more. */
export async function drain(operator) {
  const { sim } = operator;
  const canStop = (name) => sim.at(name).cluster.status().canStop;
  while (await operator.waitFor(() => operator.running().some(canStop), 4_000)) {
    await operator.stop([operator.pick(operator.running().filter(canStop))]);
    await operator.untilCommandsRun('after a member with canStop has stopped');
    await operator.sleep(3_000);
  }
  const count = operator.running().length;
  assert.equal(count, (operator.expect + 1) / 2, `none of ${count} members can stop`);
  await operator.stop([operator.pick(operator.running())]);
  await operator.sleep(NOTICE_MS + 2_000);
  operator.start(sim.names.filter((name) => !sim.world.isRunning(name)));
}
