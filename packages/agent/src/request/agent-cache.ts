import { Buffer } from 'node:buffer';
import type { Clock } from '@konsul/runtime';
import type { ReadEndpoint } from './endpoint.js';
import { RequestError } from './request-error.js';
import type { ReadAnswer, ReadOptions, Requester } from './requester.js';

/**
 * Maximum number of cached answers. When it is reached, the least recently requested answer is
 * dropped.
 */
const ANSWER_COUNT_MAX = 256;
/** The most that all cached long lists may weigh together. */
const LISTS_WEIGHT_MAX = 33_554_432;
/** An answer that nobody asks for during this time is no longer kept up to date. */
const UNUSED_MS_MAX = 300_000;

/** Limits for the age of an answer. */
export interface AgeBounds {
  /**
   * The maximum age of a cached answer. With 0, the servers are always asked. If absent, any answer
   * that is being kept up to date is accepted.
   */
  readonly maxAgeMs?: number;
  /** Largest age of an answer if no server can be asked. */
  readonly staleIfErrorMs: number;
}

/** An answer, and whether it came from the cache. */
export interface CachedAnswer<Response> {
  readonly answer: ReadAnswer<Response>;
  readonly isHit: boolean;
  /** Time since the answer was last known to be current; 0 while it is kept up to date. */
  readonly ageMs: number;
}

interface Entry {
  answer: ReadAnswer<unknown>;
  usedAtMs: number;
  /** When the answer was last known to be current; undefined while it is kept up to date. */
  endedAtMs: number | undefined;
  readonly abort: AbortController;
}

/**
 * A cache of reads, which keeps its answers up to date with blocking queries. A long list is only
 * cached if it consists of shared parts. An answer for one token is never served to another token.
 */
export class AgentCache {
  readonly #requester: Requester;
  readonly #clock: Clock;
  /** The least recently used entry comes first. */
  readonly #entries = new Map<string, Entry>();
  readonly #listsWeightMax: number;
  #isStopped = false;

  constructor(requester: Requester, clock: Clock, cacheShare = 1) {
    this.#listsWeightMax = LISTS_WEIGHT_MAX * cacheShare;
    this.#requester = requester;
    this.#clock = clock;
  }

  /**
   * Reads through the cache. If no cached answer is fresh enough, it asks the requester. If that
   * fails, it returns an older cached answer within `staleIfErrorMs`, unless access was denied.
   * Otherwise it rejects with the requester's error.
   */
  async read<Request, Response>(
    endpoint: ReadEndpoint<Request, Response, unknown>,
    request: Request,
    options: ReadOptions,
    bounds: AgeBounds,
  ): Promise<CachedAnswer<Response>> {
    const { datacenter = '', token = '' } = options;
    const { maxAgeMs, staleIfErrorMs } = bounds;
    const bytes = Buffer.from(endpoint.request.encode(request)).toString('base64');
    const key = JSON.stringify([endpoint.name, datacenter, token, bytes]);
    const known = this.#entries.get(key);
    const ageMs = known === undefined ? Infinity : this.#ageOf(known);
    if (known !== undefined && maxAgeMs !== 0 && ageMs <= (maxAgeMs ?? 0)) {
      return this.#hit(key, known, { ageMs, options });
    }
    try {
      const answer = await this.#requester.read(endpoint, request, options);
      if (isInMemory(answer)) {
        // Copy only these two options for the background refresh. The others belong to the request
        // that is being answered.
        const { consistency = 'default', maxStaleMs = 0 } = options;
        this.#keep(key, answer, (entry) =>
          this.#requester.read(endpoint, request, {
            datacenter,
            token,
            consistency,
            maxStaleMs,
            inParts: true,
            minIndex: entry.answer.index,
            waitMs: UNUSED_MS_MAX,
            signal: entry.abort.signal,
          }),
        );
      }
      return { answer, isHit: false, ageMs: 0 };
    } catch (error) {
      const isRefused = isDenied(error);
      if (isRefused) this.#drop(key);
      const isTooOld = staleIfErrorMs === 0 || ageMs > staleIfErrorMs;
      if (known === undefined || isRefused || isTooOld) throw error;
      return this.#hit(key, known, { ageMs, options });
    }
  }

  /** Cancels all blocking queries that refresh the cache. */
  stop(): void {
    this.#isStopped = true;
    for (const key of [...this.#entries.keys()]) this.#drop(key);
  }

  #ageOf({ endedAtMs }: Entry): number {
    return endedAtMs === undefined ? 0 : this.#clock.nowMs() - endedAtMs;
  }

  #hit<Response>(
    key: string,
    entry: Entry,
    { ageMs, options }: { readonly ageMs: number; readonly options: ReadOptions },
  ): CachedAnswer<Response> {
    if (entry.answer.isTrimmed === true) options.onTrimmed?.(entry.answer.isByRegion === true);
    entry.usedAtMs = this.#clock.nowMs();
    if (this.#entries.delete(key)) this.#entries.set(key, entry);
    // The cast is safe: the cache key contains the name of the endpoint, whose answers all have
    // this type.
    return { answer: entry.answer as ReadAnswer<Response>, isHit: true, ageMs };
  }

  #keep(
    key: string,
    answer: ReadAnswer<unknown>,
    next: (entry: Entry) => Promise<ReadAnswer<unknown>>,
  ): void {
    this.#drop(key);
    if (this.#isStopped) return;
    const usedAtMs = this.#clock.nowMs();
    const entry: Entry = { answer, usedAtMs, endedAtMs: undefined, abort: new AbortController() };
    this.#entries.set(key, entry);
    this.#evict();
    void this.#follow(key, entry, next);
  }

  async #follow(
    key: string,
    entry: Entry,
    next: (entry: Entry) => Promise<ReadAnswer<unknown>>,
  ): Promise<void> {
    while (!entry.abort.signal.aborted) {
      if (this.#clock.nowMs() - entry.usedAtMs > UNUSED_MS_MAX) return this.#drop(key);
      let answer: ReadAnswer<unknown>;
      try {
        answer = await next(entry);
      } catch (error) {
        // Drop the cached answer if access is denied: a caller that has lost its right must not get
        // a stale copy either.
        if (isDenied(error) && !entry.abort.signal.aborted) return this.#drop(key);
        // Keep the answer for callers that prefer an old one to none.
        entry.endedAtMs = this.#clock.nowMs();
        return;
      }
      if (!isInMemory(answer)) return this.#drop(key);
      entry.answer = answer;
      if (answer.sharedWeight !== undefined) this.#evict();
    }
  }

  #evict(): void {
    const [oldest] = this.#entries.keys();
    if (this.#entries.size > ANSWER_COUNT_MAX && oldest !== undefined) this.#drop(oldest);
    let weight = 0;
    for (const [key, { answer }] of [...this.#entries].reverse()) {
      if (answer.sharedWeight === undefined) continue;
      weight += answer.sharedWeight;
      if (weight > this.#listsWeightMax) this.#drop(key);
    }
  }

  #drop(key: string): void {
    this.#entries.get(key)?.abort.abort();
    this.#entries.delete(key);
  }
}

function isInMemory({ rest, sharedWeight }: ReadAnswer<unknown>): boolean {
  return rest === undefined || sharedWeight !== undefined;
}

function isDenied(error: unknown): boolean {
  return error instanceof RequestError && error.code === 'DENIED';
}
