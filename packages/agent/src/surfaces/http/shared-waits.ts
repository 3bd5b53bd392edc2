import { type Clock, turnsOf } from '@konsul/runtime/internal';
import type { AnswerCache } from '../../request/cache/answer-cache.js';
import type { CachedHttpResponse } from './cached-response.js';
import type { Question } from './question-key.js';

/**
 * After this many shared reads in a row that woke no request, the group is dissolved and its
 * requests wait individually.
 */
const IDLE_READ_COUNT_MAX = 3;
/** How long shared reads are suspended for a question after its answer could not be cached. */
const UNKEPT_MS = 30_000;
const UNKEPT_COUNT_MAX = 4096;

/**
 * Reads the answer to a question with one request's token, and caches it. Resolves with `denied` or
 * `limited` if that token was, and with undefined if the read failed otherwise or the answer
 * cannot be cached. `isAdmitted` says that the read was already counted against the rate limit.
 */
export type SharedRead = (
  isAdmitted: boolean,
) => Promise<CachedHttpResponse | 'denied' | 'limited' | undefined>;

/** A blocking query. */
export interface WaitingRequest {
  /** The cache keys of the request, without the parameters that make it wait. */
  readonly question: Question;
  readonly minIndex: number;
  readonly untilMs: number;
  readonly read: SharedRead;
  /** Whether the request was counted against the rate limit. */
  isAdmitted: boolean;
  /** Whether the client has disconnected or the listener is stopping. */
  isCancelled: boolean;
  /** Ends the request's wait. Only set while the request waits in a group. */
  wake?: ((outcome: Outcome) => void) | undefined;
}

/**
 * How a shared wait ends: with a newer answer, with `timeout`, with `regroup` if the request may
 * belong to another group, or with undefined if it must continue individually.
 */
type Outcome = CachedHttpResponse | 'timeout' | 'regroup' | undefined;

/** The requests that wait on the answer under one key. */
interface Group {
  readonly requests: Set<WaitingRequest>;
  /** The answer that the waiting requests already have. When it changes, the group is woken. */
  answer: CachedHttpResponse;
  /** Releases the answer, which the group keeps pinned in the cache and watched for changes. */
  unpin: () => void;
  isReading: boolean;
}

export interface SharedWaitsOptions {
  readonly find: (question: Question) => CachedHttpResponse | undefined;
  readonly cache: AnswerCache<CachedHttpResponse>;
  readonly clock: Clock;
}

/**
 * Lets blocking queries wait together that get the same answer: those of one token, or of one
 * audience. A change then costs one read and one conversion to JSON, however many requests wait.
 */
export class SharedWaits {
  readonly #options: SharedWaitsOptions;
  readonly #groups = new Map<string, Group>();
  /** The read that is under way for each question. */
  readonly #reads = new Map<string, Promise<CachedHttpResponse | undefined>>();
  /**
   * Questions whose answer could not be cached, each with the time until which its requests are
   * handled individually.
   */
  readonly #unkept = new Map<string, number>();

  constructor(options: SharedWaitsOptions) {
    this.#options = options;
  }

