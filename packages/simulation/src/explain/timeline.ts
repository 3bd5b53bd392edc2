import type { Undo } from '../network-faults.js';
import type { Trace } from '../trace.js';

/** A datagram or a segment of a stream. Lines are counted from the start of the trace, from 0. */
export interface Message {
  readonly isDatagram: boolean;
  /** The line that says that a datagram was sent; for a segment, the first line after its sending. */
  readonly sentLine: number;
  readonly sentAtMs: number;
  /** The name of a node, or an address that no node has. */
  readonly from: string;
  readonly fromPort: number;
  readonly to: string;
  readonly toPort: number;
  readonly sizeBytes: number;
  readonly summary: string | undefined;
  /** The line of its delivery or its drop. */
  endLine: number | undefined;
}

/**
 * A band of the kind `link` changes the quality of links; one of the kind `network` breaks something.
 * The kind `finished` is no fault: it follows an exit with 0.
 */
export type BandKind = 'down' | 'finished' | 'pause' | 'network' | 'link' | 'disk' | 'clock';

/** A fault that lasts. */
export interface Band {
  readonly kind: BandKind;
  readonly label: string;
  /** Empty for all nodes. */
  readonly nodes: readonly string[];
  /** The line that announces it. */
  readonly firstLine: number;
  /** The last line before its end, or the line that announces its end. */
  lastLine: number | undefined;
}

/** The lines that the trace still has, without those of `world.close`. */
export interface KeptLines {
  readonly firstLine: number;
  readonly lines: readonly string[];
}

const PRUNE_COUNT_MIN = 1024;
const timelines = new WeakMap<Trace, Timeline>();

/** The timeline that belongs to the trace of a world. */
export function timelineOf(trace: Trace): Timeline {
  let timeline = timelines.get(trace);
  if (timeline === undefined) {
    timeline = new Timeline(trace);
    timelines.set(trace, timeline);
  }
  return timeline;
}

/** Undefined for a test's stand-in for a world, which may have no trace. */
export function findTimeline(trace: Trace): Timeline | undefined {
  return timelines.get(trace);
}

/**
 * The facts that explain a run and that its trace lacks. They do not count in the trace's hash, and
 * are forgotten with the lines that they refer to.
 */
export class Timeline {
  messages: Message[] = [];
  bands: Band[] = [];
  /** The arguments of `applyFaultPlan`, with the instants of the calls. */
  readonly plans: { readonly atMs: number; readonly plan: readonly unknown[] }[] = [];
  /** Gets each line until the world closes. */
  onLine: ((line: string) => void) | undefined;
  /** The failure of a node or a checker that has ended the run. */
  failure: Error | undefined;
  /** Whether a method of the world has thrown `failure`. */
  isFailureThrown = false;
  readonly #trace: Trace;
  #closedAtLine: number | undefined;
  #pruneAtCount = PRUNE_COUNT_MIN;

  constructor(trace: Trace) {
    this.#trace = trace;
  }

  addMessage(message: Message): void {
    this.messages.push(message);
    this.#prune();
  }

  /** Begins a band at the latest line of the trace. */
  beginBand(kind: BandKind, label: string, nodes: readonly string[]): Undo {
    const firstLine = this.#trace.lineCount - 1;
    const band: Band = { kind, label, nodes, firstLine, lastLine: undefined };
    this.bands.push(band);
    this.#prune();
    return () => {
      if (this.#closedAtLine === undefined) band.lastLine ??= this.#trace.lineCount - 1;
    };
  }

  /** Marks the end of the run. The crashes that close a world explain nothing. */
  close(): void {
    this.#closedAtLine ??= this.#trace.lineCount;
    this.onLine = undefined;
  }

  keptLines(countMax: number): KeptLines {
    const { lineCount } = this.#trace;
    const endLine = this.#closedAtLine ?? lineCount;
    const closingCount = lineCount - endLine;
    const all = this.#trace.lines(countMax + closingCount);
    const lines = all.slice(0, Math.max(0, all.length - closingCount));
    return { firstLine: endLine - lines.length, lines };
  }

  #prune(): void {
    if (this.messages.length + this.bands.length < this.#pruneAtCount) return;
    const firstLine = this.#trace.lineCount - this.#trace.lines().length;
    this.messages = this.messages.filter((one) => (one.endLine ?? one.sentLine) >= firstLine);
    this.bands = this.bands.filter((band) => (band.lastLine ?? firstLine) >= firstLine);
    this.#pruneAtCount = PRUNE_COUNT_MIN + 1.125 * (this.messages.length + this.bands.length);
  }
}
