import { describe, expect, test } from 'vitest';
import { Keyring } from '../../src/index.js';
import { SimCluster } from '../support/sim-cluster.js';

describe('a simulated cluster', () => {
  test('of three is complete after joins to one seed member', async () => {
    const cluster = new SimCluster({ seed: 1 });
    await cluster.grow(3, 1_000);
    expect(cluster.isWhole()).toBe(true);
    expect(cluster.node('n1').outcomes.get(1)).toMatchObject({ type: 'joined', contactedCount: 1 });
    expect(cluster.countEvents('member-suspected')).toBe(0);
  });

  test('has no suspicion in ten minutes without faults', async () => {
    const cluster = new SimCluster({ seed: 2 });
    await cluster.grow(5, 600_000);
    expect(cluster.isWhole()).toBe(true);
    expect(cluster.countEvents('member-suspected')).toBe(0);
  });

  test('suspects a killed process at once by its refused stream, and declares it dead after the suspicion', async () => {
    const cluster = new SimCluster({ seed: 3 });
    await cluster.grow(3);
    cluster.node('n2').kill();
    const suspectedMs = await cluster.until(() => cluster.allBelieve('n2', 'suspect'), 5_000);
    expect(suspectedMs).toBeLessThan(4_000);
    // In a cluster of three a suspicion expects no confirmations, so it lasts its minimum of 4 s.
    const deadMs = await cluster.until(() => cluster.allBelieve('n2', 'dead'), 6_000);
    expect(deadMs).toBeGreaterThan(3_000);
    expect(deadMs).toBeLessThan(5_000);
  });

  test('declares a machine without power dead within the longest suspicion', async () => {
    const cluster = new SimCluster({ seed: 4 });
    await cluster.grow(10);
    const { host } = cluster.node('n4');
    cluster.network.takeDown(host);
    cluster.node('n4').kill();
    await cluster.until(() => cluster.allBelieve('n4', 'dead'), 26_000);
    expect(cluster.isWhole()).toBe(true);
    expect(cluster.countEvents('member-failed')).toBe(9);
  });

  test('shows a leave as a leave on all members at once', async () => {
    const cluster = new SimCluster({ seed: 5 });
    await cluster.grow(10);
    const leaver = cluster.node('n7');
    leaver.give({ type: 'leave', commandId: 9, timeoutMs: 5_000 });
    await cluster.until(() => cluster.allBelieve('n7', 'left'), 1_000);
    await cluster.until(() => leaver.outcomes.has(9), 5_000);
    expect(leaver.outcomes.get(9)).toEqual({ type: 'done' });
    leaver.kill();
    await cluster.run(60_000);
    expect(cluster.countEvents('member-failed')).toBe(0);
    expect(cluster.countEvents('member-suspected')).toBe(0);
  });

  test.each([5, 12, 20])(
    'of %i can leave as a whole, and each member stops after its leave',
    async (count) => {
      for (const seed of [1, 2, 3, 4, 5]) {
        const cluster = new SimCluster({ seed });
        await cluster.grow(count, 10_000);
        const nodes = [...cluster.nodes.values()];
        for (const node of nodes) node.give({ type: 'leave', commandId: 9, timeoutMs: 5_000 });
        const haveAllLeft = (): boolean => {
          for (const node of cluster.nodes.values()) if (node.outcomes.has(9)) node.kill();
          return cluster.nodes.size === 0;
        };
        await cluster.until(haveAllLeft, 2_000);
        for (const { outcomes } of nodes) expect(outcomes.get(9)).toEqual({ type: 'done' });
      }
    },
  );

  test('spreads new metadata to a hundred members within a second', async () => {
    const cluster = new SimCluster({ seed: 6 });
    await cluster.grow(100, 10_000);
    expect(cluster.isWhole()).toBe(true);
    const meta = new TextEncoder().encode('role=web');
    cluster.node('n42').give({ type: 'update-meta', commandId: 2, meta, timeoutMs: 10_000 });
    const everyoneKnows = (): boolean =>
      [...cluster.nodes.values()].every(({ core }) => core.member('n42')?.meta.length === 8);
    expect(await cluster.until(everyoneKnows, 1_000)).toBeLessThan(500);
  });

  test('of a hundred that loses five machines declares no other member dead', async () => {
    const cluster = new SimCluster({
      seed: 7,
      link: { latency: { type: 'uniform', minMs: 0.5, maxMs: 3 }, lossRatio: 0.02 },
    });
    await cluster.grow(100, 20_000);
    expect(cluster.isWhole()).toBe(true);
    for (const name of ['n10', 'n20', 'n30', 'n40', 'n50']) {
      cluster.network.takeDown(cluster.node(name).host);
      cluster.node(name).kill();
    }
    await cluster.until(() => cluster.isWhole(), 60_000, 100);
    expect(cluster.countEvents('member-failed')).toBe(5 * 95);
  });

  test('a healthy member that is suspected refutes it, and all members accept that', async () => {
    const cluster = new SimCluster({ seed: 8 });
    await cluster.grow(10);
    const liar = cluster.node('n1');
    const { incarnation } = liar.core.member('n5') ?? { incarnation: 0 };
    // Block everything that n5 sends, so that neither direct nor indirect pings are answered, and
    // n1 suspects n5.
    const undo = cluster.network.block(
      [cluster.node('n5').host],
      [...cluster.nodes.values()].map(({ host }) => host),
    );
    await cluster.until(() => cluster.stateOf('n1', 'n5') === 'suspect', 30_000);
    undo();
    await cluster.until(() => cluster.allBelieve('n5', 'alive'), 5_000);
    expect(liar.core.member('n5')?.incarnation).toBeGreaterThan(incarnation);
    expect(cluster.countEvents('member-failed')).toBe(0);
  });

  test('recovers from a partition that is shorter than the time in which dead members get gossip', async () => {
    const cluster = new SimCluster({ seed: 9 });
    await cluster.grow(10);
    const hosts = [...cluster.nodes.values()].map(({ host }) => host);
    const undo = cluster.network.partition([hosts.slice(0, 5), hosts.slice(5)]);
    await cluster.until(() => cluster.node('n0').core.liveMemberCount === 5, 60_000, 100);
    undo();
    await cluster.until(() => cluster.isWhole(), 30_000, 100);
  });

  test('whose halves declared each other dead for a minute is reunited by full exchanges', async () => {
    const cluster = new SimCluster({
      seed: 15,
      tuning: { gossipToTheDeadMs: 300_000, pushPullIntervalMs: 10_000 },
    });
    await cluster.grow(8);
    const hosts = [...cluster.nodes.values()].map(({ host }) => host);
    const undo = cluster.network.partition([hosts.slice(0, 4), hosts.slice(4)]);
    await cluster.run(120_000);
    expect([...cluster.nodes.values()].every(({ core }) => core.liveMemberCount === 4)).toBe(true);
    undo();
    await cluster.until(() => cluster.isWhole(), 40_000, 100);
  });

  test('tells a restarted member at once that it was declared dead, and it comes back', async () => {
    const cluster = new SimCluster({ seed: 10 });
    await cluster.grow(3);
    const { host } = cluster.node('n2');
    cluster.node('n2').kill();
    await cluster.until(() => cluster.allBelieve('n2', 'dead'), 20_000);
    await cluster.add('n2', { host });
    cluster.join('n2', cluster.node('n0').host);
    await cluster.until(() => cluster.isWhole(), 1_000);
    expect(cluster.stateOf('n0', 'n2')).toBe('alive');
  });

  test('a member whose process stalls at times reads its messages before it accuses others', async () => {
    const accusations = async (stallThresholdMs: number, seed: number): Promise<number> => {
      const cluster = new SimCluster({
        seed,
        tuning: { stallThresholdMs, probeAttemptCount: 1 },
        // With this latency, direct acks are often late. So the process is sometimes paused while
        // it waits for indirect pings.
        link: { latency: { type: 'uniform', minMs: 200, maxMs: 300 } },
      });
      await cluster.grow(3);
      const sleeper = cluster.node('n2');
      for (let sleep = 0; sleep < 15; sleep += 1) {
        await cluster.run(1_730);
        cluster.network.hold(sleeper.host);
        sleeper.clock.hold();
        await cluster.run(2_000);
        // When a process wakes up, its timers run before its sockets are read.
        sleeper.clock.release();
        await cluster.run(5);
        cluster.network.release(sleeper.host);
      }
      return sleeper.events.filter(({ type }) => type === 'member-suspected').length;
    };
    let avoidedCount = 0;
    for (const seed of [14, 16, 19, 20]) {
      expect(await accusations(100, seed)).toBe(0);
      avoidedCount += await accusations(0, seed);
    }
    expect(avoidedCount).toBeGreaterThan(0);
  });

  test('does not include members with another label', async () => {
    const cluster = new SimCluster({ seed: 12 });
    await cluster.add('red', { label: 'red' });
    await cluster.add('blue', { label: 'blue' });
    cluster.join('blue', cluster.node('red').host);
    await cluster.run(20_000);
    expect(cluster.node('blue').outcomes.get(1)?.type).toBe('join-failed');
    expect(cluster.node('red').rejects).toContain('label-mismatch');
    expect(cluster.node('red').core.memberCount).toBe(1);
  });

  test('gives the same run for the same seed, and another run for another seed', async () => {
    const trace = async (seed: number): Promise<string> => {
      const cluster = new SimCluster({
        seed,
        link: { latency: { type: 'uniform', minMs: 0.5, maxMs: 5 }, lossRatio: 0.05 },
      });
      await cluster.grow(10, 10_000);
      cluster.node('n3').kill();
      await cluster.run(20_000);
      return cluster.traceHash();
    };
    const first = await trace(13);
    expect(await trace(13)).toBe(first);
    expect(await trace(14)).not.toBe(first);
  });
});

