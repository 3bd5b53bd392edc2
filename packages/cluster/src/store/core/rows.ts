import { invariant } from '@konsul/runtime/core/internal';
import {
  emptyTree,
  OwnKeys,
  type Tree,
  type TreeEntry,
  TreeLoader,
  type TreeTransaction,
} from '@konsul/runtime/tree/internal';
import { EndOrder } from './end-order.js';
import { ownerOf, TABLES } from './keys.js';

export interface Row {
  readonly key: string;
  readonly value: string;
  /** The revision that wrote it. */
  readonly index: number;
  /** The last millisecond of its life, in the store's time. */
  readonly endsAt?: number;
}

/** Audits hash all of these, so a new one would differ from the replicas of the previous release. */
export interface Counters {
  /** Counts the operations, of which a command has many. */
  readonly revision: number;
  /** The store's time. It follows the leaders' monotonic clocks and the downtimes, and only commands move it. */
  readonly timeMs: number;
  /** A leader's wall clock less `timeMs`. */
  readonly wallOffsetMs: number;
  /** The term of the leader that has told `wallOffsetMs`. It is stale in any later one. */
  readonly wallTerm: number;
  /** The estimated memory of all rows. */
  readonly bytes: number;
  /** The last fencing token. */
  readonly token: number;
}

/** The memory of one map or queue. */
export interface Usage {
  /** Its space, after the letter of `values` or of `jobs`. */
  readonly key: string;
  readonly bytes: number;
}

/** One immutable version of the store. All trees follow from `rows`. */
export interface StoreState extends Counters {
  /** The version of the commands. It decides the meaning of all operations, and never falls. */
  readonly version: number;
  readonly rows: Tree<Row>;
  /** The rows that expire, ordered by their end. */
  readonly ends: Tree<Row>;
  /** The values that expire, ordered by their map and their end. */
  readonly mapEnds: Tree<Row>;
  readonly usage: Tree<Usage>;
}

/** A version of the rows, or a draft of the next one. */
export type Rows = Pick<Tree<Row>, 'get' | 'scan' | 'last' | 'count' | 'newestIndex'>;

/** The heap of a row besides its characters, as measured on Node 20. It decides refusals, so it is fixed. */
const ROW_BYTES = 96;
const END_BYTES = 32;
const WIDE = /[\u0100-\uffff]/;

const BY_END = new EndOrder<Row>(() => '');
const BY_MAP_AND_END = new EndOrder<Row>(ownerOf);
const JOB_TABLES = [
  TABLES.jobs,
  TABLES.places,
  TABLES.waiting,
  TABLES.failed,
  TABLES.records,
  TABLES.pending,
  TABLES.running,
  TABLES.done,
  TABLES.failures,
  TABLES.results,
  TABLES.successors,
  TABLES.outcomes,
  TABLES.paused,
].join('');

export const EMPTY_STATE: StoreState = {
  rows: emptyTree<Row>('rows', new OwnKeys<Row>()),
  ends: emptyTree<Row>('ends', BY_END),
  mapEnds: emptyTree<Row>('mapEnds', BY_MAP_AND_END),
  usage: emptyTree<Usage>('usage', new OwnKeys<Usage>()),
  version: 1,
  revision: 0,
  timeMs: 1,
  wallOffsetMs: 0,
  wallTerm: 0,
  bytes: 0,
  token: 0,
};

export function countersOf(from: Counters): Counters {
  const { revision, timeMs, wallOffsetMs, wallTerm, bytes, token } = from;
  return { revision, timeMs, wallOffsetMs, wallTerm, bytes, token };
}

/** A row without an end has no field for it, which saves a tenth of its memory. */
export function rowOf(key: string, value: string, index: number, endsAt: number | undefined): Row {
  return endsAt === undefined ? { key, value, index } : { key, value, index, endsAt };
}

/** The row, unless it has expired by that time. Expired rows stay until a sweep removes them. */
export function living(row: Row | undefined, timeMs: number): Row | undefined {
  return row?.endsAt !== undefined && row.endsAt < timeMs ? undefined : row;
}

export function firstRow(rows: Pick<Rows, 'scan'>, prefix: string): Row | undefined {
  for (const { value } of rows.scan(prefix)) return value;
  return undefined;
}

/** The estimated memory of a row. An expiry is left out, so that it can be changed in a full store. */
export function bytesOf(key: string, value: string): number {
  return ROW_BYTES + textBytes(key) + textBytes(value);
}

function textBytes(text: string): number {
  return WIDE.test(text) ? 2 * text.length : text.length;
}

export function rowBytes(
  row: Pick<Row, 'key' | 'value'> & { readonly endsAt?: number | undefined },
): number {
  const { key, value, endsAt } = row;
  return bytesOf(key, value) + (endsAt === undefined ? 0 : END_BYTES);
}

function isExpiringValue({ key, endsAt }: Row): boolean {
  return endsAt !== undefined && key[0] === TABLES.values;
}

function addUsage(usage: Map<string, number>, key: string, bytes: number): void {
  const table = JOB_TABLES.includes(key.charAt(0)) ? TABLES.jobs : key[0];
  if (table !== TABLES.values && table !== TABLES.jobs) return;
  const owner = table === key[0] ? ownerOf(key) : table + ownerOf(key).slice(1);
  usage.set(owner, (usage.get(owner) ?? 0) + bytes);
}

