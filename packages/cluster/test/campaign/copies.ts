import assert from 'node:assert/strict';
import { isDeepStrictEqual } from 'node:util';
import { label } from './checks.js';
import { diskMachine, memoryMachine, stateOf } from './machines.js';
import { FIRST } from './programs.js';

const DAMAGED = -1;

export const saysThatCopyDiffers = (text) =>
  /copy differs|copy is replaced|copy counts|with other outcomes than/.test(text ?? '');

/** A comparison of a deep tree would overflow the stack. */
const comparable = (machine) => ({ ...stateOf(machine), tree: machine.tree !== null });

/** Gives each process its machine, and checks the stored values against all answers and reads. */
export class Copies {
  /** The program of the processes that start from here on. */
  program = FIRST;
  #isChanged = false;
  /** Calls that began up to `untilMs` may have seen other values at `fromPlace` and later places. */
  #exceptions = [];
  /** By node: until when its reads may show a change from outside. */
  #damages = new Map();
  #sim;

  constructor(sim, isOnDisk) {
    this.#sim = sim;
    this.isOnDisk = isOnDisk;
  }

  machineOf(node) {
    this.#isChanged ||= this.program !== FIRST;
    if (!this.isOnDisk) return memoryMachine(this.program, node);
    return diskMachine(this.program, node, this.#sim.world.disk(node.name));
  }

  /**
   * Call it before members are killed or cut off. If the leader is among them, its successor's outcomes
   * count, so only the values that all copies share are safe. If all are killed, they replay their logs.
   */
  beforeLossOf(names) {
    const leader = this.#sim.leader();
    if (this.program === FIRST || (leader !== undefined && !names.includes(leader.name))) return;
    const running = this.#sim.running();
    if (running.every(({ name }) => names.includes(name))) return this.allowOtherValues(0);
    const { values } = (leader ?? running[0]).machine;
    const place = values.findIndex((value, at) =>
      running.some(({ machine }) => machine.values[at] !== value),
    );
    this.allowOtherValues(place === -1 ? values.length : place);
  }

  /** Exempts the calls so far. Later calls must see the final values. */
  allowOtherValues(fromPlace) {
    this.#exceptions.push({ fromPlace, untilMs: this.#sim.world.clock.nowMs() });
  }

  /** Changes a value from outside. Reads at that member may show it until the result is called. */
  damage(name, place) {
    this.#sim.at(name).machine.values[place] = DAMAGED;
    this.#damages.set(name, Number.POSITIVE_INFINITY);
    return () => this.#damages.set(name, this.#sim.world.clock.nowMs());
  }

  isDamaged = (name) => this.#sim.at(name).machine.values.includes(DAMAGED);

  check({ submits, reads }) {
    const [{ machine: last, name }, ...others] = this.#sim.running();
    for (const other of others) {
      const isEqual = isDeepStrictEqual(comparable(other.machine), comparable(last));
      assert.ok(isEqual, `the copies of ${name} and ${other.name} differ at the end`);
    }
    assert.ok(!this.isDamaged(name), 'a damaged copy has overwritten the others');
    for (const call of submits.filter(({ answer }) => answer !== undefined)) {
      this.#checkValue(call, call.answer, call.value, last, 'was told');
      if (call.amount !== undefined) this.#checkValue(call, call.answer, call.amount, last, 'sent');
    }
    for (const call of reads)
      for (const [place, value] of call.value?.entries() ?? [])
        this.#checkValue(call, place, value, last, 'read');
    if (!this.#isChanged) this.#checkNoAlarm();
  }

  #checkValue({ process, calledAtMs }, place, value, { values }, verb) {
    if (value === values[place]) return;
    if (value === DAMAGED && calledAtMs <= this.#damages.get(process.name)) return;
    assert.ok(
      this.#exceptions.some(
        ({ fromPlace, untilMs }) => place >= fromPlace && calledAtMs <= untilMs,
      ),
      `at ${Math.round(calledAtMs)}, ${label(process)} ${verb} ${value} for place ${place}, which ends as ${values[place]}`,
    );
  }

  #checkNoAlarm() {
    for (const { node, atMs, message, problem } of this.#sim.log) {
      const alarm = [message, problem].find(saysThatCopyDiffers);
      if (alarm !== undefined && !this.#damages.has(node))
        assert.fail(`the program is unchanged, but ${node} says at ${atMs}: ${alarm}`);
    }
  }
}
