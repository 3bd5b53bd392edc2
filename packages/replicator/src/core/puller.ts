import { isSameClaim } from './claim.js';
import type { CoreParts } from './core-parts.js';
import { countForEntry, countForSmallLog } from './entry-share.js';
import { covers } from './history.js';
import { isSameDigest } from './item-index.js';
import { makePull } from './make-pull.js';
import type { Answer, ResponseMessage } from './messages.js';
import type { OpenCommit, OpenPull, Outcome, PullerStatus, Taking } from './puller-state.js';
import { readAnswer, type SentPull } from './read-answer.js';
import type { CommitResult } from './replicator-io.js';
import { isPrimary, nextToMerge } from './role-state.js';
import { splitTakeOver } from './split-take-over.js';
import { Transfer } from './transfer.js';
import type { Version } from './version.js';

/** How long an elected primary waits for one part of a voter's data. It may not need that voter. */
const MERGE_TIMEOUT_MS = 4_000;
/** Time without pulls, such as that of a commit, counts towards the rate up to this length. */
const RATE_CREDIT_MS = 250;

/**
 * Copies changes from the primary, or from the other members while this datacenter prepares to
 * become the primary. It sends one request at a time, each continuing from the result of the last
 * one.
 */
export class Puller {
  readonly #parts: CoreParts;
  #pull: OpenPull | undefined;
  /** A failed pull whose answer has arrived in part. Repeating it resumes that answer. */
  #interrupted: OpenPull | undefined;
  #commit: OpenCommit | undefined;
  #transfer: Transfer | undefined;
  /** Waits while the index takes in a large commit. */
  #unproven: Outcome | undefined;
  /** The items received so far are within `itemsPerSecondMax` from this time on. */
  #pacedUntilMs = Number.NEGATIVE_INFINITY;
  #mustCompare = false;
  /**
   * True at the start and after a failure. The source may then be unable to list the changes since
   * our position.
   */
  #isDoubtful = true;
  #nextAtMs = Number.NEGATIVE_INFINITY;
  #levelAtMs: number | undefined;
  #provenAtMs: number | undefined;
  #lastError: string | undefined;
  #failureCount = 0;
  /**
   * The failure count for the backoff. It restarts when the connection to the source comes back.
   */
  #backoffCount = 0;
  /**
   * Whether the last failure was a connection failure. The next message from the source then cuts
   * the backoff short.
   */
  #isLinkLost = false;
  /** The source of the last failure. */
  #failed: string | undefined;

  constructor(parts: CoreParts) {
    this.#parts = parts;
  }

  get status(): PullerStatus {
    return {
      levelAtMs: this.#levelAtMs,
      provenAtMs: this.#provenAtMs,
      lastError: this.#lastError,
      failureCount: this.#failureCount,
    };
  }

