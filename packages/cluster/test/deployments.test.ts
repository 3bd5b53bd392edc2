import { describe, expect, test } from 'vitest';
import { recoverValueOf } from './recover-value.js';
import { simulatedCluster } from './simulated-cluster.js';

const SEEDS = Array.from({ length: Number(process.env['SIM_SEEDS'] ?? 4) }, (_, at) => at + 1);

const add = (sim, name, item) => sim.run(() => sim.at(name).group.submit({ add: item }));
const itemsAt = (sim, name) =>
  sim.run(() => sim.at(name).group.read(() => [...sim.at(name).machine.items]));
const statusAt = (sim, name) => sim.at(name).cluster.status();
const problemAt = (sim, name) => sim.at(name).group?.status().problem ?? '';
const recoverAt = (sim, name) => /recover: '(.+?)'/.exec(problemAt(sim, name))?.[1];
const logged = (sim, text) => sim.log.filter(({ message }) => message.includes(text));
const votersOf = (sim) =>
  sim.names.filter((name) =>
    sim.leader()?.group.status().voters.includes(sim.at(name).cluster.name),
  );
const votingFollowers = (sim) => votersOf(sim).filter((name) => name !== sim.leader().name);

function restart(sim, names, options = {}) {
  for (const name of names) {
    sim.options.replicate[name] = options;
    sim.world.crash(name);
    sim.world.restart(name);
  }
}

/** A working group whose members all hold the item `a`. */
async function working(settings?) {
  const sim = await simulatedCluster(settings).settle();
  await add(sim, 'n1', 'a');
  for (const name of sim.names) await itemsAt(sim, name);
  return sim;
}

describe('closing', () => {
  test.each(SEEDS)('all voters close together, and the spares go on: seed %i', async (seed) => {
    const sim = await working({ seed, count: 6 });
    await sim.closeTogether(votersOf(sim));
    expect(await add(sim, sim.running()[0].name, 'b')).toBe(1);
    expect(votersOf(sim)).toEqual(sim.running().map(({ name }) => name));
    expect(logged(sim, 'timed out')).toEqual([]);
  });

  test.each(SEEDS)('all members close together, and no vote moves: seed %i', async (seed) => {
    const sim = await working({ seed, count: 6 });
    const voters = votersOf(sim);
    await sim.closeTogether(sim.names);
    restart(sim, voters);
    expect(await itemsAt(await sim.settle(), voters[0])).toEqual(['a']);
    expect(votersOf(sim)).toEqual(voters);
    expect(logged(sim, 'timed out')).toEqual([]);
  });

  test.each(SEEDS)(
    'a spare that closes after the voters have left keeps none waiting: seed %i',
    async (seed) => {
      const sim = await working({ seed, count: 4 });
      for (const name of votersOf(sim)) void sim.at(name).cluster.close();
      await sim.sleep(500);
      await sim.closeTogether(sim.names);
      expect(logged(sim, 'timed out')).toEqual([]);
    },
  );

  test('voters whose disks pause while they close still hand their votes over', async () => {
    const sim = await working({ count: 6 });
    const voters = votersOf(sim);
    for (const name of voters)
      sim.world.clock.schedule(sim.world.clock.nowMs() + 8_000, sim.hangDisk(name));
    await sim.closeTogether(voters);
    expect(await add(sim, sim.running()[0].name, 'b')).toBe(1);
  });

  test('a voter whose vote cannot move says so', async () => {
    const sim = await working({ count: 4 });
    const [last, ...others] = votersOf(sim);
    for (const name of others) sim.world.crash(name);
    await sim.close(last);
    expect(logged(sim, 'vote has timed out')).toMatchObject([{ node: last, level: 'warn' }]);
  });
});

