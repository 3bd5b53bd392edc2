import type { Clock } from '@konsul/runtime';
import { Crowd } from '../../request/crowd.js';
import type { KeptAnswers } from '../../request/kept/kept-answers.js';
import type { ReadyAnswer } from './ready-answer.js';

/** After this many reads in a row that woke nobody, the requests of a group wait each by itself. */
const IDLE_READ_COUNT_MAX = 3;
/** How long a question is not read for a group again after its answer could not be kept. */
const UNKEPT_MS = 30_000;
const UNKEPT_COUNT_MAX = 4096;

/** Reads the answer to a question, and keeps it. Undefined: it failed or cannot be kept. */
export type SharedRead = (isAdmitted: boolean) => Promise<ReadyAnswer | undefined>;

/** A blocking query. */
export interface WaitingRequest {
  /** The key of its question, without the parameters that make it wait. */
  readonly key: string;
  readonly minIndex: number;
  readonly untilMs: number;
  readonly read: SharedRead;
  /** Whether it was counted against the rate limit. */
  isAdmitted: boolean;
  /** Whether its client is gone or the listener stops. */
  isCancelled: boolean;
  /** Ends its wait; set while it waits in a group. */
  wake?: ((outcome: Outcome) => void) | undefined;
}

/** A newer answer; `timeout`; or undefined: the request must go on by itself. */
type Outcome = ReadyAnswer | 'timeout' | undefined;

/** The requests that wait for the same question. */
interface Group {
  readonly requests: Set<WaitingRequest>;
  readonly read: SharedRead;
  /** The answer that they know. Its change wakes the group. */
  answer: ReadyAnswer;
  /** Ends the group's hold on the answer. */
  letGo: () => void;
  isReading: boolean;
}

export interface SharedWaitsOptions {
  readonly find: (key: string) => ReadyAnswer | undefined;
  readonly kept: KeptAnswers<ReadyAnswer>;
  readonly clock: Clock;
}

/**
 * Lets blocking queries for the same question and token wait together. A change then costs one read
 * and one conversion to JSON, however many requests wait.
 */
export class SharedWaits {
  readonly #options: SharedWaitsOptions;
  readonly #groups = new Map<string, Group>();
  /** The read that is under way for each question. */
  readonly #reads = new Map<string, Promise<ReadyAnswer | undefined>>();
  /** The time until which each of these questions is left to its single requests. */
  readonly #unkept = new Map<string, number>();
  readonly #crowd = new Crowd();

  constructor(options: SharedWaitsOptions) {
    this.#options = options;
  }

  /**
   * Waits for an answer with a higher index, or until the time is up.
   *
   * @returns undefined if the request must take the usual way, which also explains every failure.
   * @throws RequestError RATE_LIMITED
   */
  async wait(request: WaitingRequest): Promise<ReadyAnswer | undefined> {
    const known = await this.#present(request, request.minIndex);
    if (known === undefined || known.index > request.minIndex) return known;
    // The usual way knows whether a higher index comes from before a restore.
    if (known.index < request.minIndex || request.isCancelled) return undefined;
    const outcome = await this.#join(request, known);
    if (outcome === 'timeout') return await this.#present(request, 0);
    await this.#crowd.enter();
    return outcome;
  }

  /** Call it when an answer has changed. */
  onChanged(key: string, answer: ReadyAnswer): void {
    const group = this.#groups.get(key);
    if (group?.answer === answer && !group.isReading) void this.#refresh(key, group);
  }

