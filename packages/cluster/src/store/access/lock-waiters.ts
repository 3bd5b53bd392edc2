import type { Cancellation } from '@konsul/runtime/internal';
import { TABLES } from '../core/keys.js';
import { firstRow } from '../core/rows.js';
import type { LocalStore } from '../replica/local-store.js';

/** Wakes a member's callers when its replica shows that their turn at a lock has come. */
export class LockWaiters {
  readonly #local: LocalStore;
  /** By the lock and then by the key of the waiter's row, so a change looks at each lock once. */
  readonly #waiters = new Map<string, Map<string, Cancellation>>();

  constructor(local: LocalStore) {
    this.#local = local;
    local.onChange((keys) => {
      if (this.#waiters.size === 0 || keys?.some((key) => key[0] === TABLES.locks) === false)
        return;
      for (const [lock, waiters] of this.#waiters) waiters.get(this.#holderOf(lock))?.abort();
    });
  }

  async wait(lock: string, key: string, wake: Cancellation): Promise<boolean> {
    if (this.#holderOf(lock) !== key && !wake.aborted) {
      const waiters = this.#waiters.get(lock) ?? new Map<string, Cancellation>();
      const release = this.#local.holdNotices();
      this.#waiters.set(lock, waiters.set(key, wake));
      await new Promise<void>((resolve) => wake.addEventListener('abort', resolve));
      release();
      waiters.delete(key);
      if (waiters.size === 0) this.#waiters.delete(lock);
    }
    return this.#holderOf(lock) === key;
  }

  #holderOf(lock: string): string {
    return firstRow(this.#local.state.rows, TABLES.locks + lock)?.key ?? '';
  }
}