describe('a simulated cluster that runs for a long time', () => {
  test('forgets members that died or left, after the time in which they get gossip', async () => {
    const cluster = new SimCluster({ seed: 21 });
    await cluster.grow(5);
    cluster.node('n1').give({ type: 'leave', commandId: 9, timeoutMs: 5_000 });
    await cluster.run(2_000);
    cluster.node('n1').kill();
    cluster.node('n2').kill();
    await cluster.run(30_000);
    expect(cluster.stateOf('n0', 'n2')).toBe('dead');
    await cluster.run(60_000);
    expect(cluster.node('n0').core.memberCount).toBe(3);
    expect(cluster.isWhole()).toBe(true);
  });

  test('with Lifeguard accuses fewer healthy members than without while some are slow', async () => {
    const falseAccusations = async (isEnabled: boolean): Promise<number> => {
      const cluster = new SimCluster({
        seed: 22,
        tuning: {
          isProbeHealthAware: isEnabled,
          isSuspicionDynamic: isEnabled,
          isBuddySystemEnabled: isEnabled,
          stallThresholdMs: 0,
        },
      });
      await cluster.grow(24);
      // Four members receive nothing for seconds while their clocks go on, as in the
      // experiments of Lifeguard, section V.
      const slow = ['n3', 'n9', 'n15', 'n21'];
      for (let round = 0; round < 3; round += 1) {
        for (const name of slow) cluster.network.hold(cluster.node(name).host);
        await cluster.run(8_000);
        for (const name of slow) cluster.network.release(cluster.node(name).host);
        await cluster.run(1_000);
      }
      await cluster.run(5_000);
      return [...cluster.nodes.values()]
        .flatMap(({ events }) => events)
        .filter((event) => event.type === 'member-failed' && !slow.includes(event.member.name))
        .length;
    };
    const withLifeguard = await falseAccusations(true);
    const without = await falseAccusations(false);
    expect(without).toBeGreaterThan(0);
    expect(withLifeguard).toBeLessThan(without / 4);
  });

  test('with encryption can change keys without losing a member, and excludes members without a key', async () => {
    const cluster = new SimCluster({ seed: 23 });
    const [first, second] = [new Uint8Array(16).fill(1), new Uint8Array(32).fill(2)];
    const keyrings = ['a', 'b', 'c'].map(() => new Keyring([first]));
    for (const [index, name] of ['a', 'b', 'c'].entries()) {
      const keyring = keyrings[index];
      await cluster.add(name, keyring === undefined ? {} : { keyring });
      if (index > 0) cluster.join(name, cluster.node('a').host);
    }
    await cluster.run(5_000);
    for (const keyring of keyrings) keyring.add(second);
    for (const keyring of keyrings) {
      keyring.use(second);
      await cluster.run(3_000);
    }
    for (const keyring of keyrings) keyring.remove(first);
    await cluster.run(30_000);
    expect(cluster.isWhole()).toBe(true);
    expect(cluster.countEvents('member-suspected')).toBe(0);
    await cluster.add('stranger');
    cluster.join('stranger', cluster.node('a').host);
    await cluster.run(5_000);
    expect(cluster.node('stranger').outcomes.get(1)?.type).toBe('join-failed');
    expect(cluster.node('a').core.memberCount).toBe(3);
  });
});
