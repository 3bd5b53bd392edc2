import type { Cancel } from '@konsul/runtime';
import { ClusterError } from '../../errors.js';
import type { StoreAccess } from '../access/store-access.js';
import type { Deadline } from '../api/deadline.js';

/** The commit that a call shares with others. */
export interface SharedCommit {
  /** Goes on without a call that has ended. @returns false if its change may have reached the log. */
  withdraw(): boolean;
}

/** The caller of an update, who keeps its own timeout and signal while it waits for others. */
export class UpdateCall {
  readonly deadline: Deadline;
  readonly result: Promise<unknown>;
  hasEnded = false;
  commit: SharedCommit | undefined;
  readonly #access: StoreAccess;
  #resolve: ((value: unknown) => void) | undefined;
  #reject: ((error: unknown) => void) | undefined;
  #unwatch: Cancel | undefined;

  constructor(access: StoreAccess, deadline: Deadline) {
    this.#access = access;
    this.deadline = deadline;
    this.result = new Promise((resolve, reject) => {
      this.#resolve = resolve;
      this.#reject = reject;
    });
  }

  /** Ends the call when its limits are reached. */
  watchLimits(): void {
    if (this.hasEnded || this.#unwatch !== undefined) return;
    const { signal, endMs } = this.deadline;
    const giveUp = (): void => this.#giveUp();
    const cancelTimer = this.#access.host.clock.schedule(endMs, giveUp);
    signal?.addEventListener('abort', giveUp);
    this.#unwatch = () => {
      cancelTimer();
      signal?.removeEventListener('abort', giveUp);
    };
    if (signal?.aborted === true) giveUp();
  }

  unwatchLimits(): void {
    this.#unwatch?.();
    this.#unwatch = undefined;
  }

  resolve(value: unknown): void {
    this.#end();
    this.#resolve?.(value);
  }

  reject(error: unknown): void {
    this.#end();
    this.#reject?.(error);
  }

  #end(): void {
    this.hasEnded = true;
    this.unwatchLimits();
  }

  #giveUp(): void {
    this.#end();
    const mayHaveRun = this.commit?.withdraw() === false;
    const reason = mayHaveRun
      ? 'its command has no answer'
      : 'it waits for other writes of its key';
    try {
      this.deadline.fail('the update is not done', this.#access.problem() ?? reason);
    } catch (error) {
      const { code, detail, cause } = error as ClusterError;
      this.reject(mayHaveRun ? new ClusterError(code, detail, { cause, mayHaveRun }) : error);
    }
  }
}
