import { Buffer } from 'node:buffer';
import { type Clock, pick, type Rng, TokenBucket } from '@konsul/runtime/internal';
import { AnswerCache, type Cacheable } from '../../request/cache/answer-cache.js';
import type { CacheValidator } from '../../request/cache/cache-validator.js';
import type { Requester } from '../../request/requester.js';
import { ReadCache } from './read-cache.js';
import type { DnsResolver } from './resolver.js';
import type { DnsResponse } from './response.js';
import { ServedCache } from './served-cache.js';

/** Memory limits of the caches: for the results of reads, for computed ones, and for encoded responses. */
const READ_BYTES_MAX = 33_554_432;
const SERVED_BYTES_MAX = 16_777_216;
const RESPONSE_BYTES_MAX = 16_777_216;
/** The memory overhead of a cached response, in addition to its bytes. */
const OVERHEAD_BYTES = 150;
/** A message begins with an id that its sender chooses. Source: RFC 1035 section 4.1.1. */
const ID_BYTES = 2;
const QUESTION_BYTES_MAX = 512;

/**
 * A question is only answered from the cache once it has this many cached responses, each shuffled
 * independently.
 */
const ORDER_COUNT_MIN = 8;
/** Maximum number of cached responses per question. The oldest are dropped first. */
const ORDER_COUNT_MAX = 16;
/**
 * This many queries per second get a freshly shuffled response even if enough responses are cached.
 * A lightly loaded agent therefore never reuses an order, and a busy agent gradually replaces its
 * cached orders. Over time, each instance gets the same share of clients.
 */
const SHUFFLES_PER_SECOND = 50;

export interface DnsCacheOptions {
  readonly requester: Requester;
  /**
   * Makes a resolver that reads through `requester`. The resolver calls `onForeignHost` whenever it
   * queries an external DNS server.
   */
  readonly resolverOver: (requester: Requester, onForeignHost: () => void) => DnsResolver;
  /** Returns a value that changes with each change of the configuration. */
  readonly configVersion: () => unknown;
  readonly clock: Clock;
  readonly rng: Rng;
}

/** The state for answering one question that has no usable cached response. */
export interface Lookup {
  /** A resolver that uses cached read results where it can. */
  readonly resolver: DnsResolver;
  /**
   * Caches the response to a UDP question, but only if it was built entirely from cached read
   * results and the same question was seen before.
   */
  keep(question: Uint8Array, answer: { response: DnsResponse; bytes: Uint8Array }): void;
}

/**
 * The inputs that a response was built from. A cached response is valid while they stay the same.
 */
interface Origin {
  readonly validators: readonly CacheValidator[];
  readonly configVersion: unknown;
  /**
   * The serial number in the response's SOA record, which is the time in seconds. Undefined if the
   * response has no SOA record.
   */
  readonly serial: number | undefined;
}

interface CachedDnsResponse extends Origin, Cacheable {
  /** Responses with the instances in different orders, the oldest first. */
  readonly orders: Uint8Array[];
}

/**
 * Answers repeated DNS questions cheaply, with two caches. One holds the results of reads, so that
 * building a response needs no request to a server. The other holds encoded responses, so that a
 * busy agent need not build each one.
 */
export class DnsCache {
  readonly #options: DnsCacheOptions;
  readonly #reads: ReadCache;
  readonly #served: ServedCache;
  readonly #questions: AnswerCache<CachedDnsResponse>;
  readonly #shuffles: TokenBucket;

  constructor(options: DnsCacheOptions, cacheShare = 1) {
    this.#options = options;
    this.#reads = new ReadCache(options.requester, READ_BYTES_MAX * cacheShare, options.clock);
    this.#served = new ServedCache(options.requester, SERVED_BYTES_MAX * cacheShare, options.rng);
    this.#questions = new AnswerCache(RESPONSE_BYTES_MAX * cacheShare);
    const size = { capacityCount: SHUFFLES_PER_SECOND, refillMs: 1000 / SHUFFLES_PER_SECOND };
    this.#shuffles = new TokenBucket({ ...size, nowMs: options.clock.nowMs() });
  }

