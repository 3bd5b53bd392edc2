import type {
  AttemptInput,
  AttemptOutcome,
  CallEffect,
  CallInput,
  Target,
} from './call-messages.js';

/** One round of a call's attempts goes to at most this many servers. */
const ATTEMPT_COUNT_MAX = 3;
/**
 * If the first server has not answered after this time, it is pinged. If the ping stays unanswered
 * for the same time again, a repeatable call is also sent to another server.
 */
const FIRST_PACE_MS = 1000;
/** Like {@link FIRST_PACE_MS}, for every further server that the call tries. */
const NEXT_PACE_MS = 300;
/**
 * How long a ping may stay unanswered before the call abandons that server. A call that was sent
 * and must not run twice keeps waiting.
 */
const TIMEOUT_MS = 3000;
/** Progress proves for this long that the server is alive. */
const STALL_MS = 1000;
/** The pause between the rounds of a call that waits at a silent server doubles up to this. */
const RETRY_MS_MAX = 16_000;

type AttemptState =
  /** The answer is not late yet, or bytes have arrived lately. */
  | 'waiting'
  /** The answer is late, so the server has got a ping. */
  | 'pinged'
  /** The ping is late, too. A repeatable call has also gone to another server. */
  | 'overdue'
  /** The server lives, and gets pings at intervals. Only for a repeatable call. */
  | 'watched'
  /** The watched server has stopped answering. The attempt stays open, since the server may only be slow. */
  | 'silent'
  /** The call must not run twice, so it waits for this server's answer. */
  | 'held'
  /** The server has refused the call, and the router looks for one that serves. */
  | 'refused';

interface Attempt<Route> {
  readonly id: number;
  readonly target: Target<Route>;
  readonly startedAtMs: number;
  state: AttemptState;
  /** How long its ping may stay unanswered before it is overdue. */
  paceMs: number;
  isSent: boolean;
  progressAtMs: number;
}

export interface CallCoreOptions {
  /** Whether the call may run twice without harm. */
  readonly isRepeatable: boolean;
  /** Whether the call waits on purpose, so that its slowness alone is no sign of a fault. */
  readonly isLongPoll?: boolean;
}

/** Decides which servers get one call, and when. The attempts go out in rounds of a few servers. */
export class CallCore<Route> {
  readonly #isRepeatable: boolean;
  readonly #isLongPoll: boolean;
  #open: Attempt<Route>[] = [];
  /** The places of the open attempts, and all that this round has tried. */
  #tried: string[] = [];
  /** The places of earlier rounds. They come last, so that each server gets its turn. */
  #triedEarlier: string[] | undefined;
  #roundCount = 0;
  /** A server that has refused the call. It gets the call again if no other server takes it. */
  #refuser: Target<Route> | undefined;
  #lastError: unknown;
  #retryMs = FIRST_PACE_MS;
  /** In the phase `pausing`, all open attempts are silent, and the next round is scheduled. */
  #phase: 'trying' | 'pausing' | 'ended' = 'trying';
  #nextId = 0;
  #nowMs = 0;
  #effects: CallEffect<Route>[] = [];

  constructor({ isRepeatable, isLongPoll = false }: CallCoreOptions) {
    this.#isRepeatable = isRepeatable;
    this.#isLongPoll = isLongPoll;
  }

  /** Whether the answer to `find` must leave out the server at this place. */
  isTried(place: string): boolean {
    if (this.#roundCount >= ATTEMPT_COUNT_MAX) return true;
    return this.#tried.includes(place) || this.#triedEarlier?.includes(place) === true;
  }

  step(input: CallInput<Route>, nowMs: number): readonly CallEffect<Route>[] {
    this.#nowMs = nowMs;
    this.#effects = [];
    if (this.#phase !== 'ended') this.#onInput(input);
    return this.#effects;
  }

  #emit(effect: CallEffect<Route>): void {
    this.#effects.push(effect);
  }

  #onInput(input: CallInput<Route>): void {
    switch (input.type) {
      case 'start':
        this.#emit({ type: 'find' });
        return;
      case 'found':
        // The search may still find a server. A write could not move there, so it lets itself be refused.
        this.#send(input.target, this.#isRepeatable && input.isLastResort);
        return;
      case 'not-found':
        this.#onNotFound(input.error);
        return;
      case 'retry-due':
        this.#onRetryDue();
        return;
      case 'answered':
        this.#end({ type: 'resolve' }, input.id);
        return;
      default: {
        const attempt = this.#open.find(({ id }) => id === input.id);
        if (attempt !== undefined) this.#onAttemptInput(attempt, input);
      }
    }
  }

