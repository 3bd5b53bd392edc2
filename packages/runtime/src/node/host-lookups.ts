import dns, { type LookupAddress } from 'node:dns';
import { isIP, type LookupFunction } from 'node:net';
import { type Cancel, type Clock, systemClock } from '../clock.js';
import { type DirectLookup, lookUpDirectly } from './direct-lookup.js';

/** A lookup that takes longer is also tried without the thread pool. */
const SLOW_MS = 100;
const REMEMBERED_COUNT_MAX = 1024;

/** The options of `dns.lookup` that select addresses. */
export interface LookupQuery {
  /** 4, 6, or 0 for both. */
  readonly family: number;
  readonly hints: number;
}

/** The sources of addresses, and the size of Node's thread pool. */
export interface LookupSources {
  readonly clock: Clock;
  readonly threadCount: () => number;
  readonly system: (name: string, query: LookupQuery) => Promise<LookupAddress[]>;
  readonly direct: DirectLookup;
}

interface Lookup {
  readonly key: string;
  readonly name: string;
  readonly query: LookupQuery;
  readonly result: Promise<LookupAddress[]>;
  readonly settle: (result: LookupAddress[] | Promise<LookupAddress[]>) => void;
  /** Ends the timer, or the direct lookup that it has begun. */
  cancel: Cancel;
  isSlow: boolean;
  /** The direct lookup has ended without addresses, and without a sign of a silent name server. */
  needsSystem: boolean;
}

/**
 * Looks up host names, so that a name whose name server is silent delays no other name.
 *
 * The system's resolver holds a thread of Node's pool until it gives up, and Node gives lookups only
 * half of the pool. So requests for one name share a lookup, and lookups leave half of that share to
 * the rest of the process. A lookup that is slow, or waits for a slow one, also asks the hosts file
 * and the name servers directly, which needs no thread. Only the system says that a name is unknown.
 */
export class HostLookups {
  readonly #sources: LookupSources;
  readonly #unanswered = new Map<string, Lookup>();
  readonly #waiting = new Set<Lookup>();
  /** These hold a thread, even after a direct answer. */
  readonly #running = new Set<Lookup>();
  /** The keys for which the system has put IPv6 first. Direct answers keep that order. */
  readonly #prefersIpv6 = new Set<string>();

  constructor(sources: LookupSources) {
    this.#sources = sources;
  }

  /** All addresses of a name, at least one; an IP address is its own. Rejects as `dns.lookup` does. */
  all(
    name: string,
    { family = 0, hints = 0 }: Partial<LookupQuery> = {},
  ): Promise<LookupAddress[]> {
    if (isIP(name) !== 0) return Promise.resolve([{ address: name, family: isIP(name) }]);
    const key = `${family} ${hints} ${name}`;
    const { result } = this.#unanswered.get(key) ?? this.#begin(key, name, { family, hints });
    return result.then((found) => [...found]);
  }

  /** Whether a name has not been given to the system yet, because of other names. */
  isWaiting(name: string): boolean {
    for (const lookup of this.#waiting) if (lookup.name === name) return true;
    return false;
  }

  #begin(key: string, name: string, query: LookupQuery): Lookup {
    const { clock } = this.#sources;
    const { promise: result, resolve: settle } = Promise.withResolvers<LookupAddress[]>();
    const isBehindSlow = !this.#hasThread(false) && [...this.#running].some(({ isSlow }) => isSlow);
    const atMs = clock.nowMs() + (isBehindSlow ? 0 : SLOW_MS);
    const cancel = clock.schedule(atMs, () => void this.#askDirectly(lookup));
    const lookup: Lookup = {
      key,
      name,
      query,
      result,
      settle,
      cancel,
      isSlow: false,
      needsSystem: false,
    };
    this.#unanswered.set(key, lookup);
    this.#waiting.add(lookup);
    this.#startWaiting();
    return lookup;
  }

  #hasThread(needsSystem: boolean): boolean {
    const shareCount = Math.ceil(this.#sources.threadCount() / 2);
    return this.#running.size < (needsSystem ? shareCount : Math.ceil(shareCount / 2));
  }

  #startWaiting(): void {
    for (const lookup of this.#waiting) {
      if (!this.#hasThread(true)) return;
      if (this.#hasThread(lookup.needsSystem)) void this.#askSystem(lookup);
    }
  }

  async #askSystem(lookup: Lookup): Promise<void> {
    this.#waiting.delete(lookup);
    this.#running.add(lookup);
    const result = this.#sources.system(lookup.name, lookup.query);
    const [first] = await result.catch(() => []);
    if (first?.family === 4) this.#prefersIpv6.delete(lookup.key);
    if (first?.family === 6 && this.#prefersIpv6.size < REMEMBERED_COUNT_MAX) {
      this.#prefersIpv6.add(lookup.key);
    }
    this.#running.delete(lookup);
    this.#answer(lookup, () => result);
    this.#startWaiting();
  }

  async #askDirectly(lookup: Lookup): Promise<void> {
    const { key, name, query } = lookup;
    const ended = new AbortController();
    lookup.isSlow = true;
    lookup.cancel = () => ended.abort();
    const found = await this.#sources.direct(name, query.family, ended.signal).catch(() => []);
    if (found === 'silent') {
      // The system would wait as long again, and the queue would grow for the whole outage.
      if (this.#waiting.has(lookup)) this.#answer(lookup, () => Promise.reject(noAnswer(name)));
    } else if (found.length > 0) {
      const sign = this.#prefersIpv6.has(key) ? -1 : 1;
      this.#answer(lookup, () => found.sort((one, other) => sign * (one.family - other.family)));
    } else {
      lookup.needsSystem = true;
      this.#startWaiting();
    }
  }

  #answer(lookup: Lookup, result: () => LookupAddress[] | Promise<LookupAddress[]>): void {
    if (this.#unanswered.get(lookup.key) !== lookup) return;
    this.#unanswered.delete(lookup.key);
    this.#waiting.delete(lookup);
    lookup.cancel();
    lookup.settle(result());
  }
}

/** The error of `dns.lookup` for a silent name server. */
function noAnswer(hostname: string): Error {
  const fields = { code: 'EAI_AGAIN', syscall: 'getaddrinfo', hostname };
  return Object.assign(new Error(`getaddrinfo EAI_AGAIN ${hostname}`), fields);
}

/** The lookups of this process. */
export const hostLookups: HostLookups = new HostLookups({
  clock: systemClock,
  threadCount: () => Math.max(1, Number.parseInt(process.env['UV_THREADPOOL_SIZE'] ?? '', 10) || 4),
  // As `node:net` does, use the present `dns.lookup`, which the host program may have replaced.
  system: (name, query) =>
    new Promise((resolve, reject) =>
      dns.lookup(name, { all: true, ...query }, (error, found) =>
        error ? reject(error) : resolve(found),
      ),
    ),
  direct: lookUpDirectly,
});

/** The option `lookup` of Node's sockets and HTTP agents, answered by {@link hostLookups}. */
export const lookUpHost: LookupFunction = (name, { all, family, hints = 0 }, answer) => {
  const query = { family: Number(String(family ?? 0).replace('IPv', '')), hints };
  hostLookups.all(name, query).then(
    (found) => {
      const [first] = found;
      if (all || first === undefined) answer(null, found);
      else answer(null, first.address, first.family);
    },
    (error) => answer(error, ''),
  );
};
