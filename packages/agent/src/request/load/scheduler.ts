import { nextTick } from 'node:process';
import type { Clock, Metrics, TurnQueue } from '@konsul/runtime/internal';
import { CostLedger } from './cost-ledger.js';
import { Lane, type LaneName, type LaneTicket, type Step, type Waiter } from './lane.js';
import { overloadEvidence } from './overload-evidence.js';

/** The time for the first steps of requests, after which the event loop serves its sockets and timers. */
const TURN_MS = 5;
/** The most jobs that are started or refused in one turn of the event loop. */
const TURN_COUNT_MAX = 64;
/** The bytes of large writes in the log that are not applied yet. A health update waits for no more. */
const WRITE_BYTES_MAX = 4_194_304;
/** A longer wait counts as overload, as a refusal does. */
const LONG_WAIT_MS = 1000;
const EVIDENCE_INTERVAL_MS = 1000;

/** Hears of the work for groups of callers, whose shares a feature enforces. */
export interface GroupObserver {
  spend(group: string, ms: number): void;
  /** A call of the group was refused, because it would have waited this long. */
  noteRefusal(group: string, waitMs: number): void;
}

export interface SchedulerOptions {
  readonly clock: Clock;
  readonly turns: TurnQueue;
  readonly metrics?: Metrics | undefined;
  /** Raised while work is refused or waits long. */
  readonly overloaded?: { raise(evidence: string): void } | undefined;
  readonly groups?: GroupObserver | undefined;
}

/** A waiter whose time is counted. */
export interface TimedWaiter extends Waiter {
  spend(ms: number): void;
}

/**
 * Decides which caller's work runs next, so that callers share the agent's time. Long answers together
 * hold one place in the queue of turns. A request waits only while earlier ones have used up the present
 * turn of the event loop, so Raft and urgent calls, which never wait here, are served in between.
 */
export class Scheduler {
  readonly ledger: CostLedger;
  readonly clock: Clock;
  readonly turns: TurnQueue;
  readonly groups: GroupObserver | undefined;
  readonly #options: SchedulerOptions;
  readonly #lanes: Readonly<Record<LaneName, Lane>>;
  /** The time of first steps since the event loop was last seen to turn. */
  #spentMs = 0;
  #isTiming = false;
  #isStartDue = false;
  #isPartDue = false;
  #writeBytes = 0;
  #evidenceAtMs = -Infinity;

