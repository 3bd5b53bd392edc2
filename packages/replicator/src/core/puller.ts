import { isSameClaim } from './claim.js';
import type { CoreParts } from './core-parts.js';
import { countForEntry } from './entry-share.js';
import { covers } from './history.js';
import { isSameDigest } from './item-index.js';
import { makePull } from './make-pull.js';
import type { Answer, ResponseMessage } from './messages.js';
import { readAnswer, type SentPull } from './read-answer.js';
import type { CommitResult } from './replicator-io.js';
import type { TakeOver } from './role-command.js';
import { type CatchUp, isPrimary, nextToMerge } from './role-state.js';
import { splitTakeOver } from './split-take-over.js';
import type { Version } from './version.js';

/** How long an elected primary waits for one part of a voter's data. It may not need that voter. */
const MERGE_TIMEOUT_MS = 4_000;

interface OpenPull extends SentPull {
  readonly callId: number;
  readonly source: string;
  readonly revision: number;
  readonly sentAtMs: number;
  readonly lostAtMs: number;
}

interface Begun {
  readonly revision: number;
  readonly progress: CatchUp;
  /** The revision of the source's state when it sent the first part. */
  readonly sourceRevision: number;
}

/** The changes in an answer, and the request that it belongs to. */
interface Taking {
  readonly sourceRevision: number;
  readonly open: OpenPull;
  readonly takeOver: TakeOver;
  readonly itemCount: number;
  readonly answeredAtMs: number;
  readonly digest: Uint8Array | undefined;
}

interface OpenCommit extends Taking {
  readonly commandId: number;
  readonly later: TakeOver | undefined;
}

interface Outcome {
  readonly source: string;
  readonly digest: Uint8Array | undefined;
  readonly isCompared: boolean;
}

/** How far a datacenter is behind its source. */
export interface PullerStatus {
  /** When this datacenter was last up to date with its source; undefined if it never was. */
  readonly levelAtMs: number | undefined;
  /**
   * When matching digests last proved that this datacenter and its source have the same data;
   * undefined if they never did.
   */
  readonly provenAtMs: number | undefined;
  readonly lastError: string | undefined;
  readonly failureCount: number;
}

/**
 * Copies changes from the primary, or from the other members while this datacenter prepares to
 * become the primary. It sends one request at a time, each continuing from the result of the last
 * one.
 */
