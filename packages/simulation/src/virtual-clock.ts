import type { Cancel, Clock, Rng } from '@konsul/runtime';
import { ClockView, type ClockViewOptions } from './clock-view.js';
import { EventHeap, type ScheduledEvent } from './event-heap.js';
import { requireOption, SimulationError } from './simulation-error.js';

export interface VirtualClockOptions {
  /** The first value of `nowMs`. Default 0. */
  readonly startMs?: number;
  /** The result of `wallMs` at the first instant. Default 2020-01-01T00:00:00Z. */
  readonly wallStartMs?: number;
  /**
   * The generator that orders events of the same instant at random, so that different seeds test
   * different orders. Default: the order in which they were scheduled.
   */
  readonly tieRng?: Rng;
  /** Events that may run at one instant before the run counts as a livelock. Default 1,000,000. */
  readonly eventsPerInstantMax?: number;
}

const DEFAULT_WALL_START_MS = Date.UTC(2020, 0, 1);
const DEFAULT_EVENTS_PER_INSTANT_MAX = 1_000_000;

/**
 * A clock whose time moves only by calls of its methods.
 *
 * At each instant, scheduled callbacks run first and deferred ones after them, both in order,
 * unless `tieRng` shuffles the scheduled ones. This is how an event loop handles everything that is
 * ready before it ends a turn.
 */
export class VirtualClock implements Clock {
  readonly #heap = new EventHeap();
  readonly #wallOffsetMs: number;
  readonly #tieRng: Rng | undefined;
  readonly #eventsPerInstantMax: number;
  #deferred: (() => void)[] = [];
  #deferredHead = 0;
  #nowMs: number;
  #sequence = 0;
  #eventCount = 0;
  #eventsThisInstant = 0;

  constructor(options: VirtualClockOptions = {}) {
    this.#nowMs = options.startMs ?? 0;
    this.#wallOffsetMs = (options.wallStartMs ?? DEFAULT_WALL_START_MS) - this.#nowMs;
    this.#tieRng = options.tieRng;
    this.#eventsPerInstantMax = options.eventsPerInstantMax ?? DEFAULT_EVENTS_PER_INSTANT_MAX;
  }

  /** Number of callbacks that have run. */
  get eventCount(): number {
    return this.#eventCount;
  }

  /** Number of waiting callbacks, including deferred ones. */
  get pendingCount(): number {
    return this.#heap.liveCount + this.#deferred.length - this.#deferredHead;
  }

  nowMs(): number {
    return this.#nowMs;
  }

  wallMs(): number {
    return this.#nowMs + this.#wallOffsetMs;
  }

  /** Schedules a callback. If `atMs` is in the past, the callback is due at the current instant. */
  schedule(atMs: number, callback: () => void): Cancel {
    if (Number.isNaN(atMs)) {
      const why = 'atMs is not a number; perhaps nextDeadlineMs() of a core returned NaN';
      throw new SimulationError('OPTION_INVALID', why);
    }
    const event: ScheduledEvent = {
      atMs: Math.max(atMs, this.#nowMs),
      tie: this.#tieRng === undefined ? 0 : this.#tieRng.uint32(),
      sequence: this.#sequence,
      callback,
    };
    this.#sequence += 1;
    this.#heap.push(event);
    return () => this.#heap.cancel(event);
  }

  defer(callback: () => void): void {
    this.#deferred.push(callback);
  }

  /** The instant of the next callback, or undefined when none is waiting. */
  nextEventMs(): number | undefined {
    return this.#deferredHead < this.#deferred.length ? this.#nowMs : this.#heap.peek()?.atMs;
  }

  /**
   * Moves the time to the next callback and runs it.
   *
   * @returns false when no callback is waiting; the time then stays as it is.
   * @throws SimulationError `LIVELOCK` when too many events ran at one instant.
   */
  runNext(): boolean {
    const event = this.#heap.peek();
    const hasDeferred = this.#deferredHead < this.#deferred.length;
    if (hasDeferred && (event === undefined || event.atMs > this.#nowMs)) {
      this.#run(this.#shiftDeferred());
      return true;
    }
    if (event === undefined) return false;
    this.#heap.pop();
    const { callback } = event;
    event.callback = undefined;
    if (event.atMs > this.#nowMs) {
      this.#nowMs = event.atMs;
      this.#eventsThisInstant = 0;
    }
    if (callback !== undefined) this.#run(callback);
    return true;
  }

  /** Runs all callbacks that are due at or before `atMs`, and sets the time to `atMs`. */
  advanceTo(atMs: number): void {
    for (let nextMs = this.nextEventMs(); nextMs !== undefined; nextMs = this.nextEventMs()) {
      if (nextMs > atMs) break;
      this.runNext();
    }
    this.moveTo(atMs);
  }

  /** Runs all callbacks that are due within the next `durationMs`. */
  advanceBy(durationMs: number): void {
    this.advanceTo(this.#nowMs + durationMs);
  }

  /**
   * Moves the time without running callbacks, for loops that act between events.
   *
   * @throws SimulationError `OPTION_INVALID` when a callback is due before `atMs`.
   */
  moveTo(atMs: number): void {
    // Refuse NaN explicitly, since it would pass the comparisons below.
    requireOption('a finite number of ms', ['the time to run to', atMs], Number.isFinite(atMs));
    if (atMs <= this.#nowMs) return;
    const nextMs = this.nextEventMs();
    if (nextMs !== undefined && nextMs < atMs) {
      throw new SimulationError('OPTION_INVALID', `atMs ${atMs} is behind the event at ${nextMs}`);
    }
    this.#nowMs = atMs;
    this.#eventsThisInstant = 0;
  }

  /**
   * Makes the clock of one node. It has its own offset and rate, and can be suspended with `hold`.
   */
  view(options: ClockViewOptions = {}): ClockView {
    return new ClockView(this, options);
  }

  #shiftDeferred(): () => void {
    const callback = this.#deferred[this.#deferredHead] as () => void;
    this.#deferredHead += 1;
    if (this.#deferredHead === this.#deferred.length) {
      this.#deferred = [];
      this.#deferredHead = 0;
    }
    return callback;
  }

  #run(callback: () => void): void {
    this.#eventCount += 1;
    this.#eventsThisInstant += 1;
    if (this.#eventsThisInstant > this.#eventsPerInstantMax) {
      const what = `more than ${this.#eventsPerInstantMax} events at ${this.#nowMs} ms`;
      const why = 'perhaps a deadline of a core stays in the past';
      throw new SimulationError('LIVELOCK', `${what}; ${why}`);
    }
    callback();
  }
}
