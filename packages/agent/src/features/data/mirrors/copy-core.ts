import { backoffMs, type ProtocolCore } from '@konsul/runtime/core/internal';
import { hasAdoptedKeys } from './adoption.js';
import type { PrefixSummary } from './changes.js';
import type { KeyChange } from './commands.js';
import type { Difference } from './comparison.js';
import { type CopySize, quotaProblem } from './quota.js';
import { adoptedLossOf, lossOf } from './replaced-source.js';
import type { CopyProgress, Position } from './table.js';

/** A copy that has not been confirmed for this long is not current. */
export const AGE_MS_MAX = 150_000;
const ASK_INTERVAL_MS = 1000;
/** A call without a sign of its answer ends after this time. */
const SILENCE_MS_MAX = 60_000;
/** A state that the log has refused is written again after this time. */
const REWRITE_MS = 10_000;
const AFTER_FAILURE = { minMs: 1000, maxMs: 5000 };
const WHILE_STOPPED = { minMs: 1000, maxMs: 30_000 };
/** After a long answer that was not committed, a pause lasts a millisecond for each byte, up to this factor. */
const LONG_PAUSE_FACTOR = 10;
/** The limits of one log entry, which are those of global data (ADR 48). */
const ENTRY: EntryLimits = { countMax: 5000, bytesMax: 5 * 1_048_576 };

interface EntryLimits {
  readonly countMax: number;
  readonly bytesMax: number;
}

export interface Progress extends CopyProgress {
  /** The time at which the last call was sent whose answer the copy equals. */
  readonly confirmedAtMs: number | undefined;
}

/** An answer of the source, compared with the copy. */
export interface ComparedAnswer {
  readonly summary: PrefixSummary;
  /** The bytes of its names and values. */
  readonly receivedBytes: number;
  /** Undefined if the answer does not lead to the source's checksum, or was not read to its end. */
  readonly difference: Difference | undefined;
  readonly size: CopySize;
}

export type CopyInput =
  | { readonly type: 'tick' }
  /** A part of a long answer has arrived. */
  | { readonly type: 'receiving' }
  | ({ readonly type: 'answered' } & ComparedAnswer)
  | { readonly type: 'refused'; readonly state: 'denied' | 'unsupported'; readonly reason: string }
  | { readonly type: 'failed'; readonly reason: string }
  | { readonly type: 'written'; readonly revision: number }
  | { readonly type: 'not-written'; readonly reason: string };

export type CopyEffect =
  /** With a `keyCount`, the source waits for a change. */
  | { readonly type: 'ask'; readonly since: number; readonly keyCount: number | undefined }
  | { readonly type: 'cancel' }
  | { readonly type: 'write'; readonly progress: Progress; readonly changes: readonly KeyChange[] };

export interface CopyCoreOptions {
  readonly progress: Progress;
  readonly bytesMax: number;
  readonly nowMs: number;
  readonly entry?: EntryLimits | undefined;
}

interface Write {
  readonly fields: Partial<Progress>;
  readonly changes: readonly KeyChange[];
}

interface OpenCall {
  readonly since: number;
  readonly sentAtMs: number;
  heardAtMs: number;
}

/**
 * Keeps one copy equal to its source, on the leader (ADR 80). It has at most one call and one write
 * open, and sends no call while it has a write to make.
 */
export class CopyCore implements ProtocolCore<CopyInput, CopyEffect> {
  readonly #options: CopyCoreOptions;
  #progress: Progress;
  /** The first one is under way. */
  #writes: Write[] = [];
  #effects: CopyEffect[] = [];
  #call: OpenCall | undefined;
  #askAtMs: number;
  #rewriteAtMs = Number.NEGATIVE_INFINITY;
  /** The number of keys at the source, while its last answer is the one that the copy equals. */
  #keyCount: number | undefined;
  #needsAllKeys = false;
  #receivedBytes = 0;
  /** The calls in a row that have not confirmed the copy. */
  #missCount = 0;
  #failingSinceMs: number | undefined;
  /** Whether the source has answered the last call, or is answering this one. */
  #hasContact = false;
  #reason = '';

  constructor(options: CopyCoreOptions) {
    this.#options = options;
    this.#progress = options.progress;
    this.#askAtMs = options.nowMs;
  }

  /** As in the log, except for confirmations that have changed nothing. */
  get progress(): Progress {
    return this.#progress;
  }

  /** Says why the last call has not confirmed the copy; empty if it has. */
  get reason(): string {
    return this.#reason;
  }

