import { AmbientTrap } from './ambient-trap.js';
import { RealIoWarning } from './node-apis/real-io-warning.js';
import { refuseOption } from './simulation-error.js';
import type { WorldOptions } from './world-options.js';

/** The checks that keep a world's events away from the real machine, as its options ask. */
export class WorldGuards {
  readonly #trap: AmbientTrap | undefined;
  readonly #warning: RealIoWarning | undefined;
  readonly #intercepts: boolean;

  constructor({ interceptsNodeApis = false, trapsAmbient, warnsOfRealIo }: WorldOptions) {
    this.#intercepts = interceptsNodeApis;
    if (trapsAmbient ?? !interceptsNodeApis) this.#trap = new AmbientTrap();
    if (warnsOfRealIo ?? !interceptsNodeApis) this.#warning = new RealIoWarning();
  }

  run(event: () => void): void {
    this.#warning?.enter();
    try {
      if (this.#trap === undefined) event();
      else this.#trap.run(event);
    } finally {
      this.#warning?.leave();
    }
  }

  /** Guards the promise callbacks that are ready, and those that they make ready. */
  runPromises(): void {
    this.#trap?.runPromises();
    this.#warning?.watchPromises();
  }

  /** Node's sockets would stand still in a synchronous run, and a test would pass without them. */
  allowSynchronous(method: string): void {
    if (this.#intercepts)
      refuseOption(`${method} runs no promises; with interceptsNodeApis, await ${method}Async`);
  }
}
