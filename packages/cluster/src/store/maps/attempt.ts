import { ClusterError, refuseOption } from '../../errors.js';
import { checked } from '../../options.js';
import type { TransactionView } from '../access/store-access.js';
import {
  checkedKey,
  checkedKeys,
  DURATION_MS_MAX,
  EXPIRY_RULES,
  PAGE_RULES,
} from '../api/limits.js';
import { pageOf, uncut } from '../api/pages.js';
import type { ListOptions, Transaction } from '../api/store.js';
import { storedValue, type Values } from '../api/values.js';
import type { WriteRoom } from '../bounds/open-writes.js';
import type { Finish, JobChanges, NewJob } from '../core/jobs/operations.js';
import { KEEP_EXPIRY, NO_EXPIRY, type Reads, type Write } from '../core/map-operations.js';
import { keyReservation, rangeReservation } from '../core/reservations.js';
import { failedRowOf, recordKeysOf, replacing } from '../jobs/failed-job.js';

/** The keys and values of one map. */
export interface MapSpace {
  /** The start of its keys in the tree. */
  readonly space: string;
  readonly values: Values;
  /** The bound at which the map evicts. Undefined if it has none. */
  readonly bytesMax: () => number | undefined;
}

/** The `ttlMs` of an operation for that of an option. */
export function ttlOf(ttlMs: number | undefined, fallback: number): number {
  if (ttlMs === undefined) return fallback;
  return ttlMs > DURATION_MS_MAX ? NO_EXPIRY : Math.ceil(ttlMs);
}

/** @throws ClusterError INVALID_VALUE, TOO_LARGE */
export function encodeForMap({ values }: MapSpace, value: unknown): string {
  if (value !== undefined) return values.encode(value);
  throw new ClusterError(
    'INVALID_VALUE',
    'a map cannot hold undefined; delete the key, or use null',
  );
}

/** One run of a transaction's function, on one version of the store. It notes what the function reads. */
export class Attempt {
  readonly writes: Map<string, Write> = new Map();
  isOpen = true;
  /** The run does not count, and is repeated. */
  isWithdrawn = false;
  /** Takes back the commit that is being sent. Gives false if it is too late. */
  recall: (() => boolean) | undefined;
  /** A write had no room. That fails the transaction, also if its function catches the error. */
  refusal: unknown;
  /** An earlier attempt has lost and reserved its keys, so other writes may be waiting for this one. */
  readonly hasReservations: boolean;
  readonly #view: TransactionView;
  readonly #room: WriteRoom;
  readonly #keys = new Map<string, number>();
  readonly #prefixes = new Set<string>();
  #jobs: { finishes: Finish[]; readonly adds: NewJob[] } | undefined;
  /** The new jobs that replace a failed one with their id. */
  readonly #overFailed = new Set<NewJob>();
  /** The revisions of the rows by which that was decided. They do not count as the program's reads. */
  readonly #jobKeys = new Map<string, number>();
  #untilMs: number | null = null;

  constructor(view: TransactionView, room: WriteRoom, hasReservations: boolean) {
    this.hasReservations = hasReservations;
    this.#view = view;
    this.#room = room;
  }

