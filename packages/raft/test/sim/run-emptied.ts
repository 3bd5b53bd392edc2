import {
  pick,
  type Rng,
  randomBelow,
  randomBetween,
  seededRng,
  shuffle,
} from '@konsul/runtime/core/internal';
import { applyFaultPlan, generateFaultPlan } from '@konsul/simulation';
import { EmptiedGroup } from '../node/emptied-group.js';

const FAULTS_MS = 15_000;
const STEP_MS = 60;
const RECOVERY_MS = 60_000;

/** The outcome of one seed. */
export interface EmptiedRun {
  readonly breaches: readonly string[];
  readonly lossCount: number;
}

/**
 * Runs whole nodes with fixed ids under the simulator's faults, and empties them at any moment at which the
 * other servers have met them. It then demands:
 *
 * 1. No term has two leaders, no read misses an acknowledged command, and no such command is lost.
 * 2. Any majority of voters with their own disks commits. So do two voters, one of which has its own.
 * 3. With such a majority, every emptied server catches up. A group that stays without one logs the way
 *    out.
 */
export async function runEmptied(seed: number): Promise<EmptiedRun> {
  const run = new Run(seed);
  await run.group.begin();
  await run.injectFaults();
  await run.judgeRecovery();
  const { group, breaches, lossCount } = run;
  for (const [term, names] of group.leaders) {
    if (names.size > 1) breaches.push(`term ${term} has the leaders ${[...names].join(' and ')}`);
  }
  return { breaches, lossCount };
}

class Run {
  readonly group: EmptiedGroup;
  readonly breaches: string[] = [];
  lossCount = 0;
  readonly #rng: Rng;
  /** The most servers that may lack their own disks at once. */
  readonly #emptiedMax: number;
  readonly #changesVoters: boolean;
  /** Whether the log begins with a time in which `a` was the only voter. */
  readonly #isGrown: boolean;
  /** The restarts, cuts and heals that are still to come. */
  readonly #planned = new Set<() => void>();
  /** Ends the hold on the filling of `a`. */
  #releaseFounder: (() => void) | undefined;
  /** A further loss would erase the log whose filling was interrupted. */
  #spareDisksUntilMs = 0;

