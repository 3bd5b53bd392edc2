import { Batching } from './batching.js';
import { isSameClaim } from './claim.js';
import type { CoreParts } from './core-parts.js';
import { covers } from './history.js';
import type { Pull, ResponseMessage } from './messages.js';
import { Pins } from './pins.js';
import type { AnswerLimit } from './replicator-io.js';
import { beatOf } from './role/hearing.js';
import { isPrimary, type RoleState, seenBy } from './role-state.js';

/** The longest time that a request for changes is held here, even if it asks for a longer wait. */
const WAIT_MS_MAX = 600_000;

/** A pull, with the host's limit for its answer. */
export interface LimitedPull extends Pull {
  readonly limit?: AnswerLimit | undefined;
}

interface WaitingPull {
  readonly from: string;
  readonly requestId: number;
  readonly pull: LimitedPull;
  readonly untilMs: number;
}

/**
 * Answers other datacenters' requests for changes. A request waits here while there are no changes,
 * or until the end of a batch.
 */
export class PullHandler {
  readonly #parts: CoreParts;
  /** The waiting requests, at most one for each datacenter: a new one replaces the old one. */
  readonly #waiting: Map<string, WaitingPull> = new Map();
  readonly #pins: Pins;
  readonly #batching: Batching;
  #isStale = false;

  constructor(parts: CoreParts, batching: Batching = new Batching(parts)) {
    this.#batching = batching;
    this.#parts = parts;
    this.#pins = new Pins(parts);
  }

  nextDeadlineMs(): number | undefined {
    let earliestMs = this.#pins.nextDeadlineMs();
    if (!this.#parts.isSettled) return earliestMs;
    for (const { untilMs } of this.#waiting.values()) {
      if (earliestMs === undefined || untilMs < earliestMs) earliestMs = untilMs;
    }
    return earliestMs;
  }

  /**
   * Answers a request for changes, or holds it until there are changes. If too many requests wait
   * already, it gets an empty answer instead. The sender must have the same `Claim` about the
   * primary as this datacenter.
   */
  serve(from: string, requestId: number, pull: LimitedPull, nowMs: number): void {
    const former = this.#waiting.get(from);
    if (former !== undefined) this.#parts.respond(former.requestId, undefined);
    this.#waiting.delete(from);
    const waiting: WaitingPull = {
      from,
      requestId,
      pull,
      untilMs: nowMs + Math.min(pull.waitMs, WAIT_MS_MAX),
    };
    if (pull.isRecovery) this.#parts.holdStill(pull.claim, nowMs);
    this.#batching.notePull(from, pull);
    if (this.#answer(waiting, nowMs)) return;
    if (this.#waiting.size >= this.#parts.config.waitingPullsMax) {
      this.#respond(waiting, undefined, nowMs);
    } else this.#waiting.set(from, waiting);
  }

  /**
   * Call this after each change of the data. The waiting requests are then checked at the end of
   * this turn.
   */
  noteCommit(): void {
    this.#isStale = true;
  }

  /** Keeps the data that a transfer continues from, while its last answer is on the way. */
  noteProgress(to: string, { isRecovery, claim }: Pull, nowMs: number): void {
    this.#pins.extend(to, nowMs);
    if (isRecovery) this.#parts.holdStill(claim, nowMs);
  }

  /** Ends the wait of a datacenter's request, so that it is answered even without changes. */
  hurry(from: string, nowMs: number): void {
    const waiting = this.#waiting.get(from);
    if (waiting !== undefined) this.#waiting.set(from, { ...waiting, untilMs: nowMs });
  }

  /** Answers the waiting requests for which there are changes, or whose time is over. */
  go(nowMs: number): void {
    this.#pins.expire(nowMs);
    for (const [from, waiting] of this.#waiting) {
      if (!this.#isStale && waiting.untilMs > nowMs) continue;
      if (this.#answer(waiting, nowMs)) this.#waiting.delete(from);
    }
    this.#isStale = false;
  }

  #answer(waiting: WaitingPull, nowMs: number): boolean {
    const { from, pull, untilMs } = waiting;
    const { state, config, datacenter } = this.#parts;
    if (state.record === undefined || !isSameClaim(state.record, pull.claim)) {
      // The primary has changed: answer with the current claim, so that the requester turns to the
      // new primary.
      this.#respond(waiting, beatOf(state), nowMs);
      return true;
    }
    if (!this.#parts.isSettled) return false;
    if (untilMs > nowMs && this.#batching.holds(from, pull)) return false;
    const mayAnswer = pull.isRecovery
      ? hasSeen(state, pull)
      : isPrimary(state, datacenter) && state.closed === undefined;
    const { limit } = pull;
    const bytesMax = Math.min(config.answerBytesMax, limit?.bytes ?? config.answerBytesMax);
    const writeBytesMax = Math.min(config.answerBytesMax, limit?.writeBytes ?? 0);
    const terms = { bytesMax, writeBytesMax, countMax: limit?.itemCount, isLate: untilMs <= nowMs };
    const answer = mayAnswer ? this.#pins.answer(from, pull, terms, nowMs) : undefined;
    if (mayAnswer && answer === undefined) return false;
    this.#respond(waiting, answer, nowMs);
    return true;
  }

  #respond(
    { from, requestId }: WaitingPull,
    message: ResponseMessage | undefined,
    nowMs: number,
  ): void {
    this.#batching.noteAnswer(from, nowMs);
    this.#parts.respond(requestId, message);
  }
}

/**
 * Whether this state includes all versions that the requester has seen. A deposed Raft leader's
 * state may lack some.
 */
function hasSeen(state: RoleState, { seen }: Pull): boolean {
  const own = seenBy(state);
  return seen.every(
    (version) =>
      covers(state.line, version) ||
      own.some(({ run, index }) => run === version.run && index >= version.index),
  );
}