  /**
   * Waits for an answer with an index above `request.minIndex`. If the time runs out first, returns
   * the current answer. The caller must ask the answer's `isFor` before it sends it.
   *
   * @returns undefined if the request must be answered by its route instead. This also happens
   * after a failure, so that the route reports the error.
   * @throws RequestError RATE_LIMITED
   */
  async wait(request: WaitingRequest): Promise<CachedHttpResponse | undefined> {
    let held: CachedHttpResponse | undefined;
    for (;;) {
      const known = await this.#present(request, held === undefined ? request.minIndex : 0);
      if (known === undefined) return undefined;
      // Other permissions change the answer, but not its index.
      if (known.index >= request.minIndex && held?.hasContentOf(known) === false) return known;
      // Only a server can tell whether a selective answer has changed since the caller's index.
      if (known.index > request.minIndex) {
        return known.isSelective && request.minIndex > 1 ? undefined : known;
      }
      // Leave the request to its route if it waits for an index above the current one: the route can
      // tell whether that index dates from before a restore.
      if (known.index < request.minIndex || request.isCancelled) return undefined;
      const outcome = await this.#join(request, known);
      if (outcome === 'timeout') return await this.#present(request, 0);
      await turnsOf(this.#options.clock).admit(this);
      if (outcome !== 'regroup') return outcome;
      held = known;
    }
  }

  /**
   * Reports that the data of an answer has changed. If a group waits on that answer, its read is
   * repeated.
   */
  onChanged(answer: CachedHttpResponse): void {
    const group = this.#groups.get(answer.key);
    if (group?.answer === answer && !group.isReading) void this.#refresh(answer.key, group);
  }

  /**
   * Returns the current answer to a question, from the cache or by a new read; undefined if no
   * cacheable answer can be had. A cached answer normally has to be confirmed as current. That step
   * is skipped if its index is `waitedIndex`: the request will not send this answer but wait for it
   * to change, and the watch reports any change that was missed.
   */
  async #present(
    request: WaitingRequest,
    waitedIndex: number,
  ): Promise<CachedHttpResponse | undefined> {
    const { question } = request;
    for (let attempt = 0; attempt < 2; attempt += 1) {
      let answer = this.#options.find(question);
      const key = answer?.key ?? question.ownKey;
      // Wait for a running read, but then validate its answer like any cached one. That read began
      // before this request arrived, so it may lack a write that the client knows of.
      if (this.#reads.has(key)) {
        await this.#reads.get(key);
        answer = this.#options.find(question);
      }
      if (answer !== undefined && (await isPresent(answer, waitedIndex))) {
        if (!request.isAdmitted) answer.validator.admit();
        request.isAdmitted = true;
        return answer;
      }
      if (request.isCancelled || this.#isUnkept(key)) return undefined;
      if (this.#reads.has(key)) continue;
      const read = await this.#read(key, request, request.isAdmitted);
      request.isAdmitted ||= read !== undefined;
      return read;
    }
    return undefined;
  }

  #isUnkept(key: string): boolean {
    return (this.#unkept.get(key) ?? 0) > this.#options.clock.nowMs();
  }

  #read(
    key: string,
    request: WaitingRequest,
    isAdmitted: boolean,
  ): Promise<CachedHttpResponse | undefined> {
    const reading =
      this.#reads.get(key) ??
      request.read(isAdmitted).then((answer) => {
        this.#reads.delete(key);
        if (typeof answer === 'object') return answer;
        // The token may get the permission soon, and only a shared wait ends when it loses it again.
        if (answer === 'denied') {
          request.isAdmitted = true;
          return undefined;
        }
        if (this.#unkept.size >= UNKEPT_COUNT_MAX) this.#unkept.clear();
        // One token's refusal must not end the sharing for the others.
        const unkeptKey = answer === undefined ? key : request.question.ownKey;
        this.#unkept.set(unkeptKey, this.#options.clock.nowMs() + UNKEPT_MS);
        return undefined;
      });
    this.#reads.set(key, reading);
    return reading;
  }

  #join(request: WaitingRequest, answer: CachedHttpResponse): Promise<Outcome> {
    const { key, audience } = answer;
    const { question } = request;
    // The watch below reports only later changes of the token.
    if (!answer.isFor(question)) return Promise.resolve('regroup');
    const known = this.#groups.get(key);
    const group = known ?? {
      requests: new Set(),
      answer,
      unpin: this.#pin(answer),
      isReading: false,
    };
    this.#groups.set(key, group);
    return new Promise((resolve) => {
      const cancel = this.#options.clock.schedule(request.untilMs, () => request.wake?.('timeout'));
      const stopWatching = audience?.watch(question.token, () => request.wake?.('regroup'));
      request.wake = (outcome) => {
        request.wake = undefined;
        cancel();
        stopWatching?.();
        group.requests.delete(request);
        if (group.requests.size === 0) this.#dissolve(key, group);
        resolve(outcome);
      };
      group.requests.add(request);
      if (hasChanged(group.answer)) this.onChanged(group.answer);
    });
  }

  #dissolve(key: string, group: Group): void {
    this.#groups.delete(key);
    group.unpin();
  }

  #pin(answer: CachedHttpResponse): () => void {
    const { cache } = this.#options;
    cache.pin(answer);
    const stopFollowing = answer.validator.follow();
    return () => {
      stopFollowing();
      cache.unpin(answer);
    };
  }

  /**
   * Repeats the read for a group, and wakes the requests for which the answer is new. If the read
   * fails, or several reads in a row bring nothing new, the requests continue individually.
   */
  async #refresh(key: string, group: Group): Promise<void> {
    group.isReading = true;
    for (let count = 1; group.requests.size > 0 && hasChanged(group.answer); count += 1) {
      // Yield before reading, so that the read does not run inside the code that reported the
      // change. That code may be in the middle of applying the log.
      await turnsOf(this.#options.clock).admit(this);
      const [reader] = group.requests;
      if (reader === undefined) break;
      const answer = await this.#read(key, reader, true);
      const requests = [...group.requests];
      // The reader's permissions have changed, or its failure may be its own.
      if (answer === undefined ? key !== reader.question.ownKey : answer.key !== key) {
        for (const request of requests) request.wake?.('regroup');
        break;
      }
      // Compare the bodies only if the index does not decide, since they may have megabytes.
      const isSame =
        requests.some(({ minIndex }) => minIndex === answer?.index) &&
        answer?.hasContentOf(group.answer) === true;
      // A server lets these queries wait on, without a read for each change that does not matter.
      const isUnchanged = answer?.isSelective === true && answer.hasContentOf(group.answer);
      for (const request of requests) {
        if (answer === undefined || answer.index < request.minIndex) request.wake?.(undefined);
        else if (isUnchanged && answer.index > request.minIndex) request.wake?.(undefined);
        else if (answer.index > request.minIndex || !isSame) request.wake?.(answer);
        else if (count > IDLE_READ_COUNT_MAX) request.wake?.(undefined);
      }
      if (answer === undefined || group.requests.size === 0) break;
      const { unpin } = group;
      group.answer = answer;
      group.unpin = this.#pin(answer);
      unpin();
    }
    group.isReading = false;
  }
}

function hasChanged({ validator }: CachedHttpResponse): boolean {
  return validator.validity.status === 'changed';
}

async function isPresent(answer: CachedHttpResponse, waitedIndex: number): Promise<boolean> {
  if (answer.index === waitedIndex && answer.validator.check() === 'unconfirmed') return true;
  return await answer.isValid();
}