  constructor(seed: number) {
    const rng = seededRng(seed);
    this.#rng = rng;
    const size = pick(rng, [2, 3, 3, 3, 4, 5, 5, 5]) ?? 3;
    const isGrown = this.#oneIn(2);
    this.#isGrown = isGrown;
    const mayLoseQuorum = size > 2 && this.#oneIn(6);
    this.#changesVoters = size === 5 && !mayLoseQuorum && this.#oneIn(3);
    const minority = size === 5 && !this.#changesVoters ? 2 : 1;
    this.#emptiedMax = mayLoseQuorum ? size - 1 : minority;
    this.group = new EmptiedGroup({
      seed,
      size,
      isGrown,
      // Servers that bootstrap again as a quorum make a new group.
      bootstrapsAgain: !isGrown && !mayLoseQuorum && this.#oneIn(2),
      syncMs: randomBetween(rng, 0.5, 20),
      config: {
        // A snapshot skips the time in which a grown group had one voter.
        ...(this.#oneIn(isGrown ? 4 : 2) && { snapshotThresholdEntries: 20, trailingEntries: 5 }),
        ...(this.#oneIn(2) && { messageBytesMax: 1, inflightMessagesMax: 4 }),
        ...(this.#oneIn(2) && { backoffLimitMs: 0 }),
        ...(this.#oneIn(2) && { quorumReadTimeoutMs: 250 }),
      },
    });
  }

  async injectFaults(): Promise<void> {
    const { group } = this;
    const { world, ids } = group;
    const options = { nodes: ids, durationMs: FAULTS_MS, downCountMax: ids.length };
    const endMs = applyFaultPlan(world, generateFaultPlan(this.#rng, options));
    const startMs = world.clock.nowMs();
    while (this.lossCount === 0 || world.clock.nowMs() < Math.max(endMs, startMs + FAULTS_MS)) {
      const running = group.running();
      for (const id of running) if (group.raft(id).status().role === 'leader') this.#lead(id);
      const reader = pick(this.#rng, running);
      if (reader !== undefined && this.#oneIn(3)) this.#read(reader);
      this.#interruptFilling();
      if (this.#oneIn(30) && world.clock.nowMs() >= this.#spareDisksUntilMs) this.#loseDisks();
      if (this.#oneIn(40)) this.#isolate(pick(this.#rng, ids));
      await group.pass(STEP_MS);
    }
  }

  async judgeRecovery(): Promise<void> {
    const { group } = this;
    const { world, ids } = group;
    this.#endFaults();
    const intact = shuffle(
      this.#rng,
      ids.filter((id) => group.hasOwnDisk(id)),
    );
    const neededCount = ids.length === 2 ? 1 : Math.floor(ids.length / 2) + 1;
    if (intact.length < neededCount) return this.#judgeFewDisks();
    const spare =
      ids.length === 2 || this.#changesVoters
        ? []
        : ids.filter((id) => !intact.slice(0, neededCount).includes(id));
    for (const id of spare) world.crash(id);
    if (!(await group.write(RECOVERY_MS)))
      this.breaches.push(`nothing is committed without ${spare.join(', ')}`);
    await this.#judgeCatchUp();
  }

  /** Servers that the leader had accepted may still catch up, so the group can recover by itself. */
  async #judgeFewDisks(): Promise<void> {
    const { group } = this;
    await group.pass(15_000);
    if (await group.write(15_000)) return this.#judgeCatchUp();
    const intact = group.ids.filter((id) => group.hasOwnDisk(id));
    if (2 * intact.length > group.ids.length) this.breaches.push('a majority commits nothing');
    const lines = intact.flatMap((id) => group.takeLines(id));
    if (!lines.some((line) => line['reason'] === 'voters-emptied'))
      this.breaches.push('no server logs the emptied voters');
  }

  async #judgeCatchUp(): Promise<void> {
    const { group } = this;
    for (const id of group.ids) group.world.restart(id);
    const isWhole = (id: string): boolean =>
      group.running().includes(id) && group.hasOwnDisk(id) && group.missingAt(id).length === 0;
    for (let waitedMs = 0; waitedMs < RECOVERY_MS; waitedMs += 500) {
      await group.pass(500);
      if (group.ids.every(isWhole)) return;
    }
    for (const id of group.ids.filter((one) => !isWhole(one))) {
      this.breaches.push(
        `${id} has not caught up, and lacks ${group.missingAt(id).length} acknowledged commands`,
      );
    }
  }

  #lead(id: string): void {
    const raft = this.group.raft(id);
    const ignore = (): void => undefined;
    this.group.propose(id);
    if (this.#oneIn(100)) raft.transferLeadership().catch(ignore);
    if (!this.#changesVoters || !this.#oneIn(20)) return;
    const [learner] = raft.configuration().learners;
    if (learner !== undefined)
      raft.addVoter({ id: learner.id, address: learner.address }).catch(ignore);
    else raft.demote(pick(this.#rng, this.group.ids) ?? id).catch(ignore);
  }

  #read(id: string): void {
    const { raft, machine } = this.group.server(id);
    const keys = [...this.group.acknowledged];
    const query = (): void => {
      const missing = keys.find((key) => !machine.values.has(key));
      if (missing !== undefined) this.breaches.push(`a read at ${id} misses ${missing}`);
    };
    raft.read(query).catch(() => undefined);
  }

  /** Often the leader goes down or is cut off at once, so that the others must elect one. */
  #loseDisks(): void {
    const { group } = this;
    const { world, ids } = group;
    const lost =
      this.#isGrown && this.#oneIn(2)
        ? ['a']
        : shuffle(this.#rng, [...ids]).slice(0, this.#oneIn(4) ? 2 : 1);
    const others = ids.filter((id) => !lost.includes(id));
    const intactCount = others.filter((id) => group.hasOwnDisk(id)).length;
    const haveMet = others.every(
      (id) => !group.wasEmptied(id) || lost.every((peer) => group.hasMet(id, peer)),
    );
    if (!haveMet || ids.length - intactCount > this.#emptiedMax) return;
    const leader = group.leader();
    group.loseDisks(...lost);
    this.lossCount += lost.length;
    for (const id of lost) this.#within(500, () => world.restart(id));
    if (this.#oneIn(2)) this.#within(600, () => this.#isolate(leader));
    if (this.#isGrown && lost.includes('a')) {
      this.#releaseFounder?.();
      this.#releaseFounder = group.holdFilling('a', 1 + randomBelow(this.#rng, 3));
    }
  }

  /** Once the new log of `a` ends in the time in which it was the only voter, gives it a cause to lead. */
  #interruptFilling(): void {
    const { group } = this;
    const { world } = group;
    const [release, leader] = [this.#releaseFounder, group.leader()];
    if (release === undefined || leader === undefined || !group.running().includes('a')) return;
    const { appliedIndex, configuration } = group.raft('a').status();
    if (appliedIndex === 0) return;
    this.#releaseFounder = undefined;
    if (configuration.voters.length > 1) {
      release();
      return;
    }
    this.#after(3000, release);
    this.#spareDisksUntilMs = world.clock.nowMs() + 3000;
    if (this.#oneIn(2)) {
      this.#after(3000, world.disk(leader).stallSyncs());
      return;
    }
    world.crash('a', { type: this.#oneIn(2) ? 'power' : 'process' });
    world.restart('a');
  }

  #isolate(id: string | undefined): void {
    if (id === undefined) return;
    const { world, ids } = this.group;
    this.#within(2000, world.partition([[id], ids.filter((other) => other !== id)]));
  }

  #within(delayMaxMs: number, act: () => void): void {
    this.#after(randomBetween(this.#rng, 0, delayMaxMs), act);
  }

  #after(delayMs: number, act: () => void): void {
    const { clock } = this.group.world;
    this.#planned.add(act);
    clock.schedule(clock.nowMs() + delayMs, () => {
      if (this.#planned.delete(act)) act();
    });
  }

  /** Gives the group no time to recover before it is judged. */
  #endFaults(): void {
    this.#releaseFounder?.();
    for (const act of this.#planned) if (this.#planned.delete(act)) act();
  }

  #oneIn(count: number): boolean {
    return randomBelow(this.#rng, count) === 0;
  }
}