  step(input: CopyInput, nowMs: number): readonly CopyEffect[] {
    this.#effects = [];
    if (input.type === 'tick') this.#onTick(nowMs);
    else if (input.type === 'written') this.#onWritten(input.revision);
    else if (input.type === 'not-written') this.#onNotWritten(input.reason, nowMs);
    else if (this.#call !== undefined) this.#onReply(this.#call, input, nowMs);
    return this.#effects;
  }

  nextDeadlineMs(): number | undefined {
    if (this.#writes.length > 0) return undefined;
    const callAtMs = this.#call ? this.#call.heardAtMs + SILENCE_MS_MAX : this.#askAtMs;
    return Math.min(callAtMs, this.#outdatedAtMs());
  }

  /** The time at which the state stops being true, unless the source answers. */
  #outdatedAtMs(): number {
    const { state, confirmedAtMs = 0 } = this.#progress;
    const sinceMs = state === 'current' ? confirmedAtMs : this.#failingSinceMs;
    if (state === 'unreachable' || sinceMs === undefined) return Number.POSITIVE_INFINITY;
    return Math.max(sinceMs + AGE_MS_MAX, this.#rewriteAtMs);
  }

  #onTick(nowMs: number): void {
    if (this.#writes.length > 0) return;
    if (nowMs >= this.#outdatedAtMs()) {
      this.#write({ state: this.#hasContact ? 'copying' : 'unreachable' });
    } else if (this.#call === undefined) {
      if (nowMs >= this.#askAtMs) this.#ask(nowMs);
    } else if (nowMs >= this.#call.heardAtMs + SILENCE_MS_MAX) {
      this.#effects.push({ type: 'cancel' });
      this.#fail(`the source has sent nothing for ${SILENCE_MS_MAX / 1000} s`, nowMs);
    }
  }

  #ask(nowMs: number): void {
    const { state, confirmedAtMs = 0 } = this.#progress;
    const since = this.#needsAllKeys ? 0 : this.#progress.since;
    // After a slow transfer, the copy needs its next confirmation at once.
    const mayWait = state === 'current' && nowMs < confirmedAtMs + AGE_MS_MAX / 2;
    this.#effects.push({ type: 'ask', since, keyCount: mayWait ? this.#keyCount : undefined });
    this.#call = { since, sentAtMs: nowMs, heardAtMs: nowMs };
    this.#askAtMs = nowMs + ASK_INTERVAL_MS;
    this.#keyCount = undefined;
    this.#receivedBytes = 0;
  }

  #onReply(call: OpenCall, input: CopyInput, nowMs: number): void {
    if (input.type === 'failed') {
      this.#fail(input.reason, nowMs);
      return;
    }
    if (!this.#hasContact) this.#reason = '';
    this.#hasContact = true;
    this.#failingSinceMs = undefined;
    if (input.type === 'receiving') {
      call.heardAtMs = nowMs;
      if (this.#next().state === 'unreachable') this.#write({ state: 'copying' });
      return;
    }
    this.#call = undefined;
    if (input.type === 'refused') this.#stop(input.state, input.reason, nowMs);
    else if (input.type === 'answered') this.#onAnswer(call, input, nowMs);
  }

  #onAnswer(call: OpenCall, answer: ComparedAnswer, nowMs: number): void {
    const { summary, difference, size } = answer;
    const { bytesMax } = this.#options;
    const { source, successor } = this.#progress;
    const position = { clusterId: summary.clusterId, index: summary.index };
    const isReplaced = successor !== undefined || !continues(position, source);
    // Record it at once: a rebuilt cluster with the same id soon overtakes the former index.
    const isNews = successor === undefined ? isReplaced : !continues(position, successor);
    const news = isNews ? { successor: position } : {};
    const stop = (state: Progress['state'], reason: string): void =>
      this.#stop(state, reason, nowMs, news);
    const adoptedLoss =
      difference && hasAdoptedKeys(this.#progress) ? adoptedLossOf(difference) : undefined;
    const loss = isReplaced && difference ? lossOf(summary, difference, source) : undefined;
    const excess = difference && quotaProblem(size, difference, bytesMax);
    this.#receivedBytes = answer.receivedBytes;
    if (summary.bytes > bytesMax) {
      stop('too-large', `the source has ${summary.bytes} bytes, and the quota is ${bytesMax}`);
    } else if (difference === undefined) {
      if (isNews) this.#write(news);
      if (call.since === 0) this.#pause('the keys of the source do not have its checksum', nowMs);
      this.#needsAllKeys = true;
    } else if (difference.isLoop) {
      stop('loop', 'the source has this copy among its keys, so mirrors copy each other in a loop');
    } else if (adoptedLoss !== undefined) {
      stop('differs', adoptedLoss);
    } else if (loss !== undefined) {
      stop('replaced', loss);
    } else if (excess !== undefined) {
      stop('too-large', excess);
    } else {
      this.#keyCount = summary.keyCount;
      this.#follow(difference, position, call.sentAtMs, nowMs);
    }
  }

  #follow(difference: Difference, source: Position, sentAtMs: number, nowMs: number): void {
    const { changes, folder, isFolderChanged } = difference;
    const before = this.#progress;
    const state = nowMs < sentAtMs + AGE_MS_MAX ? 'current' : 'copying';
    const confirmed = { source, since: source.index, confirmedAtMs: sentAtMs, isFromBackup: false };
    const isSameSource = before.successor === undefined && continues(source, before.source);
    const isMarked = before.isPartial || before.isFromBackup;
    const isSame = changes.length === 0 && !isFolderChanged && !isMarked && isSameSource;
    this.#reason = '';
    this.#needsAllKeys = false;
    if (isSame && before.state === 'current' && state === 'current' && this.#writes.length === 0) {
      this.#progress = { ...before, ...confirmed };
      this.#missCount = 0;
      return;
    }
    const pieces = piecesOf(changes, this.#options.entry ?? ENTRY);
    const last = pieces.pop();
    for (const piece of pieces) {
      this.#write({ state: 'copying', isPartial: true, source, successor: undefined }, piece);
    }
    this.#write({ state, isPartial: false, successor: undefined, folder, ...confirmed }, last);
  }

  #fail(reason: string, nowMs: number): void {
    this.#call = undefined;
    this.#hasContact = false;
    this.#failingSinceMs ??= nowMs;
    this.#pause(reason, nowMs, AFTER_FAILURE);
  }

  /** Keeps the keys as they are, and tries again later. */
  #stop(
    state: Progress['state'],
    reason: string,
    nowMs: number,
    news: Partial<Progress> = {},
  ): void {
    if (state !== this.#next().state || 'successor' in news) this.#write({ state, ...news });
    this.#pause(reason, nowMs);
  }

  #pause(reason: string, nowMs: number, backoff: typeof WHILE_STOPPED = WHILE_STOPPED): void {
    this.#reason = reason;
    this.#keyCount = undefined;
    this.#missCount += 1;
    const pauseMs = backoffMs(this.#missCount, backoff);
    const longMs = Math.min(this.#receivedBytes, LONG_PAUSE_FACTOR * pauseMs);
    this.#askAtMs = nowMs + Math.max(pauseMs, longMs);
  }

  /** The progress after the writes that wait. */
  #next(): Progress {
    return Object.assign({}, this.#progress, ...this.#writes.map(({ fields }) => fields));
  }

  #write(fields: Partial<Progress>, changes: readonly KeyChange[] = []): void {
    this.#writes.push({ fields, changes });
    if (this.#writes.length === 1) this.#sendWrite();
  }

  #sendWrite(): void {
    const [write] = this.#writes;
    if (write === undefined) return;
    const progress = { ...this.#progress, ...write.fields };
    this.#effects.push({ type: 'write', progress, changes: write.changes });
  }

  #onWritten(revision: number): void {
    const { fields } = this.#writes.shift() ?? {};
    this.#progress = { ...this.#progress, ...fields, revision };
    if (fields?.state === 'current') this.#missCount = 0;
    this.#sendWrite();
  }

  /** A state that was not written delays no call, and an answer that was not delays no state. */
  #onNotWritten(reason: string, nowMs: number): void {
    const hadAnswer = this.#writes.some(({ fields }) => 'source' in fields);
    this.#writes = [];
    if (hadAnswer) this.#pause(`the log does not take the changes: ${reason}`, nowMs);
    else this.#rewriteAtMs = nowMs + REWRITE_MS;
  }
}

/** Whether a position is a later one of the same cluster. A restore never lowers the index. */
function continues(position: Position, earlier: Position | undefined): boolean {
  if (earlier === undefined) return true;
  return position.clusterId === earlier.clusterId && position.index >= earlier.index;
}

/** Cuts changes into log entries. There is at least one. */
function piecesOf(changes: readonly KeyChange[], limits: EntryLimits): KeyChange[][] {
  let piece: KeyChange[] = [];
  const pieces = [piece];
  let pieceBytes = 0;
  for (const change of changes) {
    const bytes = change.name.length + change.value.length;
    const isFull = piece.length === limits.countMax || pieceBytes + bytes > limits.bytesMax;
    if (isFull && piece.length > 0) {
      piece = [];
      pieces.push(piece);
      pieceBytes = 0;
    }
    piece.push(change);
    pieceBytes += bytes;
  }
  return pieces;
}
