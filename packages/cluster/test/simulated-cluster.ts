import { World } from '@konsul/simulation';
import { z } from 'zod';
import { defineMethod, startCluster } from '../src/index.js';

export const whoAreYou = defineMethod({ name: 'who', response: z.string(), isRepeatable: true });
export const commands = z.object({ add: z.string() });

/** A replicated list. An answer is the place of the added item. */
export function listMachine() {
  const machine = {
    items: [],
    apply: ({ add }) => machine.items.push(add) - 1,
    snapshot: () => machine.items,
    restore(saved) {
      machine.items = saved;
    },
  };
  return machine;
}

/**
 * Members on virtual time, behind the DNS name `app`. `running` has the present process of each
 * node once it has started, and loses it at a crash.
 *
 * A process has the last value of each of its `gauges`, and the errors of its `fault` events as
 * `faults`. If `replicate` rejects, the world fails; with `keepsRefusals`, the error is the process's
 * `refusal` instead.
 *
 * With `storeOf`, a process also opens its `store` with the options that this function gives, unless
 * that is undefined. `expect: 0` leaves `replicate` out.
 */
export function simulatedCluster({ seed = 1, count = 3, expect = 3, ...settings } = {}) {
  const world = new World({
    seed,
    tracesNetwork: false,
    link: { latency: { type: 'uniform', minMs: 0.2, maxMs: 2 } },
    ...settings.world,
  });
  const names = Array.from({ length: count }, (_, at) => `n${at + 1}`);
  const processes = new Map();
  const log = [];
  /** Further options of `startCluster` and `replicate`, by node. They count at its next start. */
  const options = { cluster: {}, replicate: {} };

  const boot = async (node) => {
    const { name, address: host, clock, rng, disk, network } = node;
    const lookup = settings.lookupOf?.(node) ?? node.lookup;
    const write = (level) => (message, fields) =>
      log.push({ atMs: Math.round(world.clock.nowMs()), node: name, level, message, ...fields });
    const logger = { debug() {}, info: write('info'), warn: write('warn'), error: write('error') };
    const machine = (settings.machine ?? listMachine)(node);
    const process = { node, name, cluster: undefined, group: undefined, machine };
    Object.assign(process, { gauges: {}, faults: [], refusal: undefined });
    const gauge = (metric, value) => {
      process.gauges[metric] = value;
    };
    processes.set(name, process);
    process.cluster = await startCluster({
      name: 'app',
      peers: 'app',
      methods: [whoAreYou.handle(() => name), ...(settings.methods?.(name) ?? [])],
      host,
      clock,
      rng,
      disk,
      network,
      lookup,
      logger,
      metrics: { increment() {}, sample() {}, gauge },
      ...options.cluster[name],
    });
    process.cluster.on('fault', (error) => process.faults.push(error));
    settings.onStart?.(process);
    const storeOptions = settings.storeOf?.(process);
    process.hasStore = storeOptions !== undefined;
    if (process.hasStore) {
      const place = { directory: '/data', expect: expect || 3 };
      process.store = await process.cluster.openStore({ ...place, ...storeOptions });
      settings.onStore?.(process);
    }
    if (expect === 0) return;
    const replicate = {
      directory: '/data',
      expect,
      commands: settings.commandsOf?.(process) ?? commands,
      machine,
    };
    try {
      process.group = await process.cluster.replicate({ ...replicate, ...options.replicate[name] });
    } catch (error) {
      if (!settings.keepsRefusals) throw error;
      process.refusal = error;
      settings.onRefusal?.(process, error);
      return;
    }
    settings.onGroup?.(process);
  };

  const sim = {
    world,
    names,
    log,
    options,
    add(name, nodeOptions?) {
      if (!names.includes(name)) names.push(name);
      world.dns.set('app', names);
      world.addNode(name, boot, nodeOptions);
    },
    /** Starts a new node on a copy of another's disk. */
    addCopy: (name, original) => sim.add(name, { diskImage: sim.saveDisk(original) }),
    /** Cuts a node's power if it runs, and takes it out of `names` and DNS. */
    remove(name) {
      world.crash(name);
      if (names.includes(name)) names.splice(names.indexOf(name), 1);
      world.dns.set('app', names);
    },
    saveDisk: (name) => world.disk(name).save(),
    /** Cuts a node's power. It has the saved disk at `world.restart`. */
    restoreDisk: (name, image) => world.restoreDisk(name, image),
    /** No sync ends until the returned function is called, not even after a restart. */
    hangDisk: (name) => world.disk(name).stallSyncs(),
    at: (name) => processes.get(name),
    running: () => names.filter((name) => world.isRunning(name)).map(sim.at),
    leader: () => sim.running().find(({ group }) => group?.status().isLeader),
    followers: () => sim.running().filter(({ group }) => !group?.status().isLeader),
    isReady: (name) =>
      (expect === 0 || sim.at(name).group !== undefined) &&
      (!sim.at(name).hasStore || sim.at(name).store !== undefined) &&
      sim.at(name).cluster?.status().isReady === true,
    isAgreed: () =>
      sim.running().every(({ cluster }) => cluster?.members().length === sim.running().length),
    isWorking: () =>
      sim
        .running()
        .every(({ group }) => group !== undefined && group.status().problem === undefined),
    run: (work, withinMs = 120_000) => world.complete(Promise.resolve().then(work), withinMs),
    sleep: (durationMs) => world.runAsync(world.clock.nowMs() + durationMs),
    async until(isDone, withinMs = 60_000) {
      const endMs = world.clock.nowMs() + withinMs;
      while (!isDone()) {
        if (world.clock.nowMs() >= endMs)
          throw new Error(`not within ${withinMs} ms: ${isDone}\n${sim.describe()}`);
        await sim.sleep(50);
      }
    },
    async settle() {
      await sim.until(() => sim.isAgreed() && sim.running().every(({ name }) => sim.isReady(name)));
      return sim;
    },
    /** Closes a member as a deployment does, and ends its process. */
    async close(name) {
      await sim.run(() => sim.at(name).cluster.close());
      world.crash(name, { type: 'process' });
    },
    /** Closes members at one instant. Each process ends as soon as its own `close` resolves. */
    async closeTogether(closing) {
      const close = async (name) => {
        await sim.at(name).cluster.close();
        world.crash(name, { type: 'process' });
      };
      await sim.run(() => Promise.all(closing.map(close)));
    },
    describe() {
      const states = sim.running().map(({ name, cluster, group }) => {
        const { raft, ...status } = group?.status() ?? {};
        return `${name} ${cluster?.name} ${JSON.stringify({ ...cluster?.status(), ...status })}`;
      });
      return [...states, ...log.slice(-40).map((line) => JSON.stringify(line))].join('\n');
    },
  };
  if (settings.isStarted !== false) for (const name of [...names]) sim.add(name);
  return sim;
}
