import {
  type Cancel,
  type Clock,
  createOccasionalLog,
  type Logger,
} from '@konsul/runtime/internal';
import type { Peers, ReplicationSource } from '../store.js';

const RETRY_INTERVAL_MS = 1_000;

interface BootstrapParts {
  readonly datacenter: string;
  readonly initialPrimary: string;
  readonly store: ReplicationSource;
  readonly peers: Peers;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly found: () => Promise<void>;
  readonly join: (datacenter: string) => Promise<void>;
  /** Rejects if the datacenter does not say. */
  readonly isFederated: (datacenter: string) => Promise<boolean>;
}

/** Founds or joins the federation of `initialPrimary`, unless this datacenter has or had one. */
export class Bootstrap {
  readonly #parts: BootstrapParts;
  #problem: string | undefined;
  #cancel: Cancel;
  #isStopped = false;

  constructor(parts: BootstrapParts) {
    this.#parts = parts;
    const { clock } = parts;
    const log = createOccasionalLog(parts);
    const run = (): void =>
      void this.#attempt().catch((error: unknown) => {
        if (!this.#isNeeded()) return;
        const reason = error instanceof Error ? error.message : String(error);
        this.#problem = `no federation yet: ${reason}`;
        log.warn('bootstrap', 'this datacenter has no federation yet; trying again', { reason });
        this.#cancel = clock.schedule(clock.nowMs() + RETRY_INTERVAL_MS, run);
      });
    this.#cancel = clock.schedule(clock.nowMs(), run);
  }

  get problem(): string | undefined {
    return this.#isNeeded() ? this.#problem : undefined;
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancel();
  }

  /** A removed datacenter must not undo its removal. */
  #isNeeded(): boolean {
    const { record, removal } = this.#parts.store.state;
    return !this.#isStopped && record === undefined && removal === undefined;
  }

  async #attempt(): Promise<void> {
    const { datacenter, initialPrimary, peers, found, join, isFederated } = this.#parts;
    if (!this.#isNeeded()) return;
    if (datacenter !== initialPrimary) return await join(initialPrimary);
    // An empty store looks the same at the first start and after a lost disk. Only the others know.
    const others = peers.datacenters().filter((name) => name !== datacenter);
    if (others.length === 0) throw new Error('peers lists no other datacenter');
    const member = others[(await Promise.all(others.map(isFederated))).indexOf(true)];
    if (member === undefined) return await found();
    throw new Error(`${member} has one already, so ${datacenter} does not bootstrap a second one`);
  }
}
