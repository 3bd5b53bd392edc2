import { expect, test } from 'vitest';
import { simulatedCluster } from './simulated-cluster.js';

const SEEDS = [1, 2, 3];
const NOWHERE = '192.0.2.1';

/** `route(from, host)` gives the host at which a dial arrives, as NAT and firewalls decide it. */
function routedCluster({ route = (_, host) => host, advertise = {}, ...settings }) {
  const faults = [];
  const readyAtStart = {};
  const sim = simulatedCluster({
    expect: 0,
    onStart({ name, cluster }) {
      cluster.on('fault', (error) => faults.push(error));
      readyAtStart[name] = cluster.status().isReady;
    },
    ...settings,
    isStarted: false,
  });
  const add = (name) => {
    const datagram = (port) => sim.at(name).node.network.datagram(port);
    const stream = (port) => {
      const { node } = sim.at(name);
      const inner = node.network.stream(port);
      return {
        listen: (...given) => inner.listen(...given),
        close: () => inner.close(),
        connect: (to, limits) => inner.connect({ ...to, host: route(node, to.host) }, limits),
      };
    };
    sim.options.cluster[name] = { network: { datagram, stream }, advertise: advertise[name] };
    sim.add(name);
  };
  for (const name of sim.names) add(name);
  const staysReady = async (names, durationMs) => {
    for (let passedMs = 0; passedMs < durationMs; passedMs += 500) {
      await sim.sleep(500);
      expect(names.filter(sim.isReady)).toEqual(names);
    }
    expect(faults).toEqual([]);
  };
  const problemOf = (name) => sim.at(name).cluster.status().problem;
  return { ...sim, add, staysReady, readyAtStart, problemOf };
}

test.each([0, 1, 3])('containers with one address advise advertise (expect %d)', async (count) => {
  const inner = '172.17.0.2';
  const sim = routedCluster({
    expect: count,
    advertise: { n1: inner, n2: inner, n3: inner },
    route: (from, host) => (host === inner ? from.address : host),
  });
  await sim.sleep(30_000);
  for (const name of sim.names) {
    expect(sim.isReady(name)).toBe(false);
    expect(sim.problemOf(name)).toMatch(/172.17.0.2:7950 is also announced at .* Set advertise/);
    const lines = sim.log.filter(({ node }) => node === name).map(({ message }) => message);
    expect(lines.filter((line) => line.includes('Set advertise'))).toHaveLength(1);
    expect(lines.join()).not.toContain('firewall');
  }
  expect(sim.leader()).toBeUndefined();
});

test.each(SEEDS)('a member is ready only once its address leads to it (seed %d)', async (seed) => {
  let target = NOWHERE;
  const route = (_, host) => (host === NOWHERE ? target : host);
  const sim = routedCluster({ seed, count: 2, advertise: { n3: NOWHERE }, route });
  await sim.settle();
  sim.add('n3');
  await sim.staysReady(['n1', 'n2'], 20_000);
  expect(sim.readyAtStart).toEqual({ n1: true, n2: true, n3: false });
  for (let count = 0; count < 40; count += 1) {
    await sim.staysReady(['n1', 'n2'], 1_000);
    expect(sim.problemOf('n3')).toContain(
      `none reaches this one at ${NOWHERE}:7950. Set advertise`,
    );
  }
  target = sim.world.addressOf('n3');
  await sim.settle();
});

test.each(SEEDS)('a member whose public address changes turns unready (seed %d)', async (seed) => {
  let isMapped = true;
  const route = (_, host) => (host === NOWHERE && isMapped ? sim.world.addressOf('n3') : host);
  const sim = routedCluster({ seed, advertise: { n3: NOWHERE }, route });
  await sim.settle();
  isMapped = false;
  const heal = sim.world.partition([['n1', 'n2'], ['n3']]);
  await sim.sleep(20_000);
  heal();
  await sim.staysReady(['n1', 'n2'], 40_000);
  expect(sim.problemOf('n3')).toContain('Set advertise');
});

test('a member that nobody can dial is told that it misses messages', async () => {
  let isMapped = true;
  const route = (_, host) => (host === NOWHERE && isMapped ? sim.world.addressOf('n3') : host);
  const sim = routedCluster({ advertise: { n3: NOWHERE }, route });
  await sim.settle();
  isMapped = false;
  const heal = sim.world.partition([['n1', 'n2'], ['n3']]);
  await sim.sleep(20_000);
  heal();
  await sim.until(() => sim.problemOf('n3') !== undefined);
  await sim.sleep(10_000);
  const events = [];
  const topicAt = (name) => sim.at(name).cluster.topic('news');
  topicAt('n3').subscribe((text) => events.push(text), { onGap: () => events.push('gap') });
  topicAt('n1').publish('hello');
  await sim.sleep(20_000);
  expect(new Set(events)).toEqual(new Set(['gap']));
});

test.each(SEEDS)("a process with a member's address does it no harm (seed %d)", async (seed) => {
  const advertise = {};
  const sim = routedCluster({ seed, expect: 3, advertise });
  await sim.settle();
  const members = sim.at('n2').cluster.members();
  const lineCount = sim.log.length;
  advertise.n4 = sim.world.addressOf('n1');
  sim.add('n4');
  await sim.staysReady(['n1', 'n2', 'n3'], 40_000);
  expect(sim.problemOf('n4')).toContain('Set advertise');
  await sim.close('n4');
  await sim.staysReady(['n1', 'n2', 'n3'], 10_000);
  expect(sim.log.slice(lineCount).filter(({ node }) => node !== 'n4')).toEqual([]);
  expect(sim.at('n2').cluster.members()).toEqual(members);
});

test.each(SEEDS)('partitions and broken links leave all ready (seed %d)', async (seed) => {
  const route = (from, host) =>
    from.name === 'n1' && host === sim.world.addressOf('n3') ? NOWHERE : host;
  const sim = routedCluster({ seed, route });
  await sim.settle();
  for (const durationMs of [4_000, 9_000, 40_000]) {
    const heal = sim.world.partition([['n1', 'n2'], ['n3']]);
    await sim.staysReady(sim.names, durationMs);
    heal();
    const mend = sim.world.block(['n1'], ['n2']);
    await sim.staysReady(sim.names, durationMs);
    mend();
  }
});

test('a member alone is ready, also if nobody could reach its address', async () => {
  const sim = routedCluster({ count: 1, expect: 1, advertise: { n1: NOWHERE } });
  await sim.settle();
  await sim.staysReady(['n1'], 60_000);
});

test('a slow name server gets one lookup at a time, and its late answer counts', async () => {
  const openCounts = { n1: 0, n2: 0 };
  let openCountMax = 0;
  const lookupOf =
    ({ name, clock, lookup }) =>
    async (host) => {
      openCounts[name] += 1;
      openCountMax = Math.max(openCountMax, openCounts[name]);
      await new Promise((resolve) => clock.schedule(clock.nowMs() + 30_000, resolve));
      openCounts[name] -= 1;
      return lookup(host);
    };
  await simulatedCluster({ count: 2, expect: 0, lookupOf }).settle();
  expect(openCountMax).toBe(1);
});
