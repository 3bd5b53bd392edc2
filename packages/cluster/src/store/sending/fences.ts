import { AsyncLocalStorage } from 'node:async_hooks';
import type { WaitOptions } from '../../wait-options.js';
import type { WriteLimits } from '../api/deadline.js';

interface Fence {
  readonly heldKey: string;
  readonly writes: Set<Promise<unknown>>;
  /** Only the fence of a job has it. */
  readonly onRefused: (() => void) | undefined;
}

/** A lock whose fence the writes of its function carry. */
export interface HeldLock {
  readonly signal: AbortSignal;
  isLost(): boolean;
}

/** Knows the signals of this process's locks and jobs, and the writes that carry their fences. */
export class Fences {
  /** A signal keeps its fence after the lock's end, so that a late write is refused. */
  readonly #fences = new WeakMap<AbortSignal, Fence>();
  /** The locks whose functions have started the running code, the outermost first. */
  readonly #context = new AsyncLocalStorage<readonly HeldLock[]>();
  /** A timer keeps its context for ever, so a lock counts only until its function has settled. */
  readonly #open = new Set<HeldLock>();

  /** @param heldKey - the holder's row in the table `held`. */
  add(signal: AbortSignal, heldKey: string, onRefused?: () => void): void {
    this.#fences.set(signal, { heldKey, writes: new Set(), onRefused });
  }

  /** Runs a lock's function. `withLock` finds the lock in all code that the function starts. */
  async inside<Result>(lock: HeldLock, work: () => Result): Promise<Awaited<Result>> {
    const locks = [...this.#locksAround(), lock];
    this.#open.add(lock);
    try {
      return await this.#context.run(locks, work);
    } finally {
      this.#open.delete(lock);
    }
  }

  /** Runs work that is not the caller's own, so that no lock of the caller fences it. */
  outside<Result>(work: () => Result): Result {
    return this.#open.size === 0 ? work() : this.#context.run([], work);
  }

  /**
   * Adds the lock around the caller to the limits of a write. Call it when the program makes the call:
   * later steps may run in the context of another caller, with whom they share a command.
   */
  withLock(limits: WaitOptions): WriteLimits {
    if (this.#open.size === 0) return limits;
    const locks = this.#locksAround();
    // An operation has one fence. The signal of another lock chooses it, unless a lock around the write is
    // lost. A job's signal only aborts the write, since a stalled process keeps its jobs but loses its locks.
    const own = this.#fenceOf(limits);
    const namesLock = own !== undefined && own.onRefused === undefined;
    const innermost = namesLock ? undefined : locks.at(-1);
    const lock = locks.find((one) => one.isLost()) ?? innermost;
    return { timeoutMs: limits.timeoutMs, signal: limits.signal, lockSignal: lock?.signal };
  }

  /** The key of the row in `held` without which the log refuses a write. */
  of(limits: WriteLimits): string | undefined {
    return this.#fenceOf(limits)?.heldKey;
  }

  /** The log has refused a write with these limits, so its holder is a former one. */
  noteRefusal(limits: WriteLimits): void {
    this.#fenceOf(limits)?.onRefused?.();
  }

  /** Returns `write`, and lets `writesEnded` wait for it. */
  track<Result>(limits: WriteLimits, write: Promise<Result>): Promise<Result> {
    const writes = this.#fenceOf(limits)?.writes;
    if (writes === undefined) return write;
    const forget = (): void => void writes.delete(end);
    const end: Promise<void> = write.then(forget, forget);
    writes.add(end);
    return write;
  }

  /** Resolves when the writes that are open at this moment have succeeded or failed. */
  async writesEnded(signal: AbortSignal): Promise<void> {
    await Promise.all(this.#fences.get(signal)?.writes ?? []);
  }

  #fenceOf({ lockSignal, signal }: WriteLimits): Fence | undefined {
    const key = lockSignal ?? signal;
    return key && this.#fences.get(key);
  }

  #locksAround(): readonly HeldLock[] {
    return (this.#context.getStore() ?? []).filter((lock) => this.#open.has(lock));
  }
}