/** Builds a state from its rows, fastest in their order. */
export class StateLoader {
  readonly #rows = new TreeLoader(EMPTY_STATE.rows);
  readonly #ends = new TreeLoader(EMPTY_STATE.ends);
  readonly #mapEnds = new TreeLoader(EMPTY_STATE.mapEnds);
  readonly #usage = new Map<string, number>();

  add(row: Row): void {
    this.#rows.put('', row);
    if (row.endsAt !== undefined) this.#ends.put('', row);
    if (isExpiringValue(row)) this.#mapEnds.put('', row);
    addUsage(this.#usage, row.key, rowBytes(row));
  }

  finish(version: number, counters: Counters): StoreState {
    const usage = new TreeLoader(EMPTY_STATE.usage);
    for (const [key, bytes] of this.#usage) usage.put(key, { key, bytes });
    return {
      version,
      rows: this.#rows.finish(),
      ends: this.#ends.finish(),
      mapEnds: this.#mapEnds.finish(),
      usage: usage.finish(),
      ...counters,
    };
  }
}

/** The next version of the store, while commands change it. */
export class Draft {
  version: number;
  revision: number;
  timeMs: number;
  wallOffsetMs: number;
  wallTerm: number;
  bytes: number;
  token: number;
  /** Orders the jobs that one operation places. */
  step = 0;
  /** By queue and id: the jobs that were erased, with the result that no row keeps. It decides nothing. */
  readonly erasedJobs: Map<string, string | undefined> = new Map();
  readonly #rows: TreeTransaction<Row>;
  readonly #ends: TreeTransaction<Row>;
  readonly #mapEnds: TreeTransaction<Row>;
  readonly #usage: Tree<Usage>;
  readonly #growth = new Map<string, number>();

  constructor(state: StoreState) {
    this.version = state.version;
    this.revision = state.revision;
    this.timeMs = state.timeMs;
    this.wallOffsetMs = state.wallOffsetMs;
    this.wallTerm = state.wallTerm;
    this.bytes = state.bytes;
    this.token = state.token;
    this.#rows = state.rows.begin();
    this.#ends = state.ends.begin();
    this.#mapEnds = state.mapEnds.begin();
    this.#usage = state.usage;
  }

  /** Includes the rows that have expired. Change nothing during a scan. */
  get rows(): Rows {
    return this.#rows;
  }

  get(key: string): Row | undefined {
    return living(this.#rows.get(key), this.timeMs);
  }

  /** As `rows`, from a key on. */
  rowsFrom(key: string): Iterable<TreeEntry<Row>> {
    return this.#rows.scanFrom(key);
  }

  /** The rows of a map that expire, by their end. Change nothing during the scan. */
  expiringIn(map: string): Iterable<TreeEntry<Row>> {
    return this.#mapEnds.scan(map);
  }

  bytesOfMap(map: string): number {
    return (this.#usage.get(map)?.bytes ?? 0) + (this.#growth.get(map) ?? 0);
  }

  /** The row that has expired first, if any has. */
  firstExpired(): Row | undefined {
    const row = firstRow(this.#ends, '');
    return living(row, this.timeMs) === undefined ? row : undefined;
  }

  put(key: string, value: string, endsAt?: number): void {
    const old = this.#release(key, endsAt);
    // The old key is kept, since pages and other versions share that text.
    const row = rowOf(old?.key ?? key, value, this.revision, endsAt);
    this.#rows.put(row.key, row);
    if (endsAt !== undefined) this.#ends.put(BY_END.keyOf(row), row);
    if (isExpiringValue(row)) this.#mapEnds.put(BY_MAP_AND_END.keyOf(row), row);
    this.#count(key, rowBytes(row));
  }

  delete(key: string): void {
    if (this.#release(key) !== undefined) this.#rows.delete(key);
  }

  /** @returns also the changed keys, some of them twice. */
  commit(): { readonly state: StoreState; readonly keys: readonly string[] } {
    const { tree: rows, keys } = this.#rows.commit();
    invariant((this.bytes === 0) === (rows.size === 0), 'only an empty store has no bytes');
    const state = {
      version: this.version,
      rows,
      ends: this.#ends.commit().tree,
      mapEnds: this.#mapEnds.commit().tree,
      usage: this.#nextUsage(),
      ...countersOf(this),
    };
    return { state, keys };
  }

  #nextUsage(): Tree<Usage> {
    const usage = this.#usage.begin();
    for (const [key, growth] of this.#growth) {
      if (growth === 0) continue;
      const bytes = this.bytesOfMap(key);
      invariant(bytes >= 0, 'a map or a queue has lost more than it held');
      if (bytes === 0) usage.delete(key);
      else usage.put(key, { key, bytes });
    }
    return usage.commit().tree;
  }

  #count(key: string, bytes: number): void {
    this.bytes += bytes;
    addUsage(this.#growth, key, bytes);
  }

  /** @param nextEndsAt - a row with the same end takes the old one's places, which need no delete. */
  #release(key: string, nextEndsAt?: number): Row | undefined {
    const old = this.#rows.get(key);
    if (old === undefined) return undefined;
    if (old.endsAt !== undefined && old.endsAt !== nextEndsAt) {
      this.#ends.delete(BY_END.keyOf(old));
      if (isExpiringValue(old)) this.#mapEnds.delete(BY_MAP_AND_END.keyOf(old));
    }
    this.#count(key, -rowBytes(old));
    return old;
  }
}
