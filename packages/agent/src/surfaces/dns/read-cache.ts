import { Buffer } from 'node:buffer';
import type { Clock } from '@konsul/runtime';
import { AnswerCache, type Cacheable } from '../../request/cache/answer-cache.js';
import type { CacheValidator } from '../../request/cache/cache-validator.js';
import type { ReadEndpoint } from '../../request/endpoint.js';
import type { ReadAnswer, ReadOptions, Requester } from '../../request/requester.js';
import { PART_WEIGHT_MAX, weightOf } from '../../request/weight.js';
import { CombinedReads, type OwnRead } from '../combined-reads.js';

/** The memory that a result takes besides its value: its watches and entries in maps. */
const OVERHEAD_BYTES = 2000;
/**
 * The maximum size of a result that is cached in one piece. A larger one is only cached as shared
 * parts, which its readers take in turns.
 */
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

type NewRead<Response> = OwnRead<BasedRead<Response>, BasedRead<unknown>>;

/**
 * Caches the decoded results of reads, for callers that build several responses from one result.
 */
export class ReadCache {
  readonly #requester: Requester;
  readonly #cache: AnswerCache<CachedRead>;
  readonly #combined = new CombinedReads<BasedRead<unknown>>();
  readonly #sharedWeightMax: number;
  readonly #clock: Clock | undefined;
  #isStopped = false;

  constructor(requester: Requester, bytesMax: number, clock?: Clock) {
    this.#clock = clock;
    this.#requester = requester;
    this.#cache = new AnswerCache(bytesMax);
    this.#sharedWeightMax = bytesMax / 2;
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
    const { datacenter, token, consistency, maxStaleMs, minIndex, inParts } = options;
    const bytes = Buffer.from(endpoint.request.encode(request)).toString('latin1');
    const parts = [endpoint.name, datacenter, token, consistency, maxStaleMs, minIndex, inParts];
    const key = JSON.stringify(parts) + bytes;
    let { isAdmitted = false } = options;
    let confirmedSinceMs: number | undefined;
    // The cast is safe: the key contains the name of the endpoint, whose answers all have this type.
    const fromOther = (other: BasedRead<unknown>): BasedRead<Response> => {
      if (!isAdmitted) other.validator?.admit();
      isAdmitted = true;
      return other as BasedRead<Response>;
    };
    const fromCache = async (): Promise<BasedRead<Response> | undefined> => {
      const known = this.#cache.find(key);
      const checked = known?.validator.check();
      if (known === undefined || checked === undefined) return undefined;
      const { validator } = known;
      const { answer } = fromOther(known);
      if (checked === 'unconfirmed') confirmedSinceMs = this.#clock?.nowMs();
      const freshness =
        checked === 'unconfirmed' ? await validator.confirm(options.signal) : checked;
      return freshness && { answer: { ...answer, ...freshness }, validator };
    };
    const cached = await fromCache();
    if (cached !== undefined) return cached;
    const ask = (more: ReadOptions = {}): Promise<ReadAnswer<Response>> =>
      this.#requester.read(endpoint, request, {
        ...options,
        isAdmitted,
        confirmedSinceMs,
        ...more,
      });
    if (!this.#cache.isRepeated(key)) return { answer: await ask() };
    const read = (): Promise<NewRead<Response>> => this.#readAndKeep(key, ask);
    return await this.#combined.run(key, { fromCache, fromOther, read, signal: options.signal });
  }

  stop(): void {
    this.#isStopped = true;
    this.#cache.clear();
  }

  async #readAndKeep<Response>(
    key: string,
    read: (options: ReadOptions) => Promise<ReadAnswer<Response>>,
  ): Promise<NewRead<Response>> {
    const validators: CacheValidator[] = [];
    try {
      const first = await read({ onValidator: (validator) => validators.push(validator) });
      const [validator] = validators;
      if (validator === undefined) return uncached(first);
      const { answer, weight } = await gathered(first);
      const isShared = answer.sharedWeight !== undefined;
      if (weight > RESULT_WEIGHT_MAX && !isShared) return { result: { answer } };
      const shared = weight > PART_WEIGHT_MAX ? { answer, validator } : undefined;
      const { validity } = validator;
      if (weight > this.#sharedWeightMax || validity.status !== 'current' || this.#isStopped) {
        return { result: { answer }, shared };
      }
      validators.shift();
      const bytes = OVERHEAD_BYTES + key.length + weight;
      const cache: CachedRead = { answer, validator, bytes, release: () => validator.release() };
      validity.listener = () => this.#cache.drop(key, cache);
      return { result: this.#cache.keep(key, cache) ? { answer, validator } : { answer }, shared };
    } finally {
      for (const validator of validators) validator.release();
    }
  }
}

/** An answer without a validator can be shared if it is all in memory. */
function uncached<Response>(answer: ReadAnswer<Response>): NewRead<Response> {
  const { value, rest, sharedWeight = 0 } = answer;
  const weight = rest === undefined ? weightOf(value, RESULT_WEIGHT_MAX) : sharedWeight;
  return { result: { answer }, shared: weight > PART_WEIGHT_MAX ? { answer } : undefined };
}

/** Joins the parts of a list until it is complete or too large for one piece. */
async function gathered<Response>(
  first: ReadAnswer<Response>,
): Promise<{ answer: ReadAnswer<Response>; weight: number }> {
  const { rest, sharedWeight = 0, ...answer } = first;
  // Parts weigh a little more when they are counted below, so leave room for that.
  if (sharedWeight > 0.9 * RESULT_WEIGHT_MAX) return { answer: first, weight: sharedWeight };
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
