import { AnswerCache } from '../../request/cache/answer-cache.js';
import type { CacheValidator } from '../../request/cache/cache-validator.js';
import { CachedHttpResponse } from './cached-response.js';
import type { Dispatcher } from './dispatcher.js';
import type { Incoming } from './incoming.js';
import { type RenderedResponse, type RenderOptions, render } from './rendered-response.js';

/** Longer answers are not cached. They are streamed in pieces while they are read. */
const ANSWER_BYTES_MAX = 524_288;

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
  readonly onChanged: (key: string, answer: CachedHttpResponse) => void;
}

/** The result of a request that was answered by its route, not from the cache. */
export interface MadeAnswer {
  readonly response: RenderedResponse;
  /**
   * The cache entry for the response, if it could be cached. Its data may have changed meanwhile.
   */
  readonly cached?: CachedHttpResponse;
}

/** The response cache of one listener. Responses are stored under the keys of their requests. */
export class HttpCache {
  readonly cache: AnswerCache<CachedHttpResponse>;
  readonly #options: HttpCacheOptions;
  #isStopped = false;

  constructor(options: HttpCacheOptions) {
    this.#options = options;
    this.cache = new AnswerCache(options.bytesMax);
  }

  /**
   * The answer that was cached for a key under the current configuration. It may be outdated, so
   * check its `validator` before use.
   */
  find(key: string): CachedHttpResponse | undefined {
    const answer = this.cache.find(key);
    return answer?.configVersion === this.#options.configVersion() ? answer : undefined;
  }

  /** Answers a request by its route, and caches the response if the read allows it. */
  async make(key: string, incoming: Incoming, form: RenderOptions): Promise<MadeAnswer> {
    const { dispatcher } = this.#options;
    const configVersion = this.#options.configVersion();
    const validators: CacheValidator[] = [];
    const caching = {
      onValidator: (validator: CacheValidator) => validators.push(validator),
      ...incoming.caching,
    };
    try {
      const answer = await dispatcher.answer({ ...incoming, caching });
      const { status = 200 } = answer;
      const isKeepable = validators.length === 1 && (status === 200 || status === 404);
      const response = await render(answer, form, isKeepable ? ANSWER_BYTES_MAX : 0);
      if (!isKeepable || response.type !== 'whole' || this.#isStopped) return { response };
      if (response.body.length > ANSWER_BYTES_MAX) return { response };
      const validator = validators.pop() as CacheValidator;
      const labels = dispatcher.labelsOfRead(incoming.target.path);
      const cached = new CachedHttpResponse(response, { key, validator, configVersion, labels });
      return this.#keep(key, cached) ? { response, cached } : { response };
    } finally {
      for (const validator of validators) validator.release();
    }
  }

  stop(): void {
    this.#isStopped = true;
    this.cache.clear();
  }

  /**
   * Adds an answer to the cache, unless its data has changed already.
   * @returns false only if the answer does not fit; an outdated answer still gives true.
   */
  #keep(key: string, answer: CachedHttpResponse): boolean {
    const { validity } = answer.validator;
    if (validity.status === 'changed') {
      answer.release();
      return true;
    }
    validity.listener = () => {
      if (validity.status !== 'changed') return;
      this.#options.onChanged(key, answer);
      this.cache.drop(key, answer);
    };
    return this.cache.keep(key, answer);
  }
}
