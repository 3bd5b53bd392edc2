import { once } from 'node:events';
import { pathToFileURL } from 'node:url';
import { sleep } from '@konsul/runtime/internal';
import { World } from '@konsul/simulation';
import {
  found,
  type Product,
  SETTLE_MS,
  seconds,
} from '../../../test/support/lasting-faults/product.js';
import { Holders } from '../../../test/support/lasting-faults/watches.js';
import * as present from '../src/index.js';

const ELECTION_TIMEOUT_MS = 1_000;
const WORK_MS = 12_000;

const REPLICATED = {
  open: (cluster, place) =>
    cluster.replicate({ ...place, machine: { apply: () => 0, snapshot: () => 0, restore() {} } }),
  write: (group) => group.submit({}),
  read: (group) => group.read(() => 0),
};

/** A task of `whileLeader` starts a loop, and returns. Only `throwIfAborted` tells the loop of an abort. */
function loopProgram(world: World) {
  let stepAtMs = 0;
  let gapMs = 0;
  const loop = async (signal, clock) => {
    for (;;) {
      signal.throwIfAborted();
      stepAtMs = world.clock.nowMs();
      await sleep(clock, 500);
    }
  };
  return {
    ...REPLICATED,
    start: (group, clock) =>
      group.whileLeader((signal) => void loop(signal, clock).catch(() => undefined)),
    watch: () => ({
      look() {
        gapMs = Math.max(gapMs, world.clock.nowMs() - stepAtMs);
      },
      end: () => ({
        findings: found({ 'loop-pauses': gapMs > SETTLE_MS, 'loop-stops': gapMs > 2 * SETTLE_MS }),
        figures: `longest gap ${seconds(gapMs)}`,
      }),
    }),
  };
}

/** A task of `whileLeader` needs a long time without an abort. */
function workProgram() {
  let doneCount = 0;
  const work = async (signal, clock) => {
    while (!signal.aborted) {
      await sleep(clock, WORK_MS, signal);
      if (!signal.aborted) doneCount += 1;
    }
  };
  return {
    ...REPLICATED,
    start: (group, clock) => group.whileLeader((signal) => work(signal, clock)),
    watch: () => ({
      look(elapsedMs) {
        if (elapsedMs < SETTLE_MS) doneCount = 0;
      },
      end: () => ({
        findings: found({ 'work-never-ends': doneCount === 0 }),
        figures: `work done ${doneCount} times`,
      }),
    }),
  };
}

/** Two copies of the store take a job each, and keep it. One of them dies. */
function queueProgram(world: World) {
  const startCounts = { dead: 0, living: 0 };
  const work = (store, name) =>
    store.queue(name).work((_, { signal }) => {
      startCounts[name] += 1;
      return once(signal, 'abort');
    });
  return {
    open: (cluster, place) => cluster.openStore(place),
    write: (store) => store.map('map').set('key', 1),
    read: (store) => store.map('map').get('key'),
    async watch(store, addMember) {
      for (const name of Object.keys(startCounts)) {
        addMember(name, async (cluster) => work(await cluster.openStore({ role: 'copy' }), name));
        await store.queue(name).add('job');
        while (startCounts[name] === 0) await sleep(world.clock, 100);
      }
      world.crash('dead');
      work(store, 'dead');
      const holders = new Holders(['job']);
      const holds = () => ({ dead: startCounts.dead === 1, living: startCounts.living === 1 });
      return {
        look: (elapsedMs) => holders.note('job', elapsedMs, holds()),
        end: () => holders.verdict(),
      };
    },
  };
}

function membersWith(createProgram): Product {
  return async ({ seed, serverCount, onLog, older }) => {
    const entry = older && pathToFileURL(`${older.checkout}/packages/cluster/dist/index.js`);
    const olderBuild = entry && (await import(entry.href));
    const world = new World({ seed, tracesNetwork: false, trapsAmbient: false });
    const program = createProgram(world);
    const names = [...'abcde'.slice(0, serverCount)];
    const members = new Map();
    const addMember = (name, use) =>
      world.addNode(name, async ({ address: host, network, lookup, clock, rng, disk }) => {
        const isOlder = names.slice(0, older?.count ?? 0).includes(name);
        const { startCluster } = isOlder ? olderBuild : present;
        const log = (message, fields) =>
          onLog?.(world.clock.nowMs(), name, `${message} ${JSON.stringify(fields)}`);
        const logger = { debug() {}, info: log, warn: log, error: log };
        const machine = { host, network, lookup, clock, rng, disk, logger };
        await use(await startCluster({ name: 'shop', peers: 'shop', ...machine }), clock);
      });
    world.dns.set('shop', names);
    for (const name of names)
      addMember(name, async (cluster, clock) => {
        const group = await program.open(cluster, { directory: '/data', expect: serverCount });
        members.set(name, { group, clock });
        program.start?.(group, clock);
      });
    const raftOf = (name) => members.get(name)?.group.status().raft;
    const leader = () => names.find((name) => raftOf(name)?.role === 'leader');
    /** Resolves once the member is not paused. */
    const groupAt = (name) => sleep(members.get(name).clock, 0).then(() => members.get(name).group);
    await world.runUntilAsync(() => members.size === serverCount && leader() !== undefined, 60_000);
    return {
      world,
      names,
      machines: names,
      scale: 2,
      leader,
      isBackedOff: (name) => raftOf(name).electionTimeoutMs > ELECTION_TIMEOUT_MS,
      term: (at) => raftOf(at).term,
      write: (at) => groupAt(at).then(program.write),
      read: (at) => groupAt(at).then(program.read),
      watch: (at) => program.watch(members.get(at).group, addMember),
      run: (work, withinMs) => world.complete(work(), withinMs),
    };
  };
}

/** Each program runs alone, since an election that one of them causes could hide another's fault. */
export const CLUSTER_PRODUCTS: Readonly<Record<string, Product>> = {
  loop: membersWith(loopProgram),
  work: membersWith(workProgram),
  queue: membersWith(queueProgram),
};
