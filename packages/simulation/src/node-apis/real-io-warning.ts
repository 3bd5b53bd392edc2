import { syncBuiltinESMExports } from 'node:module';
import process from 'node:process';
import { warnOnce } from '@konsul/runtime/internal';
import { asynchronousFileFunctions, functionsOf } from './real-io.js';

let isInstalled = false;
/** The number of simulated events that are running, and of their batches of promise callbacks. */
let depth = 0;

const leave = (): void => {
  depth -= 1;
};
/** Node runs `nextTick` callbacks when its microtask queue is empty. */
const leaveAfterPromises = (): void => process.nextTick(leave);

/**
 * Warns when a simulated event starts something real, for which virtual time does not wait.
 *
 * The wrappers only observe, and stay for the life of the program: updating the named imports of Node's
 * modules costs far more than an event, and an async hook would slow down every promise.
 */
export class RealIoWarning {
  constructor() {
    if (!isInstalled) install();
  }

  enter(): void {
    depth += 1;
  }

  leave(): void {
    leave();
  }

  /** Watches until no promise callback is left to run. */
  watchPromises(): void {
    depth += 1;
    void Promise.resolve().then(leaveAfterPromises);
  }
}

function install(): void {
  isInstalled = true;
  const watched = [
    ...asynchronousFileFunctions(),
    ...functionsOf('timers', /^set(Timeout|Interval)$/),
    ...functionsOf('timers/promises', /^set/),
    ...functionsOf('timers/promises.scheduler.constructor.prototype', /^wait$/),
    ...functionsOf('net.Socket.prototype', /^connect$/),
    ...functionsOf('net.Server.prototype', /^listen$/),
    ...functionsOf('dgram.Socket.prototype', /^bind$/),
    ...functionsOf('child_process.ChildProcess.prototype', /^spawn$/),
    { owner: AbortSignal, name: 'timeout', call: 'AbortSignal.timeout' },
  ];
  for (const { owner, name, call } of watched) {
    const apply = (real: () => unknown, self: unknown, values: unknown[]): unknown => {
      if (depth === 0) return Reflect.apply(real, self, values);
      warn(call.replace('.constructor', ''));
      // Node's functions call each other, and only the outer call is the program's.
      const outerDepth = depth;
      depth = 0;
      try {
        return Reflect.apply(real, self, values);
      } finally {
        depth = outerDepth;
      }
    };
    Reflect.set(owner, name, new Proxy(Reflect.get(owner, name), { apply }));
  }
  syncBuiltinESMExports();
}

function warn(call: string): void {
  warnOnce(
    `${call} used the real machine during a simulated event, and virtual time does not wait for it. ` +
      "Use the node's clock, network, disk or offload. For timers and sockets, you can also create the world with interceptsNodeApis: true.",
  );
}