  get reads(): Reads {
    const ranges = [...this.#prefixes].map((prefix) => this.#view.range(prefix));
    const keys = [...this.#keys, ...this.#jobKeys].map(([key, revision]) => ({ key, revision }));
    return { keys, ranges, untilMs: this.#untilMs };
  }

  get jobs(): JobChanges | undefined {
    return this.#jobs;
  }

  get readCount(): number {
    return this.#keys.size + this.#prefixes.size;
  }

  get writeCount(): number {
    return this.writes.size + (this.#jobs?.adds.length ?? 0) + (this.#jobs?.finishes.length ?? 0);
  }

  /** The reservations of the reads that its own writes change. Of two such runs, only one can commit. */
  get changedReads(): string[] {
    // The delete of an absent key changes nothing.
    const written = [...this.writes.values()]
      .filter(({ key, value }) => value !== null || this.#keys.get(key) !== 0)
      .map(({ key }) => key);
    const prefixes = [...this.#prefixes].filter((one) =>
      written.some((key) => key.startsWith(one)),
    );
    const keys = written.filter((key) => this.#keys.has(key));
    return [...prefixes.map(rangeReservation), ...keys.map(keyReservation)];
  }

  /** Has the function run again. @returns false if this run's writes may have reached the log. */
  withdraw(): boolean {
    this.isWithdrawn ||= this.recall?.() ?? true;
    return this.isWithdrawn;
  }

  hasRead(key: string): boolean {
    return this.#keys.has(key) || [...this.#prefixes].some((prefix) => key.startsWith(prefix));
  }

  get(key: string): string | undefined {
    const own = this.writes.get(key);
    if (own !== undefined) return own.value ?? undefined;
    const row = this.#view.row(key);
    this.#keys.set(key, row?.index ?? 0);
    return row?.value;
  }

  /**
   * @param value - null deletes the key.
   * @throws ClusterError OVERLOADED: a burst of transactions would hold all its values before one is sent.
   */
  put(key: string, value: string | null, ttlMs: number, mapBytesMax?: number): void {
    const own = this.writes.get(key);
    const growth = (value?.length ?? 0) + (own ? -(own.value?.length ?? 0) : key.length);
    // The function of an update may end after its deadline, when nobody releases the room again.
    if (this.isOpen) this.#hold(growth);
    const keptMs = own?.value === null ? NO_EXPIRY : (own?.ttlMs ?? KEEP_EXPIRY);
    this.writes.set(key, {
      key,
      value,
      ttlMs: ttlMs === KEEP_EXPIRY ? keptMs : ttlMs,
      mapBytesMax,
    });
  }

  addJob(job: NewJob, replacesFailed: boolean): void {
    this.#checkOpen();
    this.#hold(job.id.length + job.data.length);
    this.#jobs ??= { finishes: [], adds: [] };
    this.#jobs.adds.push(job);
    if (replacesFailed) this.#overFailed.add(job);
  }

  /** Call it after the function, so that a client fetches the rows of all jobs at once. */
  async replaceFailedJobs(): Promise<void> {
    if (this.#overFailed.size === 0) return;
    await this.#view.load([...this.#overFailed].flatMap(recordKeysOf));
    const adds = this.#jobs?.adds ?? [];
    // A later job with the same id meets the first one, which has not failed.
    const seen = new Set<string>();
    for (const [at, job] of adds.entries()) {
      const keys = recordKeysOf(job);
      const [failedKey] = keys;
      if (this.#overFailed.has(job) && !seen.has(failedKey)) {
        const failed = failedRowOf(
          job,
          keys.map((key) => this.#view.row(key)),
        );
        this.#jobKeys.set(failed?.key ?? failedKey, failed?.index ?? 0);
        if (failed !== undefined) adds[at] = replacing(job);
      }
      seen.add(failedKey);
    }
  }

  /** The last finish of a run counts. */
  finishJob(finish: Finish): void {
    this.#checkOpen();
    this.#hold(finish.result?.length ?? 0);
    this.#jobs ??= { finishes: [], adds: [] };
    const others = this.#jobs.finishes.filter(({ heldKey }) => heldKey !== finish.heldKey);
    this.#jobs.finishes = [...others, finish];
  }

  dropWrites(): void {
    this.writes.clear();
    this.#jobs = undefined;
  }

  /** The view for the program's function. */
  transaction(
    spaceOf: (map: unknown) => MapSpace,
    { add, finish }: Pick<Transaction, 'add' | 'finish'>,
  ): Transaction {
    const open = (map: unknown): MapSpace => {
      this.#checkOpen();
      return spaceOf(map);
    };
    return {
      get: (map, key) => storedValue(this.get(open(map).space + checkedKey(key))) as never,
      load: (map, keys) => {
        const loading = this.#load(() => open(map).space, keys);
        // A client voids a run by rejecting all its loads, and the function ends at the first.
        loading.catch(() => undefined);
        return loading as never;
      },
      list: (map, options) => this.#list(open(map).space, checked(options, PAGE_RULES)) as never,
      set: (map, key, value, options) => {
        const own = open(map);
        const ttlMs = ttlOf(checked(options, EXPIRY_RULES).ttlMs, KEEP_EXPIRY);
        this.put(own.space + checkedKey(key), encodeForMap(own, value), ttlMs, own.bytesMax());
      },
      delete: (map, key) => this.put(open(map).space + checkedKey(key), null, NO_EXPIRY),
      add,
      finish,
    };
  }

  #checkOpen(): void {
    if (!this.isOpen)
      refuseOption('the transaction has ended; its function must await all that uses tx');
  }

  #hold(length: number): void {
    if (this.refusal !== undefined) throw this.refusal;
    try {
      this.#room.add(length);
    } catch (error) {
      // The others of a burst need this room before their functions end.
      this.refusal = error;
      this.dropWrites();
      this.#room.release();
      throw error;
    }
  }

  /** @param spaceOf - throws once the attempt has ended. */
  async #load(spaceOf: () => string, keys: unknown): Promise<unknown[]> {
    const space = spaceOf();
    const all = checkedKeys(keys).map((key) => space + key);
    await this.#view.load(all);
    spaceOf();
    return all.map((key) => storedValue(this.get(key)));
  }

  #list(space: string, options: ListOptions): [string, unknown][] {
    const { prefix, after, limit } = pageOf(space, options);
    const found = new Map<string, string>();
    this.#prefixes.add(prefix);
    // Each of the transaction's own writes may hide a row.
    for (const row of this.#view.rows({ prefix, after, limit: limit + this.writes.size })) {
      if (this.writes.has(row.key)) continue;
      found.set(row.key, row.value);
      if (row.endsAt !== undefined) this.#untilMs = Math.min(this.#untilMs ?? Infinity, row.endsAt);
      if (found.size === limit) break;
    }
    for (const { key, value } of this.writes.values())
      if (value !== null && key.startsWith(prefix) && key > after) found.set(key, value);
    return uncut([...found.keys()].sort().slice(0, limit), options).map((key) => [
      key.slice(space.length),
      storedValue(found.get(key)),
    ]);
  }
}
