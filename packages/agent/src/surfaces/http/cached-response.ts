import type { MetricLabels } from '@konsul/runtime';
import type { Cacheable } from '../../request/cache/answer-cache.js';
import type { Audience, CacheValidator, Freshness } from '../../request/cache/cache-validator.js';
import type { Question } from './question-key.js';
import type { WholeResponse } from './rendered-response.js';

/**
 * The memory overhead of a cached answer in addition to its body: its headers, watches and map
 * entries.
 */
const OVERHEAD_BYTES = 3000;

/** The request and the state from which a {@link CachedHttpResponse} was built. */
export interface AnswerOrigin {
  readonly key: string;
  readonly validator: CacheValidator;
  /** Set if `key` is a shared key. */
  readonly audience?: Audience | undefined;
  /** The version of the configuration at the time when the request began. */
  readonly configVersion: unknown;
  /** The labels of its route in the metric `api.http`. */
  readonly labels: MetricLabels;
  /** See `ApiResponse`. */
  readonly isSelective?: boolean;
}

/**
 * A cached response to a read. While it is valid, it is sent to requests with the same cache key.
 */
export class CachedHttpResponse implements Cacheable {
  readonly key: string;
  readonly audience: Audience | undefined;
  readonly response: WholeResponse;
  readonly validator: CacheValidator;
  readonly configVersion: unknown;
  readonly labels: MetricLabels;
  readonly isSelective: boolean;
  readonly index: number;
  readonly bytes: number;
  readonly #lastContactAt: number;
  readonly #knownLeaderAt: number;

  constructor(response: WholeResponse, origin: AnswerOrigin) {
    const { key, validator, configVersion, labels, isSelective = false } = origin;
    const { head, body } = response;
    const placeOf = (name: string): number =>
      head.findIndex((text, at) => at % 2 === 0 && text === name) + 1;
    this.key = key;
    this.audience = origin.audience;
    this.response = response;
    this.validator = validator;
    this.configVersion = configVersion;
    this.labels = labels;
    this.isSelective = isSelective;
    this.index = Number(head[placeOf('X-Consul-Index')]);
    this.bytes = OVERHEAD_BYTES + key.length + body.length;
    this.#lastContactAt = placeOf('X-Consul-Lastcontact');
    this.#knownLeaderAt = placeOf('X-Consul-Knownleader');
  }

  /** Whether this caller may get it now, if it is valid. Ask in the step that sends it. */
  isFor({ ownKey, sharedKey, token }: Question): boolean {
    if (this.audience === undefined) return this.key === ownKey;
    return this.key === sharedKey && this.audience.includes(token);
  }

  /** Writes the present age of the data into the headers. */
  stamp({ lastContactMs, isLeaderKnown }: Freshness): void {
    const { head } = this.response;
    head[this.#lastContactAt] = String(Math.round(lastContactMs));
    head[this.#knownLeaderAt] = isLeaderKnown ? 'true' : 'false';
  }

  /** Whether the response may be sent, which may take a call to a server. If so, it is stamped. */
  async isValid(): Promise<boolean> {
    const checked = this.validator.check();
    const freshness = checked === 'unconfirmed' ? await this.validator.confirm() : checked;
    if (freshness !== undefined) this.stamp(freshness);
    return freshness !== undefined;
  }

  hasContentOf({ response: other }: CachedHttpResponse): boolean {
    const { status, body } = this.response;
    if (status !== other.status) return false;
    if (typeof body === 'string' || typeof other.body === 'string') return body === other.body;
    return Buffer.compare(body, other.body) === 0;
  }

  release(): void {
    this.validator.release();
  }
}
