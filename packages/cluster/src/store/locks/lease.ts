import { type Cancel, Cancellation } from '@konsul/runtime/internal';
import { ClusterError, closedError, isClusterError, reasonOf } from '../../errors.js';
import { sleep } from '../../node/waiting.js';
import type { StoreAccess } from '../access/store-access.js';
import { FreeTime, LOOK_MS } from '../api/free-time.js';
import type { Operation } from '../core/commands.js';
import type { Result } from '../sending/sender.js';

export const LEASE_MS = 10_000;
/** The holder gives up this long after it sent its last renewal, and so before the store does. */
const TRUSTED_MS = 8_000;
/** A leader counts at most the pause between two renewals, and one second, of a standstill of the store. */
const AFTER_STANDSTILL_MS = 7_000 - LOOK_MS;
const RENEW_MS = 2_000;
/** A lease that carries nothing for this long is left to expire, so an idle store writes nothing. */
const IDLE_MS = 30_000;
const CLOSE_MS = 2_000;
const OVERLOAD_PAUSE_MS = 20;

/** Makes a lease outlive a blocked event loop. The leader then ends it if its process is lost. */
export interface Stalling {
  /** The longest block. Undefined while the store's version knows no such leases. */
  stallMs(): number | undefined;
  onBlock(durationMs: number): void;
  /** Is called at short intervals while a renewal has no answer. */
  onLateRenewal?(): void;
}

/** A promise of the store to keep the locks or the jobs of this process, for as long as it is renewed. */
export class Lease {
  readonly id: string;
  /** Fires when the lease is lost, with the error as its reason. */
  readonly lost: Cancellation = new Cancellation();
  /** Never rejects: a lease that cannot be opened is lost. */
  readonly opened: Promise<void>;
  readonly #access: StoreAccess;
  readonly #stalling: Stalling | undefined;
  /** The time in which a renewal must succeed. */
  readonly #time: Pick<FreeTime, 'nowMs'>;
  #trustedUntilMs = Number.POSITIVE_INFINITY;
  /** On the real clock: shortly before the log itself ends the lease. */
  #endMs = Number.POSITIVE_INFINITY;
  #cancelTimer: Cancel | undefined;
  #graceUntilMs = 0;
  /** On the real clock. Infinite between two renewals. */
  #renewingSinceMs = Number.POSITIVE_INFINITY;
  #userCount = 0;
  #usedAtMs: number;

