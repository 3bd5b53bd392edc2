import { Cancellation, describeValue, option } from '@konsul/runtime/internal';
import { ClusterError, closedError, isClusterError, reasonOf } from '../../errors.js';
import { abortOn, sleep } from '../../node/waiting.js';
import { checkArgument, checked } from '../../options.js';
import type { StoreAccess } from '../access/store-access.js';
import type { Deadline } from '../api/deadline.js';
import { checkedKey, LOCK_RULES } from '../api/limits.js';
import type { LockOptions } from '../api/store.js';
import { heldBy, spaceOf } from '../core/keys.js';
import { lockKey } from '../core/lease-operations.js';
import type { Lease } from './lease.js';
import type { RunningWork } from './running-work.js';

/** The pause before a waiter whose lease was lost joins the line again. */
const RETRY_MS = 100;

interface Request {
  /** Names the lock in messages. */
  readonly title: string;
  readonly lock: string;
  readonly ifFree: boolean;
  readonly fencesWrites: boolean;
  readonly deadline: Deadline;
}

/** The locks that this process holds or waits for. */
export class Locks {
  readonly #access: StoreAccess;
  readonly #work: RunningWork;

  constructor(access: StoreAccess, work: RunningWork) {
    this.#access = access;
    this.#work = work;
  }

  async run<Result>(
    name: string,
    work: (signal: AbortSignal, fencingToken: number) => Result,
    options: LockOptions | undefined,
  ): Promise<Awaited<Result>> {
    const lock = spaceOf(checkedKey(name, 'name of the lock'));
    checkArgument('work', work, option.callback);
    const given = checked(options, LOCK_RULES);
    const title = `the lock ${describeValue(name)}`;
    const request = {
      title,
      lock,
      ifFree: given.ifFree === true,
      fencesWrites: given.fencesWrites !== false,
      deadline: this.#access.deadline(given),
    };
    return this.#work.track(async (): Promise<Awaited<Result>> => {
      for (;;) {
        const lease = this.#work.lease();
        const release = lease.use();
        try {
          const token = await this.#acquire(lease, request);
          if (token !== undefined) return await this.#hold(lease, request, token, work);
        } finally {
          release();
        }
        await this.#pause(lease, request);
      }
    });
  }

  /** @returns undefined if the lease is lost, or the wait is over. */
  async #acquire(lease: Lease, request: Request): Promise<number | undefined> {
    const { title, lock, ifFree, deadline } = request;
    if (deadline.signal?.aborted === true) return undefined;
    const wake = new Cancellation();
    const stopListening = abortOn(wake, [lease.lost, deadline.signal]);
    const woken = sleep(this.#access.host.clock, deadline.leftMs, wake).then(() => {
      wake.abort();
      return undefined;
    });
    // The caller's limits do not end the command, since its token is needed to leave the line.
    const joining = lease.opened.then(() =>
      lease.isLost() ? undefined : lease.send({ type: 'lock', lease: lease.id, lock, ifFree }),
    );
    try {
      const outcome = (await Promise.race([joining, woken]))?.outcome;
      if (outcome?.refusal !== undefined)
        throw new ClusterError('LOCKED', `another caller holds ${title}`);
      if (outcome !== undefined) {
        const { token } = outcome;
        const isHolder = await this.#access.awaitLock(lock, lockKey(lock, token), wake);
        if (isHolder && !lease.isLost()) return token;
      }
    } finally {
      stopListening();
      wake.abort();
    }
    void this.#work.track(async () => {
      const outcome = (await joining)?.outcome;
      if (outcome !== undefined && outcome.refusal === undefined)
        await this.#unlock(lease, lock, outcome.token);
    });
    return undefined;
  }

  async #hold<Result>(
    lease: Lease,
    { lock, fencesWrites }: Request,
    token: number,
    work: (signal: AbortSignal, fencingToken: number) => Result,
  ): Promise<Awaited<Result>> {
    // The program's listeners must not pile up on the lease.
    const lost = new Cancellation();
    const stopListening = abortOn(lost, [lease.lost]);
    const { fences } = this.#access;
    const signal = lost.abortSignal;
    fences.add(signal, heldBy(lease.id) + lockKey(lock, token));
    /** @returns false if the lock was lost before the work and its writes had ended. */
    const release = async (): Promise<boolean> => {
      await fences.writesEnded(signal);
      stopListening();
      const isLost = lease.isLost();
      const unlocking = this.#unlock(lease, lock, token);
      return !isLost && (await unlocking);
    };
    let result: Awaited<Result>;
    try {
      const call = (): Result => work(signal, token);
      const held = { signal, isLost: () => lease.isLost() };
      result = await (fencesWrites ? fences.inside(held, call) : call());
    } catch (error) {
      await release();
      throw error;
    }
    if (await release()) return result;
    throw lease.lost.reason;
  }

  /** @throws ClusterError unless the call may try again. */
  async #pause(lease: Lease, { title, deadline }: Request): Promise<void> {
    const access = this.#access;
    if (this.#work.ended.aborted) throw closedError();
    const { cause } = (lease.lost.reason ?? {}) as ErrorOptions;
    if (isClusterError(cause, 'STOPPED')) throw new ClusterError('STOPPED', cause.detail);
    const reason = lease.isLost()
      ? reasonOf(lease.lost.reason)
      : 'another caller holds it, or this one, which cannot take it twice';
    const check = (): void => deadline.check(`${title} is not free`, access.problem() ?? reason);
    check();
    await sleep(access.host.clock, Math.min(RETRY_MS, deadline.leftMs), deadline.signal);
    check();
  }

  /** @returns false if the store says that the place was lost before. */
  async #unlock(lease: Lease, lock: string, token: number): Promise<boolean> {
    const outcome = (await lease.send({ type: 'unlock', lease: lease.id, lock, token }))?.outcome;
    const isLost = outcome !== undefined && outcome.refusal === undefined && !outcome.isDone;
    if (isLost) lease.noteExpiry();
    this.#access.noteUnlock?.(lock);
    return !isLost;
  }
}
