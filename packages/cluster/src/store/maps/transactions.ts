import type { CancelSignal } from '@konsul/runtime';
import { ClusterError, isClusterError } from '../../errors.js';
import type { StoreAccess, TransactionView } from '../access/store-access.js';
import type { Place } from '../access/transaction-lines.js';
import type { Deadline } from '../api/deadline.js';
import { TRANSACTION_KEY_COUNT_MAX } from '../api/limits.js';
import type { WriteRoom } from '../bounds/open-writes.js';
import { type Reads, reservationsOf } from '../core/map-operations.js';
import type { Conflict } from '../core/outcome.js';
import { warnOfSkip } from '../jobs/queue-space.js';
import type { Result as Sent } from '../sending/sender.js';
import { Attempt } from './attempt.js';

/** A loser reserves its keys for a few times its own duration, so a process that dies delays others briefly. */
const RESERVE_MS_MIN = 250;
const RESERVE_MS_MAX = 5_000;
/** No reservation helps against keys that expire, so a transaction that keeps losing stops blocking others. */
const FUTILE_COUNT_MAX = 20;
/** After this many runs that lacked a key, a client's transaction is told about `tx.load`. */
const FETCH_COUNT_USUAL = 20;
/** A slower function is not run again without a reservation, which costs only a round trip. */
const SLOW_RUN_MS = 500;
/** With time for fewer runs, a line would save little, and could cost the last one. */
const LINE_RUNS_MIN = 5;
const NOT_DONE = 'the transaction is not done';
const USE_LOAD = 'its function reads one new key in each run; fetch them all at once with tx.load';

/**
 * Runs `work` on a version of the store until the log confirms what it has read. An error or a result
 * without writes may rest on stale data, too, and is confirmed by a read.
 *
 * @param knownKeys - `work` will read these.
 */
export async function runTransaction<Result>(
  access: StoreAccess,
  work: (attempt: Attempt) => Result,
  deadline: Deadline,
  knownKeys: readonly string[] = [],
): Promise<Awaited<Result>> {
  for (;;) {
    const transaction = new RunningTransaction(access, deadline, knownKeys);
    try {
      const done = await transaction.run(work);
      if (done !== undefined) return await done.result;
    } finally {
      transaction.release();
    }
  }
}

interface Run<Result> {
  readonly attempt: Attempt;
  readonly result: Promise<Awaited<Result>>;
}

/** The state of one transaction over all its attempts in one history of the store. */
class RunningTransaction {
  readonly #access: StoreAccess;
  readonly #deadline: Deadline;
  readonly #view: TransactionView;
  readonly #room: WriteRoom;
  readonly #place: Place;
  readonly #historyEnded: CancelSignal;
  #ticket = 0;
  #reserved: readonly string[] = [];
  /** The version of the last run is known to be outdated. */
  #isStale = false;
  /** The durations of the last complete run, with its fetches, and of the last commit. */
  #runMs = 0;
  #commitMs = 0;
  /** The function's own part of that run. A slow fetch says nothing about the next run. */
  #workMs = 0;
  #futileCount = 0;

  constructor(access: StoreAccess, deadline: Deadline, knownKeys: readonly string[]) {
    this.#access = access;
    this.#deadline = deadline;
    this.#view = access.view(deadline, knownKeys);
    this.#room = access.openWrites.room();
    this.#historyEnded = access.history.ended;
    this.#place = access.lines.place();
  }