export class Puller {
  readonly #parts: CoreParts;
  #pull: OpenPull | undefined;
  #commit: OpenCommit | undefined;
  /**
   * The progress of a transfer, as long as it is not recorded in the replicated state. The progress
   * of a merge is never recorded there, so it is always kept in this field.
   */
  #begun: Begun | undefined;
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
    if (open && (open.revision !== state.revision || open.pull.voterId !== state.voter?.id)) {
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
      this.#fail(this.#pull, 'no answer in time', nowMs);
      this.#isLinkLost = true;
    }
    if (this.#pull !== undefined || this.#commit !== undefined) return;
    const source = this.#source();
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
      this.#fail(pull, message === undefined ? 'the source does not answer' : notOurs, nowMs);
      this.#isLinkLost = true;
    }
    return pull.source;
  }

  /** Replaces a request that waits at `source`, since an older release does not end that wait. */
  hurry(source: string): void {
    if (this.#pull?.source !== source || this.#pull.pull.waitMs === 0) return;
    this.#parts.forgetCall(this.#pull.callId);
    this.#pull = undefined;
    this.#isDoubtful = true;
  }

  onFailure(callId: number, reason: string, nowMs: number): void {
    if (this.#pull?.callId !== callId) return;
    this.#fail(this.#pull, reason, nowMs);
    this.#isLinkLost = true;
  }

  onCommitted(commandId: number, result: CommitResult | string, nowMs: number): void {
    const commit = this.#commit;
    if (commit?.commandId !== commandId) return;
    this.#commit = undefined;
    const refusal = typeof result === 'string' ? result : result.refusal;
    if (refusal !== undefined) {
      this.#begun = undefined;
      // An outdated answer is no failure of the source, so ask again without a pause.
      if (refusal === 'outdated') this.#nextAtMs = nowMs;
      else this.#fail(commit.open, `not committed: ${refusal}`, nowMs);
      return;
    }
    const { takeOver, digest, sourceRevision, later } = commit;
    const { source } = commit.open;
    const { rest, items, absent } = takeOver;
    this.#parts.report({ type: 'taken-over', source, itemCount: items.length + absent.length });
    this.#begun = undefined;
    const { state, config } = this.#parts;
    if (later !== undefined && state.revision === takeOver.revision + 1) {
      this.#take({ ...commit, takeOver: { ...later, revision: state.revision } });
      return;
    }
    if (rest !== undefined && state.closed !== undefined) {
      this.#begun = { revision: state.revision, progress: rest, sourceRevision };
    }
    // The time of the commits counts towards the rate.
    const dueAtMs = commit.answeredAtMs + (commit.itemCount * 1_000) / config.itemsPerSecondMax;
    this.#nextAtMs = Math.max(dueAtMs, rest === undefined ? this.#nextAtMs : nowMs);
    // A merge proves nothing: its last part makes this datacenter the primary, which may hold more.
    const isCopy = rest === undefined && state.closed === undefined && !commit.open.pull.isRecovery;
    if (isCopy) this.#prove({ source, digest, isCompared: takeOver.isCompared }, nowMs);
    else this.#failureCount = 0;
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

  #send(source: string, nowMs: number): void {
    const { state, config, rng } = this.#parts;
    const { closed } = state;
    if (this.#begun?.revision !== state.revision) this.#begun = undefined;
    const heard = closed?.heard.find(({ datacenter }) => datacenter === source);
    const sent = makePull(this.#parts, {
      number: rng.uint32(),
      // At the start or after a failure, ask for an answer at once, even if there are no changes.
      waitMs: this.#isDoubtful ? 0 : config.waitMs,
      progress: this.#begun?.progress ?? (closed === undefined ? state.catchUp : undefined),
      mustCompare: this.#mustCompare,
      isDoubtful: this.#isDoubtful,
      merge: heard && { seen: heard.seen, revision: this.#begun?.sourceRevision },
    });
    if (sent === undefined) return;
    this.#pull = {
      ...sent,
      callId: this.#parts.call(source, sent.pull),
      source,
      revision: state.revision,
      sentAtMs: nowMs,
      lostAtMs:
        nowMs +
        (closed?.reason === 'election' ? MERGE_TIMEOUT_MS : config.waitMs + config.callTimeoutMs),
    };
  }

  #onAnswer(open: OpenPull, answer: Answer, nowMs: number): void {
    if (!this.#parts.isSettled) {
      // Drop the answer: it cannot be checked without a complete index. The next request asks for
      // the same data again.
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
    this.#nextAtMs = nowMs;
    this.#mustCompare = reading.type === 'compare';
    const { source, revision } = open;
    if (reading.type === 'go-on') {
      this.#begun = { revision, progress: reading.progress, sourceRevision: answer.revision };
    }
    if (reading.type === 'level') {
      this.#nextAtMs = open.sentAtMs + this.#parts.config.pullIntervalMs;
      this.#prove({ source, digest: answer.digest, isCompared: false }, nowMs);
    }
    if (reading.type !== 'take-over') return;
    const { takeOver } = reading;
    if (takeOver.rest === undefined) {
      this.#nextAtMs = open.sentAtMs + this.#parts.config.pullIntervalMs;
    }
    const sourceRevision = this.#begun?.sourceRevision ?? answer.revision;
    const itemCount = takeOver.items.length + takeOver.absent.length;
    const { digest } = answer;
    this.#take({ open, takeOver, itemCount, answeredAtMs: nowMs, digest, sourceRevision });
  }

  /** Commits the changes in an answer, or as many of them as one log entry may contain. */
  #take(taking: Taking): void {
    const { open, takeOver } = taking;
    const { items } = this.#parts;
    const keys = [...takeOver.items.map(({ key }) => key), ...takeOver.absent];
    const countMax = items.namedMax && countForEntry(items, keys, items.namedMax);
    const { part, later } = splitTakeOver(takeOver, open, countMax);
    const command = this.#parts.commandOf(
      open.pull.isRecovery
        ? { type: 'merge', from: open.source, ...part }
        : { type: 'apply', ...part },
    );
    const commandId = this.#parts.commit(command);
    this.#commit = { ...taking, takeOver: part, later, commandId };
  }

  /**
   * Checks by digest that this datacenter has the same data as its source. If the digests differ,
   * the next request compares all data. An answer without a digest counts as a match, because it
   * ends a full comparison.
   */
  #prove({ source, digest, isCompared }: Outcome, nowMs: number): void {
    if (!this.#parts.index.isComplete) return;
    if (digest === undefined || isSameDigest(digest, this.#parts.index.rootDigest())) {
      this.#levelAtMs = nowMs;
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

const notOurs = 'the source follows another claim';
