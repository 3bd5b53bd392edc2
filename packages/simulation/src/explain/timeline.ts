import type { Label } from '@konsul/runtime/internal';
import type { Undo } from '../network-faults.js';
import type { Trace } from '../trace.js';
import { CallLog } from './call-log.js';
import { LineArchive, type NumberedLine } from './line-archive.js';
import type { MessagePart } from './message-names.js';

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
  /** The head of a message of HTTP/1. */
  readonly summary: string | undefined;
  /** The messages in it that protocols have named. */
  readonly parts: readonly MessagePart[];
  readonly kind: MessagePart['kind'];
  /** The line of its delivery or its drop. */
  endLine: number | undefined;
}

/** An event that a protocol has reported, such as a call's timeout. */
export interface ProtocolEvent {
  /** The first line after it. */
  readonly line: number;
  readonly atMs: number;
  readonly node: string;
  readonly text: string;
  readonly kind: Label['kind'];
}

/** All that is kept of a run, without the closing of its world. */
export interface History {
  /** From this line on, only heartbeats are missing. */
  readonly firstLine: number;
  /** From this line on, nothing is missing. */
  readonly firstHeartbeatLine: number;
  /** The first line after the run. */
  readonly endLine: number;
  readonly lines: readonly NumberedLine[];
  readonly messages: readonly Message[];
  readonly events: readonly ProtocolEvent[];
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
  readonly calls: CallLog = new CallLog();
  /** The arguments of `applyFaultPlan`, with the instants of the calls. */
  readonly plans: { readonly atMs: number; readonly plan: readonly unknown[] }[] = [];
  /** Gets each line until the world closes. */
  onLine: ((line: string) => void) | undefined;
  /** Records an event of a node's protocol. Undefined if the world does not trace its network. */
  onLabel: ((node: string, label: Label) => void) | undefined;
  onClose: (() => void) | undefined;
  /** The failure of a node or a checker that has ended the run. */
  failure: Error | undefined;
  /** Whether a method of the world has thrown `failure`. */
  isFailureThrown = false;
  readonly #trace: Trace;
  readonly #archive: LineArchive;
  #events: ProtocolEvent[] = [];
  #closedAtLine: number | undefined;
  #pruneAtCount = PRUNE_COUNT_MIN;

  constructor(trace: Trace) {
    this.#trace = trace;
    this.#archive = new LineArchive(trace);
  }

  addMessage(message: Message): void {
    this.messages.push(message);
    this.#prune();
  }

  addEvent(event: ProtocolEvent): void {
    this.#events.push(event);
    this.#prune();
  }

  /** Says that the latest line of the trace is about a heartbeat. */
  markHeartbeat(): void {
    this.#archive.skipLatest();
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
    this.onClose?.();
    this.onClose = undefined;
    this.onLine = undefined;
    this.onLabel = undefined;
  }

  /** The last lines of the run, at most `countMax`, with their messages and events. */
  history(countMax: number): History {
    const endLine = this.#closedAtLine ?? this.#trace.lineCount;
    const all = this.#archive.lines().filter(({ number }) => number < endLine);
    const lines = all.slice(Math.max(0, all.length - countMax));
    const cutLine = all.length > countMax ? (lines[0]?.number ?? endLine) : 0;
    const firstLine = Math.min(endLine, Math.max(cutLine, this.#archive.firstLine));
    const firstHeartbeatLine = Math.min(endLine, Math.max(cutLine, this.#archive.firstTraceLine));
    const messages = this.messages.filter(({ kind, isDatagram, sentLine, endLine: lastLine }) => {
      if (isDatagram ? sentLine >= endLine : sentLine > endLine) return false;
      return (lastLine ?? sentLine) >= (kind === 'heartbeat' ? firstHeartbeatLine : firstLine);
    });
    const events = this.#events.filter(
      ({ kind, line }) => line >= (kind === 'heartbeat' ? firstHeartbeatLine : firstLine),
    );
    return { firstLine, firstHeartbeatLine, endLine, lines, messages, events };
  }

  get #count(): number {
    return this.messages.length + this.bands.length + this.#events.length;
  }

  #prune(): void {
    if (this.#count < this.#pruneAtCount) return;
    const { firstLine, firstTraceLine } = this.#archive;
    const isKept = (kind: Message['kind'], line: number): boolean =>
      line >= (kind === 'heartbeat' ? firstTraceLine : firstLine);
    this.messages = this.messages.filter((one) => isKept(one.kind, one.endLine ?? one.sentLine));
    this.bands = this.bands.filter((band) => (band.lastLine ?? firstLine) >= firstLine);
    // Events need no line, so the trace alone does not limit their number.
    this.#events = this.#events.filter(({ kind, line }) => isKept(kind, line));
    this.#events.splice(0, this.#events.length - this.#trace.linesMax);
    this.#pruneAtCount = PRUNE_COUNT_MIN + 1.125 * this.#count;
  }
}
