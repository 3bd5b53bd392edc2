import { performance } from 'node:perf_hooks';
import process from 'node:process';
import { systemClock } from '@konsul/runtime';

/**
 * The real sources of time and randomness. They differ from run to run, so a simulated event must
 * get time and randomness from its node instead.
 */
const chance = Math as { random: unknown };
const monotonicClock = Object.getPrototypeOf(performance) as { now: unknown };
const globals = globalThis as { Date: DateConstructor };
const timers = globalThis as { setTimeout: unknown; setInterval: unknown; setImmediate: unknown };
/** It does not use the global timers. Its other methods read the time, and so are trapped. */
const machineClock = systemClock as { defer: unknown };

/** The original functions, kept while the trap is set. */
interface Ambience {
  readonly random: unknown;
  readonly date: DateConstructor;
  readonly now: unknown;
  readonly setTimeout: unknown;
  readonly setInterval: unknown;
  readonly setImmediate: unknown;
  readonly defer: unknown;
}

/**
 * Number of traps that are set, over all worlds. The first trap replaces the originals,
 * the last one restores them.
 */
let setCount = 0;
let ambience: Ambience | undefined;
/**
 * Whether the trap is set for promise callbacks. One trap is enough for all worlds whose promises
 * run at the same time.
 */
let isSetForPromises = false;

/**
 * Makes the machine's own time, timers and randomness throw while an event runs, because a run that uses them
 * cannot be repeated. Imported modules such as `node:crypto` are not trapped.
 *
 * The trap is set and released around every event. It therefore only assigns properties,
 * which costs next to nothing.
 */
export class AmbientTrap {
  readonly #random = thrower('Math.random');
  /**
   * Replaces the global `Date`. It is a proxy, so that `new Date(instant)` still works and only
   * reading the current time throws. The original `Date` is not modified, so code that already
   * holds it, such as a test runner that timestamps its log, is not affected.
   */
  readonly #date = new Proxy(Date, {
    get: (target, key): unknown => (key === 'now' ? dateNow : Reflect.get(target, key)),
    apply: thrower('Date()'),
    construct: (target, values: readonly unknown[], newTarget): object =>
      values.length === 0 ? newDate() : (Reflect.construct(target, values, newTarget) as object),
  });
  readonly #now = thrower('performance.now');
  readonly #setTimeout = thrower('setTimeout');
  readonly #setInterval = thrower('setInterval');
  readonly #setImmediate = thrower('setImmediate');
  readonly #defer = thrower('systemClock.defer');

  /** Runs the callback with the trap set. */
  run(callback: () => void): void {
    this.#set();
    try {
      callback();
    } finally {
      release();
    }
  }

  /**
   * Keeps the trap set until no promise callback is left to run. Node runs real timers and I/O
   * callbacks only after that, so they are not trapped.
   */
  runPromises(): void {
    if (isSetForPromises) return;
    isSetForPromises = true;
    this.#set();
    const end = (): void => {
      isSetForPromises = false;
      release();
    };
    // Node runs `nextTick` callbacks when its microtask queue is empty.
    void Promise.resolve().then(() => process.nextTick(end));
  }

  #set(): void {
    setCount += 1;
    if (setCount > 1) return;
    const { setTimeout, setInterval, setImmediate } = timers;
    ambience = {
      random: chance.random,
      date: globals.Date,
      now: monotonicClock.now,
      setTimeout,
      setInterval,
      setImmediate,
      defer: machineClock.defer,
    };
    chance.random = this.#random;
    globals.Date = this.#date;
    monotonicClock.now = this.#now;
    timers.setTimeout = this.#setTimeout;
    timers.setInterval = this.#setInterval;
    timers.setImmediate = this.#setImmediate;
    machineClock.defer = this.#defer;
  }
}

function release(): void {
  setCount -= 1;
  if (setCount > 0 || ambience === undefined) return;
  chance.random = ambience.random;
  globals.Date = ambience.date;
  monotonicClock.now = ambience.now;
  timers.setTimeout = ambience.setTimeout;
  timers.setInterval = ambience.setInterval;
  timers.setImmediate = ambience.setImmediate;
  machineClock.defer = ambience.defer;
}

const newDate = thrower('new Date()');
const dateNow = thrower('Date.now');

function thrower(name: string): () => never {
  return () => {
    throw new Error(`${name} belongs to the machine, not to the simulation; take it from the node`);
  };
}
