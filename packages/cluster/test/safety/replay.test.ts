import { expect, test, vi } from 'vitest';
import { z } from 'zod';
import { IdleSnapshots } from '../../src/node/state/idle-snapshots.js';
import { stateHooks } from '../../src/node/state/state-hooks.js';
import { copyOf, diskSum, serverOf, sumMachine } from '../copy-parts.js';
import { simulatedCluster } from '../simulated-cluster.js';

const ACCEPT = /recover: '(accept-[\w-]+)'/;

/** Members of a bank, whose `program` counts from their next start. */
async function bank(count = 3) {
  const program = { fee: 1, answerOf: (balance, _node) => balance };
  const sim = simulatedCluster({
    count,
    expect: count,
    commandsOf: () => z.object({ amount: z.number(), note: z.string().optional() }),
    machine(node) {
      const { fee, answerOf } = program;
      const machine = {
        balance: 0,
        apply({ amount }) {
          machine.balance += amount - fee;
          return answerOf(machine.balance, node);
        },
        snapshot: () => ({ balance: machine.balance }),
        restore: (saved) => Object.assign(machine, saved),
      };
      return machine;
    },
  });
  const restart = async (fee, options = {}, names = sim.names) => {
    program.fee = fee;
    for (const name of names) {
      sim.options.replicate[name] = options;
      if (sim.world.isRunning(name)) sim.world.crash(name, { type: 'process' });
    }
    for (const name of names) sim.world.restart(name);
    await sim.sleep(1);
  };
  return Object.assign(sim, {
    program,
    restart,
    /** Ten deposits of 100, and the time for their audit. */
    async deposit(note?) {
      await sim.settle();
      for (let at = 0; at < 10; at += 1)
        await sim.run(() => sim.leader().group.submit({ amount: 100, note }));
      await sim.sleep(2_000);
    },
    async balances() {
      await sim.settle();
      const read = ({ group, machine }) => group.read(() => machine.balance);
      return [...new Set(await sim.run(() => Promise.all(sim.running().map(read))))];
    },
    /** Waits until all members refuse, and gives the value of `recover` that they print. */
    async refusal() {
      const values = () =>
        sim.running().map(({ group }) => ACCEPT.exec(group?.status().problem)?.[1]);
      await sim.until(() => !values().includes(undefined));
      expect(new Set(values()).size).toBe(1);
      return values()[0];
    },
  });
}

test.each([1, 3])('%i members that are killed while idle replay nothing', async (count) => {
  const sim = await bank(count);
  await sim.deposit();
  await sim.sleep(4_000);
  await sim.restart(30);
  expect(await sim.balances()).toEqual([990]);
});

test.each([1, 3])('%i members refuse a replay that differs, until a rollback', async (count) => {
  const sim = await bank(count);
  await sim.deposit();
  await sim.restart(30);
  await sim.refusal();
  await sim.sleep(15_000);
  for (const { cluster, group } of sim.running()) {
    expect(cluster.status()).toMatchObject({
      isReady: false,
      problem: expect.stringMatching(ACCEPT),
    });
    const limits = { timeoutMs: 500 };
    for (const call of [
      () => group.read(() => 0, limits),
      () => group.submit({ amount: 1 }, limits),
    ])
      await expect(sim.run(call)).rejects.toThrow(ACCEPT);
  }
  expect(sim.log.some(({ problem }) => ACCEPT.test(problem))).toBe(true);
  await sim.closeTogether(sim.names);
  await sim.restart(1);
  expect(await sim.balances()).toEqual([990]);
});

test('a member that closes before its group refuses saves nothing', async () => {
  const sim = await bank();
  await sim.deposit();
  sim.world.crash('n3');
  await sim.restart(30, {}, ['n1', 'n2']);
  await sim.until(() => sim.running().every(({ machine }) => machine.balance === 700));
  await sim.closeTogether(['n1', 'n2']);
  expect(sim.log.filter(({ message }) => message.includes('snapshot was not taken'))).toEqual([]);
  await sim.restart(1, {}, ['n1', 'n2']);
  expect(await sim.balances()).toEqual([990]);
});

test("Raft's own threshold saves no replay that differs", async () => {
  const sim = await bank(1);
  await sim.deposit('x'.repeat(300_000));
  await sim.restart(30, { logBytesMax: 2 ** 20 });
  await sim.refusal();
  await sim.sleep(300_000);
  await sim.restart(1);
  expect(await sim.balances()).toEqual([990]);
});

test('the printed value accepts that replay, and no later one', async () => {
  const sim = await bank();
  await sim.deposit();
  await sim.restart(30);
  const recover = await sim.refusal();
  await sim.restart(30, { recover });
  expect(await sim.balances()).toEqual([700]);
  await sim.deposit();
  await sim.restart(50, { recover });
  expect(await sim.refusal()).not.toBe(recover);
  expect(sim.log.filter(({ message }) => message.startsWith('recover'))).toEqual([]);
});

test('accept-always accepts every replay, and leaves room for another value', async () => {
  const sim = await bank();
  await sim.deposit();
  await sim.restart(30, { recover: 'accept-always,skip-123456-t1-i1' });
  expect(await sim.balances()).toEqual([700]);
  expect(sim.log.filter(({ message }) => message.startsWith('recover'))).toEqual([]);
});

test('a voter that returns with the right outcomes ends the refusal', async () => {
  const sim = await bank();
  await sim.deposit();
  sim.world.crash('n3', { type: 'process' });
  await sim.restart(30, {}, ['n1', 'n2']);
  await sim.refusal();
  await sim.restart(1, {}, ['n3']);
  expect(await sim.balances()).toEqual([990]);
});

