import { Cancellation, type Clock } from '@konsul/runtime/internal';
import { sleep } from '../../node/waiting.js';
import { TABLES } from '../core/keys.js';
import type { ClientReads } from './client-reads.js';
import type { PageResult } from './protocol.js';

/** A client that waits for a lock or a reservation asks again after a pause, which doubles. */
export const POLL_MS_MIN = 2;
export const POLL_MS_MAX = 100;

interface Line {
  /** By the key of the waiter's row. */
  readonly waiters: Map<string, () => void>;
  /** Fires when the last read may be outdated by a call of this process. */
  news: Cancellation;
}

/** Wakes a client's callers when their turn at a lock has come. The waiters of a lock share one poll. */
export class PolledLocks {
  readonly #reads: ClientReads;
  readonly #clock: Clock;
  readonly #lines = new Map<string, Line>();

  constructor(reads: ClientReads, clock: Clock) {
    this.#reads = reads;
    this.#clock = clock;
  }

  async wait(lock: string, key: string, wake: Cancellation): Promise<boolean> {
    if (wake.aborted) return false;
    const found = this.#lines.get(lock);
    const line: Line = found ?? { waiters: new Map(), news: new Cancellation() };
    const turn = new Promise<boolean>((resolve) => {
      line.waiters.set(key, () => resolve(true));
      wake.addEventListener('abort', () => resolve(false));
    });
    if (found === undefined) void this.#poll(lock, line);
    else this.hurry(lock);
    return turn.finally(() => line.waiters.delete(key));
  }

  hurry(lock: string): void {
    this.#lines.get(lock)?.news.abort();
  }

  async #poll(lock: string, line: Line): Promise<void> {
    const head = { prefix: TABLES.locks + lock, after: '', limit: 1 };
    let holder: string | undefined;
    this.#lines.set(lock, line);
    for (let pauseMs = POLL_MS_MIN; line.waiters.size > 0;) {
      const former = holder;
      line.news = new Cancellation();
      // The lease ends the wait if no member answers.
      const found = await this.#reads.one(head, {}).catch(() => undefined);
      holder = (found as PageResult | undefined)?.rows[0]?.[0];
      line.waiters.get(holder ?? '')?.();
      pauseMs = holder === former ? Math.min(2 * pauseMs, POLL_MS_MAX) : POLL_MS_MIN;
      await sleep(this.#clock, pauseMs, line.news);
    }
    this.#lines.delete(lock);
  }
}
