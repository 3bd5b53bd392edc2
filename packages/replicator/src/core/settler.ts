import type { CoreParts } from './core-parts.js';
import { countForEntry } from './entry-share.js';
import type { CommitResult } from './replicator-io.js';
import { lastingRuns } from './role/settling.js';

/** Maximum number of items in one log entry. Each server needs a few milliseconds for them. */
const KEYS_PER_ENTRY = 500;

/**
 * Gives a new version to items whose run is not in the history, or sets them aside, one batch per
 * log entry. It is used by hosts whose reducers cannot scan all items in one command.
 */
export class Settler {
  readonly #parts: CoreParts;
  #commandId: number | undefined;
  #nextAtMs = Number.NEGATIVE_INFINITY;
  #failureCount = 0;
  #lastKey: string | undefined;

  constructor(parts: CoreParts) {
    this.#parts = parts;
  }

  nextDeadlineMs(): number | undefined {
    const isIdle = this.#commandId !== undefined || this.#parts.isSettled;
    return isIdle || !this.#parts.index.isComplete ? undefined : this.#nextAtMs;
  }

  /**
   * Proposes the next batch of items, unless one is still pending or a retry is not due yet.
   *
   * @returns true if this call has found that no work is left.
   */
  go(nowMs: number): boolean {
    const { state, index, isSettled } = this.#parts;
    if (isSettled || !index.isComplete) return false;
    if (this.#commandId !== undefined || this.#nextAtMs > nowMs) return false;
    const { line, closed, revision } = state;
    const lasting = closed === undefined ? lastingRuns(line) : line;
    const found = index.keysOutside(lasting, KEYS_PER_ENTRY);
    const keys = found.slice(0, countForEntry(this.#parts.items, found, KEYS_PER_ENTRY));
    const isNothingLeft = keys.length === 0 && closed === undefined && lasting === line;
    // Stop if the same key comes first again: the host did not change that item in the last batch,
    // and proposing it again would loop forever.
    if (isNothingLeft || (keys[0] !== undefined && keys[0] === this.#lastKey)) {
      this.#parts.settledRevision = revision;
      this.#lastKey = undefined;
      return true;
    }
    this.#lastKey = keys[0];
    const isLast = found.length < KEYS_PER_ENTRY && keys.length === found.length;
    const action = { type: 'settle', revision, keys, isLast } as const;
    this.#commandId = this.#parts.commit(this.#parts.commandOf(action));
    return false;
  }

  onCommitted(commandId: number, result: CommitResult | string, nowMs: number): void {
    if (commandId !== this.#commandId) return;
    this.#commandId = undefined;
    const isDone = typeof result !== 'string' && result.refusal === undefined;
    this.#failureCount = isDone ? 0 : this.#failureCount + 1;
    if (isDone) return;
    this.#lastKey = undefined;
    this.#nextAtMs = nowMs + this.#parts.retryDelayMs(this.#failureCount);
  }
}