  /**
   * Returns a cached response to a UDP message, `rate-limited` if the rate limit refuses the read,
   * or undefined if the caller must build a response. Never throws.
   */
  find(question: Uint8Array, nowMs: number): Uint8Array | 'rate-limited' | undefined {
    const key = keyOf(question);
    const cached = key === undefined ? undefined : this.#questions.find(key);
    if (cached === undefined || cached.orders.length < ORDER_COUNT_MIN) return undefined;
    if (this.#shuffles.take(nowMs) || !this.#holds(cached)) return undefined;
    try {
      for (const validator of cached.validators) validator.admit();
    } catch {
      return 'rate-limited';
    }
    const answer = Buffer.from(pick(this.#options.rng, cached.orders) as Uint8Array);
    for (let at = 0; at < ID_BYTES; at += 1) answer[at] = question[at] as number;
    return answer;
  }

  begin(): Lookup {
    const { resolverOver } = this.#options;
    const configVersion = this.#options.configVersion();
    const validators: CacheValidator[] = [];
    let isRepeatable = true;
    const spoil = (): void => {
      isRepeatable = false;
    };
    const record = async <Result extends { readonly validator?: CacheValidator }>(
      asking: Promise<Result>,
    ): Promise<Result> => {
      try {
        const result = await asking;
        if (result.validator === undefined) spoil();
        else validators.push(result.validator);
        return result;
      } catch (error) {
        spoil();
        throw error;
      }
    };
    const recording: Requester = {
      read: async (endpoint, request, options = {}) => {
        const reading = this.#reads.read(endpoint, request, options);
        // No response depends on a read that the rate limit does not count.
        return (await (options.isAdmitted === true ? reading : record(reading))).answer;
      },
      serve: async (endpoint, request, options = {}) =>
        (await record(this.#served.serve(endpoint, request, options))).value,
      write: () => Promise.reject(new TypeError('a DNS question writes nothing')),
    };
    return {
      resolver: resolverOver(recording, spoil),
      keep: (question, { response, bytes }) => {
        if (!isRepeatable || validators.length === 0 || response.staleAgeMs !== undefined) return;
        this.#keep(question, bytes, { validators, configVersion, serial: serialOf(response) });
      },
    };
  }

  stop(): void {
    this.#reads.stop();
    this.#served.stop();
    this.#questions.clear();
  }

  #holds({ validators, configVersion, serial }: Origin): boolean {
    if (configVersion !== this.#options.configVersion()) return false;
    if (serial !== undefined && serial !== Math.floor(this.#options.clock.wallMs() / 1000)) {
      return false;
    }
    return validators.every((validator) => typeof validator.check() === 'object');
  }

  #keep(question: Uint8Array, answer: Uint8Array, origin: Origin): void {
    const key = keyOf(question);
    // Only cache questions that were seen before. Some clients never send the same bytes twice:
    // they add a cookie, or vary the letter case.
    if (key === undefined || !this.#questions.isRepeated(key)) return;
    // Copy the bytes: they may be a small part of a large buffer.
    const order = new Uint8Array(answer);
    const known = this.#questions.find(key);
    if (known !== undefined && isSameOrigin(known, origin)) {
      if (known.orders.push(order) > ORDER_COUNT_MAX) known.orders.shift();
      return;
    }
    const bytes = key.length + ORDER_COUNT_MAX * (order.length + OVERHEAD_BYTES);
    this.#questions.keep(key, { ...origin, orders: [order], bytes, release: () => undefined });
  }
}

/**
 * The cache key of a question: its bytes without the id. Undefined if responses to it are not
 * cached.
 */
function keyOf(question: Uint8Array): string | undefined {
  const { buffer, byteOffset, length } = question;
  if (length <= ID_BYTES || length > QUESTION_BYTES_MAX) return undefined;
  const bytes = Buffer.isBuffer(question) ? question : Buffer.from(buffer, byteOffset, length);
  return bytes.toString('latin1', ID_BYTES);
}

function serialOf({ answers, authorities }: DnsResponse): number | undefined {
  return [...answers, ...authorities].find((record) => record.type === 'SOA')?.serial;
}

function isSameOrigin(left: Origin, right: Origin): boolean {
  return (
    left.configVersion === right.configVersion &&
    left.serial === right.serial &&
    left.validators.length === right.validators.length &&
    left.validators.every((validator) => right.validators.includes(validator))
  );
}
