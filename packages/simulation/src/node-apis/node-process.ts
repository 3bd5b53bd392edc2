import { AsyncLocalStorage, AsyncResource } from 'node:async_hooks';
import type { ResolvingHost } from '../simulated-node.js';
import type { RealTurns } from './real-turns.js';
import { TimerQueue } from './timer-queue.js';

const current = new AsyncLocalStorage<NodeProcess | undefined>();

/** Above the ports that the network chooses for outgoing connections. */
const CHOSEN_PORT_MIN = 61_000;
const CHOSEN_PORT_COUNT = 65_536 - CHOSEN_PORT_MIN;
const PID_MIN = 1000;

export function currentProcess(): NodeProcess | undefined {
  return current.getStore();
}

export function outsideNodes<Value>(work: () => Value): Value {
  return current.run(undefined, work);
}

/**
 * Must be called after an uncaught exception. Node does not restore the context of a callback that has thrown,
 * and connections that the test accepts later would inherit it.
 * With `--no-async-context-frame`, the context lies on a resource of the node, and must stay there.
 */
export function leaveAfterThrow(): void {
  if (!('kResourceStore' in current)) current.enterWith(undefined);
}

export type UncaughtOrigin = 'uncaughtException' | 'unhandledRejection';

/** The world of a process, as far as Node's own functions need it. */
export interface ProcessWorld {
  readonly isClosed: boolean;
  readonly turns: RealTurns;
  /** The addresses of a name for the node `asker`; undefined for an unknown name. */
  resolve(name: string, asker: string): readonly string[] | undefined;
  nameOf(address: string): string | undefined;
}

export interface ProcessOptions {
  readonly host: ResolvingHost;
  readonly isAlive: () => boolean;
  readonly world: ProcessWorld;
}

/** One run of a node, from its start to its crash, as Node's own functions see it. */
export class NodeProcess {
  readonly host: ResolvingHost;
  readonly world: ProcessWorld;
  readonly timers: TimerQueue;
  readonly isAlive: () => boolean;
  /** Each releases something that Node would otherwise keep after the world has closed. */
  readonly cleanups: Set<() => void> = new Set();
  /** Each says whether an open handle keeps the process running, as a referenced one does in Node. */
  readonly holds: Set<() => boolean> = new Set();
  /** Returns whether the program has handled the error. An unhandled one fails the run. */
  onUncaught: ((error: unknown, origin: UncaughtOrigin) => boolean) | undefined;
  hasOwnModules = false;
  #chosenPortCount = 0;

  constructor({ host, isAlive, world }: ProcessOptions) {
    this.host = host;
    this.world = world;
    this.timers = new TimerQueue(host.clock, this.holds);
    this.isAlive = isAlive;
  }

  /** Whether Node would keep this process running once the events of this instant are over. */
  isHeld(): boolean {
    for (const holds of this.holds) if (holds()) return true;
    return false;
  }

  run<Value>(work: () => Value): Value {
    return current.run(this, work);
  }

  /**
   * The world calls timers and handlers from outside of all nodes. The returned function enters the node, and the
   * program's own `AsyncLocalStorage` of this moment. It does not throw.
   */
  bind<Values extends unknown[]>(
    callback: (...values: Values) => void,
  ): (...values: Values) => void {
    const scope = this.run(() => new AsyncResource('SimulatedCallback'));
    return (...values) => {
      try {
        scope.runInAsyncScope(callback, undefined, ...values);
      } catch (error) {
        this.uncaught(error, 'uncaughtException');
      }
    };
  }

  defer(callback: () => void): void {
    this.host.clock.defer(this.bind(callback));
  }

  /** Takes an error that would end a real process. */
  uncaught(error: unknown, origin: UncaughtOrigin): void {
    if (!this.isAlive()) return;
    try {
      // V8 formats a stack at its first use, and only an open world corrects its places.
      if (error instanceof Error) void error.stack;
      if (!this.run(() => this.onUncaught?.(error, origin))) this.host.fail(error);
    } catch (handlerError) {
      this.host.fail(handlerError);
    }
  }

  /** A port for `listen(0)`, which callers may read before the network has answered. */
  choosePort(): number {
    this.#chosenPortCount += 1;
    return CHOSEN_PORT_MIN + (this.#chosenPortCount % CHOSEN_PORT_COUNT);
  }

  /** Also fails the run, since a program that catches the error would pass without being tested. */
  refuse(call: string): never {
    // A program cannot reach `node.offload`.
    const error = this.hasOwnModules
      ? new Error(`${call} is not simulated in a program file`)
      : notSimulated(call);
    this.host.fail(error);
    throw error;
  }
}

/** Each start of a node has another process id. */
export function pidOf({ host }: NodeProcess): number {
  return PID_MIN + host.incarnation;
}

function notSimulated(call: string): Error {
  return new Error(`${call} is not simulated; call it outside of the node, or in node.offload`);
}

/** Creates a value for each process at its first use. */
export function perProcess<Value>(
  create: (node: NodeProcess) => Value,
): (node: NodeProcess) => Value {
  const values = new WeakMap<NodeProcess, Value>();
  return (node) => {
    const value = values.get(node) ?? create(node);
    values.set(node, value);
    return value;
  };
}
