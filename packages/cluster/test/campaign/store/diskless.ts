import assert from 'node:assert/strict';
import { pick, randomBelow } from '@konsul/runtime/internal';
import { connectStore, startCluster } from '../../../src/index.js';

const COPY = 'web';
const NAMES = [COPY, 'script1', 'script2'];
/** Most faults end within a client's first attempt or soon after it. Some outlast a lease. */
const FAULTS_MS = [500, 4_000, 6_000, 13_000];
const VOTES_POLL_MS = 250;
/** Answers come after their attempt has ended. A cut in one direction would stop the requests, too. */
export const TOO_LATE = { latency: { type: 'uniform', minMs: 4_000, maxMs: 4_000 } };

/**
 * A copy and two clients, which come, go, freeze and lose answers beside every plot. They are not in
 * `sim.names`, so the plots and `peers` know only the members with disks.
 */
export class Diskless {
  #parts;
  #onStore;
  /** By node: the present process, once it has its store. */
  #processes = new Map();
  #copyIds = new Set();
  #freezes = [];
  /** By node: ends the present fault, or cancels the next one. */
  #undos = new Map();
  #isCalm = false;

  constructor(parts, onStore) {
    this.#parts = parts;
    this.#onStore = onStore;
  }

  running() {
    const { world } = this.#parts.sim;
    return [...this.#processes.values()].filter(({ name }) => world.isRunning(name));
  }

  wasFrozen(process, fromMs, toMs) {
    return this.#freezes.some(
      (freeze) => freeze.process === process && freeze.fromMs <= toMs && freeze.toMs >= fromMs,
    );
  }

  start() {
    const { world } = this.#parts.sim;
    for (const name of NAMES) {
      if (world.nodeNames().includes(name)) world.restart(name);
      else world.addNode(name, (node) => this.#boot(node));
      if (!this.#isCalm) this.#planFault(name);
    }
  }

  /** Kills all, for a downtime that would cost too much CPU time. */
  stop() {
    this.#endFaults();
    for (const name of NAMES) this.#parts.sim.world.crash(name);
  }

  /** Ends the faults for good. */
  calm() {
    this.#isCalm = true;
    this.#endFaults();
  }

  isReady() {
    const copy = this.running().find(({ name }) => name === COPY);
    return this.running().length === NAMES.length && copy.store.status().isReady;
  }

  checkVotes() {
    for (const { name, store } of [...this.#parts.sim.running(), ...this.running()]) {
      const { voters = [], votersOutgoing = [] } = store?.status().raft?.configuration ?? {};
      const copy = [...voters, ...votersOutgoing].find(({ id }) => this.#copyIds.has(id));
      assert.equal(copy, undefined, `${name} counts the vote of a copy`);
    }
  }

  async #boot(node) {
    const { sim, faults } = this.#parts;
    const { name, address: host, clock, rng, network } = node;
    const write = (level) => (message, fields) =>
      sim.log.push({ atMs: Math.round(sim.nowMs()), node: name, level, message, ...fields });
    const logger = { debug() {}, info: write('info'), warn: write('warn'), error: write('error') };
    const options = { name: 'app', clock, rng, network, lookup: faults.lookupOf(node), logger };
    const process = { name, node, isClient: name !== COPY, cluster: undefined, store: undefined };
    this.#processes.delete(name);
    if (process.isClient) {
      clock.jumpWall(pick(rng, [0, 3_600_000, -3_600_000]));
      const peers = pick(rng, ['app', `app,${sim.world.addressOf(COPY)}`]);
      process.store = connectStore({ ...options, peers });
    } else {
      process.cluster = await startCluster({ ...options, peers: 'app', host });
      process.cluster.on('fault', (error) => node.fail(error));
      process.store = await process.cluster.openStore({ role: 'copy' });
      const watchVotes = () => {
        this.#copyIds.add(process.store.status().id);
        this.checkVotes();
        clock.schedule(clock.nowMs() + VOTES_POLL_MS, watchVotes);
      };
      watchVotes();
    }
    this.#processes.set(name, process);
    this.#onStore(process);
  }

  #endFaults() {
    for (const undo of this.#undos.values()) undo();
    this.#undos.clear();
  }

  #planFault(name) {
    const { sim, faults, rng } = this.#parts;
    const { clock } = sim.world;
    const begin = () => {
      const type = pick(rng, ['kill', 'close', 'freeze', 'cut', 'lose answers', 'lose answers']);
      const durationMs = randomBelow(rng, pick(rng, FAULTS_MS));
      faults.script.push(`at ${Math.round(sim.nowMs())} for ${durationMs}: ${type}, ${name}`);
      const undo = this.#beginFault(type, name);
      const cancel = clock.schedule(sim.nowMs() + durationMs, () => {
        undo();
        this.#planFault(name);
      });
      this.#undos.set(name, () => {
        cancel();
        undo();
      });
    };
    this.#undos.set(name, clock.schedule(sim.nowMs() + randomBelow(rng, 8_000), begin));
  }

  /** @returns a function that ends the fault. */
  #beginFault(type, name) {
    const { sim, callers, rng } = this.#parts;
    const { world } = sim;
    const process = this.#processes.get(name);
    // Each fault meets a write that would show a second run.
    if (process !== undefined) void callers.writeOnce(process, {});
    if (type === 'cut' || type === 'lose answers') {
      const members = [...sim.running(), ...this.running()].filter((one) => one !== process);
      const { member, leader } = process?.store.status() ?? {};
      const serving = members.filter(
        ({ cluster }) => cluster && cluster.name === (member ?? leader),
      );
      const silent = pick(rng, [serving, serving, members]).map((one) => one.name);
      if (silent.length === 0) return () => {};
      if (type === 'cut') return world.block(silent, [name]);
      return world.degrade(TOO_LATE, { from: silent, to: [name] });
    }
    if (type === 'freeze') {
      const freeze = { process, fromMs: sim.nowMs(), toMs: Number.POSITIVE_INFINITY };
      this.#freezes.push(freeze);
      world.pause(name);
      return () => {
        freeze.toMs = sim.nowMs();
        world.resume(name);
      };
    }
    const exit = () => world.crash(name, { type: 'process' });
    if (type === 'kill' || process === undefined)
      world.crash(name, { type: pick(rng, ['power', 'process']) });
    else {
      process.isClosing = true;
      void (process.cluster ?? process.store)
        .close()
        .then(() => this.#processes.get(name) === process && exit());
    }
    return () => {
      exit();
      world.restart(name);
    };
  }
}