  #onAttemptInput(attempt: Attempt<Route>, input: AttemptInput<Route>): void {
    switch (input.type) {
      case 'sent':
        attempt.isSent = true;
        return;
      case 'progress':
        attempt.progressAtMs = this.#nowMs;
        return;
      case 'failed':
        this.#onFailed(attempt, input.outcome, input.error);
        return;
      case 'refused':
        this.#onRefused(attempt);
        return;
      case 'due':
        this.#onDue(attempt, input.servedAtMs);
        return;
      case 'ping-result':
        this.#onPingResult(attempt, input.result);
        return;
      case 'silent':
        this.#onSilent(attempt);
        return;
      case 'recovered':
        this.#onRecovered(attempt);
        return;
      case 'other-serving':
        this.#move(attempt, input.target);
        return;
      case 'search-result':
        this.#leaveRefuser(attempt, input.target);
    }
  }

  #send(target: Target<Route>, isLastResort: boolean): void {
    const waitMs = this.#tried.length === 0 ? FIRST_PACE_MS : NEXT_PACE_MS;
    if (!this.#tried.includes(target.place)) {
      this.#tried.push(target.place);
      this.#roundCount += 1;
    }
    if (this.#refuser?.place === target.place) this.#refuser = undefined;
    const id = this.#nextId++;
    this.#endPause();
    this.#open.push({
      id,
      target,
      startedAtMs: this.#nowMs,
      state: 'waiting',
      paceMs: waitMs,
      isSent: false,
      progressAtMs: Number.NEGATIVE_INFINITY,
    });
    this.#emit({ type: 'send', id, target, isLastResort, waitMs });
  }

  #tryNext(): void {
    this.#emit({ type: 'failover' });
    this.#emit({ type: 'find' });
  }

  /** If no server is left, the call ends when its last open attempt does. */
  #onNotFound(error: unknown): void {
    if (this.#triedEarlier !== undefined && this.#roundCount < ATTEMPT_COUNT_MAX) {
      this.#triedEarlier = undefined;
      this.#emit({ type: 'find' });
    } else if (this.#refuser !== undefined) this.#send(this.#refuser, true);
    else if (this.#open.length === 0)
      this.#end({ type: 'reject', error: this.#lastError ?? error });
    else if (this.#open.every(({ state }) => state === 'silent')) this.#pause();
  }

  /**
   * A call that is left with silent servers may never get an answer, and the others may only have
   * been in an election. So it tries those again, unless an answer has begun to arrive, or one of
   * the silent servers recovers meanwhile.
   */
  #pause(): void {
    this.#phase = 'pausing';
    this.#emit({ type: 'retry', waitMs: this.#retryMs });
    for (const { id } of this.#open) this.#emit({ type: 'probe', id });
  }

  #endPause(): void {
    if (this.#phase !== 'pausing') return;
    this.#phase = 'trying';
    this.#emit({ type: 'cancel-retry' });
  }

  #onRetryDue(): void {
    if (this.#phase !== 'pausing') return;
    this.#retryMs = Math.min(2 * this.#retryMs, RETRY_MS_MAX);
    if (this.#open.some(({ progressAtMs }) => progressAtMs > this.#nowMs - STALL_MS)) {
      this.#pause();
      return;
    }
    this.#phase = 'trying';
    this.#beginRound([...new Set([...(this.#triedEarlier ?? []), ...this.#tried])]);
    this.#emit({ type: 'find' });
  }

  /** All servers count as untried again, except for those at which the call waits. */
  #beginRound(triedEarlier?: string[]): void {
    this.#triedEarlier = triedEarlier;
    this.#tried = this.#open.map(({ target }) => target.place);
    this.#roundCount = 0;
  }

  #onDue(attempt: Attempt<Route>, servedAtMs: number): void {
    const { id, state, paceMs } = attempt;
    if (state === 'refused') this.#leaveRefuser(attempt, undefined);
    if (state === 'overdue') this.#giveUp(attempt);
    if ((state !== 'waiting' && state !== 'pinged') || this.#waitsForTransfer(attempt)) return;
    if (state === 'pinged') {
      attempt.state = 'overdue';
      this.#emit({ type: 'await-ping', id, waitMs: TIMEOUT_MS - paceMs });
      if (this.#isRepeatable) this.#tryNext();
    } else if (this.#isLongPoll && this.#isRepeatable && servedAtMs >= attempt.startedAtMs) {
      this.#watch(attempt, servedAtMs);
    } else {
      attempt.state = 'pinged';
      this.#emit({ type: 'ping', id, waitMs: paceMs });
    }
  }

  /** @returns true if the attempt has made progress lately; it is then checked again later. */
  #waitsForTransfer(attempt: Attempt<Route>): boolean {
    const waitMs = attempt.progressAtMs + STALL_MS - this.#nowMs;
    if (waitMs < 1) return false;
    attempt.state = 'waiting';
    attempt.paceMs = FIRST_PACE_MS;
    this.#emit({ type: 'wait', id: attempt.id, waitMs });
    return true;
  }

  #onPingResult(attempt: Attempt<Route>, result: 'serving' | 'not-serving' | 'failed'): void {
    const { id, state } = attempt;
    if (state === 'refused' || state === 'watched' || state === 'silent') return;
    if (result === 'failed') this.#giveUp(attempt);
    else if (this.#isRepeatable) this.#watch(attempt, this.#nowMs);
    else this.#hold(attempt);
    // A write that was sent cannot move, but the search spares the next ones this server.
    if (result === 'not-serving') this.#emit({ type: 'find-replacement', id });
  }

  #watch(attempt: Attempt<Route>, provenAtMs: number): void {
    attempt.state = 'watched';
    this.#emit({ type: 'watch', id: attempt.id, provenAtMs });
  }

  #hold(attempt: Attempt<Route>): void {
    attempt.state = 'held';
    this.#emit({ type: 'hold', id: attempt.id });
  }

  #onSilent(attempt: Attempt<Route>): void {
    if (attempt.state !== 'watched' || this.#waitsForTransfer(attempt)) return;
    attempt.state = 'silent';
    this.#tryNext();
  }

  #onRecovered(attempt: Attempt<Route>): void {
    if (attempt.state !== 'silent') return;
    this.#endPause();
    this.#retryMs = FIRST_PACE_MS;
    this.#beginRound();
    this.#watch(attempt, this.#nowMs);
  }

  /**
   * Takes a repeatable call away from a server that cannot serve. All attempts are cancelled, since
   * their answers would be old. A call may wait for hours, so their servers count as untried again.
   */
  #move({ state }: Attempt<Route>, target: Target<Route>): void {
    if (!this.#isRepeatable || state === 'refused') return;
    this.#closeAll();
    this.#beginRound();
    this.#send(target, false);
  }

  /** A repeatable call waits only briefly for the search, since it can still move afterwards. */
  #onRefused(attempt: Attempt<Route>): void {
    const waitMs = this.#isRepeatable ? NEXT_PACE_MS : FIRST_PACE_MS;
    attempt.state = 'refused';
    this.#endPause();
    this.#emit({ type: 'search', id: attempt.id, waitMs });
  }

  /** Sends a refused call to a server that can serve, or else to the same server again. */
  #leaveRefuser(attempt: Attempt<Route>, other: Target<Route> | undefined): void {
    if (attempt.state !== 'refused') return;
    this.#close(attempt, false);
    this.#refuser = attempt.target;
    const isNew = other !== undefined && !this.#tried.includes(other.place);
    if (isNew && this.#roundCount < ATTEMPT_COUNT_MAX) this.#send(other, false);
    else this.#send(attempt.target, true);
  }

  /**
   * Abandons the attempt at a server that answers no ping, and tries the next server. If the request
   * was already sent and must not run twice, the call keeps waiting instead.
   */
  #giveUp(attempt: Attempt<Route>): void {
    if (this.#waitsForTransfer(attempt)) return;
    if (attempt.isSent && !this.#isRepeatable) {
      this.#hold(attempt);
      return;
    }
    this.#close(attempt, true);
    this.#tryNext();
  }

  #onFailed(attempt: Attempt<Route>, outcome: AttemptOutcome, error: unknown): void {
    if (outcome === 'answered') {
      this.#end({ type: 'reject', error }, attempt.id);
      return;
    }
    this.#lastError = error;
    this.#emit({ type: 'report-failure', id: attempt.id });
    this.#close(attempt, false);
    if (outcome === 'not-run' || this.#isRepeatable) this.#tryNext();
    else this.#end({ type: 'reject', error });
  }

  #close(attempt: Attempt<Route>, cancels: boolean): void {
    this.#open = this.#open.filter((other) => other !== attempt);
    this.#emit({ type: 'close', id: attempt.id, cancels });
  }

  /** @param endedId - an attempt that has its answer, and so needs no cancelling. */
  #closeAll(endedId?: number): void {
    for (const { id } of this.#open) this.#emit({ type: 'close', id, cancels: id !== endedId });
    this.#open = [];
  }

  #end(outcome: CallEffect<Route>, endedId?: number): void {
    this.#endPause();
    this.#phase = 'ended';
    this.#closeAll(endedId);
    this.#emit(outcome);
  }
}
