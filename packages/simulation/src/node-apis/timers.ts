import timers from 'node:timers';
import promises from 'node:timers/promises';
import { type Cancel, timeoutSignal } from '@konsul/runtime/internal';
import { longStack } from './internals.js';
import { type NodeProcess, perProcess } from './node-process.js';
import type { Patches } from './patches.js';
import { noteUse } from './sharing.js';

/** Node's `Timeout`, with the members that Node's timer lists use. */
export interface Timeout extends NodeJS.Timeout {
  _timerArgs: unknown[] | undefined;
  _idleTimeout: number;
  _repeat: number | null;
  _destroyed: boolean;
  _idleNext: Timeout | null;
  _idlePrev: Timeout | null;
}

export interface Immediate extends NodeJS.Immediate {
  _onImmediate: (...values: unknown[]) => void;
  _argv: unknown[] | undefined;
  _destroyed: boolean;
}

/** Taken before a test can install fake timers. */
const REAL = { timers: { ...timers }, promises: { ...promises } };

/** The timers that a program has converted to numbers. Node's own numbers differ from run to run. */
const numbered = perProcess(() => ({ lastId: 0, timers: new Map<number, Timeout>() }));
const immediates = new WeakMap<object, Cancel>();
let isProgramCalling = false;

/**
 * Node creates all timers itself, also those of its sockets, and `adoptTimeout` and `adoptImmediate` move them
 * to the node's clock. These patches only keep fake timers out of the nodes, and add what Node cannot clear.
 */
export function patchTimers(patches: Patches): void {
  for (const owner of [globalThis, timers]) {
    for (const name of ['setTimeout', 'setInterval', 'setImmediate'] as const)
      patches.inNodes(owner, name, (_, ...values) => callForProgram(REAL.timers[name], values));
    for (const name of ['clearTimeout', 'clearInterval'] as const) {
      patches.inNodes(owner, name, ({ node }, timer: Timeout | number | string) =>
        REAL.timers[name](
          typeof timer === 'object' ? timer : numbered(node).timers.get(Number(timer)),
        ),
      );
    }
    // A test may stop a node's immediate from outside, so the immediate decides, not the caller.
    const apply = (clear: (given: Immediate) => void, _: unknown, [immediate]: [Immediate]): void =>
      (immediates.get(immediate) ?? clear)(immediate);
    // A proxy keeps the properties by which fake timers restore the original.
    patches.set(owner, 'clearImmediate', new Proxy(owner.clearImmediate, { apply }));
  }
  for (const name of ['setTimeout', 'setInterval', 'setImmediate'] as const)
    patches.inNodes(promises, name, (_, ...values) => callForProgram(REAL.promises[name], values));
  // Node's signal would drop its timer at a garbage collection, whose time no seed determines.
  patches.inNodes(AbortSignal, 'timeout', ({ node, real }, ms: number) => {
    if (!Number.isInteger(ms) || ms < 0) return real(ms);
    const schedule = (delayMs: number, abort: () => void): Cancel =>
      node.timers.after(delayMs, node.bind(abort), () => false);
    return timeoutSignal({ nowMs: () => 0, schedule }, Math.max(1, ms));
  });
}

function callForProgram(create: (...values: never[]) => unknown, values: never[]): unknown {
  isProgramCalling = true;
  try {
    return create(...values);
  } finally {
    isProgramCalling = false;
  }
}

/** Moves a timer that Node is just creating to the node's clock. */
export function adoptTimeout(node: NodeProcess, timer: Timeout): void {
  // Node's cache of the `Date` header serves the whole process.
  if (!isProgramCalling && timer._onTimeout?.name === 'resetCache') return;
  let cancel: Cancel | undefined;
  let isDestroyed = false;
  let id = 0;
  const fire = node.bind(() => {
    cancel = undefined;
    try {
      // Clearing a timer removes its callback.
      timer._onTimeout?.(...(timer._timerArgs ?? []));
    } finally {
      if (timer._repeat) arm();
      if (cancel === undefined) timer._destroyed = true;
    }
  });
  const arm = (): void => {
    if (timer._idleTimeout < 0) return;
    cancel?.();
    isDestroyed = false;
    cancel = node.timers.after(Math.trunc(timer._idleTimeout), fire, () => timer.hasRef());
  };
  // All of Node's ways to clear a timer set this field.
  Object.defineProperty(timer, '_destroyed', {
    get: () => isDestroyed,
    set(value: boolean) {
      isDestroyed = value;
      if (!value) return;
      if (node.isAlive()) noteUse(node, 'a timer');
      cancel?.();
      numbered(node).timers.delete(id);
    },
  });
  replaceMethods(timer, {
    ...referenceMethods(timer),
    refresh() {
      noteUse(node, 'a timer');
      arm();
      return timer;
    },
    [Symbol.toPrimitive]() {
      const known = numbered(node);
      id ||= ++known.lastId;
      known.timers.set(id, timer);
      return id;
    },
  });
  arm();
  // Node puts the timer into its own list only after this call.
  void Promise.resolve().then(() => leaveRealList(timer));
}

function leaveRealList(timer: Timeout): void {
  Object.getPrototypeOf(timer).unref.call(timer);
  const { _idleNext: next, _idlePrev: previous } = timer;
  if (next) next._idlePrev = previous;
  if (previous) previous._idleNext = next;
  timer._idleNext = null;
  timer._idlePrev = null;
}

/** Moves an immediate that Node is just creating to the node's clock. */
export function adoptImmediate(node: NodeProcess, immediate: Immediate): void {
  // Node's lists of performance entries serve the whole process.
  if (!isProgramCalling && longStack().stack?.includes('node:internal/perf/observe')) return;
  const { _onImmediate: callback, _argv: values = [] } = immediate;
  let isCleared = false;
  const clear = (): void => {
    isCleared = true;
  };
  immediates.set(immediate, clear);
  node.timers.immediately(node.bind(() => isCleared || callback.apply(immediate, values)));
  // Node puts the immediate into its own queue only after this call.
  void Promise.resolve().then(() => {
    if (immediate._destroyed) clear();
    replaceMethods(immediate, { ...referenceMethods(immediate), [Symbol.dispose]: clear });
    REAL.timers.clearImmediate(immediate);
  });
}

/** A simulated timer never keeps the real process alive. */
function referenceMethods(timer: { hasRef(): boolean }): object {
  let hasRef = timer.hasRef();
  const setter = (value: boolean) => (): object => {
    hasRef = value;
    return timer;
  };
  return { ref: setter(true), unref: setter(false), hasRef: () => hasRef };
}

function replaceMethods(timer: object, methods: object): void {
  for (const name of Reflect.ownKeys(methods)) {
    const value: unknown = Reflect.get(methods, name);
    Object.defineProperty(timer, name, { value, configurable: true, writable: true });
  }
}