  constructor(access: StoreAccess, id: string, stalling?: Stalling) {
    const { clock } = access.host;
    this.#access = access;
    this.#stalling = stalling;
    this.#time =
      stalling === undefined
        ? clock
        : new FreeTime(clock, { countedMsMax: 0, onBlock: stalling.onBlock });
    this.id = id;
    this.#usedAtMs = clock.nowMs();
    this.opened = this.#renew('open');
    void this.opened.then(() => this.#keep());
    if (stalling !== undefined) void this.#look();
  }

  get hasOpened(): boolean {
    return this.#trustedUntilMs < Number.POSITIVE_INFINITY;
  }

  /** Also looks at the clock, since a process that was blocked has run no timer. */
  isLost(): boolean {
    if (this.lost.aborted) return true;
    if (this.#time.nowMs() >= Math.max(this.#trustedUntilMs, this.#graceUntilMs))
      this.#lose(this.#access.problem() ?? `it was not renewed for ${TRUSTED_MS} ms`);
    else if (this.#access.host.clock.nowMs() >= this.#endMs)
      this.#lose(
        'the event loop of this process or of most voters was blocked for as long as the lease lasts, which stallMs sets',
      );
    return this.lost.aborted;
  }

  /** Keeps the lease renewed until the result is called. */
  use(): () => void {
    this.#userCount += 1;
    return () => {
      this.#userCount -= 1;
      this.#usedAtMs = this.#access.host.clock.nowMs();
    };
  }

  /**
   * Sends an operation that takes or frees something. After an unknown outcome the lease could hold
   * something that nobody knows of, so it is given up.
   *
   * @returns undefined if the lease is lost.
   */
  async send<Sent extends Operation>(operation: Sent): Promise<Result<Sent['type']> | undefined> {
    try {
      const result = await this.#submit(operation);
      if (result.outcome.refusal !== 'no-lease') return result;
      this.noteExpiry();
    } catch (error) {
      this.#lose(reasonOf(error), error);
    }
    return undefined;
  }

  /** The store has ended the lease, although this process's clock says otherwise. */
  noteExpiry(reason = 'it has expired'): void {
    this.#lose(reason);
  }

  /** Most voters were blocked this long ago, so no leader could end the lease. */
  noteStandstill(ageMs: number): void {
    this.#graceUntilMs = this.#time.nowMs() - ageMs + AFTER_STANDSTILL_MS;
  }

  /** Tells the holders to stop, without freeing what they hold. */
  abandon(): void {
    this.#cancelTimer?.();
    this.lost.abort(closedError(true));
  }

  /** Frees all that the lease holds. If that fails, it expires. */
  async close(): Promise<void> {
    this.abandon();
    const closing = this.#access.sender.send(
      { type: 'close', lease: this.id },
      { timeoutMs: CLOSE_MS },
    );
    await closing.catch(() => undefined);
  }

  /** A burst of the program's own writes must not cost it the lease. */
  async #submit<Sent extends Operation>(operation: Sent): Promise<Result<Sent['type']>> {
    const { sender, host } = this.#access;
    const endMs = this.#time.nowMs() + TRUSTED_MS;
    const stallMs = operation.type === 'open' ? undefined : this.#stalling?.stallMs();
    // A timeout would count a block, so the loss of the lease ends the wait.
    const limits =
      stallMs === undefined
        ? { timeoutMs: TRUSTED_MS }
        : { timeoutMs: stallMs, signal: this.lost.abortSignal };
    for (;;) {
      try {
        return await sender.send(operation, limits);
      } catch (error) {
        if (!isClusterError(error, 'OVERLOADED') || this.#time.nowMs() > endMs) throw error;
      }
      await sleep(host.clock, OVERLOAD_PAUSE_MS);
    }
  }

  async #look(): Promise<void> {
    const { clock } = this.#access.host;
    while (!this.isLost()) {
      if (clock.nowMs() - this.#renewingSinceMs >= RENEW_MS) this.#stalling?.onLateRenewal?.();
      await sleep(clock, LOOK_MS, this.lost);
    }
  }

  async #keep(): Promise<void> {
    const { clock } = this.#access.host;
    for (;;) {
      // A renewal counts from its sending, so one that has waited for a standstill leaves no time for a pause.
      if (this.#graceUntilMs <= this.#trustedUntilMs) await sleep(clock, RENEW_MS, this.lost);
      if (this.#userCount === 0 && clock.nowMs() - this.#usedAtMs >= IDLE_MS) this.abandon();
      if (this.isLost()) return;
      this.#renewingSinceMs = clock.nowMs();
      await this.#renew('renew');
      this.#renewingSinceMs = Number.POSITIVE_INFINITY;
    }
  }

  async #renew(type: 'open' | 'renew'): Promise<void> {
    const access = this.#access;
    const { clock } = access.host;
    const ttlMs = this.#stalling?.stallMs() ?? LEASE_MS;
    const trustedUntilMs = this.#time.nowMs() + TRUSTED_MS;
    const endMs = clock.nowMs() + (ttlMs - LEASE_MS + TRUSTED_MS);
    const result = await this.send({ type, lease: this.id, ttlMs });
    if (result === undefined) return;
    // Commands go on at a member whose disk hangs, but it would never see the jobs and locks that it gets.
    const leftMs = (): number =>
      Math.ceil(Math.max(trustedUntilMs, this.#graceUntilMs) - this.#time.nowMs());
    while (
      !this.lost.aborted &&
      !(await access.awaitRevision(result.revision, leftMs(), this.lost))
    )
      if (leftMs() <= 0) this.#lose(access.problem() ?? "this member's copy has fallen behind");
    if (this.isLost()) return;
    this.#trustedUntilMs = trustedUntilMs;
    this.#endMs = endMs;
    this.#cancelTimer?.();
    this.#cancelTimer = clock.schedule(endMs, () => this.isLost());
  }

  #lose(reason: string, cause?: unknown): void {
    if (this.lost.aborted) return;
    const held = this.#stalling === undefined ? 'locks' : 'jobs';
    const detail = `this process has lost the lease of its ${held}: ${reason}`;
    this.#cancelTimer?.();
    this.lost.abort(new ClusterError('LEASE_LOST', detail, { cause, mayHaveRun: true }));
    if (!this.hasOpened || this.#userCount === 0) return;
    this.#access.host.metrics.increment('cluster.group.lostLeases');
    this.#access.log.warn(`lease ${held}`, `this process has lost its ${held}`, { reason });
  }
}