  nextDeadlineMs(): number | undefined {
    if (this.#pull !== undefined) return this.#pull.lostAtMs;
    if (this.#commit !== undefined || this.#source() === undefined) return undefined;
    if (!this.#parts.isSettled) return undefined;
    return Math.max(this.#nextAtMs, this.#stillUntilMs());
  }

  /** Sends a request for changes if one is due. */
  go(nowMs: number): void {
    const { state } = this.#parts;
    const open = this.#pull;
    const lacksId = open?.pull.voterId !== state.voter?.id && open?.arrivingSinceMs === undefined;
    if (open && (open.revision !== state.revision || lacksId)) {
      // Abandon the request: the state has changed since it was sent, so its answer would not fit
      // any more. Or it lacks this datacenter's new id, which gets no vote until a request names it.
      this.#parts.forgetCall(open.callId);
      this.#pull = undefined;
      this.#nextAtMs = nowMs;
    }
    // The pause after a former primary's failures does not apply to the next source.
    if (this.#failed !== undefined && this.#failed !== this.#source()) {
      this.#failed = undefined;
      this.#nextAtMs = nowMs;
    }
    if (this.#pull !== undefined && this.#pull.lostAtMs <= nowMs) {
      this.#parts.forgetCall(this.#pull.callId);
      this.onFailure(this.#pull.callId, 'no answer in time', nowMs);
    }
    if (this.#pull !== undefined || this.#commit !== undefined) return;
    this.#prove(nowMs);
    const source = this.#source();
    const transfer = this.#transfer;
    if (transfer?.source !== source || transfer?.revision !== state.revision) {
      this.#transfer = undefined;
    }
    if (source === undefined && state.closed === undefined) this.#forgetSource();
    if (this.#nextAtMs > nowMs || this.#stillUntilMs() > nowMs) return;
    if (source !== undefined && this.#parts.isSettled) this.#send(source, nowMs);
  }

  /**
   * Call this for each message from another datacenter. A message from the source cuts short the
   * backoff after a connection failure. `seen` holds the sender's newest versions, which tell
   * whether this datacenter is up to date.
   */
  hearOf(datacenter: string, seen: readonly Version[] | undefined, nowMs: number): void {
    if (datacenter !== this.#source()) return;
    const { line, closed } = this.#parts.state;
    const isInSync = seen?.every((version) => covers(line, version));
    if (closed === undefined && isInSync === true) this.#levelAtMs = nowMs;
    if (this.#pull !== undefined || !this.#isLinkLost) return;
    this.#isLinkLost = false;
    this.#backoffCount = 0;
    this.#nextAtMs = Math.min(this.#nextAtMs, nowMs + this.#parts.retryDelayMs(1));
  }

  /**
   * Handles the answer to a call.
   *
   * @returns the datacenter that was called, or undefined if another part of the core made the
   * call.
   */
  onResponse(
    callId: number,
    message: ResponseMessage | undefined,
    nowMs: number,
  ): string | undefined {
    const pull = this.#pull;
    if (pull?.callId !== callId) return undefined;
    if (message?.type === 'answer') this.#onAnswer(pull, message, nowMs);
    else {
      this.#fail(pull, message === undefined ? NO_ANSWER : notOurs, nowMs);
      this.#isLinkLost = true;
    }
    return pull.source;
  }

  /**
   * Replaces a request that waits at `source`, since the source ends that wait only at our next heartbeat. One
   * that continues a transfer never waits, and repeating it would lose its answer and the pin.
   */
  hurry(source: string): void {
    if (this.#pull?.source !== source || this.#pull.arrivingSinceMs !== undefined) return;
    const { waitMs, by, isRecovery } = this.#pull.pull;
    if (waitMs === 0 || by !== undefined || isRecovery) return;
    this.#parts.forgetCall(this.#pull.callId);
    this.#pull = undefined;
    this.#isDoubtful = true;
  }

  onProgress(callId: number, sinceMs: number | undefined, nowMs: number): void {
    if (this.#pull?.callId !== callId) return;
    const arrivingSinceMs = sinceMs ?? this.#pull.arrivingSinceMs;
    this.#pull = { ...this.#pull, arrivingSinceMs, lostAtMs: nowMs + this.#timeoutMs };
  }

  onFailure(callId: number, reason: string, nowMs: number): void {
    if (this.#pull?.callId !== callId) return;
    if (this.#pull.arrivingSinceMs !== undefined) this.#interrupted = this.#pull;
    this.#fail(this.#pull, reason, nowMs);
    this.#isLinkLost = true;
  }

  onCommitted(commandId: number, result: CommitResult | string, nowMs: number): void {
    const commit = this.#commit;
    if (commit?.commandId !== commandId) return;
    this.#commit = undefined;
    this.#transfer = undefined;
    const { takeOver, transfer, digest, later } = commit;
    const refusal = typeof result === 'string' ? result : result.refusal;
    if (refusal !== undefined) {
      // An outdated answer is no failure of the source, so ask again without a pause.
      if (refusal === 'outdated') this.#nextAtMs = nowMs;
      else this.#fail(transfer, `not committed: ${refusal}`, nowMs);
      return;
    }
    const { source } = transfer;
    const { rest, items, absent, isCompared } = takeOver;
    this.#parts.report({ type: 'taken-over', source, itemCount: items.length + absent.length });
    const { revision, closed } = this.#parts.state;
    if (later !== undefined && revision === takeOver.revision + 1) {
      this.#take({ ...commit, takeOver: { ...later, revision } });
      return;
    }
    if (rest !== undefined && later === undefined) {
      transfer.resume(rest);
      this.#transfer = transfer;
    }
    // A merge proves nothing: its last part makes this datacenter the primary, which may hold more.
    const isCopy = rest === undefined && closed === undefined && !commit.isRecovery;
    if (isCopy) this.#unproven = { transfer, revision, digest, isCompared };
    else this.#failureCount = 0;
    this.#prove(nowMs);
  }

  #stillUntilMs(): number {
    const { still, state } = this.#parts;
    const isStill =
      still !== undefined && state.record !== undefined && isSameClaim(still.claim, state.record);
    return isStill ? still.untilMs : Number.NEGATIVE_INFINITY;
  }

  /**
   * The datacenter to copy from. A secondary copies from the primary. A future primary copies from
   * any datacenter that has versions which it lacks.
   */
  #source(): string | undefined {
    const { state, datacenter } = this.#parts;
    if (state.closed !== undefined) return nextToMerge(state.closed);
    return isPrimary(state, datacenter) ? undefined : state.record?.primary;
  }

  #nextPull(transfer: Transfer): SentPull | undefined {
    const { state, config, rng } = this.#parts;
    const { closed } = state;
    const heard = closed?.heard.find(({ datacenter }) => datacenter === transfer.source);
    return makePull(this.#parts, {
      number: rng.uint32(),
      // At the start or after a failure, ask for an answer at once, even if there are no changes.
      waitMs: this.#isDoubtful ? 0 : config.waitMs,
      progress: transfer.progress ?? (closed === undefined ? state.catchUp : undefined),
      mustCompare: this.#mustCompare,
      isDoubtful: this.#isDoubtful,
      merge: heard && { seen: heard.seen, revision: transfer.sourceRevision },
    });
  }

  #send(source: string, nowMs: number): void {
    const { state } = this.#parts;
    this.#transfer ??= new Transfer(this.#parts, source);
    const transfer = this.#transfer;
    const sent =
      this.#interrupted?.transfer === transfer ? this.#interrupted : this.#nextPull(transfer);
    this.#interrupted = undefined;
    if (sent === undefined) return;
    this.#pull = {
      ...sent,
      callId: this.#parts.call(source, sent.pull),
      source,
      transfer,
      revision: state.revision,
      sentAtMs: nowMs,
      lostAtMs: nowMs + this.#timeoutMs,
      arrivingSinceMs: undefined,
    };
  }

  get #timeoutMs(): number {
    const { state, config } = this.#parts;
    const isElected = state.closed?.reason === 'election';
    return isElected ? MERGE_TIMEOUT_MS : config.waitMs + config.callTimeoutMs;
  }

  #onAnswer(open: OpenPull, answer: Answer, nowMs: number): void {
    const { isSettled, state, config } = this.#parts;
    if (!isSettled || open.revision !== state.revision) {
      // Drop the answer: it fits only the state for which it was requested, and cannot be checked
      // without a complete index. The next request asks for the same data again.
      this.#pull = undefined;
      this.#nextAtMs = nowMs;
      return;
    }
    const reading = readAnswer(this.#parts, open, answer);
    if (reading.type === 'refused') {
      this.#fail(open, reading.reason, nowMs);
      return;
    }
    this.#pull = undefined;
    this.#isDoubtful = false;
    this.#mustCompare = reading.type === 'compare';
    const { transfer, revision, pull } = open;
    const { digest } = answer;
    const next = transfer.read(open, answer, reading, open.arrivingSinceMs ?? nowMs);
    const isLast = next === 'level' || (next !== 'more' && next.takeOver.rest === undefined);
    const changes = reading.type === 'take-over' ? reading.takeOver : { items: [], absent: [] };
    this.#pacedUntilMs =
      Math.max(this.#pacedUntilMs, nowMs - RATE_CREDIT_MS) +
      ((changes.items.length + changes.absent.length) * 1_000) / config.itemsPerSecondMax;
    const dueAtMs = isLast ? open.sentAtMs + config.pullIntervalMs : nowMs;
    this.#nextAtMs = Math.max(dueAtMs, this.#pacedUntilMs);
    if (next === 'level') {
      this.#transfer = undefined;
      this.#unproven = { transfer, revision, digest, isCompared: false };
      this.#prove(nowMs);
    } else if (next !== 'more')
      this.#take({ ...next, transfer, isRecovery: pull.isRecovery, digest });
  }

  /** Commits a whole batch, or else as many of its changes as one log entry may list. */
  #take(taking: Taking): void {
    const { takeOver, first, isWhole, transfer, isRecovery } = taking;
    const { items } = this.#parts;
    const keys = [...takeOver.items.map(({ key }) => key), ...takeOver.absent];
    const namedMax = isWhole ? undefined : items.namedMax;
    const isSizeUnknown = items.namedMax === undefined && items.wholeMax === undefined;
    const countMax = isSizeUnknown
      ? countForSmallLog(items, keys, takeOver.items)
      : namedMax && countForEntry(items, keys, namedMax, takeOver.items);
    const { part, later } = splitTakeOver(takeOver, first, countMax);
    const command = this.#parts.commandOf(
      isRecovery ? { type: 'merge', from: transfer.source, ...part } : { type: 'apply', ...part },
    );
    const commandId = this.#parts.commit(command);
    this.#commit = { ...taking, takeOver: part, later, commandId };
  }

  /**
   * Checks by digest that this datacenter has the same data as its source. If the digests differ,
   * the next request compares all data. An answer without a digest counts as a match, because it
   * ends a full comparison.
   */
  #prove(nowMs: number): void {
    const { index, state } = this.#parts;
    if (this.#unproven === undefined || !index.isComplete) return;
    const { transfer, revision, digest, isCompared } = this.#unproven;
    const { source, currentAtMs = nowMs } = transfer;
    this.#unproven = undefined;
    if (revision !== state.revision) return;
    if (digest === undefined || isSameDigest(digest, index.rootDigest())) {
      this.#levelAtMs = Math.max(this.#levelAtMs ?? currentAtMs, currentAtMs);
      this.#provenAtMs = nowMs;
      this.#failureCount = 0;
      this.#lastError = undefined;
      this.#parts.report({ type: 'proven', source });
      return;
    }
    this.#mustCompare = true;
    this.#parts.report({ type: 'differs', source });
    if (isCompared) this.#fail({ source }, 'digests differ after everything was compared', nowMs);
  }

  /**
   * Clears the lag and error status of the former source. A primary has no source, and a later
   * source must start with a fresh status.
   */
  #forgetSource(): void {
    this.#levelAtMs = undefined;
    this.#provenAtMs = undefined;
    this.#lastError = undefined;
    this.#failureCount = 0;
  }

  #fail({ source }: { readonly source: string }, reason: string, nowMs: number): void {
    this.#pull = undefined;
    this.#isDoubtful = true;
    this.#isLinkLost = false;
    this.#failureCount += 1;
    this.#backoffCount = Math.min(this.#backoffCount + 1, this.#failureCount);
    this.#lastError = reason;
    this.#failed = source;
    // Keep the pause short while a federation waits for its elected primary.
    if (this.#parts.state.closed?.reason === 'election') this.#backoffCount = 1;
    this.#nextAtMs = nowMs + this.#parts.retryDelayMs(this.#backoffCount);
    const { closed } = this.#parts.state;
    if (closed?.reason === 'election') {
      this.#parts.commit(this.#parts.commandOf({ type: 'skip', datacenter: source }));
    } else if (closed !== undefined) this.#parts.doubted.add(source);
    this.#parts.report({ type: 'failed', source, reason });
  }
}

export const NO_ANSWER = 'the source does not answer';
const notOurs = 'the source follows another claim';
