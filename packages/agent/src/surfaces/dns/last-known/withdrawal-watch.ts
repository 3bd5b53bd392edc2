import { Cancellation, type Clock, sleep } from '@konsul/runtime/internal';
import { catalogDatacenters } from '../../../features/data/catalog/endpoints.js';
import {
  forbiddenPlaces,
  PLACE_COUNT_MAX,
  type ServicePlace,
} from '../../../features/operations/regions/forbidden-places.js';
import { hasReason } from '../../../request/request-error.js';
import type { Requester } from '../../../request/requester.js';

/** A server checks the token again at the end of each wait. This is also the pause after a failure. */
const WAIT_MS = 30_000;
/** Changes that follow each other share a call. */
const PAUSE_MS = 1000;

export interface WithdrawalWatchOptions {
  readonly requester: Requester;
  readonly clock: Clock;
  readonly datacenter: string;
  readonly token: () => string;
  /** The services in other datacenters that the last results lead to. */
  readonly places: () => readonly ServicePlace[];
  /** Called when `isForbidden` holds for some place. */
  readonly onForbidden: () => void;
  /** Called when the servers stop listing a datacenter, which may have been unlinked. */
  readonly onUnlisted: (datacenter: string) => void;
  /** Called when a server has accepted the token. Its failure is ignored. */
  readonly onAccepted: (token: string) => Promise<void>;
  readonly onUnknownToken: (token: string) => void;
  /** Called when the query has lost its server, or has failed. */
  readonly onInterrupted: () => void;
}

/**
 * Learns from the own servers, by one blocking query, of the changes that forbid last results although
 * nobody looks their names up: regions, removed datacenters, and the end of the token. It also works
 * while the other datacenter is unreachable.
 */
export class WithdrawalWatch {
  readonly #options: WithdrawalWatchOptions;
  /** They stay in the query, or each lookup would add the result that the next query removes. */
  #forbidden = new Map<string, ServicePlace>();
  #watched = new Set<string>();
  #unlisted = new Set<string>();
  #running: Cancellation | undefined;
  #query: Cancellation | undefined;

  constructor(options: WithdrawalWatchOptions) {
    this.#options = options;
  }

  get hasForbidden(): boolean {
    return this.#forbidden.size > 0;
  }

  isForbidden(place: ServicePlace): boolean {
    return this.hasForbidden && this.#forbidden.has(keyOf(place));
  }

  /** Starts the watch, or makes it include further places. */
  cover(places: readonly ServicePlace[]): void {
    if (this.#running === undefined) {
      this.#running = new Cancellation();
      void this.#run(this.#running);
    } else if (this.#watched.size < PLACE_COUNT_MAX) {
      if (places.some((place) => !this.#watched.has(keyOf(place)))) this.#query?.abort();
    }
  }

  /** Ends the pause after a failure, during which the watch would miss the next outage. */
  resume(): void {
    this.#query?.abort();
  }

  stop(): void {
    this.#running?.abort();
    this.#query?.abort();
    this.#running = undefined;
    this.#forbidden = new Map();
  }

  async #run(running: Cancellation): Promise<void> {
    const { clock, token, onUnknownToken, onInterrupted } = this.#options;
    let index = 0;
    while (!running.aborted) {
      await sleep(clock, PAUSE_MS, running);
      if (running.aborted) return;
      const query = new Cancellation();
      this.#query = query;
      const secret = token();
      try {
        index = await this.#ask(secret, index, query);
      } catch (error) {
        index = 0;
        if (query.aborted) continue;
        if (hasReason(error, 'UNKNOWN_TOKEN')) onUnknownToken(secret);
        else onInterrupted();
        await sleep(clock, WAIT_MS, query);
      }
    }
  }

  async #ask(token: string, index: number, signal: Cancellation): Promise<number> {
    const { requester, datacenter, onForbidden, onAccepted, onInterrupted } = this.#options;
    const all = new Map(this.#options.places().map((place) => [keyOf(place), place]));
    const asked = [...new Map([...all, ...this.#forbidden])].slice(0, PLACE_COUNT_MAX);
    // The index says nothing about a place that the last query did not have.
    const minIndex = asked.every(([key]) => this.#watched.has(key)) ? index : 0;
    this.#watched = new Set(asked.map(([key]) => key));
    await this.#compareDatacenters([...all.values()], signal);
    const answer = await requester.read(
      forbiddenPlaces,
      { datacenter, places: asked.map(([, place]) => place) },
      { token, consistency: 'stale', minIndex, waitMs: WAIT_MS, signal, onInterrupted },
    );
    this.#forbidden = new Map(answer.value.map((place) => [keyOf(place), place]));
    if (this.hasForbidden) onForbidden();
    await onAccepted(token).catch(() => undefined);
    return answer.index;
  }

  async #compareDatacenters(places: readonly ServicePlace[], signal: Cancellation): Promise<void> {
    if (places.length === 0) return;
    const { requester, onUnlisted } = this.#options;
    const listed = new Set(await requester.serve(catalogDatacenters, {}, { signal }));
    const unlisted = new Set(places.map((one) => one.datacenter).filter((one) => !listed.has(one)));
    for (const name of unlisted) if (!this.#unlisted.has(name)) onUnlisted(name);
    this.#unlisted = unlisted;
  }
}

function keyOf({ datacenter, service }: ServicePlace): string {
  return `${datacenter} ${service}`;
}