test('members that are killed one after the other take a changed apply', async () => {
  const sim = await bank();
  await sim.deposit();
  for (const name of sim.names) {
    await sim.restart(30, {}, [name]);
    await sim.settle();
  }
  expect(await sim.balances()).toEqual([990]);
});

test('an answer that differs between members does not stop the group when its leader is killed', async () => {
  const sim = await bank();
  sim.program.answerOf = (_, node) => node.rng.uint32();
  await sim.restart(1);
  await sim.settle();
  for (let round = 1; round <= 3; round += 1) {
    const { group, name } = sim.leader();
    // Each command undoes the followers' repairs.
    for (let at = 0; at < 30; at += 1) {
      await sim.run(() => group.submit({ amount: 2 }));
      await sim.sleep(100);
    }
    await sim.restart(1, {}, [name]);
    expect(await sim.balances()).toEqual([30 * round]);
  }
});

/** A replica that has applied one old command. */
async function replaying(machine = sumMachine()) {
  const server = { hasCaughtUp: false };
  const copy = await copyOf(machine, { hasCaughtUp: () => server.hasCaughtUp });
  await copy.apply(1);
  const contradict = () =>
    copy.audit({ ...copy.hash.checkpoint, hash: copy.hash.checkpoint.hash + 1 });
  return { copy, server, contradict };
}

test('a replay gives no snapshot before its end, even if nothing differs yet', async () => {
  const { copy, server } = await replaying();
  copy.audit();
  await expect(copy.image()).rejects.toThrow('not confirmed');
  server.hasCaughtUp = true;
  expect(await copy.image()).not.toEqual([]);
});

test('a replay that differs gives snapshots once a repair has failed', async () => {
  const { copy, server, contradict } = await replaying();
  contradict();
  server.hasCaughtUp = true;
  await expect(copy.image()).rejects.toThrow('not confirmed');
  const leader = await copyOf({ ...sumMachine(), snapshot: () => ({ total: 5 }) });
  await leader.apply(1, 1, 1);
  expect(await copy.replaceBy(leader)).toBe(false);
  expect(await copy.image()).not.toEqual([]);
});

test('a difference after the replay is none of the replay, also without a leader', async () => {
  const { copy, server, contradict } = await replaying();
  server.hasCaughtUp = true;
  copy.state.replay.review();
  server.hasCaughtUp = false;
  contradict();
  expect([copy.hash.differs, copy.hash.replayDiffersAt]).toEqual([true, undefined]);
  expect(await copy.image()).not.toEqual([]);
});

test("an audit's verdict is no difference of the replay", async () => {
  const { copy } = await replaying();
  copy.audit();
  const { checkpoint } = copy.hash;
  copy.state.invalidate(copy.index);
  copy.audit(checkpoint);
  expect([copy.hash.differs, copy.hash.replayDiffersAt]).toEqual([true, undefined]);
});

test('a state on disk remembers that its replay differs', async () => {
  const { copy, contradict } = await replaying(diskSum());
  contradict();
  const restarted = await copyOf(copy.machine);
  expect(restarted.hash.replayDiffersAt).toBe(1);
  restarted.state.accept();
  expect((await copyOf(copy.machine)).hash.saved.isReplayed).toBeUndefined();
});

test('a server has caught up after its own old log, and the entries of earlier leaders', () => {
  const status = { leader: {}, term: 2, appliedTerm: 2, appliedIndex: 5, lastIndex: 9 };
  const server = { status: { raft: { status: () => status } } };
  const { hasCaughtUp } = stateHooks(() => server, { kind: 'state' });
  const after = (changes) => Object.assign(status, changes) && hasCaughtUp();
  expect(hasCaughtUp()).toBe(false);
  expect(stateHooks(() => server, { kind: 'store' }).hasCaughtUp()).toBe(true);
  expect(after({ appliedIndex: 9, lastIndex: 20, term: 3 })).toBe(false);
  expect(after({ appliedTerm: 3, leader: undefined })).toBe(false);
  expect(after({ leader: {} })).toBe(true);
});

test('idle snapshots wait for a pause of 5 s, and take a hundredth of the time', async () => {
  const copy = await copyOf();
  const { server, raft } = serverOf(copy);
  const { clock } = copy.host;
  const idle = new IdleSnapshots(copy.state, clock);
  const seconds = [];
  raft.takeSnapshot = () => {
    seconds.push(Math.floor(clock.nowMs() / 1_000));
    return new Promise((resolve) => clock.schedule(clock.nowMs() + 500, () => resolve(copy)));
  };
  for (let second = 0; second < 200; second += 1) {
    if ([0, 4, 8, 20].includes(second)) await copy.apply(1);
    idle.follow(server.status);
    await copy.sleep(1_000);
  }
  expect(seconds).toEqual([13, 64]);
});

test('an idle snapshot waits for the end of a replay, and is taken then', async () => {
  const { copy, server: progress } = await replaying();
  const { server, raft } = serverOf(copy);
  const idle = new IdleSnapshots(copy.state, copy.host.clock);
  raft.takeSnapshot = vi.fn(async () => copy);
  idle.follow(server.status);
  await copy.sleep(6_000);
  idle.follow(server.status);
  expect(raft.takeSnapshot).not.toHaveBeenCalled();
  progress.hasCaughtUp = true;
  idle.follow(server.status);
  expect(raft.takeSnapshot).toHaveBeenCalledOnce();
});

test('a refusal ends with the difference', async () => {
  const { copy, contradict } = await replaying();
  contradict();
  copy.state.replay.refuse();
  expect(copy.state.replay.refusedAt).toBe(1);
  copy.state.accept();
  expect(copy.state.replay.refusedAt).toBeUndefined();
});
