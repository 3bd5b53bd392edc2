import { existsSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import { startPrivateCluster } from '../src/index.js';
import { listMachine, simulatedCluster, whoAreYou } from './simulated-cluster.js';

/** A service as it is written for production. */
async function startService(name) {
  const methods = [whoAreYou.handle(() => name)];
  const options = { name: 'shop', peers: 'shop.invalid', secret: undefined, port: 7950, methods };
  const cluster = await startPrivateCluster(options);
  onTestFinished(() => cluster.close());
  let directory = '';
  const records = new Map();
  const machine = {
    ...listMachine(),
    open: (path) => {
      directory = path;
    },
    close() {},
    isFault: () => false,
    transaction: (work) => work(),
    records,
  };
  const group = await cluster.replicate({ directory: 'never-made', expect: 3, machine });
  await cluster.ready();
  return { cluster, group, directory };
}

test('private clusters of one name share nothing, and leave nothing', async () => {
  const services = await Promise.all(['a', 'b'].map(startService));
  for (const [at, { cluster, group, directory }] of services.entries()) {
    expect(await group.submit({ add: 'first' }, { id: 'same' })).toBe(0);
    expect(await cluster.callOwner('key', whoAreYou, undefined)).toBe('ab'[at]);
    expect(cluster.members()).toHaveLength(1);
    expect([existsSync(directory), existsSync('never-made')]).toEqual([true, false]);
    await cluster[Symbol.asyncDispose]();
    expect(existsSync(directory)).toBe(false);
    await expect(cluster.replicate({})).rejects.toMatchObject({ code: 'CLOSED' });
  }
});

test('a lone member answers at once after a restart, and at first if it can meet nobody', async () => {
  for (const [options, firstStartMs] of [
    [{ port: 0, peers: undefined }, [0, 100]],
    [{}, [2_000, 2_500]],
  ]) {
    const sim = simulatedCluster({ count: 1, expect: 1, isStarted: false });
    sim.options.cluster.n1 = options;
    for (const [start, [minMs, maxMs]] of [
      [() => sim.add('n1'), firstStartMs],
      [() => sim.world.restart('n1'), [0, 100]],
    ]) {
      const [former, startMs] = [sim.at('n1'), sim.world.clock.nowMs()];
      start();
      await sim.world.runUntilAsync(() => sim.at('n1') !== former && sim.at('n1').group, 1_000);
      await sim.run(() => sim.at('n1').cluster.ready());
      await sim.run(() => sim.at('n1').group.submit({ add: 'a' }));
      expect(sim.world.clock.nowMs() - startMs).toBeGreaterThanOrEqual(minMs);
      expect(sim.world.clock.nowMs() - startMs).toBeLessThan(maxMs);
      await sim.close('n1');
    }
  }
});
