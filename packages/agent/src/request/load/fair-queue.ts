import { Patience } from './patience.js';

/** The longest wait for a caller that has not been seen to give up. */
export const WAIT_MS_MAX = 10_000;
/** The time that a caller earns in each round. */
const QUANTUM_MS = 20;
/**
 * A job keeps its turn for this long, and its caller pays in later rounds. If jobs took turns sooner,
 * all of them would end last.
 */
const DEBT_MS_MAX = 250;
/** A caller that leaves sooner has been stopped, and has not timed out. */
const TIMEOUT_MS_MIN = 100;
/** A caller is assumed to wait this long, however soon others left: they may have been stopped. */
const COMMON_TIMEOUT_MS_MIN = 1000;
/** Bounds the memory of jobs whose cost is not known yet. */
const WAITING_COUNT_MAX = 65_536;
const CALLER_COUNT_MAX = 8192;
/** The weight that earlier jobs keep in an average when another one starts. */
const DECAY = 0.9;
/** Costs are forgotten after this long without a job. Jobs only queue under load, so none corrects them. */
const COST_MEMORY_MS = 30_000;
/** A step counts with at most this much time, since a longer one was probably a stall of the process. */
const STEP_MS_MAX = 2 * DEBT_MS_MAX;

/** The average cost of recent jobs. It needs no end of a job, which an unread answer never has. */
class Average {
  #totalMs = 0;
  #count = 0;
  #usedAtMs = 0;

  get ms(): number | undefined {
    return this.#count === 0 ? undefined : this.#totalMs / this.#count;
  }

  /** Notes that a job arrives or runs. */
  touch(nowMs: number): void {
    if (nowMs - this.#usedAtMs > COST_MEMORY_MS) {
      this.#totalMs = 0;
      this.#count = 0;
    }
    this.#usedAtMs = nowMs;
  }

  start(): void {
    this.#totalMs *= DECAY;
    this.#count = this.#count * DECAY + 1;
  }

  add(ms: number): void {
    this.#totalMs += ms;
  }
}

/** The jobs and the history of one caller. */
class Flow<Job> {
  readonly fresh: Set<Ticket<Job>> = new Set();
  readonly started: Set<Ticket<Job>> = new Set();
  readonly cost: Average = new Average();
  readonly patience: Patience = new Patience();
  /** The time that it has earned and not used. */
  creditMs: number = QUANTUM_MS;

  get size(): number {
    return this.fresh.size + this.started.size;
  }

  /** The job whose step is next; undefined if the caller must earn more time first. */
  get next(): Ticket<Job> | undefined {
    const [started] = this.started;
    const [fresh] = this.fresh;
    if (started === undefined) return this.creditMs > 0 ? fresh : undefined;
    if (this.creditMs <= -DEBT_MS_MAX) return undefined;
    // One very long job must not hold up all that follow it.
    const isAloneAndLong = this.started.size === 1 && started.servedMs > DEBT_MS_MAX;
    return isAloneAndLong ? (fresh ?? started) : started;
  }
}

/** The place of one job in a {@link FairQueue}. */
export interface Ticket<Job> {
  readonly job: Job;
  readonly flow: Flow<Job>;
  readonly arrivedAtMs: number;
  isStarted: boolean;
  servedMs: number;
}

/** The next step, or a job that has waited too long to be started. */
export interface Taken<Job> {
  readonly ticket: Ticket<Job>;
  readonly isLate: boolean;
  /** The time that the job has waited for its start; 0 for later steps. */
  readonly waitedMs: number;
}

/**
 * Orders the steps of jobs so that all callers get the same time, by deficit round robin. It refuses a
 * job that would wait for more than half of the time after which its caller gives up. Otherwise the
 * wait would grow until every answer comes too late.
 */
export class FairQueue<Job> {
  /** By caller, the least recently used first. */
  readonly #flows = new Map<string, Flow<Job>>();
  /** The flows with waiting jobs, in the order of their turns. */
  readonly #round = new Set<Flow<Job>>();
  /** Flows that continue a job within their turn. They go before the round. */
  readonly #resuming = new Set<Flow<Job>>();
  /** These two stand in for a caller without a history. */
  readonly #cost = new Average();
  readonly #patience = new Patience();
  #size = 0;

  /** The number of waiting jobs. */
  get size(): number {
    return this.#size;
  }

