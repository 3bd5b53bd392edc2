import { Buffer } from 'node:buffer';
import type { ReadEndpoint } from '../endpoint.js';
import type { ReadAnswer, ReadOptions, Requester } from '../requester.js';
import { weightOf } from '../weight.js';
import { AnswerCache, type Cacheable } from './answer-cache.js';
import type { CacheValidator } from './cache-validator.js';

/** The memory that a result takes besides its value: its watches and entries in maps. */
const OVERHEAD_BYTES = 2000;
/** The maximum size of a result that is cached. */
const RESULT_WEIGHT_MAX = 1_048_576;

interface CachedRead extends Cacheable {
  readonly answer: ReadAnswer<unknown>;
  readonly validator: CacheValidator;
}

/**
 * The result of a read. If it is cached, it comes with the validator that tells whether it is still
 * valid.
 */
export interface BasedRead<Response> {
  readonly answer: ReadAnswer<Response>;
  readonly validator?: CacheValidator;
}

/**
 * Caches the decoded results of reads, for callers that build several responses from one result.
 */
export class ReadCache {
  readonly #requester: Requester;
  readonly #cache: AnswerCache<CachedRead>;
  #isStopped = false;

  constructor(requester: Requester, bytesMax: number) {
    this.#requester = requester;
    this.#cache = new AnswerCache(bytesMax);
  }

  /**
   * Reads like the requester, but through the cache. On a cache hit, the callbacks in the options are
   * not called.
   */
  async read<Request, Response>(
    endpoint: ReadEndpoint<Request, Response, unknown>,
    request: Request,
    options: ReadOptions,
  ): Promise<BasedRead<Response>> {
    const { datacenter, token, consistency, maxStaleMs, minIndex } = options;
    const bytes = Buffer.from(endpoint.request.encode(request)).toString('latin1');
    const parts = [endpoint.name, datacenter, token, consistency, maxStaleMs, minIndex];
    const key = JSON.stringify(parts) + bytes;
    const known = this.#cache.find(key);
    const checked = known?.validator.check();
    if (known !== undefined && checked !== undefined) {
      const { validator } = known;
      validator.admit();
      const freshness = checked === 'unconfirmed' ? await validator.confirm() : checked;
      // The cast is safe: the key contains the name of the endpoint, whose answers all have this
      // type.
      const answer = known.answer as ReadAnswer<Response>;
      if (freshness !== undefined) return { answer: { ...answer, ...freshness }, validator };
    }
    const admitted = { ...options, isAdmitted: checked !== undefined };
    const read = (more: ReadOptions = {}): Promise<ReadAnswer<Response>> =>
      this.#requester.read(endpoint, request, { ...admitted, ...more });
    return this.#cache.isRepeated(key)
      ? await this.#readAndKeep(key, read)
      : { answer: await read() };
  }

  stop(): void {
    this.#isStopped = true;
    this.#cache.clear();
  }

  async #readAndKeep<Response>(
    key: string,
    read: (options: ReadOptions) => Promise<ReadAnswer<Response>>,
  ): Promise<BasedRead<Response>> {
    const validators: CacheValidator[] = [];
    try {
      const first = await read({ onValidator: (validator) => validators.push(validator) });
      const [validator] = validators;
      if (validator === undefined) return { answer: first };
      const { answer, weight } = await gathered(first);
      const { validity } = validator;
      const isTooHeavy = answer.rest !== undefined || weight > RESULT_WEIGHT_MAX;
      if (isTooHeavy || validity.status !== 'current' || this.#isStopped) return { answer };
      validators.shift();
      const bytes = OVERHEAD_BYTES + key.length + weight;
      const cache: CachedRead = { answer, validator, bytes, release: () => validator.release() };
      validity.listener = () => this.#cache.drop(key, cache);
      return this.#cache.keep(key, cache) ? { answer, validator } : { answer };
    } finally {
      for (const validator of validators) validator.release();
    }
  }
}

/** Joins the parts of a list until it is complete or too large to cache. */
async function gathered<Response>({
  rest,
  ...answer
}: ReadAnswer<Response>): Promise<{ answer: ReadAnswer<Response>; weight: number }> {
  let weight = weightOf(answer.value, RESULT_WEIGHT_MAX);
  if (rest === undefined) return { answer, weight };
  const parts = rest[Symbol.asyncIterator]();
  const items = [...(answer.value as readonly unknown[])];
  const value = items as Response;
  while (weight <= RESULT_WEIGHT_MAX) {
    const next = await parts.next();
    if (next.done === true) return { answer: { ...answer, value }, weight };
    for (const item of next.value as readonly unknown[]) items.push(item);
    weight += weightOf(next.value);
  }
  return { answer: { ...answer, value, rest: { [Symbol.asyncIterator]: () => parts } }, weight };
}
