import { systemClock } from '@konsul/runtime';
import { isClusterError } from '../errors.js';
import type { MapCalls, StoreCalls, StoreMap } from '../store/api/store.js';
import { countersIn } from '../store/maps/counters.js';
import type { WaitOptions } from '../wait-options.js';
import { Renewals } from './renewals.js';
import {
  isFresh,
  isRoutineRenewal,
  livingSession,
  type Session,
  type Stored,
  storedOf,
  withoutExpiry,
} from './stored-session.js';

const PAGE_LENGTH = 200;

export interface SessionSettings {
  readonly name: string;
  readonly ttlMs: number;
  readonly limits: WaitOptions;
  /** Gets the error of a renewal for which no request waits. */
  readonly onFailure: (error: unknown) => void;
}

/** The sessions in one map. */
export class Sessions {
  readonly map: MapCalls<Stored>;
  readonly #store: StoreCalls;
  readonly #hasReplica: boolean;
  readonly #renewals: Renewals;
  /** By id: the value of a `set` that waits for its read, unless a later call has replaced it. */
  readonly #unconfirmed = new Map<string, Stored>();
  readonly #ttlMs: number;
  readonly #limits: WaitOptions;

  constructor(store: StoreCalls, { name, ttlMs, limits, onFailure }: SessionSettings) {
    this.map = store.map<Stored>(name);
    this.#store = store;
    // A program's wrapper of the store may lack `status`.
    this.#hasReplica = (store.status?.().role ?? 'client') !== 'client';
    // A client may be frozen as soon as it has answered its request.
    const background = this.#hasReplica ? countersIn(this.map) : undefined;
    this.#renewals = new Renewals({ store, map: this.map, background, limits, onFailure });
    this.#ttlMs = ttlMs;
    this.#limits = limits;
  }

  async get(id: string): Promise<unknown> {
    const stored = await this.map.get(id, this.#limits);
    return livingSession(this.#renewals.applied(id, stored)) ?? null;
  }

  async list<Item>(convert: (id: string, session: Session) => Item): Promise<Item[]> {
    const items: Item[] = [];
    for (let after: string | undefined; ;) {
      const page = await this.map.list({ after, limit: PAGE_LENGTH, ...this.#limits });
      for (const [id, stored] of page) {
        const session = livingSession(this.#renewals.applied(id, stored));
        if (session !== undefined) items.push(convert(id, session));
      }
      if (page.length < PAGE_LENGTH) return items;
      after = page.at(-1)?.[0];
    }
  }

  async set(id: string, session: Session): Promise<void> {
    const ttlMs = this.#ttlOf(session);
    const next = storedOf(session, ttlMs);
    const seen = this.#peek(id);
    this.#unconfirmed.delete(id);
    // @fastify/session renews a session by saving it.
    if (seen && isRoutineRenewal(seen, next) && (await this.#renewIfUnchanged(id, next))) return;
    await this.#renewals.supersede(id, this.map.set(id, next, { ttlMs, ...this.#limits }));
  }

  destroy(id: string): Promise<boolean> {
    this.#unconfirmed.delete(id);
    return this.#renewals.supersede(id, this.map.delete(id, this.#limits));
  }

  async touch(id: string, session: Session): Promise<void> {
    const ttlMs = this.#ttlOf(session);
    const stored = this.#hasReplica ? this.#peek(id) : await this.map.get(id, this.#limits);
    if (isFresh(this.#renewals.applied(id, stored), ttlMs)) return;
    // Another request may have changed the data since this one read it.
    const renewed = (stored: Stored | undefined): Stored | undefined => {
      const present = livingSession(stored);
      return present && storedOf({ ...present, cookie: session.cookie }, ttlMs);
    };
    const next = renewed(stored);
    if (next !== undefined && this.#renewals.add(id, stored, next)) return;
    await this.#renewals.supersede(id, this.map.update(id, renewed, { ttlMs, ...this.#limits }));
  }

  async compareAndSet(id: string, generation: string, session: Session): Promise<void> {
    const ttlMs = this.#ttlOf(session);
    const next = storedOf(session, ttlMs);
    await this.#store.transaction((tx) => {
      const stored = tx.get(this.map, id);
      const present = livingSession(stored);
      if (
        !stored ||
        !present ||
        (present.__fastifySessionMetadata?.generation ?? id) !== generation
      )
        throw Object.assign(new Error('the session has ended or changed'), { code: 'ENOENT' });
      const isSame = withoutExpiry(stored) === withoutExpiry(next);
      if (isSame && isFresh(this.#renewals.applied(id, stored), ttlMs)) return;
      // A renewal from an outdated read has no effect, so this may run again.
      if (this.#renewals.add(id, stored, next)) return;
      this.#renewals.drop(id);
      tx.set(this.map, id, next, { ttlMs });
    }, this.#limits);
  }

  /**
   * Reads the session first, since the replica may lack a change that `next` must replace.
   *
   * @returns false if the caller must write `next` itself.
   */
  async #renewIfUnchanged(id: string, next: Stored): Promise<boolean> {
    const isNewest = (): boolean => this.#unconfirmed.get(id) === next;
    this.#unconfirmed.set(id, next);
    try {
      const stored = await this.map.get(id, this.#limits);
      return !isNewest() || this.#renewals.add(id, stored, next);
    } finally {
      if (isNewest()) this.#unconfirmed.delete(id);
    }
  }

  /** A session that the replica lacks is written as usual, and that write waits for the store. */
  #peek(id: string): Stored | undefined {
    try {
      return this.#hasReplica ? (this.map as StoreMap<Stored>).peek(id) : undefined;
    } catch (error) {
      if (isClusterError(error, 'UNREACHABLE')) return undefined;
      throw error;
    }
  }

  #ttlOf({ cookie }: Session): number {
    if (!cookie?.expires) return this.#ttlMs;
    return Math.max(1, new Date(cookie.expires).getTime() - systemClock.wallMs());
  }
}
