import type { BandKind } from '../explain/timeline.js';

/** The kinds of events that a reader can hide. */
export type RowKind =
  'call' | 'message' | 'heartbeat' | 'connection' | 'output' | 'file' | 'fault' | 'note' | 'end';
export type Tone = 'plain' | 'quiet' | 'good' | 'warning' | 'bad';

/** An event. Its lane is -1 if it belongs to no node. */
export type Row = readonly [atMs: number, lane: number, kind: RowKind, tone: Tone, html: string];

export interface Arrow {
  /** The row of the sending; -1 if the trace has dropped it. */
  readonly fromRow: number;
  /** The row of the delivery or drop, or `fromRow` if there is none. */
  readonly toRow: number;
  readonly fromLane: number;
  readonly toLane: number;
  readonly fate: 'arrived' | 'lost' | 'pending';
  readonly html?: string | undefined;
}

export interface PageBand {
  readonly kind: BandKind;
  readonly html: string;
  readonly lanes: readonly number[];
  readonly fromRow: number;
  readonly toRow: number;
}

/** The input of the page's script. All its strings are escaped, so the script uses them as HTML. */
export interface PageData {
  readonly lanes: readonly string[];
  readonly rows: readonly Row[];
  readonly arrows: readonly Arrow[];
  readonly bands: readonly PageBand[];
  /** The page opens at this row. */
  readonly focusRow: number;
  /** The failure, or the end of a run that has not failed. */
  readonly failureRow: number;
}
