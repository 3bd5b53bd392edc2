import type { Metrics } from '@konsul/runtime';

/** The share of the heap's limit that the tracker may take. */
const HEAP_SHARE = 1 / 10;
/** Assumed for an embedded server whose host names no limit. */
const DEFAULT_HEAP_BYTES = 2048 * 1_048_576;
const REPORT_INTERVAL_MS = 1000;

export interface TrackerBudgetOptions {
  readonly heapLimitBytes?: number | undefined;
  /** Raised while answers are not tracked for lack of room. */
  readonly trackerFull?: { raise(evidence: string): void } | undefined;
  readonly metrics?: Metrics | undefined;
}

/** Counts the estimated memory of an `AnswerTracker`, and reports when it is used up. */
export class TrackerBudget {
  /** The sum of all that the tracker holds. */
  bytes = 0;
  /** The room that the server's data leaves in the heap. */
  spareBytes: number = Infinity;
  readonly #options: TrackerBudgetOptions;
  readonly #shareBytes: number;
  #refusedCount = 0;
  #reportAtMs = 0;

  constructor(options: TrackerBudgetOptions) {
    this.#options = options;
    const { heapLimitBytes = 0 } = options;
    const isNamed = heapLimitBytes > 0 && heapLimitBytes < Infinity;
    this.#shareBytes = HEAP_SHARE * (isNamed ? heapLimitBytes : DEFAULT_HEAP_BYTES);
  }

  get bytesMax(): number {
    return Math.max(0, Math.floor(Math.min(this.#shareBytes, this.spareBytes)));
  }

  /** Whether that much more fits. A refusal is reported. */
  admits(bytes: number): boolean {
    if (this.bytes + bytes <= this.bytesMax) return true;
    this.#refusedCount += 1;
    return false;
  }

  /** Publishes the figures, at most once a second. */
  report(nowMs: number, answerCount: number): void {
    if (nowMs < this.#reportAtMs) return;
    this.#reportAtMs = nowMs + REPORT_INTERVAL_MS;
    const { metrics, trackerFull } = this.#options;
    metrics?.gauge('rpc.tracker.answers', answerCount);
    metrics?.gauge('rpc.tracker.used_bytes', this.bytes);
    metrics?.gauge('rpc.tracker.limit_bytes', this.bytesMax);
    if (this.#refusedCount === 0) return;
    metrics?.increment('rpc.tracker.refused', this.#refusedCount);
    this.#refusedCount = 0;
    const bound =
      this.spareBytes < this.#shareBytes
        ? 'the data leaves in the heap'
        : 'are a tenth of the heap';
    const mebibytes = Math.round(this.bytesMax / 1_048_576);
    trackerFull?.raise(`it tracks ${answerCount} answers, in the ${mebibytes} MiB that ${bound}`);
  }
}
