import { syncBuiltinESMExports } from 'node:module';
import process from 'node:process';
import { warnOnce } from '@konsul/runtime/internal';
import { isCalledByJest } from '../files/jest-calls.js';
import { type WatchedFunction, watchedFunctions } from './watched-functions.js';

type FailRun = (error: Error) => void;

let isInstalled = false;
/** Has an entry for each simulated event that is running, and for each batch of promise callbacks. */
let running: FailRun[] = [];

/**
 * Fails the run when a simulated event changes the real machine or opens a socket. Warns when it starts
 * other real work, for which virtual time does not wait.
 *
 * The wrappers stay for the life of the program: updating the named imports of Node's modules costs far
 * more than an event, and an async hook would slow down every promise.
 */
export class RealIoGuard {
  readonly #fail: FailRun;

  constructor(fail: FailRun) {
    this.#fail = fail;
    if (isInstalled) return;
    isInstalled = true;
    for (const watched of watchedFunctions()) watch(watched);
    syncBuiltinESMExports();
  }

  enter(): void {
    running.push(this.#fail);
  }

  readonly leave = (): void => {
    running.splice(running.lastIndexOf(this.#fail), 1);
  };

  /** Watches until no promise callback is left to run. */
  watchPromises(): void {
    this.enter();
    // Node runs `nextTick` callbacks when its microtask queue is empty.
    void Promise.resolve().then(() => process.nextTick(this.leave));
  }
}

/** Runs synchronous work that may use the real machine, also during a simulated event. */
export function unguarded<Value>(work: () => Value): Value {
  const outer = running;
  running = [];
  try {
    return work();
  } finally {
    running = outer;
  }
}

function watch({ owner, name, call, reaction }: WatchedFunction): void {
  // `isCalledByJest` knows this function by its name.
  const applyWatched = (real: () => unknown, self: unknown, values: unknown[]): unknown => {
    const fail = running.at(-1);
    const wanted = fail === undefined ? 'allow' : reaction(values);
    if (wanted === 'allow') return Reflect.apply(real, self, values);
    if (wanted === 'warn') warn(call);
    else if (!isCalledByJest()) {
      const error = refusalOf(call);
      // The run fails even if the program catches the error.
      fail?.(error);
      throw error;
    }
    // Node's functions call each other, and only the outer call is the program's.
    return unguarded(() => Reflect.apply(real, self, values));
  };
  Reflect.set(owner, name, new Proxy(Reflect.get(owner, name), { apply: applyWatched }));
}

function refusalOf(call: string): Error {
  return new Error(
    `${call} would use the real machine during a simulated event. ` +
      'Create the world with interceptsNodeApis: true, which simulates files and sockets, ' +
      "or use the node's disk, network or offload. If the test needs the real call, set warnsOfRealIo: false.",
  );
}

function warn(call: string): void {
  warnOnce(
    `${call} used the real machine during a simulated event, and virtual time does not wait for it. ` +
      "Use the node's clock, disk or offload, or create the world with interceptsNodeApis: true.",
  );
}