  /** @returns the job's ticket, or the expected wait in milliseconds if the job is refused. */
  add(job: Job, caller: string, nowMs: number): Ticket<Job> | number {
    const flow = this.#flowOf(caller);
    this.#touch(flow, nowMs);
    const waitMs = this.#expectedWaitMs(flow);
    if (waitMs > this.#waitMsMax(flow, nowMs) || this.#size >= WAITING_COUNT_MAX) return waitMs;
    const ticket = { job, flow, arrivedAtMs: nowMs, isStarted: false, servedMs: 0 };
    if (!this.#resuming.has(flow)) this.#round.add(flow);
    flow.fresh.add(ticket);
    this.#size += 1;
    return ticket;
  }

  /** Queues the next step of a started job, which is never refused. */
  resume(ticket: Ticket<Job>): void {
    const { flow } = ticket;
    if (flow.creditMs > -DEBT_MS_MAX) {
      this.#round.delete(flow);
      this.#resuming.add(flow);
    } else if (!this.#resuming.has(flow)) this.#round.add(flow);
    flow.started.add(ticket);
    this.#size += 1;
  }

  take(nowMs: number): Taken<Job> | undefined {
    const ticket = this.#next();
    if (ticket === undefined) return undefined;
    const { flow } = ticket;
    this.#remove(ticket);
    this.#touch(flow, nowMs);
    if (ticket.isStarted) return { ticket, isLate: false, waitedMs: 0 };
    const waitedMs = nowMs - ticket.arrivedAtMs;
    // The last job is never late: nothing else could use its time.
    const isLate = this.#size > 0 && waitedMs > this.#waitMsMax(flow, nowMs);
    if (!isLate) {
      ticket.isStarted = true;
      flow.cost.start();
      this.#cost.start();
    }
    return { ticket, isLate, waitedMs };
  }

  /** Counts the time that a step has taken. */
  charge(ticket: Ticket<Job>, ms: number): void {
    const { flow } = ticket;
    ticket.servedMs += ms;
    flow.cost.add(Math.min(ms, STEP_MS_MAX));
    this.#cost.add(Math.min(ms, STEP_MS_MAX));
    // A stall of the process during one step must not silence its caller for long.
    flow.creditMs = Math.max(flow.creditMs - ms, -2 * DEBT_MS_MAX);
  }

  /** Removes a waiting job whose caller has given up. */
  leave(ticket: Ticket<Job>, nowMs: number): void {
    const afterMs = nowMs - ticket.arrivedAtMs;
    if (!this.#remove(ticket) || afterMs < TIMEOUT_MS_MIN) return;
    ticket.flow.patience.note({ who: Symbol(), afterMs, atMs: nowMs });
    this.#patience.note({ who: ticket.flow, afterMs, atMs: nowMs });
  }

  #touch(flow: Flow<Job>, nowMs: number): void {
    flow.cost.touch(nowMs);
    this.#cost.touch(nowMs);
  }

  /** A job waits for its caller's earlier jobs, and for as much time of each other caller. */
  #expectedWaitMs(flow: Flow<Job>): number {
    const commonMs = this.#cost.ms ?? 0;
    const ownMs = flow.size * (flow.cost.ms ?? commonMs);
    const otherCount = this.#round.size + this.#resuming.size - (flow.size === 0 ? 0 : 1);
    // A caller without a history is probably one of a herd, in which each runs a whole job.
    const eachMs = Math.max(ownMs, flow.cost.ms === undefined ? commonMs : 0);
    return ownMs + Math.min(otherCount * eachMs, (this.#size - flow.size) * commonMs);
  }

  #waitMsMax({ patience }: Flow<Job>, nowMs: number): number {
    const commonMs = Math.max(this.#patience.limitMs(nowMs) ?? Infinity, COMMON_TIMEOUT_MS_MIN);
    return Math.min(WAIT_MS_MAX, (patience.limitMs(nowMs) ?? commonMs) / 2);
  }

  #next(): Ticket<Job> | undefined {
    for (const flows of [this.#resuming, this.#round]) {
      // The iteration also visits the flows that it moves to the end.
      for (const flow of flows) {
        const { next } = flow;
        if (next !== undefined) return next;
        if (flows === this.#round) flow.creditMs += QUANTUM_MS;
        flows.delete(flow);
        this.#round.add(flow);
      }
    }
    return undefined;
  }

  #remove(ticket: Ticket<Job>): boolean {
    const { flow } = ticket;
    if (!(ticket.isStarted ? flow.started : flow.fresh).delete(ticket)) return false;
    this.#size -= 1;
    if (flow.size === 0 && !this.#round.delete(flow)) this.#resuming.delete(flow);
    return true;
  }

  #flowOf(caller: string): Flow<Job> {
    const flow = this.#flows.get(caller) ?? new Flow<Job>();
    this.#flows.delete(caller);
    this.#flows.set(caller, flow);
    if (this.#flows.size > CALLER_COUNT_MAX) {
      const [oldest = ''] = this.#flows.keys();
      this.#flows.delete(oldest);
    }
    return flow;
  }
}
