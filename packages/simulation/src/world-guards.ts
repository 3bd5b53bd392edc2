import { AmbientTrap } from './ambient-trap.js';
import { RealIoGuard } from './node-apis/real-io-guard.js';
import { refuseOption } from './simulation-error.js';
import type { WorldOptions } from './world-options.js';

/** The checks that keep a world's events away from the real machine, as its options ask. */
export class WorldGuards {
  readonly #trap: AmbientTrap | undefined;
  readonly #realIo: RealIoGuard | undefined;
  readonly #intercepts: boolean;

  /** @param fail - fails the run, for a real call that was refused. */
  constructor(
    { interceptsNodeApis = false, trapsAmbient, warnsOfRealIo }: WorldOptions,
    fail: (error: Error) => void,
  ) {
    this.#intercepts = interceptsNodeApis;
    if (trapsAmbient ?? !interceptsNodeApis) this.#trap = new AmbientTrap();
    if (warnsOfRealIo ?? !interceptsNodeApis) this.#realIo = new RealIoGuard(fail);
  }

  run(event: () => void): void {
    this.#realIo?.enter();
    try {
      if (this.#trap === undefined) event();
      else this.#trap.run(event);
    } finally {
      this.#realIo?.leave();
    }
  }

  /** Guards the promise callbacks that are ready, and those that they make ready. */
  runPromises(): void {
    this.#trap?.runPromises();
    this.#realIo?.watchPromises();
  }

  /** Node's sockets would stand still in a synchronous run, and a test would pass without them. */
  allowSynchronous(method: string): void {
    if (this.#intercepts)
      refuseOption(`${method} runs no promises; with interceptsNodeApis, await ${method}Async`);
  }
}
