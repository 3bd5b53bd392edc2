import { Buffer } from 'node:buffer';
import type { ReadEndpoint } from '../endpoint.js';
import type { ReadAnswer, ReadOptions, RequestGateway } from '../gateway.js';
import { weightOf } from '../weight.js';
import type { AnswerBasis } from './answer-basis.js';
import { type Keepable, KeptAnswers } from './kept-answers.js';

/** The memory that a result takes besides its value: its watches and entries in maps. */
const OVERHEAD_BYTES = 2000;
/** The maximum size of a result that is cached. */
const RESULT_WEIGHT_MAX = 1_048_576;

interface KeptRead extends Keepable {
  readonly answer: ReadAnswer<unknown>;
  readonly basis: AnswerBasis;
}

/**
 * The result of a read. If it is cached, it comes with the basis that tells whether it is still
 * valid.
 */
export interface BasedRead<Response> {
  readonly answer: ReadAnswer<Response>;
  readonly basis?: AnswerBasis;
}

/**
 * Caches the decoded results of reads, for callers that build several responses from one result.
 */
export class KeptReads {
  readonly #gateway: RequestGateway;
  readonly #kept: KeptAnswers<KeptRead>;
  #isStopped = false;

  constructor(gateway: RequestGateway, bytesMax: number) {
    this.#gateway = gateway;
    this.#kept = new KeptAnswers(bytesMax);
  }

  /**
   * Reads like the gateway, but through the cache. On a cache hit, the callbacks in the options are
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
    const known = this.#kept.find(key);
    const checked = known?.basis.check();
    if (known !== undefined && checked !== undefined) {
      const { basis } = known;
      basis.admit();
      const freshness = checked === 'unconfirmed' ? await basis.confirm() : checked;
      // The cast is safe: the key contains the name of the endpoint, whose answers all have this
      // type.
      const answer = known.answer as ReadAnswer<Response>;
      if (freshness !== undefined) return { answer: { ...answer, ...freshness }, basis };
    }
    const admitted = { ...options, isAdmitted: checked !== undefined };
    const read = (more: ReadOptions = {}): Promise<ReadAnswer<Response>> =>
      this.#gateway.read(endpoint, request, { ...admitted, ...more });
    return this.#kept.isRepeated(key)
      ? await this.#readAndKeep(key, read)
      : { answer: await read() };
  }

  stop(): void {
    this.#isStopped = true;
    this.#kept.clear();
  }

  async #readAndKeep<Response>(
    key: string,
    read: (options: ReadOptions) => Promise<ReadAnswer<Response>>,
  ): Promise<BasedRead<Response>> {
    const bases: AnswerBasis[] = [];
    try {
      const first = await read({ onBasis: (basis) => bases.push(basis) });
      const [basis] = bases;
      if (basis === undefined) return { answer: first };
      const { answer, weight } = await gathered(first);
      const { validity } = basis;
      const isTooHeavy = answer.rest !== undefined || weight > RESULT_WEIGHT_MAX;
      if (isTooHeavy || validity.standing !== 'current' || this.#isStopped) return { answer };
      bases.shift();
      const bytes = OVERHEAD_BYTES + key.length + weight;
      const kept: KeptRead = { answer, basis, bytes, release: () => basis.release() };
      validity.listener = () => this.#kept.drop(key, kept);
      return this.#kept.keep(key, kept) ? { answer, basis } : { answer };
    } finally {
      for (const basis of bases) basis.release();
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
