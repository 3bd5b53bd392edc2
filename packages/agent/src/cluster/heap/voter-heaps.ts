import type { Codec } from '../../store/codec.js';
import { count, flag, maybe, messageCodec, text } from '../../store/message.js';
import type { HeapFigures } from './heap-rule.js';

/** The method of the server port by which a leader asks for a {@link HeapReport}. */
export const HEAP_METHOD = 'Heap.Report';

/** A report counts for this long. It is short, because writes may wait for the next one. */
const REPORT_LIFETIME_MS = 2000;
/** A report does not count if its server's log is behind by this many rounds of questions. */
const MARK_COUNT_MAX = 10;

export interface ServerHeap extends HeapFigures {
  readonly name: string;
}

export interface HeapReport extends ServerHeap {
  /** The last log entry that the figures include. */
  readonly appliedIndex: number;
}

export const heapReportCodec: Codec<HeapReport> = messageCodec<HeapReport>({
  name: text(1),
  limitBytes: count(2),
  liveBytes: count(3),
  expectedBytes: count(4),
  appliedIndex: count(5),
  isFull: maybe(flag(6)),
});

interface Known {
  readonly report: HeapReport;
  readonly untilMs: number;
  /** The cost of the leader's proposals that the report includes. */
  readonly includedCost: number;
}

/** A leader's view of the heaps of the voters: their reports, plus what it has proposed since. */
export class VoterHeaps {
  readonly #known = new Map<string, Known>();
  /** The cost of the proposals that had ended at a log index, the newest first. */
  #marks: readonly { readonly index: number; readonly cost: number }[] = [];
  #proposedCost = 0;
  #endedCost = 0;

  proposed(cost: number): void {
    this.#proposedCost += cost;
  }

  /** Notes that a proposal was applied on the leader, or has failed. */
  ended(cost: number): void {
    this.#endedCost += cost;
  }

  /** Begins a round of questions to these followers, and forgets all others. */
  beginRound(appliedIndex: number, ids: readonly string[]): void {
    const mark = { index: appliedIndex, cost: this.#endedCost };
    this.#marks = [mark, ...this.#marks.slice(0, MARK_COUNT_MAX - 1)];
    for (const id of this.#known.keys()) if (!ids.includes(id)) this.#known.delete(id);
  }

  note(id: string, report: HeapReport, nowMs: number): void {
    const mark = this.#marks.find(({ index }) => index <= report.appliedIndex);
    const untilMs = mark === undefined ? 0 : nowMs + REPORT_LIFETIME_MS;
    this.#known.set(id, { report, untilMs, includedCost: mark?.cost ?? 0 });
  }

  /** Notes that a follower did not answer. */
  outdate(id: string): void {
    const known = this.#known.get(id);
    if (known !== undefined) this.#known.set(id, { ...known, untilMs: 0 });
  }

  forget(id: string): void {
    this.#known.delete(id);
  }

  /**
   * The heaps of the leader and its followers. A follower that is silent or far behind keeps its
   * limit and gets the leader's figures, since it must hold the same state when it has caught up.
   */
  heaps(leader: ServerHeap, nowMs: number): readonly ServerHeap[] {
    const { liveBytes } = leader;
    const expectedBytes = leader.expectedBytes + this.#proposedCost - this.#endedCost;
    const { name, limitBytes, isFull } = leader;
    const heaps: ServerHeap[] = [{ name, limitBytes, liveBytes, expectedBytes, isFull }];
    for (const { report, untilMs, includedCost } of this.#known.values()) {
      const isFresh = nowMs < untilMs;
      const sinceCost = this.#proposedCost - includedCost;
      heaps.push({
        name: report.name,
        limitBytes: report.limitBytes,
        liveBytes: isFresh ? report.liveBytes : liveBytes,
        expectedBytes: isFresh ? report.expectedBytes + sinceCost : expectedBytes,
        isFull: isFresh ? report.isFull : undefined,
      });
    }
    return heaps;
  }
}