  /**
   * The present answer to a question. An answer with the index `waitedIndex` needs no confirmation:
   * it is not sent, and its watch reports what was missed.
   */
  async #present(request: WaitingRequest, waitedIndex: number): Promise<ReadyAnswer | undefined> {
    const { key } = request;
    for (let attempt = 0; attempt < 2; attempt += 1) {
      // A read that began before this request arrived may lack a write that the client knows of. So
      // its answer is checked like any kept one.
      if (this.#reads.has(key)) await this.#reads.get(key);
      const answer = this.#options.find(key);
      if (answer !== undefined && (await isPresent(answer, waitedIndex))) {
        if (!request.isAdmitted) answer.basis.admit();
        request.isAdmitted = true;
        return answer;
      }
      if (request.isCancelled || this.#isUnkept(key)) return undefined;
      if (this.#reads.has(key)) continue;
      const read = await this.#read(key, request.read, request.isAdmitted);
      request.isAdmitted ||= read !== undefined;
      return read;
    }
    return undefined;
  }

  #isUnkept(key: string): boolean {
    return (this.#unkept.get(key) ?? 0) > this.#options.clock.nowMs();
  }

  #read(key: string, read: SharedRead, isAdmitted: boolean): Promise<ReadyAnswer | undefined> {
    const reading =
      this.#reads.get(key) ??
      read(isAdmitted).then((answer) => {
        this.#reads.delete(key);
        if (answer !== undefined) return answer;
        if (this.#unkept.size >= UNKEPT_COUNT_MAX) this.#unkept.clear();
        this.#unkept.set(key, this.#options.clock.nowMs() + UNKEPT_MS);
        return undefined;
      });
    this.#reads.set(key, reading);
    return reading;
  }

  #join(request: WaitingRequest, answer: ReadyAnswer): Promise<Outcome> {
    const { key, read } = request;
    const known = this.#groups.get(key);
    const group = known ?? {
      requests: new Set(),
      read,
      answer,
      letGo: this.#hold(answer),
      isReading: false,
    };
    this.#groups.set(key, group);
    return new Promise((resolve) => {
      const cancel = this.#options.clock.schedule(request.untilMs, () => request.wake?.('timeout'));
      request.wake = (outcome) => {
        request.wake = undefined;
        cancel();
        group.requests.delete(request);
        if (group.requests.size === 0) this.#dissolve(key, group);
        resolve(outcome);
      };
      group.requests.add(request);
      if (hasChanged(group.answer)) this.onChanged(key, group.answer);
    });
  }

  #dissolve(key: string, group: Group): void {
    this.#groups.delete(key);
    group.letGo();
  }

  #hold(answer: ReadyAnswer): () => void {
    const { kept } = this.#options;
    kept.hold(answer);
    const stopFollowing = answer.basis.follow();
    return () => {
      stopFollowing();
      kept.letGo(answer);
    };
  }

  /** Reads the question of a group again, and wakes the requests for which the answer is new. */
  async #refresh(key: string, group: Group): Promise<void> {
    group.isReading = true;
    for (let count = 1; group.requests.size > 0 && hasChanged(group.answer); count += 1) {
      // Leave the call stack of the change: it may be in the middle of applying the log.
      await this.#crowd.enter();
      const answer = await this.#read(key, group.read, true);
      const isSame = answer?.hasContentOf(group.answer) === true;
      for (const request of [...group.requests]) {
        if (answer === undefined || answer.index < request.minIndex) request.wake?.(undefined);
        else if (answer.index > request.minIndex || !isSame) request.wake?.(answer);
        else if (count > IDLE_READ_COUNT_MAX) request.wake?.(undefined);
      }
      if (answer === undefined || group.requests.size === 0) break;
      const { letGo } = group;
      group.answer = answer;
      group.letGo = this.#hold(answer);
      letGo();
    }
    group.isReading = false;
  }
}

function hasChanged({ basis }: ReadyAnswer): boolean {
  return basis.validity.standing === 'changed';
}

async function isPresent(answer: ReadyAnswer, waitedIndex: number): Promise<boolean> {
  const checked = answer.basis.check();
  if (checked === 'unconfirmed' && answer.index === waitedIndex) return true;
  const freshness = checked === 'unconfirmed' ? await answer.basis.confirm() : checked;
  if (freshness !== undefined) answer.stamp(freshness);
  return freshness !== undefined;
}