  constructor(options: SchedulerOptions) {
    const { clock, turns, metrics } = options;
    this.#options = options;
    this.clock = clock;
    this.turns = turns;
    this.groups = options.groups;
    this.ledger = new CostLedger(clock.nowMs());
    const lane = (queue: LaneName): Lane =>
      new Lane(clock, (waitedMs) => {
        metrics?.sample('rpc.queue.wait', waitedMs, { queue });
        if (waitedMs > LONG_WAIT_MS) this.#noteOverload(waitedMs);
      });
    this.#lanes = {
      requests: lane('requests'),
      'long-answers': lane('long-answers'),
      'large-writes': lane('large-writes'),
    };
  }

  /** The number of waiting jobs in each queue. */
  sizes(): readonly (readonly [queue: string, size: number])[] {
    return Object.entries(this.#lanes).map(([name, lane]) => [name, lane.size]);
  }

  /** Whether the first step of a request may run at once. */
  get isFree(): boolean {
    return this.#spentMs < TURN_MS && this.#lanes.requests.size === 0;
  }

  /** Runs synchronous work, and counts its time. Work inside of other timed work counts for that. */
  time<Result>(waiter: TimedWaiter, work: () => Result): Result {
    if (this.#isTiming) return work();
    const startedAtMs = this.clock.nowMs();
    this.#isTiming = true;
    try {
      return work();
    } finally {
      const ms = this.clock.nowMs() - startedAtMs;
      this.#isTiming = false;
      this.#spentMs += ms;
      waiter.spend(ms);
      if (this.#spentMs >= TURN_MS) this.#planStarts();
    }
  }

  /** Queues the first step of a request. `begin` must not throw. */
  start<Result>(waiter: Waiter, begin: () => Promise<Result>): Promise<Result> {
    const lane = this.#lanes.requests;
    return new Promise((resolve, drop) => {
      const run = (ticket: LaneTicket): void => {
        const spentMs = this.#spentMs;
        resolve(begin());
        lane.charge(ticket, this.#spentMs - spentMs);
      };
      lane.add(waiter, { run, drop });
      this.#planStarts();
    });
  }

  /**
   * Waits for a turn of the event loop for one part of a long answer, and counts the time until that
   * turn's promises have settled.
   *
   * @param ticket - that of the former part. Only without one can the wait fail.
   */
  part(waiter: TimedWaiter, ticket: LaneTicket | undefined): Promise<LaneTicket> {
    const lane = this.#lanes['long-answers'];
    return new Promise((resolve, reject) => {
      const run: Step['run'] = (given) => {
        const startedAtMs = this.clock.nowMs();
        this.#isTiming = true;
        resolve(given);
        // This runs inside a promise's callback, so Node calls `nextTick` after all further ones.
        nextTick(() => {
          const ms = this.clock.nowMs() - startedAtMs;
          this.#isTiming = false;
          lane.charge(given, ms);
          waiter.spend(ms);
        });
      };
      if (ticket === undefined) lane.add(waiter, { run, drop: reject });
      else {
        // Other callers may share the work of one that has left. It ends by itself if none does.
        const drop = (): void => resolve(this.turns.next().then(() => ticket));
        if (!lane.resume(ticket, { run, drop })) drop();
      }
      this.#planPart();
    });
  }

  /** Runs a large write once those before it leave room. `propose` must not throw. */
  write<Result>(waiter: Waiter, bytes: number, propose: () => Promise<Result>): Promise<Result> {
    const lane = this.#lanes['large-writes'];
    const share = Math.min(1, bytes / WRITE_BYTES_MAX);
    return new Promise((resolve, drop) => {
      const run = (ticket: LaneTicket): void => {
        const startedAtMs = this.clock.nowMs();
        this.#writeBytes += bytes;
        const end = (): void => {
          this.#writeBytes -= bytes;
          lane.charge(ticket, share * (this.clock.nowMs() - startedAtMs));
          this.#startWrites();
        };
        resolve(propose().finally(end));
      };
      lane.add(waiter, { run, drop });
      this.#startWrites();
    });
  }

  noteRefusal(endpoint: string, waitMs: number): void {
    this.#options.metrics?.increment('rpc.queue.refused', 1, { op: endpoint });
    this.#noteOverload(waitMs);
  }

  #startWrites(): void {
    const lane = this.#lanes['large-writes'];
    while (lane.size > 0 && this.#writeBytes < WRITE_BYTES_MAX) lane.advance();
  }

  #planStarts(): void {
    if (this.#isStartDue) return;
    this.#isStartDue = true;
    this.clock.defer(() => {
      const lane = this.#lanes.requests;
      this.#spentMs = 0;
      for (let count = 0; count < TURN_COUNT_MAX && lane.size > 0; count += 1) {
        if (lane.advance() && this.#spentMs >= TURN_MS) break;
      }
      this.#isStartDue = false;
      if (lane.size > 0) this.#planStarts();
      else this.#spentMs = 0;
    });
  }

  #planPart(): void {
    const lane = this.#lanes['long-answers'];
    if (this.#isPartDue || lane.size === 0) return;
    this.#isPartDue = true;
    void this.turns.next().then(() => {
      for (let count = 0; count < TURN_COUNT_MAX && lane.size > 0; count += 1) {
        if (lane.advance()) break;
      }
      this.#isPartDue = false;
      this.#planPart();
    });
  }

  #noteOverload(waitMs: number): void {
    const nowMs = this.clock.nowMs();
    if (nowMs - this.#evidenceAtMs < EVIDENCE_INTERVAL_MS) return;
    this.#evidenceAtMs = nowMs;
    this.#options.overloaded?.raise(overloadEvidence(this.ledger, waitMs, nowMs));
  }
}
