import type { CancelSignal, Clock } from '@konsul/runtime';
import type { RequestError } from '../request-error.js';
import { cancelled } from '../request-error.js';
import { FairQueue, type Ticket } from './fair-queue.js';

/** The kinds of work that queue: the first steps of requests, long answers, and large writes. */
export type LaneName = 'requests' | 'long-answers' | 'large-writes';

/** The owner of some waiting work. */
export interface Waiter {
  /** Calls with the same key share one part of the time. */
  readonly key: string;
  readonly signal: CancelSignal | undefined;
  /** Counts a refusal, and makes its error. */
  refusal(waitMs: number): RequestError;
}

/** One step that waits. Exactly one of its functions is called. */
export interface Step {
  run(ticket: LaneTicket): void;
  /** Called if the job is refused, or if its caller has left. */
  drop(error: RequestError): void;
}

interface Waiting {
  readonly waiter: Waiter;
  step: Step | undefined;
  onAbort: () => void;
}

export type LaneTicket = Ticket<Waiting>;

/** The driver of one {@link FairQueue}. It drops the steps whose callers have left. */
export class Lane {
  readonly #queue = new FairQueue<Waiting>();
  readonly #clock: Clock;
  readonly #onStart: (waitedMs: number) => void;

  constructor(clock: Clock, onStart: (waitedMs: number) => void) {
    this.#clock = clock;
    this.#onStart = onStart;
  }

  get size(): number {
    return this.#queue.size;
  }

  /** Queues the first step of a job, or drops it at once. */
  add(waiter: Waiter, step: Step): void {
    if (waiter.signal?.aborted === true) {
      step.drop(cancelled());
      return;
    }
    const waiting: Waiting = { waiter, step, onAbort: () => undefined };
    const ticket = this.#queue.add(waiting, waiter.key, this.#clock.nowMs());
    if (typeof ticket === 'number') {
      step.drop(waiter.refusal(ticket));
      return;
    }
    waiting.onAbort = (): void => {
      this.#queue.leave(ticket, this.#clock.nowMs());
      release(waiting)?.drop(cancelled());
    };
    waiter.signal?.addEventListener('abort', waiting.onAbort);
  }

  /** Queues a further step of a job. @returns false if the job already waits, or its caller has left. */
  resume(ticket: LaneTicket, step: Step): boolean {
    const { job } = ticket;
    if (job.step !== undefined || job.waiter.signal?.aborted === true) return false;
    job.step = step;
    job.waiter.signal?.addEventListener('abort', job.onAbort);
    this.#queue.resume(ticket);
    return true;
  }

  /** Runs the next step, or refuses a job that has waited too long. @returns whether a step ran. */
  advance(): boolean {
    const taken = this.#queue.take(this.#clock.nowMs());
    if (taken === undefined) return false;
    const { ticket, isLate, waitedMs } = taken;
    const step = release(ticket.job);
    if (waitedMs > 0) this.#onStart(waitedMs);
    if (isLate) step?.drop(ticket.job.waiter.refusal(waitedMs));
    else step?.run(ticket);
    return !isLate;
  }

  charge(ticket: LaneTicket, ms: number): void {
    this.#queue.charge(ticket, ms);
  }
}

function release(waiting: Waiting): Step | undefined {
  const { step, waiter, onAbort } = waiting;
  waiting.step = undefined;
  waiter.signal?.removeEventListener('abort', onAbort);
  return step;
}