describe('signals', () => {
  test('a restarted majority is ready, and can stop only when the third voter is back', async () => {
    const sim = await working();
    sim.world.crash('n3');
    restart(sim, ['n1', 'n2']);
    await sim.settle();
    await sim.sleep(2_000);
    for (const name of ['n1', 'n2']) {
      expect(statusAt(sim, name)).toMatchObject({
        isReady: true,
        canStop: false,
        problem: undefined,
      });
      expect(sim.at(name).gauges['cluster.group.missingVoters']).toBe(1);
    }
    sim.world.restart('n3');
    await sim.settle();
    await sim.until(() => sim.names.every((name) => statusAt(sim, name).canStop));
  });

  test.each(['leader', 'follower'])(
    'an idle %s whose disk hangs gives its vote away',
    async (role) => {
      const sim = await working({ count: 4 });
      await sim.sleep(1_000);
      const name = role === 'leader' ? sim.leader().name : votingFollowers(sim)[0];
      const resume = sim.hangDisk(name);
      await sim.until(() => votersOf(sim).length === 3 && !votersOf(sim).includes(name), 12_000);
      expect(statusAt(sim, name)).toMatchObject({
        isReady: false,
        problem: expect.stringContaining('disk'),
      });
      resume();
      await sim.settle();
    },
  );

  test('without a spare it keeps the vote, is reported, and can still close', async () => {
    const sim = await working();
    const [[hung, other], leader] = [votingFollowers(sim), sim.leader()];
    const address = sim.at(hung).cluster.name;
    sim.hangDisk(hung);
    await add(sim, other, 'b');
    await sim.until(() => logged(sim, 'a voter stores no commands').length > 0, 10_000);
    expect(sim.at(other).group.status()).toMatchObject({
      problem: undefined,
      missingVoters: [address],
    });
    expect(sim.names.filter((name) => statusAt(sim, name).canStop)).toEqual([hung]);
    sim.world.crash(other);
    await expect(add(sim, leader.name, 'c')).rejects.toThrow(
      `${address} answers, but stores nothing`,
    );
    expect(leader.gauges['cluster.group.works']).toBe(0);
    await sim.close(hung);
    expect(logged(sim, 'the directory stays locked')).toHaveLength(1);
  });

  test('one member with the former, higher expect stops no command', async () => {
    const sim = await working({ count: 5, expect: 5 });
    restart(sim, sim.names, { expect: 3 });
    await sim.settle();
    await sim.until(() => votersOf(sim).length === 3);
    const voters = votersOf(sim);
    await sim.closeTogether(sim.names.filter((name) => !voters.includes(name)));
    restart(sim, [voters[0]], { expect: 5 });
    expect(await add(await sim.settle(), voters[0], 'b')).toBe(1);
  });
});

describe('copied and restored directories', () => {
  test('a copy is refused, and the original keeps its vote', async () => {
    const sim = await working({ keepsRefusals: true });
    sim.addCopy('copy', 'n1');
    await sim.until(() => sim.at('copy').refusal);
    expect(sim.at('copy').refusal).toMatchObject({
      code: 'DIRECTORY_UNUSABLE',
      message: expect.stringContaining(sim.at('n1').cluster.name),
    });
    for (const name of ['copy', 'n2']) sim.remove(name);
    expect(await add(sim, 'n1', 'b')).toBe(1);
  });

  test('a copy that starts apart stops when it meets the original', async () => {
    const sim = await working();
    sim.addCopy('copy', 'n1');
    const heal = sim.world.partition([['copy'], ['n1', 'n2', 'n3']]);
    await sim.until(() => sim.at('copy').group);
    heal();
    await sim.until(() => sim.at('copy').faults.length > 0);
    sim.remove('n2');
    expect(await add(sim, 'n1', 'b')).toBe(1);
    expect(sim.at('n1').faults).toEqual([]);
  });

  test('a volume that is newer than the leader answers no read, and its data can be taken', async () => {
    const sim = await working();
    const older = ['n1', 'n2'].map((name) => [name, sim.saveDisk(name)]);
    for (const item of 'bcd') await add(sim, 'n3', item);
    await itemsAt(sim, 'n3');
    await sim.close('n3');
    for (const [name, image] of older) sim.restoreDisk(name, image);
    restart(sim, ['n1', 'n2']);
    await sim.settle();
    sim.world.restart('n3');
    await sim.until(() => sim.at('n3').group);
    await expect(itemsAt(sim, 'n3')).rejects.toThrow('restored from different times');
    expect(sim.isReady('n3')).toBe(false);
    for (const name of ['n1', 'n2']) sim.world.loseDisk(name);
    await sim.until(() => recoverAt(sim, 'n3'));
    restart(sim, sim.names, { recover: recoverAt(sim, 'n3') });
    expect(await itemsAt(await sim.settle(), 'n1')).toEqual([...'abcd']);
  });
});