  /** @returns undefined if the history has ended, and nothing was written. */
  async run<Result>(work: (attempt: Attempt) => Result): Promise<Run<Result> | undefined> {
    while (!this.#historyEnded.aborted) {
      const run = await this.#runToEnd(work);
      const { attempt } = run;
      if (attempt.writeCount === 0) this.#place.keepOnly([], this.#runMs);
      const isRead = attempt.writeCount === 0 && this.#ticket === 0;
      const isDone = isRead
        ? (await this.#view.confirm(attempt.reads)) && !this.#historyEnded.aborted
        : await this.#commit(attempt);
      if (isDone && !attempt.isWithdrawn) return run;
    }
    return undefined;
  }

  release(): void {
    this.#room.release();
    this.#place.leave();
  }

  /** Runs the function until the view has had all that it reads. */
  async #runToEnd<Result>(work: (attempt: Attempt) => Result): Promise<Run<Result>> {
    const [access, deadline, view] = [this.#access, this.#deadline, this.#view];
    const startMs = access.host.clock.nowMs();
    for (let fetchCount = 0; ; fetchCount += 1) {
      const checkFetches = (): void => {
        if (fetchCount >= FETCH_COUNT_USUAL) deadline.check(NOT_DONE, access.problem() ?? USE_LOAD);
      };
      if (fetchCount === FETCH_COUNT_USUAL)
        access.log.warn('fetches', `a transaction is slow, since ${USE_LOAD}`, {});
      this.#room.release();
      const beginning = view.begin(this.#isStale);
      if (beginning !== undefined) await beginning.finally(checkFetches);
      this.#isStale = false;
      const attempt = new Attempt(view, this.#room, this.#reserved.length > 0);
      const calledAtMs = access.host.clock.nowMs();
      const result = (async () => work(attempt))() as Promise<Awaited<Result>>;
      const running = deadline.awaitEnd(result.catch(() => attempt.dropWrites()));
      await this.#place.limit(running, reserveMsOf(this.#runMs));
      attempt.isOpen = false;
      this.#workMs = access.host.clock.nowMs() - calledAtMs - view.loadMs;
      if (attempt.refusal !== undefined) throw attempt.refusal;
      checkFetches();
      deadline.check(NOT_DONE, access.problem() ?? 'its function has taken the time');
      if (view.checkGuesses !== undefined) await view.checkGuesses();
      if (view.isIncomplete) continue;
      this.#runMs = access.host.clock.nowMs() - startMs;
      return { attempt, result };
    }
  }

  /** @returns false if the function must run again. */
  async #commit(attempt: Attempt): Promise<boolean> {
    const [access, deadline, place] = [this.#access, this.#deadline, this.#place];
    const { reads, jobs } = attempt;
    checkCounts(attempt);
    if (jobs !== undefined && !access.hasVersion2)
      await place.limit(access.awaitVersion2(deadline, 'a job in a transaction'), RESERVE_MS_MIN);
    const names = attempt.changedReads;
    place.keepOnly(names, this.#runMs);
    // Other writes wait for a transaction with reservations, so that one must not wait for them.
    const mayWait = this.#ticket === 0 && deadline.leftMs >= LINE_RUNS_MIN * this.#workMs;
    const turn = mayWait ? place.awaitTurn(names, deadline) : undefined;
    if (turn !== undefined) {
      await turn;
      const reason = 'it waits for earlier transactions of this process with the same keys';
      deadline.check(NOT_DONE, access.problem() ?? reason);
      this.#isStale = true;
      if (this.#workMs < SLOW_RUN_MS) return false;
    } else if (this.#futileCount < FUTILE_COUNT_MAX) place.beginCommit(names);
    else place.leave();
    const sent = await this.#send(attempt, reads);
    if (sent === undefined) return false;
    const { outcome, revision } = sent;
    if (outcome.refusal === 'conflict') {
      attempt.recall = undefined;
      await this.#giveWay(outcome, revision, reads);
      return false;
    }
    if (!access.accepted(outcome).isDone) warnOfSkip(access, jobs?.adds ?? []);
    return true;
  }

  /** @returns undefined if the attempt is withdrawn, or its history has ended before it was sent. */
  async #send(attempt: Attempt, reads: Reads): Promise<Sent<'commit'> | undefined> {
    if (attempt.isWithdrawn || this.#historyEnded.aborted) return undefined;
    const { sender, host } = this.#access;
    const sentMs = host.clock.nowMs();
    const wanted = new Set(this.#reserved.length === 0 ? [] : reservationsOf(reads));
    const isFutile = this.#futileCount >= FUTILE_COUNT_MAX;
    const commit = {
      writes: [...attempt.writes.values()],
      dropped: this.#reserved.filter((one) => !wanted.has(one)),
      reserveMs: isFutile ? 0 : reserveMsOf(this.#runMs + this.#commitMs),
      jobs: attempt.jobs,
      ...reads,
    };
    const operation = { type: 'commit', ticket: this.#ticket, commit } as const;
    const { result, batch } = sender.begin(operation, this.#deadline.rest);
    attempt.recall = () =>
      batch.withdraw(operation, () => new ClusterError('ABORTED', 'the commit is withdrawn'));
    try {
      const sent = await result;
      this.#commitMs = host.clock.nowMs() - sentMs;
      return sent;
    } catch (error) {
      const isDropped = isClusterError(error, 'ANSWER_LOST') && !error.mayHaveRun;
      if (isDropped) attempt.recall = undefined;
      if (attempt.isWithdrawn || isDropped) return undefined;
      throw error;
    }
  }

  #giveWay(conflict: Conflict, revision: number, reads: Reads): Promise<void> {
    const { ticket, rival } = conflict;
    this.#futileCount = this.#ticket > 0 && rival === undefined ? this.#futileCount + 1 : 0;
    this.#ticket = ticket;
    this.#reserved = reservationsOf(reads);
    this.#isStale = true;
    const waiting = this.#access.giveWay(conflict, revision, this.#deadline);
    if (rival === undefined) return waiting;
    return this.#place.limit(waiting, reserveMsOf(this.#commitMs), rival);
  }
}

function reserveMsOf(attemptMs: number): number {
  return Math.ceil(Math.min(RESERVE_MS_MAX, RESERVE_MS_MIN + 2 * attemptMs));
}

function checkCounts({ readCount, writeCount }: Attempt): void {
  if (Math.max(readCount, writeCount) <= TRANSACTION_KEY_COUNT_MAX) return;
  const counts = `reads ${readCount} keys or lists, and writes ${writeCount} keys or jobs`;
  const detail = `the transaction ${counts}; the limit is ${TRANSACTION_KEY_COUNT_MAX} of each`;
  throw new ClusterError('TOO_LARGE', detail);
}
