import type { Clock } from '@konsul/runtime';
import type { EntryClock } from '../../node/state/storage.js';
import { dependsOnTime, type Reading, type TimeSource } from '../core/downtime.js';
import type { StoreState } from '../core/rows.js';

/**
 * The highest offsets among the entries of one second of a leader's time, and of the second before. Older
 * ones do not count, since clocks drift.
 */
interface RecentOffsets {
  readonly term: number | undefined;
  readonly second: number;
  readonly formerMs: number;
  highestMs: number;
}

/**
 * A leader's word on the time. An entry or a call may have been under way for any time, so it proves only
 * that the store's time is at least its own, and never lowers the offset. An answer to this process's
 * question proves that the time was at most its own at the question. That alone corrects a fast clock.
 */
interface Told extends TimeSource {
  readonly timeMs: number;
  /** The store's time less this process's. */
  offsetMs: number;
  /** The leader's last word was this far behind the offset, by a delay or by drift. */
  lagMs: number;
}

/**
 * The store's time: the sum of its leaders' monotonic time, and of the downtimes that a majority has
 * confirmed. A leader goes on from the last entry, by the time that has passed here since it applied
 * that. So no change of a wall clock moves the time of a store that runs.
 */
export class StoreClock implements EntryClock {
  /** The date of the backup that this replica holds, until a command follows it. */
  backupDateMs: number | undefined;
  readonly #clock: Clock;
  readonly #state: () => StoreState;
  /** The store's time less this process's, by the last entry. */
  #offsetMs: number;
  /** A follower applies some entries a heartbeat late, and those must not set its estimate back. */
  #recent: RecentOffsets | undefined;
  /** A leader keeps one offset, or it would lose the duration of each commit. */
  #leading: { readonly term: number; readonly offsetMs: number } | undefined;
  #begun: { readonly term: number; readonly offsetMs: number } | undefined;
  #told: Told | undefined;
  #commandTerm = 0;

  constructor(clock: Clock, state: () => StoreState) {
    this.#clock = clock;
    this.#state = state;
    this.#offsetMs = state().timeMs - clock.nowMs();
  }

  /** The term of the last command that this replica holds. */
  get commandTerm(): number {
    return Math.max(this.#commandTerm, this.#state().wallTerm);
  }

  /** The backup's date less the store's time in it. */
  get backupOffsetMs(): number | undefined {
    return this.backupDateMs === undefined ? undefined : this.backupDateMs - this.#state().timeMs;
  }

  /** Undefined until a leader has told this process the time. */
  get reading(): Reading | undefined {
    if (this.#told === undefined) return undefined;
    const { term, sinceTerm, offsetMs } = this.#told;
    return { term, sinceTerm, timeMs: this.#clock.nowMs() + offsetMs };
  }

  /** The time by which `reading` may be ahead of the leader. `limit` finds out. */
  get lagMs(): number {
    return this.#told?.lagMs ?? 0;
  }

  /** The time that the leader's clock has at least reached, if both clocks run equally fast. */
  nowMs(): number {
    const told = this.#told;
    // A follower's lag may be drift, until the leader has answered.
    const lagMs = this.#leading?.term === told?.term ? 0 : this.lagMs;
    // The last entry of an idle log is older than its replay shows.
    const toldMs = told?.term === this.#state().wallTerm ? told.offsetMs - lagMs : -Infinity;
    const { highestMs = this.#offsetMs, formerMs = -Infinity } = this.#recent ?? {};
    return Math.floor(this.#clock.nowMs() + Math.max(highestMs, formerMs, toldMs));
  }

  stamp(term: number): number {
    if (this.#begun?.term === term) return this.#clock.nowMs() + this.#begun.offsetMs;
    if (this.#leading?.term !== term) this.#leading = { term, offsetMs: this.#offsetMs };
    return this.#clock.nowMs() + this.#leading.offsetMs;
  }

  note(timeMs: number, _index?: number, term?: number): void {
    this.#offsetMs = timeMs - this.#clock.nowMs();
    this.#noteRecent(Math.floor(timeMs / 1_000), term);
    const told = this.#told;
    // Another leader may have lost or counted a downtime, and an entry from before the call tells nothing new.
    if (told === undefined || told.term !== term || timeMs < told.timeMs) return;
    told.offsetMs = Math.max(told.offsetMs, this.#offsetMs);
    told.lagMs = told.offsetMs - this.#offsetMs;
  }

  /** Takes the leader's answer to a question that left at `askedAtMs`, by this process's clock. */
  limit({ term, timeMs }: Reading, askedAtMs: number): void {
    const told = this.#told;
    if (told?.term !== term) return;
    told.offsetMs = Math.min(told.offsetMs, timeMs - askedAtMs);
    told.lagMs = 0;
  }

  #noteRecent(second: number, term: number | undefined): void {
    const last = term !== undefined && this.#recent?.term === term ? this.#recent : undefined;
    if (last?.second === second) last.highestMs = Math.max(last.highestMs, this.#offsetMs);
    else {
      const formerMs = last?.second === second - 1 ? last.highestMs : -Infinity;
      this.#recent = { term, second, formerMs, highestMs: this.#offsetMs };
    }
  }

  noteCommand(term: number): void {
    this.#commandTerm = term;
    this.backupDateMs = undefined;
  }

  /** Takes the time from a leader, unless a later one has told it. */
  tell({ term, sinceTerm }: TimeSource, timeMs: number): void {
    const former = this.#told;
    if (term < (former?.term ?? 0)) return;
    const givenMs = timeMs - this.#clock.nowMs();
    // A leader's own word is exact, and a former offset would add the time that the store has lost since.
    const goesOn = former !== undefined && former.term >= sinceTerm && this.#leading?.term !== term;
    const offsetMs = goesOn ? Math.max(former.offsetMs, givenMs) : givenMs;
    this.#told = { term, sinceTerm, timeMs, offsetMs, lagMs: offsetMs - givenMs };
  }

  /**
   * Stamps this leader's further entries with a time that skips a downtime.
   *
   * @returns a function that takes this back.
   */
  begin(term: number, gapMs: number): () => void {
    const offsetMs = this.stamp(term) + gapMs - this.#clock.nowMs();
    this.#begun = { term, offsetMs };
    return () => {
      if (this.#begun?.term === term) this.#begun = undefined;
    };
  }

  /** Forgets all that entries and leaders have told. */
  clear(): void {
    [this.#told, this.#commandTerm, this.backupDateMs] = [undefined, 0, undefined];
    this.note(this.#state().timeMs);
  }

  hasBegun(term: number): boolean {
    return this.#begun?.term === term;
  }

  /** Every leader begins by writing its wall clock. */
  isWritable(term: number): boolean {
    return this.#state().wallTerm >= term;
  }

  /** A new store has no version before its first command. */
  isReadable(term: number): boolean {
    const state = this.#state();
    return this.isWritable(term) || (state.revision > 0 && !dependsOnTime(state));
  }
}
