import type { CoreParts } from './core-parts.js';
import { Gathering } from './gathering.js';
import { covers } from './history.js';
import { withKeptItems } from './kept-items.js';
import type { Answer } from './messages.js';
import type { Reading, SentPull } from './read-answer.js';
import type { TakeOver } from './role-command.js';
import type { CatchUp } from './role-state.js';
import { isSameVersion, type Version } from './version.js';
import { addSize, fitsOneEntry, isWithin, NO_DIFFERENCE } from './whole-limit.js';

/** Changes that are ready for the log. */
export interface Batch {
  readonly takeOver: TakeOver;
  /** The request from which the transfer resumes if only some of the changes are committed. */
  readonly first: SentPull;
  /** Whether the changes end the transfer and go into one log entry, however many they are. */
  readonly isWhole: boolean;
}

/**
 * Follows the answers that bring this datacenter to a later state of one source. It gathers their
 * changes until the last answer, which has all that changed meanwhile, so that the datacenter goes
 * from one state of the source to another in a single log entry. Above the store's `wholeMax` it
 * gives them out early: memory stays bounded, and no fast writer starves the datacenter.
 */
export class Transfer {
  readonly source: string;
  readonly #parts: CoreParts;
  /** The revision of this datacenter's state that the progress and the gathered changes fit. */
  revision: number;
  /** Undefined if the replicated state has the progress. It never has that of a merge. */
  progress: CatchUp | undefined;
  /** The revision of the source's state when it sent the first part. */
  sourceRevision: number | undefined;
  #gathering: Gathering | undefined;
  /** Once a piece is committed, readers see a mixture anyway, and a large last entry gains nothing. */
  #hasPieces = false;
  /** Counted since the last commit, with dropped and repeated items. */
  #received = NO_DIFFERENCE;
  /** The newest version of the source in its last answer, and when it first named that version. */
  #top: { readonly version: Version; readonly atMs: number } | undefined;

  constructor(parts: CoreParts, source: string) {
    this.#parts = parts;
    this.source = source;
    this.revision = parts.state.revision;
  }

  /** When the source had the state of its last answer. A pinned state is older than the answer. */
  get currentAtMs(): number | undefined {
    return this.#top?.atMs;
  }

  /**
   * Takes the next answer.
   *
   * @returns `more` if the next request must follow without a commit, and `level` if both
   * datacenters have the same data.
   */
  read(
    sent: SentPull,
    answer: Answer,
    reading: Exclude<Reading, { readonly type: 'refused' }>,
    nowMs: number,
  ): Batch | 'more' | 'level' {
    // A deposed leader of the source can answer from an older state than the one gathered so far.
    const isOlder = this.#top !== undefined && !covers(answer.line, this.#top.version);
    const isNewComparison = answer.content.type === 'digests' || reading.type === 'compare';
    const isUnfit = isOlder && this.#gathering !== undefined && !isNewComparison;
    if (isUnfit || isNewComparison) this.#restart();
    this.#noteTop(answer, nowMs);
    if (isUnfit || reading.type === 'compare') return 'more';
    this.sourceRevision ??= answer.revision;
    if (reading.type === 'go-on') {
      this.progress = reading.progress;
      return 'more';
    }
    if (reading.type === 'level' && this.#gathering === undefined) return 'level';
    const latest = reading.type === 'level' ? this.#withoutChanges(answer) : reading.takeOver;
    this.#received = addSize(this.#received, answer.items, latest.absent);
    return this.#gather(sent, latest);
  }

  /** Continues after a batch was committed that has not ended the transfer. */
  resume(rest: CatchUp): void {
    const { revision, closed } = this.#parts.state;
    this.revision = revision;
    this.#hasPieces = true;
    this.progress = closed === undefined ? undefined : rest;
    if (closed === undefined) this.sourceRevision = undefined;
  }

  #gather(sent: SentPull, latest: TakeOver): Batch | 'more' {
    const { wholeMax } = this.#parts.items;
    const gathering = this.#gathering ?? new Gathering(sent);
    gathering.add(latest);
    const { rest } = latest;
    if (rest !== undefined && wholeMax !== undefined && isWithin(this.#received, wholeMax)) {
      this.#gathering = gathering;
      this.progress = rest;
      return 'more';
    }
    this.#gathering = undefined;
    this.#received = NO_DIFFERENCE;
    const gathered = gathering.asTakeOver(latest);
    const mayBeWhole = rest === undefined && !this.#hasPieces && wholeMax !== undefined;
    const isWhole = mayBeWhole && fitsOneEntry(this.#parts, gathered, wholeMax);
    return { takeOver: withKeptItems(this.#parts, gathered), first: gathering.first, isWhole };
  }

  #restart(): void {
    this.#gathering = undefined;
    this.progress = undefined;
    this.sourceRevision = undefined;
  }

  #noteTop({ line }: Answer, nowMs: number): void {
    const last = line.at(-1);
    if (last === undefined) return;
    const version: Version = { run: last.run, index: last.end };
    if (this.#top !== undefined && isSameVersion(this.#top.version, version)) return;
    this.#top = { version, atMs: nowMs };
  }

  /** Stands for a last answer that adds nothing to the earlier ones. */
  #withoutChanges({ claim, line, members, gone }: Answer): TakeOver {
    const { revision } = this;
    const isCompared = false;
    return {
      revision,
      claim,
      line,
      members,
      gone,
      items: [],
      absent: [],
      isCompared,
      rest: undefined,
    };
  }
}
