import { systemClock } from '@konsul/runtime';
import { sleep } from '../node/waiting.js';
import type { MapCalls, StoreCalls } from '../store/api/store.js';
import type { Counters } from '../store/maps/counters.js';
import type { WaitOptions } from '../wait-options.js';
import { isRoutineRenewal, type Stored } from './stored-session.js';

/** Renewals share a transaction, which begins after this time, or at this many characters. */
const GATHER_MS = 250;
const GATHER_LENGTH = 32 * 1024;
/** Each renewal counts with this besides its session, which also bounds the keys of a transaction. */
const RENEWAL_LENGTH = 200;
/** Past this, requests wait for their renewals. */
const PENDING_LENGTH_MAX = 4 * 1024 * 1024;

interface Renewal {
  /** It replaces only these: the stored value, and those of earlier renewals that are on their way. */
  readonly bases: readonly Stored[];
  readonly next: Stored;
}

export interface RenewalParts {
  readonly store: StoreCalls;
  readonly map: MapCalls<Stored>;
  /** Undefined if every renewal must be awaited. */
  readonly background: Pick<Counters, 'clock' | 'closing' | 'track' | 'outsideLocks'> | undefined;
  readonly limits: WaitOptions;
  readonly onFailure: (error: unknown) => void;
}

/** Prolongs sessions in the background. A renewal has no effect on a session that has changed or ended since. */
export class Renewals {
  readonly #parts: RenewalParts;
  /** By id: the newest renewal that has no answer. */
  readonly #pending = new Map<string, Renewal>();
  /** By id: the newest open write for which a request waits. */
  readonly #writes = new Map<string, Promise<unknown>>();
  #gathered = new Map<string, Renewal>();
  #gatheredLength = 0;
  #sentLength = 0;
  #hasTimer = false;

  constructor(parts: RenewalParts) {
    this.#parts = parts;
  }

  /** A stored session as it will be after its pending renewal. */
  applied(id: string, stored: Stored | undefined): Stored | undefined {
    const renewal = this.#pending.get(id);
    return renewal !== undefined && fits(renewal, stored) ? renewal.next : stored;
  }

  /** @returns false if the caller must write `next` itself. */
  add(id: string, stored: Stored | undefined, next: Stored): boolean {
    const { background } = this.#parts;
    if (background === undefined || background.closing.aborted || stored === undefined)
      return false;
    if (this.#writes.has(id) || this.#sentLength > PENDING_LENGTH_MAX) return false;
    const last = this.#pending.get(id);
    const isChained = last !== undefined && fits(last, stored);
    if (!isRoutineRenewal(stored, next) || (isChained && next.endsAtMs < last.next.endsAtMs))
      return false;
    const earlier = isChained
      ? [...last.bases, ...(this.#gathered.has(id) ? [] : [last.next])]
      : [];
    const bases = [stored, ...earlier.filter(({ endsAtMs }) => endsAtMs > stored.endsAtMs)];
    const renewal = { bases, next };
    if (!this.#gathered.has(id)) this.#gatheredLength += RENEWAL_LENGTH + next.json.length;
    this.#pending.set(id, renewal);
    this.#gathered.set(id, renewal);
    const flush = (): Promise<void> => background.outsideLocks(() => this.#flush());
    if (this.#gatheredLength >= GATHER_LENGTH) background.track(flush());
    else if (!this.#hasTimer) {
      this.#hasTimer = true;
      const waiting = sleep(background.clock, GATHER_MS, background.closing);
      background.track(
        waiting.then(() => {
          this.#hasTimer = false;
          return flush();
        }),
      );
    }
    return true;
  }

  drop(id: string): void {
    this.#pending.delete(id);
    this.#gathered.delete(id);
  }

  /** Awaits a write of a session. Until it ends, the replica is no base for a renewal. */
  async supersede<Result>(id: string, write: Promise<Result>): Promise<Result> {
    this.drop(id);
    this.#writes.set(id, write);
    try {
      return await write;
    } finally {
      if (this.#writes.get(id) === write) this.#writes.delete(id);
    }
  }

  /** After a failure, the next request of each session renews it again. */
  async #flush(): Promise<void> {
    const { store, map, limits, onFailure } = this.#parts;
    const [renewals, length] = [this.#gathered, this.#gatheredLength];
    [this.#gathered, this.#gatheredLength] = [new Map(), 0];
    if (renewals.size === 0) return;
    this.#sentLength += length;
    try {
      await store.transaction((tx) => {
        for (const [id, renewal] of renewals) {
          if (!this.#pending.has(id) || !fits(renewal, tx.get(map, id))) continue;
          const ttlMs = Math.max(1, renewal.next.endsAtMs - systemClock.wallMs());
          tx.set(map, id, renewal.next, { ttlMs });
        }
      }, limits);
    } catch (error) {
      onFailure(error);
    }
    this.#sentLength -= length;
    for (const [id, renewal] of renewals)
      if (this.#pending.get(id) === renewal) this.#pending.delete(id);
  }
}

function fits({ bases }: Renewal, stored: Stored | undefined): boolean {
  return bases.some(({ json, endsAtMs }) => endsAtMs === stored?.endsAtMs && json === stored.json);
}
