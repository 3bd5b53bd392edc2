import { Cancellation } from '@konsul/runtime/internal';
import type { Deadline } from '../api/deadline.js';

/** The calls of one key that are under way together. */
export interface Turn {
  readonly kind: string;
  /** Whether a further call of this kind may begin beside them. */
  mayJoin: () => boolean;
  /** The next turn waits for this, too. */
  lasts: Promise<unknown> | undefined;
}

interface Line {
  turn: Turn;
  openCount: number;
  /** From `head` on, in the order of their numbers. */
  waiting: (Waiter | undefined)[];
  head: number;
  /** The calls that must run again, before all that wait. */
  repeated: Waiter[];
}

interface Waiter {
  readonly number: number;
  readonly kind: string;
  /** Begins the call at once. Undefined when its caller has given up. */
  begin: (() => void) | undefined;
}

/** A call's result that asks for another turn, before all later calls of the key. */
export const AGAIN: unique symbol = Symbol('again');

export type TurnWork<Result> = (turn: Turn) => Promise<Result | typeof AGAIN>;

const ALWAYS = (): boolean => true;

/**
 * Lets the calls of this process for one key take effect in the order in which they were made, as on one
 * connection to Redis. Neighbours of one kind share a turn, so a burst needs few round trips.
 */
export class KeyOrder {
  readonly #lines = new Map<string, Line>();
  readonly #problem: () => string | undefined;
  #nextNumber = 0;

  constructor(problem: () => string | undefined) {
    this.#problem = problem;
  }

  get isIdle(): boolean {
    return this.#lines.size === 0;
  }

  /**
   * @param work - must not throw, but may reject.
   * @throws ClusterError TIMEOUT, ABORTED
   */
  async run<Result>(
    key: string,
    kind: string,
    deadline: Deadline,
    work: TurnWork<Result>,
  ): Promise<Result> {
    const number = this.#nextNumber++;
    const found = this.#lines.get(key);
    const line = found ?? { turn: turnOf(kind), openCount: 0, waiting: [], head: 0, repeated: [] };
    const begin = (): Promise<Result | typeof AGAIN> => {
      line.openCount += 1;
      return work(line.turn);
    };
    const wait = (list: (Waiter | undefined)[]): Promise<Started<Result>> =>
      this.#wait(list, { number, kind, deadline }, begin);
    if (found === undefined) this.#lines.set(key, line);
    const isFree = found === undefined || (!hasWaiters(line) && joins(kind, line.turn));
    let running = isFree ? begin() : (await wait(line.waiting)).running;
    for (;;) {
      let next: Promise<Started<Result>>;
      try {
        const result = await running;
        if (result !== AGAIN) return result;
        next = wait(line.repeated);
      } finally {
        this.#leave(key, line);
      }
      ({ running } = await next);
    }
  }

  async #wait<Result>(
    list: (Waiter | undefined)[],
    { number, kind, deadline }: Omit<Waiter, 'begin'> & { readonly deadline: Deadline },
    begin: () => Promise<Result | typeof AGAIN>,
  ): Promise<Started<Result>> {
    const begun = new Cancellation();
    let started: Started<Result> | undefined;
    const waiter: Waiter = {
      number,
      kind,
      begin() {
        started = { running: begin() };
        // The caller awaits it a moment later.
        started.running.catch(() => undefined);
        begun.abort();
      },
    };
    list.push(waiter);
    await deadline.awaitSignal(begun);
    waiter.begin = undefined;
    const reason = 'an earlier write or read of its key in this process has no answer';
    return started ?? deadline.fail('the call has not begun', this.#problem() ?? reason);
  }

  #leave(key: string, line: Line): void {
    line.openCount -= 1;
    if (line.openCount > 0) return;
    const { turn } = line;
    const { lasts } = turn;
    if (lasts === undefined) this.#advance(key, line);
    else {
      turn.lasts = undefined;
      line.openCount += 1;
      void lasts.then(() => this.#leave(key, line));
    }
  }

  #advance(key: string, line: Line): void {
    if (line.repeated.length > 0 || 2 * line.head > line.waiting.length) {
      const repeated = line.repeated.splice(0).sort((one, other) => one.number - other.number);
      line.waiting = [...repeated, ...line.waiting.slice(line.head)];
      line.head = 0;
    }
    for (; line.head < line.waiting.length; line.head += 1) {
      const { kind, begin } = line.waiting[line.head] as Waiter;
      if (begin !== undefined && line.openCount === 0) line.turn = turnOf(kind);
      else if (begin !== undefined && !joins(kind, line.turn)) return;
      line.waiting[line.head] = undefined;
      begin?.();
    }
    if (line.openCount === 0) this.#lines.delete(key);
  }
}

/** Holds a promise, which `await` would otherwise wait for. */
interface Started<Result> {
  readonly running: Promise<Result | typeof AGAIN>;
}

function turnOf(kind: string): Turn {
  return { kind, mayJoin: ALWAYS, lasts: undefined };
}

function joins(kind: string, turn: Turn): boolean {
  return turn.kind === kind && turn.mayJoin();
}

function hasWaiters({ waiting, head, repeated }: Line): boolean {
  return head < waiting.length || repeated.length > 0;
}
