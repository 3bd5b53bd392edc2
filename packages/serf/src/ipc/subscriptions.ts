import type { AgentEvent } from './agent-event.js';
import { type EventFilter, matchesFilter, parseEventFilters } from './event-filter.js';
import { isShown, type LogLevel, type LogLine, parseLogLevel } from './log-level.js';

/**
 * The subscriptions of one client: up to `streamCountMax` event streams, and at most one monitor of
 * the log.
 */
export class Subscriptions {
  readonly #streamCountMax: number;
  readonly #streams = new Map<number, readonly EventFilter[]>();
  #monitor: { readonly seq: number; readonly levelMin: LogLevel } | undefined;

  constructor(streamCountMax: number) {
    this.#streamCountMax = streamCountMax;
  }

  /** Opens an event stream. @returns the reason why it was refused, or undefined on success. */
  openStream(seq: number, filter: string): string | undefined {
    const filters = parseEventFilters(filter);
    if (filters === undefined) return 'Invalid event filter';
    if (this.#streams.has(seq)) return 'Stream with given sequence exists';
    if (this.#streams.size >= this.#streamCountMax) {
      return `No more than ${this.#streamCountMax} streams are allowed`;
    }
    this.#streams.set(seq, filters);
    return undefined;
  }

  /** Opens the log monitor. @returns the reason why it was refused, or undefined on success. */
  openMonitor(seq: number, logLevel: string): string | undefined {
    const levelMin = parseLogLevel(logLevel);
    if (levelMin === undefined) return `Unknown log level: ${logLevel.toUpperCase()}`;
    if (this.#monitor !== undefined) return 'Monitor already exists';
    this.#monitor = { seq, levelMin };
    return undefined;
  }

  /** Ends the stream or monitor with this number, if there is one. */
  stop(seq: number): void {
    if (this.#monitor?.seq === seq) this.#monitor = undefined;
    this.#streams.delete(seq);
  }

  /** The numbers of the streams that selected this event. */
  streamsFor(event: AgentEvent): readonly number[] {
    const wanting = [...this.#streams].filter(([, filters]) =>
      filters.some((filter) => matchesFilter(filter, event)),
    );
    return wanting.map(([seq]) => seq);
  }

  /**
   * The sequence number of the log monitor; undefined if there is none, or if this line is below
   * its level.
   */
  monitorFor({ level }: LogLine): number | undefined {
    const monitor = this.#monitor;
    return monitor !== undefined && isShown(level, monitor.levelMin) ? monitor.seq : undefined;
  }
}
