import { Cancellation, type Clock } from '@konsul/runtime/internal';
import type { Deadline } from '../api/deadline.js';

/** A transaction that has been passed this often sends its commit, so that a reservation protects it. */
const WAIT_COUNT_MAX = 4;
/** A run that has not needed its turn admits one more successor for each such time that it took. */
const SUCCESSOR_MS = 50;

/** Gives a waiting transaction its turn. */
type Admit = () => void;

/** The transactions that read and write one key or prefix. It exists while it has a holder. */
interface Line {
  readonly name: string;
  /** Those that have their turn. */
  readonly holders: Set<Place>;
  /** The holder that is committing. */
  writer: Place | undefined;
  /** Those whose turn another holder has used. They come first. */
  readonly passed: Set<Admit>;
  readonly waiting: Set<Admit>;
}

/**
 * Lines up the transactions of this process that would make each other fail. The lines only save runs: the
 * log checks each commit, and its reservations decide between processes. A transaction waits in one line,
 * and holds no other meanwhile, so no two wait for each other.
 */
export class TransactionLines {
  readonly #clock: Clock;
  readonly #lines = new Map<string, Line>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  place(): Place {
    return new Place(this.#lines, this.#clock);
  }
}

/** The place of one transaction in the lines, which have the names of reservations. */
export class Place {
  readonly #lines: Map<string, Line>;
  readonly #clock: Clock;
  readonly #held = new Set<Line>();
  /** The lines that the last run needed. */
  #names: readonly string[] = [];
  #waitCount = 0;
  /** It has held up a line, and takes no further part. */
  #hasOverstayed = false;

  constructor(lines: Map<string, Line>, clock: Clock) {
    this.#lines = lines;
    this.#clock = clock;
  }

  /** Resolves at this transaction's turn, or at its limits. Gives no promise if it may commit at once. */
  awaitTurn(names: readonly string[], deadline: Deadline): Promise<void> | undefined {
    if (this.#hasOverstayed || this.#waitCount >= WAIT_COUNT_MAX) return undefined;
    const [own] = this.#held;
    if (own !== undefined && (own.writer ?? this) === this) return undefined;
    const line = own ?? this.#longest(names);
    if (line === undefined) return undefined;
    this.leave();
    this.#waitCount += 1;
    return this.#wait(line, own === undefined ? line.waiting : line.passed, deadline);
  }

  /** Makes later transactions wait for this one's commit. */
  beginCommit(names: readonly string[]): void {
    if (this.#hasOverstayed) return;
    for (const name of names) if (!this.#lines.has(name)) this.#hold(this.#open(name));
    for (const line of this.#held) line.writer ??= this;
  }

  /**
   * Gives up the lines if `work` takes longer, since it may hang, or wait for one of those behind it. They
   * may be just as slow, so they all get one run side by side.
   *
   * @param kept - the name of a line that would have to wait for the same work.
   */
  limit(work: Promise<void>, durationMs: number, kept?: string): Promise<void> {
    if (this.#held.size === 0) return work;
    const cancel = this.#clock.schedule(this.#clock.nowMs() + durationMs, () => {
      for (const line of this.#held) {
        if (line.name === kept) continue;
        this.#hasOverstayed = true;
        for (const admit of line.waiting) admit();
        this.#release(line, 1);
      }
    });
    return work.finally(cancel);
  }

  leave(): void {
    for (const line of this.#held) this.#release(line, 1);
  }

  /**
   * Leaves the lines that a run has not needed. The next may not need them either, as when an item is sold
   * out, so several follow. A run that has moved on to another key stays, since the next would do the same.
   */
  keepOnly(names: readonly string[], runMs: number): void {
    const former = this.#names;
    this.#names = names;
    if (this.#held.size === 0 || new Set([...former, ...names]).size > former.length) return;
    const needed = new Set(names);
    for (const line of this.#held)
      if (!needed.has(line.name)) this.#release(line, 2 + Math.floor(runMs / SUCCESSOR_MS));
  }

  #longest(names: readonly string[]): Line | undefined {
    const lengthOf = ({ passed, waiting }: Line): number => passed.size + waiting.size;
    const lines = names.flatMap((name) => this.#lines.get(name) ?? []);
    return lines.sort((a, b) => lengthOf(b) - lengthOf(a))[0];
  }

  async #wait(line: Line, waiters: Set<Admit>, deadline: Deadline): Promise<void> {
    const wake = new Cancellation();
    const admit = (): void => {
      waiters.delete(admit);
      this.#hold(line);
      wake.abort();
    };
    waiters.add(admit);
    await deadline.awaitSignal(wake);
    waiters.delete(admit);
  }

  #open(name: string): Line {
    const line: Line = {
      name,
      holders: new Set(),
      writer: undefined,
      passed: new Set(),
      waiting: new Set(),
    };
    this.#lines.set(name, line);
    return line;
  }

  #hold(line: Line): void {
    line.holders.add(this);
    this.#held.add(line);
  }

  #release(line: Line, successorCount: number): void {
    this.#held.delete(line);
    line.holders.delete(this);
    if (line.writer === this) line.writer = undefined;
    for (let count = 0; count < successorCount && line.writer === undefined; count += 1) {
      const [admit] = line.passed.size > 0 ? line.passed : line.waiting;
      admit?.();
    }
    if (line.holders.size === 0) this.#lines.delete(line.name);
  }
}
