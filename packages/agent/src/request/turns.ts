import { type Host, resolveHost } from '../host.js';

/** Gives turns of the event loop to one piece of long work. */
export type TurnSource = Pick<Turns, 'next'>;

/**
 * Shares the event loop among all long-running work. Each caller gets its own turn of the event
 * loop, so that timers and sockets are served between any two parts of such work. If each long
 * answer yielded independently, many answers could run in the same turn and still delay heartbeats.
 */
export class Turns {
  readonly #host: Pick<Host, 'clock' | 'offload'>;
  #waiting: (() => void)[] = [];
  #head = 0;
  #count = 0;

  constructor(host: Pick<Host, 'clock' | 'offload'> = resolveHost()) {
    this.#host = host;
  }

  /** The number of turns so far. */
  get count(): number {
    return this.#count;
  }

  /** Resolves in a later turn of the event loop. */
  next(): Promise<void> {
    return new Promise((resolve) => {
      this.#waiting.push(resolve);
      if (this.#waiting.length - this.#head === 1) this.#host.clock.defer(() => this.#give());
    });
  }

  /** Runs work that leaves the event loop for Node's thread pool, such as compression. */
  offload<Value>(work: () => Promise<Value>): Promise<Value> {
    return this.#host.offload(work);
  }

  #give(): void {
    const resolve = this.#waiting[this.#head];
    this.#head += 1;
    if (this.#head === this.#waiting.length) {
      this.#waiting = [];
      this.#head = 0;
    } else {
      // Hand out the next turn later. A callback that is deferred from within a deferred one
      // runs in the next turn of the event loop.
      this.#host.clock.defer(() => this.#give());
    }
    this.#count += 1;
    resolve?.();
  }
}