describe('recover', () => {
  test.each(['printed', 'guessed'])('a value %s that had no effect is spent', async (kind) => {
    const sim = await working();
    for (const name of ['n2', 'n3']) sim.world.crash(name);
    await sim.until(() => recoverAt(sim, 'n1'));
    const recover = kind === 'printed' ? recoverAt(sim, 'n1') : sim.at('n1').group.status().id;
    restart(sim, sim.names, { recover });
    await sim.settle();
    await sim.close('n1');
    await add(sim, 'n2', 'b');
    await sim.closeTogether(['n2', 'n3']);
    sim.world.restart('n1');
    await sim.sleep(40_000);
    restart(sim, ['n2', 'n3'], { recover });
    expect(await itemsAt(await sim.settle(), 'n1')).toEqual(['a', 'b']);
    expect(logged(sim, 'recover has no effect')).toHaveLength(2);
  });

  /** Two of five voters survive with their own values, and only `n2` has the item `b`. */
  async function twoSurvivors() {
    const sim = await working({ count: 5, expect: 5 });
    sim.world.crash('n1');
    await add(sim, 'n2', 'b');
    await itemsAt(sim, 'n2');
    for (const name of ['n3', 'n4', 'n5']) sim.world.loseDisk(name);
    for (const name of ['n1', 'n2'])
      restart(sim, [name], { recover: recoverValueOf(sim.at(name).group) });
    return sim;
  }

  test('of two survivors with values, the one with the newer log recovers', async () => {
    const sim = await twoSurvivors();
    restart(sim, ['n3', 'n4', 'n5']);
    expect(await itemsAt(await sim.settle(), 'n1')).toEqual(['a', 'b']);
    expect(logged(sim, 'is recovered from')).toMatchObject([{ node: 'n2' }]);
  });

  test('if they recover apart, only the one with the older log is told to give way', async () => {
    const sim = await twoSurvivors();
    const heal = sim.world.partition([['n1'], ['n2']]);
    await sim.until(() => logged(sim, 'is recovered from').length === 2);
    heal();
    await sim.until(() => problemAt(sim, 'n1').includes('move its directory aside'));
    await sim.until(sim.isAgreed);
    expect(problemAt(sim, 'n2')).toContain('until 5 machines hold its log');
    sim.world.loseDisk('n1');
    restart(sim, ['n1', 'n3', 'n4', 'n5']);
    expect(await itemsAt(await sim.settle(), 'n1')).toEqual(['a', 'b']);
  });

  test.each([true, false])(
    'members that inherit a dead group can give it up; new disks: %s',
    async (isNew) => {
      const sim = await working();
      for (const name of ['n1', 'n2']) sim.world.loseDisk(name);
      await sim.until(() => sim.leader() === undefined);
      restart(sim, ['n1', 'n2']);
      await sim.sleep(15_000);
      expect(sim.names.filter((name) => recoverAt(sim, name))).toEqual(['n3']);
      sim.world.loseDisk('n3');
      sim.world.restart('n3');
      await sim.until(() => recoverAt(sim, 'n1'));
      const recover = ` '${recoverAt(sim, 'n1')}'\n`;
      for (const name of sim.names) {
        if (isNew) sim.world.loseDisk(name);
        restart(sim, [name], { recover });
        await sim.sleep(3_000);
      }
      expect(await add(await sim.settle(), 'n1', 'b')).toBe(0);
      expect(logged(sim, 'begins with an empty state')).toHaveLength(2);
    },
  );
});
