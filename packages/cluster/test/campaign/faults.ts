import { pick, randomBelow, shuffle } from '@konsul/runtime/internal';
import { beginFault, generateDeploymentPlan } from '@konsul/simulation/internal';

export const FAULTS_MS = 16_000;
export const STRANGER = 'x';
/** The faults that only stop and start processes. */
const STOPS = ['crash', 'close', 'move', 'lose-disk', 'reuse-address'];

/** The deployments of the simulator, and in some plans one broken link and members that close. */
export function drawPlan(rng, nodes) {
  const options = { nodes, strangers: [STRANGER], dnsNames: ['app'], durationMs: FAULTS_MS };
  // Gossip gives a member up only after seconds, and most faults of so short a plan are shorter.
  const lengthen = (planned) =>
    planned.fault.type !== 'long-partition' && randomBelow(rng, 4) === 0
      ? { ...planned, durationMs: planned.durationMs + 10_000 }
      : planned;
  // A partition of an hour costs as much CPU time as five other seeds.
  const hasHour = randomBelow(rng, 8) === 0;
  const plan = generateDeploymentPlan(rng, options)
    .filter(({ fault }) => hasHour || fault.type !== 'long-partition')
    .map(lengthen);
  const add = (fault, durationMs) =>
    plan.push({ atMs: randomBelow(rng, FAULTS_MS - durationMs), durationMs, fault });
  if (randomBelow(rng, 3) === 0)
    add({ type: 'cut', pairs: [shuffle(rng, nodes).slice(0, 2)] }, randomBelow(rng, FAULTS_MS));
  for (let count = randomBelow(rng, 6) - 2; count > 0; count -= 1)
    add({ type: 'close', node: pick(rng, nodes) }, randomBelow(rng, 10_000));
  // The other half of the plans disturbs the founding.
  const delayMs = pick(rng, [0, 4_000]);
  return plan.map((planned) => ({ ...planned, atMs: planned.atMs + delayMs }));
}

/** Applies faults within the guide's limits: a majority of the disks lives, and `peers` hides no half. */
export class Faults {
  /** The faults that have begun, as texts. */
  script = [];
  openCount = 0;
  /** The end of the last fault that keeps running members from each other. */
  cutUntilMs = Number.NEGATIVE_INFINITY;
  #slowUntilMs = 0;
  #sim;
  #expect;
  #lostIds = new Set();
  #lostCount = 0;
  /** By node: the last server on its present disk. */
  #groups = new Map();
  #pauses = [];

  constructor(sim, expect) {
    this.#sim = sim;
    this.#expect = expect;
  }

  onGroup({ name, group }) {
    this.#groups.set(name, group);
  }

  /** Gives the whole list while there are enough empty disks for a second group. */
  lookupOf = (node) => async (name) => {
    const { names, world } = this.#sim;
    const { clock } = node;
    const waitMs = this.#slowUntilMs - world.clock.nowMs();
    if (waitMs > 0) await new Promise((wake) => clock.schedule(clock.nowMs() + waitMs, wake));
    const hasNoGroup = (one) => this.#groups.get(one)?.status().groupId === undefined;
    const maySplit =
      names.length + this.#lostCount >= 2 * this.#expect &&
      names.filter(hasNoGroup).length >= this.#expect;
    return maySplit ? names.map((one) => world.addressOf(one)) : node.lookup(name);
  };

  wasPaused = (process, fromMs, toMs) =>
    this.#pauses.some(
      (pause) =>
        (pause.process ?? process) === process && pause.fromMs <= toMs && pause.toMs >= fromMs,
    );

  schedule({ atMs, durationMs, fault }) {
    this.openCount += 1;
    this.#sim.world.clock.schedule(atMs, () => {
      this.openCount -= 1;
      this.begin(fault, durationMs);
    });
  }

  begin(planned, durationMs) {
    const { world } = this.#sim;
    const nowMs = world.clock.nowMs();
    const fault = planned.type === 'lose-disk' ? this.#loseIfSpare(planned.node) : planned;
    this.script.push(`at ${Math.round(nowMs)} for ${durationMs}: ${JSON.stringify(fault)}`);
    this.openCount += 1;
    const endAfter = (undo) =>
      world.clock.schedule(world.clock.nowMs() + durationMs, () => {
        undo();
        this.openCount -= 1;
      });
    const toMs = nowMs + durationMs;
    if (fault.type === 'pause')
      this.#pauses.push({ process: this.#sim.at(fault.node) ?? 'none', fromMs: nowMs, toMs });
    if (fault.type === 'long-partition') this.#pauses.push({ fromMs: nowMs + 120_000, toMs });
    if (!STOPS.includes(fault.type)) this.cutUntilMs = Math.max(this.cutUntilMs, toMs);
    if (fault.type === 'close') void this.#close(fault.node).then(endAfter);
    else if (fault.type === 'dns-slow') {
      this.#slowUntilMs = toMs;
      endAfter(() => {});
    } else endAfter(beginFault(world, fault));
  }

  /** @returns a function that starts the node again. */
  async #close(name) {
    const { world } = this.#sim;
    const process = this.#sim.at(name);
    const isCurrent = () => world.isRunning(name) && this.#sim.at(name) === process;
    if (!isCurrent() || process.group === undefined) return () => {};
    process.isClosing = true;
    let isClosed = false;
    void process.cluster.close().then(() => {
      isClosed = true;
    });
    // Another fault may end the process while it closes.
    while (isCurrent() && !isClosed)
      await new Promise((wake) => world.clock.schedule(world.clock.nowMs() + 100, wake));
    if (isCurrent()) world.crash(name, { type: 'process' });
    return () => world.restart(name);
  }

  /** A disk that some list of voters needs for its majority only loses power. */
  #loseIfSpare(node) {
    const statuses = [...this.#groups.values()].map((group) => group.status());
    const id = this.#groups.get(node)?.status().id;
    const lists = statuses
      .flatMap(({ raft }) => [raft?.configuration.voters, raft?.configuration.votersOutgoing])
      .filter((voters) => voters?.length > 0);
    const isLost = (voter) => voter.id === id || this.#lostIds.has(voter.id);
    const isSpare =
      (this.#lostCount + 1) * 2 < this.#expect ||
      (lists.length > 0 && lists.every((all) => all.filter(isLost).length * 2 < all.length));
    if (!isSpare) return { type: 'crash', node, how: 'power' };
    this.#lostCount += 1;
    this.#lostIds.add(id);
    this.#groups.delete(node);
    return { type: 'lose-disk', node };
  }
}
