import { Cancellation } from '@konsul/runtime/internal';
import { closedError } from '../../errors.js';
import { Changes } from '../../node/waiting.js';
import type { StoreAccess } from '../access/store-access.js';
import { HISTORY_CHANGED } from '../api/history.js';
import { Lease, type Stalling } from './lease.js';

/** Work whose signal has fired gets this long to stop, before its locks and jobs pass on. */
const ABORT_MS = 500;
const POLL_MS = 20;

/** The locks, jobs and ticks of this process, and their end when it closes. */
export class RunningWork {
  /** Fires when workers and schedules must begin nothing more. */
  readonly closing: Cancellation = new Cancellation();
  /** Fires when the time for running work is over. */
  readonly ended: Cancellation = new Cancellation();
  /** Is set when `closing` fires. */
  drainEndMs = 0;
  readonly #access: StoreAccess;
  readonly #run: string;
  /** By their names. */
  readonly #leases = new Map<string, Lease>();
  #leaseCount = 0;
  #openCount = 0;

  /** @param run - names this process. */
  constructor(access: StoreAccess, run: string) {
    this.#access = access;
    this.#run = run;
  }

  /**
   * A lease of this process, by default that of its locks. It may not be open yet.
   *
   * @throws ClusterError CLOSED
   */
  lease(name: string = this.#run, stalling?: Stalling): Lease {
    if (this.ended.aborted) throw closedError();
    const present = this.#leases.get(name);
    if (present?.isLost() === false) return present;
    this.#leaseCount += 1;
    const lease = new Lease(this.#access, `${name}.${this.#leaseCount}`, stalling);
    const { ended } = this.#access.history;
    const lose = (): void => lease.noteExpiry(HISTORY_CHANGED);
    ended.addEventListener('abort', lose);
    lease.lost.addEventListener('abort', () => ended.removeEventListener('abort', lose));
    this.#leases.set(name, lease);
    return lease;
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
    this.drainEndMs = this.#access.host.clock.nowMs() + drainMs;
    this.closing.abort();
  }

  /** Lets running work end, and returns the locks and jobs of the rest. */
  async close(): Promise<void> {
    const { clock, logger } = this.#access.host;
    const changes = new Changes(clock, POLL_MS);
    const isIdle = (): boolean => this.#openCount === 0;
    await changes.until(isIdle, this.drainEndMs - clock.nowMs());
    const count = this.#openCount;
    const leases = [...this.#leases.values()].filter((lease) => !lease.isLost());
    this.ended.abort(closedError(true));
    for (const lease of leases) lease.abandon();
    if (count === 0) return;
    logger.warn('jobs, ticks or holders of locks are aborted; drainMs gives them more time', {
      count,
    });
    await changes.until(isIdle, ABORT_MS);
    await Promise.all(leases.map((lease) => lease.close()));
  }
}
