/** Long enough for the wait of a caller that has just added the job, in the store's time. */
const KEPT_MS = 5_000;
/** Of each of the two generations. A result counts with a fixed part, too. */
const LENGTH_MAX = 512 * 1024;
const ENTRY_LENGTH = 150;

interface Recent {
  readonly result: string;
  readonly timeMs: number;
}

/**
 * The results of jobs that have just ended and were not kept. A short job ends before the wait of its caller
 * reaches the log. This is no part of the replicated state.
 */
export class RecentResults {
  #young = new Map<string, Recent>();
  #old = new Map<string, Recent>();
  #length = 0;

  get(job: string, nowMs: number): string | undefined {
    const recent = this.#young.get(job) ?? this.#old.get(job);
    return recent !== undefined && nowMs - recent.timeMs < KEPT_MS ? recent.result : undefined;
  }

  /** Must be told of every job that is erased, so that none gets the result of an earlier one with its id. */
  note(job: string, result: string | undefined, timeMs: number): void {
    if (result === undefined) {
      this.#young.delete(job);
      this.#old.delete(job);
      return;
    }
    this.#young.set(job, { result, timeMs });
    this.#length += ENTRY_LENGTH + job.length + result.length;
    if (this.#length >= LENGTH_MAX)
      [this.#old, this.#young, this.#length] = [this.#young, new Map(), 0];
  }
}
