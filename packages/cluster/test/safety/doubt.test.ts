import { describe, expect, test } from 'vitest';
import { simulatedCluster } from '../simulated-cluster.js';
import { makePatient } from '../slow-machines.js';
import { simulatedStore } from '../store/simulated-store.js';

/** A leader looks at its quorum this often. */
const HEARTBEAT_MS = 100;
/** A shorter doubt aborts no task. */
const SHORT_DOUBT_MS = 100;
const untilAborted = (signal) => new Promise((end) => signal.addEventListener('abort', end));
const raftOf = ({ store, group }) => (store ?? group).status().raft;

async function withPatientLeader(seed) {
  const sim = await simulatedCluster({ seed }).settle();
  const leader = sim.leader();
  await makePatient(sim, leader, 3);
  expect(raftOf(leader)).toMatchObject({ role: 'leader', electionTimeoutMs: 8_000 });
  return { sim, leader, group: leader.group, term: raftOf(leader).term };
}

/** Pauses the other voters until the leader is in doubt, and `during` has run. */
async function passDoubt(sim, leader, during = () => sim.sleep(2 * SHORT_DOUBT_MS)) {
  const followers = ['n1', 'n2', 'n3'].filter((name) => name !== leader.name);
  for (const name of followers) sim.world.pause(name);
  const hasProblem = () => (leader.store ?? leader.group).status().problem !== undefined;
  await sim.world.runUntilAsync(hasProblem, 5_000);
  expect(raftOf(leader).isInDoubt).toBe(true);
  await during();
  for (const name of followers) sim.world.resume(name);
  await sim.until(() => !raftOf(leader).isInDoubt);
}

describe.each([1, 2])('a leader with long timeouts, seed %i', (seed) => {
  test('claims nothing after the configured timeout without a quorum', async () => {
    const { sim, leader, group } = await withPatientLeader(seed);
    const signals = [];
    group.whileLeader((signal) => signals.push(signal) && untilAborted(signal));
    await sim.until(() => signals.length === 1);
    const followers = sim.followers();
    const heal = sim.world.partition([[leader.name], followers.map(({ name }) => name)]);
    await sim.sleep(1_000 + HEARTBEAT_MS + SHORT_DOUBT_MS);
    expect(signals[0].aborted).toBe(true);
    expect(group.status()).toMatchObject({ isLeader: false, leader: undefined });
    expect(group.status().problem).toBeDefined();
    expect(leader.cluster.status().canStop).toBe(false);

    await sim.run(() => followers[0].group.submit({ add: 'new' }));
    expect(raftOf(leader).role).toBe('leader');
    const read = group.read(() => leader.machine.items.at(-1));
    await sim.sleep(500);
    heal();
    expect(await sim.run(() => read)).toBe('new');
    expect(signals).toHaveLength(1);
  });

  test('does not claim to lead in the first turn after a pause', async () => {
    const { sim, leader, group } = await withPatientLeader(seed);
    const { clock } = leader.node;
    // A successor's messages would tell the leader before its own clock does.
    for (const { name } of sim.followers()) sim.world.pause(name);
    await sim.sleep(20);
    const status = new Promise((tell) => clock.schedule(clock.nowMs(), () => tell(group.status())));
    sim.world.pause(leader.name);
    await sim.sleep(3_000);
    sim.world.resume(leader.name);
    expect(await sim.run(() => status)).toMatchObject({ isLeader: false, leader: undefined });
  });

  test('answers the calls from before and during a doubt, and runs each once', async () => {
    const { sim, leader, group, term } = await withPatientLeader(seed);
    const from = sim.followers().map(({ name }) => name);
    const releases = from.map((name) => sim.hangDisk(name));
    const before = sim.at(from[0]).group.submit({ add: 'before' });
    await sim.sleep(50);
    // The answers commit the command, but are to rounds from before the doubt, and do not end it.
    const latency = { type: 'uniform', minMs: 1_400, maxMs: 1_400 };
    const undo = sim.world.degrade({ latency }, { from, to: [leader.name] });
    for (const release of releases) release();
    await sim.until(() => raftOf(leader).isInDoubt);
    const during = group.submit({ add: 'during' });
    await sim.sleep(1_000);
    expect([raftOf(leader).isInDoubt, leader.machine.items.at(-1)]).toEqual([true, 'before']);
    undo();
    expect(await sim.run(() => Promise.all([before, during]))).toEqual([3, 4]);
    expect(leader.machine.items.slice(3)).toEqual(['before', 'during']);
    expect(raftOf(leader).term).toBe(term);
  });

  test('runs a task again after its aborted run has ended', async () => {
    const { sim, leader, group, term } = await withPatientLeader(seed);
    const ends = [];
    group.whileLeader(() => new Promise((end) => ends.push(end)));
    await sim.until(() => ends.length === 1);
    for (let count = 0; count < 2; count += 1) {
      await passDoubt(sim, leader);
      await sim.sleep(1_000);
    }
    expect(ends).toHaveLength(1);
    ends[0]();
    await sim.sleep(2_000);
    expect([ends.length, raftOf(leader).term]).toEqual([2, term]);
  });

  test('runs a task that had returned again after a doubt, with the same token', async () => {
    const { sim, leader, term } = await withPatientLeader(seed);
    const runs = [];
    for (const { group } of sim.running())
      group.whileLeader((signal, token) => void runs.push({ signal, token }));
    await sim.until(() => runs.length === 1);
    await passDoubt(sim, leader);
    await sim.sleep(2_000);
    expect(runs.map(({ signal, token }) => [signal.aborted, token])).toEqual([
      [true, term],
      [false, term],
    ]);
  });

  test('aborts no task for a pause that is over', async () => {
    const { sim, leader, group } = await withPatientLeader(seed);
    const signals = [];
    group.whileLeader((signal) => signals.push(signal) && untilAborted(signal));
    await sim.until(() => signals.length === 1);
    // The followers have the configured timeouts, so they must not run meanwhile.
    for (const name of sim.names) sim.world.pause(name);
    await sim.sleep(1_500);
    for (const name of sim.names) sim.world.resume(name);
    expect(raftOf(leader).isInDoubt).toBe(true);
    await sim.sleep(2_000);
    expect(signals.map(({ aborted }) => aborted)).toEqual([false]);
  });

  test("stops a silent worker's time for a doubt, and does not begin it again", async () => {
    const copy = { role: 'copy', directory: undefined, expect: undefined };
    const storeOf = ({ name }) => (name === 'n4' ? copy : {});
    const sim = await simulatedStore({ seed, count: 4, storeOf });
    const leader = sim.storeLeader();
    await makePatient(sim, leader, 2);
    const startsMs = [];
    const work = ({ store }) =>
      store.queue('q').work((_, { signal }) => startsMs.push(sim.nowMs()) && untilAborted(signal));
    work(sim.at('n4'));
    await sim.run(() => leader.store.queue('q').add('job'));
    await sim.until(() => startsMs.length === 1);
    sim.world.crash('n4');
    const crashedAtMs = sim.nowMs();
    work(leader);
    // In one of the seeds, the doubt begins between two looks at the workers.
    await sim.sleep(5_000 + 125 * seed);
    const { term } = raftOf(leader);
    await passDoubt(sim, leader, () => sim.sleep(2_500));
    await sim.until(() => startsMs.length === 2);
    expect(raftOf(leader).term).toBe(term);
    expect(startsMs[1] - crashedAtMs).toBeGreaterThan(9_900 + 2_500);
    expect(startsMs[1] - crashedAtMs).toBeLessThan(11_000 + 2_500);
  });
});
