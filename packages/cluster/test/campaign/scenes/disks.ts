import assert from 'node:assert/strict';
import { NOTICE_MS } from '../truth.js';

/** A voter's disk is cloned. The clone meets the original at its start or later, and may start again. */
export async function copyDisk(operator) {
  const { sim, truth } = operator;
  const [original, ...others] = (await operator.roles()).voters;
  const name = operator.add({ diskImage: truth.saveDisk(original) });
  let copy = operator.markOutsider(name);
  if (operator.pick([false, false, true])) {
    const connect = operator.isolate([name]);
    await operator.until('the copy starts alone', () => copy.group !== undefined);
    await operator.sleep(0, 3_000);
    connect();
    await operator.expectSoon('the copy gets a fault', () => copy.faults.length > 0, 45_000);
  } else {
    const isRefused = () => copy.refusal?.code === 'DIRECTORY_UNUSABLE';
    await operator.expectSoon('the copy is refused', isRefused, 20_000);
    if (operator.toss()) {
      operator.kill([name]);
      operator.start([name]);
      copy = operator.markOutsider(name);
      await operator.expectSoon('the copy is refused again', isRefused, 20_000);
    }
  }
  await operator.stop([name]);
  operator.remove([name]);
  await operator.sleep(0, 8_000);
  if (operator.pick([false, false, true])) {
    await operator.stop([original]);
    operator.start([original]);
    await operator.untilReady([original]);
  }
  const lost = others.slice(0, (operator.expect - 1) / 2);
  operator.kill(lost);
  await operator.untilCommandsRun('with the original, after its copy is gone');
  assert.ok(sim.isReady(original), 'the original is not ready');
  operator.start(lost);
}

/** One follower goes back to an earlier state of its disk, while the others keep every command. */
export async function restoreOne(operator) {
  const [name] = (await operator.roles()).followers;
  const image = operator.truth.saveDisk(name);
  for (let count = operator.pick([0, 1, 2]); count > 0; count -= 1) {
    await operator.stop([name]);
    operator.start([name]);
    await operator.untilReady([name]);
  }
  await operator.sleep(1_000, 4_000);
  await operator.stop([name]);
  await operator.sleep(500, 8_000);
  operator.restoreDisk(name, image);
  operator.start([name]);
  await operator.untilReady([name]);
}

/** All volumes come from snapshots that were taken seconds apart. The newest may start last. */
export async function restoreAll(operator) {
  const { sim, truth, workload } = operator;
  const names = operator.shuffle(operator.running());
  const images = [];
  for (const name of names) {
    images.push(truth.saveDisk(name));
    await operator.sleep(1_000, 3_000);
  }
  for (const [at, name] of names.entries()) operator.restoreDisk(name, images[at]);
  workload.turnBack();
  truth.forgetVoters();
  const late = operator.pick([[], names.slice(-1), names.slice(-1)]);
  const start = (some) => {
    operator.start(some);
    for (const name of some) operator.markOutsider(name);
  };
  start(names.filter((name) => !late.includes(name)));
  const isServed = ({ answeredAtMs }) => answeredAtMs > 0;
  await operator.until('a restored majority takes commands', () => sim.running().some(isServed));
  const { leader } = await operator.roles();
  sim.at(leader).isOutsider = false;
  await operator.sleep(0, 6_000);
  if (late.length > 0) start(late);
  await operator.sleep(4_000);
  const { items } = sim.at(leader).machine;
  const hasForked = ({ machine }) => machine.items.some((item, at) => item !== (items[at] ?? item));
  // Entries that repeat a command change no state, but make another history all the same.
  const isAhead = (one) => one.raftAtStart.commitIndex > sim.at(leader).raftAtStart.lastIndex;
  const forked = sim.running().filter((one) => hasForked(one) || isAhead(one));
  for (const process of sim.running()) process.isOutsider = forked.includes(process);
  if (forked.length === 0) return;
  for (const process of forked) process.ownFault = 'its log is of another history';
  await operator.sleep(NOTICE_MS + 1_000);
  const forkedNames = forked.map(({ name }) => name);
  const saysSo = (name) => /histor/.test(operator.problemOf(name) ?? '');
  await operator.expectSoon('another history is named', () => forkedNames.every(saysSo), 0);
  operator.emptyDisks(forkedNames);
  operator.start(forkedNames);
}

/** The disk of a voter hangs, and then as many other voters die as a sound group survives. */
export const hangDisk = (role) => async (operator) => {
  const { sim, truth } = operator;
  const { leader, followers, spares } = await operator.roles();
  const name = role === 'leader' ? leader : followers[0];
  const { id, cluster, group } = sim.at(name);
  const others = () => operator.running().filter((one) => one !== name);
  const lineCount = sim.log.length;
  const goOn = operator.hangDisk(name);
  await operator.sleep(NOTICE_MS + 1_000);
  const isWarning = ({ level }) => level === 'warn' || level === 'error';
  const isLogged = () => sim.log.slice(lineCount).some(isWarning);
  await operator.expectSoon('a hung disk is logged', isLogged, 5_000);
  await operator.expectSoon('a hung leader steps down', () => !group.status().isLeader, 0);
  await operator.untilCommandsRun('beside a hung disk', others());
  const hasVote = () => truth.voterIds().includes(id);
  if (spares.length > 0)
    await operator.expectSoon('a spare gets the vote of a hung disk', () => !hasVote(), 30_000);
  else {
    const namesIt = (one) => sim.at(one).group.status().missingVoters?.includes(cluster.name);
    await operator.expectSoon('missingVoters names it', () => others().every(namesIt), 5_000);
    assert.ok(hasVote(), 'a voter has lost its vote to nobody');
  }
  await operator.sleep(3_000);
  const { voters } = await operator.roles();
  const lost = voters.filter((one) => one !== name).slice(0, (operator.expect - 1) / 2);
  operator.kill(lost);
  if (hasVote()) await operator.sleep(NOTICE_MS + 4_000);
  else await operator.untilCommandsRun('after a second loss', others());
  goOn();
  await operator.untilCommandsRun('once the disk goes on');
  operator.start(lost);
};
