import type { ApiResponse } from '../../kit/http/api-response.js';
import { AnswerCache } from '../../request/cache/answer-cache.js';
import type { Audience, CacheValidator } from '../../request/cache/cache-validator.js';
import { CachedHttpResponse } from './cached-response.js';
import type { Dispatcher } from './dispatcher.js';
import type { Incoming } from './incoming.js';
import type { Question } from './question-key.js';
import { type RenderedResponse, type RenderOptions, render } from './rendered-response.js';

/** Longer answers are not cached. They are streamed in pieces while they are read. */
const ANSWER_BYTES_MAX = 524_288;
/** The limit for a list of shared parts, whose JSON is cheap to gather again after a change. */
const SHARED_BYTES_MAX = 8_388_608;

export interface HttpCacheOptions {
  readonly dispatcher: Dispatcher;
  /** Memory limit for all cached answers together. */
  readonly bytesMax: number;
  /** Returns a value that changes with each change of the configuration. */
  readonly configVersion: () => unknown;
  /**
   * Called when the data of an answer has changed, if the answer is cached or blocking queries wait
   * on it.
   */
  readonly onChanged: (answer: CachedHttpResponse) => void;
}

/** The result of a request that was answered by its route, not from the cache. */
export interface MadeAnswer {
  readonly response: RenderedResponse;
  /**
   * The cache entry for the response, if it could be cached. Its data may have changed meanwhile.
   */
  readonly cached?: CachedHttpResponse;
  /** Whether the cached response is a list of shared parts. */
  readonly isShared?: boolean;
}

/** The response cache of one listener. Responses are stored under the keys of their requests. */
export class HttpCache {
  readonly cache: AnswerCache<CachedHttpResponse>;
  readonly #options: HttpCacheOptions;
  /** The bytes beyond `ANSWER_BYTES_MAX` of all answers that are being gathered or sent. */
  #gatheredBytes = 0;
  /** The gathered responses with such bytes, and the number of clients that each is being sent to. */
  readonly #bodies = new WeakMap<
    RenderedResponse,
    { readonly bytes: number; readerCount: number }
  >();
  #isStopped = false;

  constructor(options: HttpCacheOptions) {
    this.#options = options;
    this.cache = new AnswerCache(options.bytesMax);
  }

  /**
   * The cached answer for a caller: the shared one if it is in its audience, or else its own. It may
   * be outdated, so check its `validator` before use.
   */
  find(question: Question): CachedHttpResponse | undefined {
    const shared = question.sharedKey === undefined ? undefined : this.#find(question.sharedKey);
    return shared?.isFor(question) === true ? shared : this.#find(question.ownKey);
  }

  #find(key: string): CachedHttpResponse | undefined {
    const answer = this.cache.find(key);
    return answer?.configVersion === this.#options.configVersion() ? answer : undefined;
  }

  /** Answers a request by its route, and caches the response if the read allows it. */
  async make(question: Question, incoming: Incoming, form: RenderOptions): Promise<MadeAnswer> {
    const { dispatcher } = this.#options;
    const configVersion = this.#options.configVersion();
    const validators: CacheValidator[] = [];
    let audience: Audience | undefined;
    const onAudience = (given: Audience): void => {
      audience = given;
    };
    const caching = {
      onValidator: (validator: CacheValidator) => validators.push(validator),
      onAudience: question.sharedKey === undefined ? undefined : onAudience,
      ...incoming.caching,
    };
    try {
      const answer = await dispatcher.answer({ ...incoming, caching });
      const { status = 200 } = answer;
      const isKeepable = validators.length === 1 && (status === 200 || status === 404);
      if (!isKeepable) return { response: await render(answer, form) };
      const isShared = answer.type === 'json' && answer.isShared === true;
      const response = await (isShared
        ? this.#gather(answer, form, incoming)
        : render(answer, form, (length) => length < ANSWER_BYTES_MAX));
      if (response.type !== 'whole' || this.#isStopped) return { response };
      if (!isShared && response.body.length > ANSWER_BYTES_MAX) return { response };
      const validator = validators.pop() as CacheValidator;
      const labels = dispatcher.labelsOfRead(incoming.target.path);
      const isSelective = answer.type === 'json' && answer.isSelective === true;
      const key = (audience && question.sharedKey) ?? question.ownKey;
      const origin = { key, validator, audience, configVersion, labels, isSelective };
      const cached = new CachedHttpResponse(response, origin);
      if (audience === undefined) this.#dropShared(question);
      return this.#keep(cached) ? { response, cached, isShared } : { response };
    } finally {
      for (const validator of validators) validator.release();
    }
  }

  /**
   * Counts a gathered body while it is sent, because a slow reader keeps it in memory after the cache
   * has dropped it. It counts once for all its readers.
   *
   * @returns a function that ends this at its first call; undefined if there is nothing to count.
   */
  holdBody(response: RenderedResponse): (() => void) | undefined {
    let body = this.#bodies.get(response);
    if (body === undefined) return undefined;
    if (body.readerCount === 0) this.#gatheredBytes += body.bytes;
    body.readerCount += 1;
    return () => {
      if (body === undefined) return;
      body.readerCount -= 1;
      if (body.readerCount === 0) this.#gatheredBytes -= body.bytes;
      body = undefined;
    };
  }

  stop(): void {
    this.#isStopped = true;
    this.cache.clear();
  }

  /** Gathers a list of shared parts, while its caller waits and those in progress fit into `bytesMax`. */
  async #gather(
    answer: ApiResponse,
    form: RenderOptions,
    { signal }: Incoming,
  ): Promise<RenderedResponse> {
    let ownBytes = 0;
    try {
      const response = await render(answer, form, (length) => {
        if (length < ANSWER_BYTES_MAX) return true;
        this.#gatheredBytes += length - ANSWER_BYTES_MAX - ownBytes;
        ownBytes = length - ANSWER_BYTES_MAX;
        const hasRoom = length < SHARED_BYTES_MAX && this.#gatheredBytes < this.#options.bytesMax;
        return hasRoom && !signal.aborted;
      });
      const bytes = response.type === 'whole' ? response.body.length - ANSWER_BYTES_MAX : ownBytes;
      if (bytes > 0) this.#bodies.set(response, { bytes, readerCount: 0 });
      return response;
    } finally {
      this.#gatheredBytes -= ownBytes;
    }
  }

  /** A server that passes its reads on cannot renew a shared answer, which would hide the callers' own. */
  #dropShared(question: Question): void {
    const found = this.find(question);
    if (found?.audience !== undefined) this.cache.drop(found.key, found);
  }

  /**
   * Adds an answer to the cache, unless its data has changed already. A shared answer stays after a
   * change, since its audience tells which callers can wait for one read of the next.
   * @returns false only if the answer does not fit; an outdated answer still gives true.
   */
  #keep(answer: CachedHttpResponse): boolean {
    const { key } = answer;
    const { validity } = answer.validator;
    if (validity.status === 'changed') {
      answer.release();
      return true;
    }
    validity.listener = () => {
      if (validity.status !== 'changed') return;
      this.#options.onChanged(answer);
      if (answer.audience === undefined) this.cache.drop(key, answer);
    };
    return this.cache.keep(key, answer);
  }
}
