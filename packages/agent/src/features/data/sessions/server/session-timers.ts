import { type Deadline, DeadlineQueue } from '@konsul/runtime/core/internal';

/** A session ends after this many TTLs without a renewal, so that a renewal may be late. */
const TTL_MULTIPLIER = 2;
/** Time until another attempt to end a session. */
const RETRY_MS = 1000;

interface Timer {
  readonly ttlMs: number;
  readonly deadline: Deadline<string>;
  /** Whether the session's end was proposed, and may happen at any moment. */
  isEnding: boolean;
}

/**
 * Measures when sessions end unless they are renewed. A new leader does not know of earlier
 * renewals, and gives all sessions their full TTL.
 */
export class SessionTimers {
  readonly #timers: Map<string, Timer> = new Map();
  readonly #deadlines: DeadlineQueue<string> = new DeadlineQueue();

  get count(): number {
    return this.#timers.size;
  }

  /** The time at which the next session ends. */
  nextMs(): number | undefined {
    return this.#deadlines.nextMs();
  }

  /**
   * Starts the timer of a session that was created, or that a new leader has found in the state.
   */
  begin(id: string, ttlMs: number, nowMs: number): void {
    this.drop(id);
    const deadline = this.#deadlines.schedule(nowMs + ttlMs * TTL_MULTIPLIER, id);
    this.#timers.set(id, { ttlMs, deadline, isEnding: false });
  }

  /** Drops the timer of a session that is gone. */
  drop(id: string): void {
    this.#deadlines.cancel(this.#timers.get(id)?.deadline);
    this.#timers.delete(id);
  }

  /**
   * Restarts a session's TTL.
   *
   * @returns false if the session is already about to end.
   */
  renew(id: string, nowMs: number): boolean {
    const timer = this.#timers.get(id);
    if (timer === undefined) return true;
    if (timer.isEnding || timer.deadline.atMs <= nowMs) return false;
    this.#deadlines.reschedule(timer.deadline, nowMs + timer.ttlMs * TTL_MULTIPLIER);
    return true;
  }

  /**
   * Returns up to `countMax` sessions whose time is up. A session that still exists a while later
   * is returned again, so that ending it is retried.
   */
  takeDue(nowMs: number, countMax: number): readonly string[] {
    const due: string[] = [];
    while (due.length < countMax) {
      const id = this.#deadlines.takeDue(nowMs)?.value;
      if (id === undefined) break;
      due.push(id);
    }
    for (const id of due) {
      const timer = this.#timers.get(id);
      if (timer === undefined) continue;
      timer.isEnding = true;
      this.#deadlines.reschedule(timer.deadline, nowMs + RETRY_MS);
    }
    return due;
  }
}
