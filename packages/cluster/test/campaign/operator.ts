import assert from 'node:assert/strict';
import { pick, randomBelow, shuffle } from '@konsul/runtime/internal';

/** The steps of scenes: those that a platform or a person takes, and the waits between them. */
export class Operator {
  #addedCount = 0;

  constructor(parts) {
    Object.assign(this, parts);
    this.world = parts.sim.world;
  }

  pick = (choices) => pick(this.rng, choices);
  shuffle = (names) => shuffle(this.rng, [...names]);
  toss = () => this.pick([true, false]);
  sleep = (minMs, maxMs = minMs) =>
    this.sim.sleep(minMs + randomBelow(this.rng, maxMs - minMs + 1));

  note(message) {
    const atMs = Math.round(this.truth.nowMs);
    this.faults.script.push(`at ${atMs}: ${message}`);
    this.sim.log.push({ atMs, node: 'operator', level: 'step', message });
  }

  running = () => this.sim.running().map(({ name }) => name);
  problemOf = (name) => this.sim.at(name).cluster?.status().problem;

  /** The running members by their roles, in random order. */
  async roles() {
    await this.until('there is a leader', () => this.sim.leader() !== undefined);
    const { name: leader, group } = this.sim.leader();
    const ids = group.status().raft.configuration.voters.map(({ id }) => id);
    const names = this.shuffle(this.running());
    const voters = names.filter((name) => ids.includes(this.sim.at(name).id));
    const spares = names.filter((name) => !voters.includes(name));
    return { leader, voters, spares, followers: voters.filter((name) => name !== leader) };
  }

  /** @returns whether the condition came true. */
  async waitFor(isDone, withinMs) {
    const endMs = this.truth.nowMs + withinMs;
    while (!isDone() && this.truth.nowMs < endMs) await this.sim.sleep(100);
    return Boolean(isDone());
  }

  async until(promise, isDone, withinMs = 45_000) {
    if (!(await this.waitFor(isDone, withinMs))) assert.fail(this.#notMet(promise, withinMs));
  }

  /** As `until`, but the scene goes on after a breach, to show its consequences. */
  async expectSoon(promise, isDone, withinMs) {
    if (!(await this.waitFor(isDone, withinMs)))
      this.report(`it is not so that ${promise}`, this.#someProblem());
  }

  /** Returns at the very event at which the last of them is ready, as the fastest platform would. */
  async untilReady(names = this.running()) {
    if (!(await this.world.runUntilAsync(() => names.every(this.sim.isReady), 60_000)))
      assert.fail(this.#notMet(`${names} is ready`, 60_000));
  }

  untilCommandsRun(when, names = this.running()) {
    const { nowMs } = this.truth;
    const isServed = (name) => this.sim.at(name).answeredAtMs > nowMs + 100;
    return this.until(`commands run ${when}`, () => names.every(isServed));
  }

  /** Starts a member on a new machine. */
  add({ diskImage = undefined } = {}) {
    this.#addedCount += 1;
    const name = `m${this.#addedCount}`;
    this.note(`add ${name}${diskImage === undefined ? '' : ' on a copied disk'}`);
    this.sim.add(name, { diskImage });
    this.truth.watchDisk(name, diskImage);
    return name;
  }

  kill(names) {
    const type = this.pick(['power', 'process']);
    this.note(`kill ${names} (${type})`);
    this.copies.beforeLossOf(names);
    for (const name of names) this.world.crash(name, { type });
  }

  /** Closes members within `spreadMs` of each other. @returns the time that the slowest took. */
  async close(names, spreadMs = 0) {
    this.note(`close ${names} within ${spreadMs} ms`);
    const { clock } = this.world;
    const close = async (name) => {
      const atMs = clock.nowMs() + randomBelow(this.rng, spreadMs + 1);
      await new Promise((wake) => clock.schedule(atMs, wake));
      this.sim.at(name).isClosing = true;
      await this.sim.at(name).cluster.close();
      this.world.crash(name, { type: 'process' });
      return clock.nowMs() - atMs;
    };
    return Math.max(...(await this.sim.run(() => Promise.all(names.map(close)), 45_000)));
  }

  async stop(names) {
    if (this.toss()) this.kill(names);
    else await this.close(names);
  }

  /** Starts stopped members with their disks. */
  start(names, isMoved = this.toss()) {
    this.note(`start ${names}${isMoved ? ' at new addresses' : ''}`);
    for (const name of names) {
      if (isMoved) this.world.move(name);
      this.world.restart(name);
    }
  }

  remove(names) {
    this.note(`remove ${names} for good`);
    for (const name of names) this.sim.remove(name);
  }

  emptyDisks(names) {
    this.note(`empty the disks of ${names}`);
    for (const name of names) this.world.loseDisk(name);
  }

  restoreDisk(name, image) {
    this.note(`restore the disk of ${name}`);
    this.sim.restoreDisk(name, image);
    this.truth.watchDisk(name, image);
  }

  hangDisk(name) {
    this.note(`the disk of ${name} hangs`);
    const undo = this.truth.hangDisk(name);
    return () => {
      this.note(`the disk of ${name} goes on`);
      undo();
    };
  }

  /** Cuts some members off from the others, until the returned function is called. */
  isolate(names) {
    this.note(`cut ${names} off`);
    this.copies.beforeLossOf(names);
    const others = this.sim.names.filter((name) => !names.includes(name));
    const undo = this.world.partition([names, others]);
    this.faults.cutUntilMs = Number.POSITIVE_INFINITY;
    return () => {
      this.note(`connect ${names} again`);
      this.faults.cutUntilMs = this.truth.nowMs;
      undo();
    };
  }

  setRecover(names, recover) {
    this.note(`set recover: '${recover}' for ${names}`);
    for (const name of names) this.sim.options.replicate[name] = { recover };
  }

  /** Marks a process that may not belong to the group: it may be refused, stop, or have another state. */
  markOutsider(name) {
    return Object.assign(this.sim.at(name), { isOutsider: true, mayTurnUnready: true });
  }

  #notMet(promise, withinMs) {
    return `not within ${withinMs} ms: ${promise}; ${this.#someProblem()}`;
  }

  #someProblem() {
    const name = this.running().findLast(this.problemOf);
    return name === undefined ? 'no member has a problem' : `${name}: ${this.problemOf(name)}`;
  }
}
