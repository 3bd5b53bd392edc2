import { Cancellation } from '@konsul/runtime';
import { closedError } from '../errors.js';
import { Changes } from '../node/waiting.js';
import { Lease } from './lease.js';
import type { StoreAccess } from './store-access.js';

/** Work whose signal has fired gets this long to stop, before its locks and jobs pass on. */
const ABORT_MS = 500;
const POLL_MS = 20;

/** The locks, jobs and ticks of this process, and their end when it closes. */
export class RunningWork {
  /** Fires when workers and schedules must begin nothing more. */
  readonly closing: Cancellation = new Cancellation();
  /** Fires when the time for running work is over. */
  readonly ended: Cancellation = new Cancellation();
  readonly #access: StoreAccess;
  readonly #run: string;
  #lease: Lease | undefined;
  #leaseCount = 0;
  #openCount = 0;
  #drainEndMs = 0;

  /** @param run - names this process. */
  constructor(access: StoreAccess, run: string) {
    this.#access = access;
    this.#run = run;
  }

  /**
   * The one lease of this process. It may not be open yet.
   *
   * @throws ClusterError CLOSED
   */
  lease(): Lease {
    if (this.ended.aborted) throw closedError();
    if (this.#lease === undefined || this.#lease.isLost()) {
      this.#leaseCount += 1;
      this.#lease = new Lease(this.#access, `${this.#run}.${this.#leaseCount}`);
    }
    return this.#lease;
  }

  /** The store has forgotten the lease, or what it holds. */
  loseLease(): void {
    this.#lease?.noteExpiry();
  }

  /** Makes `close` wait for some work. */
  async track<Result>(work: () => Promise<Result>): Promise<Result> {
    this.#openCount += 1;
    try {
      return await work();
    } finally {
      this.#openCount -= 1;
    }
  }

  beginClosing(drainMs: number): void {
    this.#drainEndMs = this.#access.host.clock.nowMs() + drainMs;
    this.closing.abort();
  }

  /** Lets running work end, and returns the locks and jobs of the rest. */
  async close(): Promise<void> {
    const { clock, logger } = this.#access.host;
    const changes = new Changes(clock, POLL_MS);
    const isIdle = (): boolean => this.#openCount === 0;
    await changes.until(isIdle, this.#drainEndMs - clock.nowMs());
    const count = this.#openCount;
    const lease = count > 0 && this.#lease?.isLost() === false ? this.#lease : undefined;
    this.ended.abort(closedError(true));
    this.#lease?.abandon();
    if (count === 0) return;
    logger.warn('jobs, ticks or holders of locks are aborted; drainMs gives them more time', {
      count,
    });
    await changes.until(isIdle, ABORT_MS);
    await lease?.close();
  }
}
