import { pick, type Rng } from '@konsul/runtime';
import type { Cut, Undo } from './network-faults.js';
import type { NetworkHost } from './network-host.js';

/** The resets that wait for a stream. Each one hits a single stream. */
export class NetworkResets {
  readonly #hosts: ReadonlyMap<string, NetworkHost>;
  readonly #rng: Rng;
  readonly #waiting: Set<{ readonly path: Cut }> = new Set();

  constructor(hosts: ReadonlyMap<string, NetworkHost>, rng: Rng) {
    this.#hosts = hosts;
    this.#rng = rng;
  }

  add(path: Cut): Undo {
    const reset = { path };
    this.#waiting.add(reset);
    return () => {
      if (!this.#waiting.delete(reset)) return;
      const open = [...this.#hosts.values()].flatMap(({ address, streams }) =>
        [...streams].filter(({ remote }) => path(address, remote.host)),
      );
      pick(this.#rng, open)?.sever();
    };
  }

  /** Whether a reset waits for the bytes that arrive on this path. That reset is then used up. */
  take(from: string, to: string): boolean {
    for (const reset of this.#waiting) {
      if (reset.path(from, to)) return this.#waiting.delete(reset);
    }
    return false;
  }
}
