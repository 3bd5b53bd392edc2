import type { Cancel } from '@konsul/runtime';
import { sleepUntil } from '../calls/timers.js';
import { RETRY_MS_MIN } from '../core/query-pace.js';
import { ApiError, isApiError } from '../errors.js';
import type { CallLimits, Context } from './context.js';

/** The servers cut a longer lock delay to this. */
const LOCK_DELAY_MS_MAX = 60_000;
/** The rest of the time allows for clocks that run at different speeds, and for a late timer. */
const LEASE_SHARE = 0.9;
const RENEWALS_PER_LEASE = 5;
/** A call to a server that hangs must leave time for more calls. */
const CALLS_PER_LEASE = 3;
/** A client warns above this rate. It refuses no lock, since the rate that works depends on the machines. */
const WARNING_RENEWALS_PER_SECOND = 1000;

/** The sum of the rates of each client's leases. */
const renewals = new WeakMap<Context, { perSecond: number; hasWarned: boolean }>();

/** Counts the renewals of a lease until its signal aborts, and warns once for each client of too many. */
function countRenewals(context: Context, leaseMs: number, signal: AbortSignal): void {
  const sum = renewals.get(context) ?? { perSecond: 0, hasWarned: false };
  renewals.set(context, sum);
  const rate = (RENEWALS_PER_LEASE * 1000) / leaseMs;
  sum.perSecond += rate;
  signal.addEventListener('abort', () => {
    sum.perSecond -= rate;
  });
  const perSecond = Math.round(sum.perSecond);
  if (sum.hasWarned || perSecond <= WARNING_RENEWALS_PER_SECOND) return;
  sum.hasWarned = true;
  context.logger.warn('this client renews so many locks that a busy machine may lose some', {
    renewalsPerSecond: perSecond,
    advice: 'hold or await fewer locks, or give them a longer ttl, up to 60s',
  });
}

/**
 * A session, and the time for which no other session can get its locks.
 *
 * A session can end at any moment, for example with its node's check. But it cannot have ended
 * before a successful renewal was sent, and its locks stay blocked for the lock delay after its
 * end. So the lease runs from the sending of the last successful renewal, for less than that delay.
 */
export class Lease {
  readonly sessionId: string;
  /** The session's lock delay, and the TTL of a global lock that is held with it. */
  readonly delayMs: number;
  readonly #context: Context;
  readonly #leaseMs: number;
  readonly #ending = new AbortController();
  /** Never later than the earliest time at which another session can get a lock of this one. */
  #endsAtMs = Number.NEGATIVE_INFINITY;
  #cancelEnd: Cancel = () => undefined;
  #renewLock: (() => Promise<boolean>) | undefined;

  private constructor(context: Context, sessionId: string, delayMs: number) {
    this.#context = context;
    this.sessionId = sessionId;
    this.delayMs = delayMs;
    this.#leaseMs = delayMs * LEASE_SHARE;
  }

  /** Creates a session, and renews it until the lease is lost or `end` is called. */
  static async create(
    context: Context,
    {
      name,
      ttlMs,
      signal,
    }: { readonly name: string; readonly ttlMs: number; readonly signal: AbortSignal },
  ): Promise<Lease> {
    const delayMs = Math.min(ttlMs, LOCK_DELAY_MS_MAX);
    const leaseMs = delayMs * LEASE_SHARE;
    const sentAtMs = context.clock.nowMs();
    const limits: CallLimits = {
      timeoutMs: Math.ceil(leaseMs),
      isBackground: true,
      queue: { to: 'servers' },
    };
    const creating = context.api.call('PUT /v1/session/create', {
      body: { Name: name, TTL: `${ttlMs}ms`, LockDelay: `${delayMs}ms`, Behavior: 'release' },
      signal,
      ...limits,
    });
    const { ID } = await creating.catch((cause: unknown) => {
      // Servers answer with the status of an outage, which would be repeated.
      if (!isApiError(cause) || !cause.detail.includes('Invalid Session TTL')) throw cause;
      const detail = `ttl is below the servers' session_ttl_min: ${cause.detail}`;
      throw new ApiError('INVALID', detail, { cause });
    });
    const lease = new Lease(context, ID, delayMs);
    countRenewals(context, leaseMs, lease.signal);
    lease.#extend(sentAtMs);
    void lease.#keepRenewing(sentAtMs);
    return lease;
  }

  /** Aborted when the lease is lost or ended. */
  get signal(): AbortSignal {
    return this.#ending.signal;
  }

  /** The options for a call that acts on the session or its locks. */
  get limits(): CallLimits {
    const timeoutMs = Math.ceil(this.#leaseMs / CALLS_PER_LEASE);
    return { timeoutMs, isBackground: true, queue: { to: 'servers' } };
  }

  /** The options for a renewal or a release, which must not wait for the calls of new locks. */
  limitsOf(kind: 'renewal' | 'release'): CallLimits {
    return { ...this.limits, queue: { to: 'servers', kind } };
  }

  /** Whether the lease still runs. Unlike the signal, this is right after a pause of the process, too. */
  check(): boolean {
    if (this.#context.clock.nowMs() >= this.#endsAtMs)
      this.end('its session was not renewed in time');
    return !this.signal.aborted;
  }

  /**
   * Makes the lease depend on a global lock as well, whose request was sent at `sentAtMs`. From now
   * on a renewal counts only if `renewLock` then resolves with true.
   */
  include(sentAtMs: number, renewLock: () => Promise<boolean>): void {
    this.#renewLock = renewLock;
    this.#endAt(Math.min(this.#endsAtMs, sentAtMs + this.#leaseMs));
  }

  /** Stops the renewals, and aborts the signal with `LOCK_LOST`. */
  end(reason: string): void {
    this.#cancelEnd();
    this.#ending.abort(new ApiError('LOCK_LOST', `the lock is no longer held: ${reason}`));
  }

  /** Renews the session, or ends the lease if the session is gone. @returns whether it was renewed. */
  async renew(): Promise<boolean> {
    const { api, clock, logger } = this.#context;
    const { signal, sessionId: id } = this;
    const sentAtMs = clock.nowMs();
    try {
      const sessions = await api.find('PUT /v1/session/renew/*id', {
        params: { id },
        signal,
        ...this.limitsOf('renewal'),
      });
      if (!sessions?.length) this.end('its session has ended');
      else if (this.#renewLock !== undefined && !(await this.#renewLock())) {
        this.end('its key was deleted or released');
      }
    } catch (error) {
      if (!signal.aborted) logger.debug('a session was not renewed', { id, error });
      return false;
    }
    if (this.check()) this.#extend(sentAtMs);
    return !signal.aborted;
  }

  async #keepRenewing(createdAtMs: number): Promise<void> {
    const { clock } = this.#context;
    const periodMs = this.#leaseMs / RENEWALS_PER_LEASE;
    for (let nextAtMs = createdAtMs + periodMs; ;) {
      await sleepUntil(clock, nextAtMs, this.signal);
      if (!this.check()) return;
      nextAtMs =
        clock.nowMs() + ((await this.renew()) ? periodMs : Math.min(periodMs, RETRY_MS_MIN));
    }
  }

  #extend(sentAtMs: number): void {
    this.#endAt(Math.max(this.#endsAtMs, sentAtMs + this.#leaseMs));
  }

  #endAt(endsAtMs: number): void {
    this.#endsAtMs = endsAtMs;
    this.#cancelEnd();
    this.#cancelEnd = this.#context.clock.schedule(this.#endsAtMs, () => this.check());
  }
}
