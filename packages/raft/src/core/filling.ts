import type { RaftLog } from './log.js';
import type { AppendRequest } from './message.js';

/** An index that the log must reach before its server may lead, and the term of the leader that named it. */
export interface FillMark {
  readonly term: number;
  readonly index: number;
}

type LogEnd = Pick<RaftLog, 'lastIndex' | 'lastTerm'>;

/**
 * Knows whether a log lacks committed entries.
 *
 * A log that is filled from its beginning passes through old configurations. A server that has lost its disk
 * can be a quorum of those, and would elect itself. So while a log is being filled, the leader's commit index is
 * saved before each write that leaves the log short of it. A log that lacks a committed entry can win no rightful
 * election, so the mark delays none.
 *
 * Source: Extension (not in the Raft dissertation).
 */
export class Filling {
  readonly #log: LogEnd;
  #term: number;
  #index: number;
  #saved: FillMark;
  /** True from an empty or just bootstrapped log until the log is known to be complete. */
  #isFilling: boolean;

  constructor(log: LogEnd, saved: FillMark = { term: 0, index: 0 }) {
    this.#log = log;
    this.#term = saved.term;
    this.#index = saved.index;
    this.#saved = saved;
    this.#isFilling = log.lastIndex <= 1 || this.lacksCommittedEntries;
  }

  get lacksCommittedEntries(): boolean {
    return this.#isShortOf(this.#term, this.#index);
  }

  /** Call it after the log has taken or refused an append. */
  noteAppend(
    { term, commitIndex }: Pick<AppendRequest, 'term' | 'commitIndex'>,
    isOnlyVoter: boolean,
  ): void {
    const { lastIndex, lastTerm } = this.#log;
    const isInOwnPast = this.#isInOwnPast(term, isOnlyVoter);
    const index = isInOwnPast ? Math.max(commitIndex, lastIndex + 1) : commitIndex;
    if (index >= this.#index || !this.lacksCommittedEntries) this.#moveTo(term, index);
    if (lastTerm === term && !this.lacksCommittedEntries) this.#isFilling = false;
  }

  /** Call it after a snapshot has replaced the log. Its offer names no commit index. */
  noteSnapshot(term: number, isOnlyVoter: boolean): void {
    if (!this.#isFilling || this.lacksCommittedEntries) return;
    if (this.#term === 0 || this.#isInOwnPast(term, isOnlyVoter))
      this.#moveTo(term, this.#log.lastIndex + 1);
  }

  /** Call it when a read or an election has shown that the log holds all that was committed before. */
  noteComplete(): void {
    if (!this.#isFilling) return;
    this.#isFilling = false;
    this.#index = 0;
  }

  /** Returns the mark that must be durable before the next write of the log, unless the saved one serves. */
  takeMark(): FillMark | undefined {
    if (!this.#isFilling || this.#log.lastIndex === 0 || !this.lacksCommittedEntries)
      return undefined;
    if (this.#isShortOf(this.#saved.term, this.#saved.index)) return undefined;
    this.#saved = { term: this.#term, index: this.#index };
    return this.#saved;
  }

  /**
   * A new leader's commit index can be too low until it commits, as after a power failure. But if it
   * leads at all, its log goes on beyond the time in which this server was the only voter.
   */
  #isInOwnPast(term: number, isOnlyVoter: boolean): boolean {
    return this.#isFilling && isOnlyVoter && this.#log.lastTerm < term;
  }

  #moveTo(term: number, index: number): void {
    this.#term = term;
    this.#index = index;
  }

  /** An entry of a later term follows all that was committed in `term`, or all that a recovery has kept. */
  #isShortOf(term: number, index: number): boolean {
    return this.#log.lastIndex < index && this.#log.lastTerm <= term;
  }
}
