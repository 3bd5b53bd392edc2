import { invariant } from '@konsul/runtime/core/internal';
import { type MapGrowth, rowsToEvict } from './eviction.js';
import { planJobs } from './jobs/adds.js';
import type { JobChanges } from './jobs/operations.js';
import { ownerOf } from './keys.js';
import { type Context, DONE, NOT_DONE, type Outcome, type Refusal } from './outcome.js';
import { keyReservation, rangeReservation, release, reserve, rivalAt } from './reservations.js';
import { boundedBytes } from './room.js';
import { bytesOf, type Draft, living, type Row, type Rows, rowBytes } from './rows.js';

/** The two values of a write's `ttlMs` that are no duration. */
export const NO_EXPIRY = 0;
export const KEEP_EXPIRY = -1;

export interface Write {
  readonly key: string;
  /** Null deletes the key. */
  readonly value: string | null;
  readonly ttlMs: number;
  /** From version 2 on: the bound of the key's map, at which it evicts. */
  readonly mapBytesMax?: number | undefined;
}

/** A write raises the newest revision below a prefix, and a delete lowers the number of its rows. */
interface RangeRead {
  readonly prefix: string;
  readonly newest: number;
  readonly count: number;
}

/** All that a transaction has read. */
export interface Reads {
  /** The revision of an absent key is 0. */
  readonly keys: readonly { readonly key: string; readonly revision: number }[];
  readonly ranges: readonly RangeRead[];
  /** The first end of a listed row. */
  readonly untilMs: number | null;
}

export interface Commit extends Reads {
  readonly writes: readonly Write[];
  /** The reservations of the last attempt that this one has not read again. */
  readonly dropped: readonly string[];
  /** The time for which a loser reserves its reads. */
  readonly reserveMs: number;
  /** From version 2 on. */
  readonly jobs?: JobChanges | undefined;
}

/** The ticket is 0 at the first attempt. */
export type MapOperation = { readonly ticket: number } & (
  | (Write & {
      readonly type: 'set';
      readonly value: string;
      /** If given, whether the key must exist. */
      readonly mustExist?: boolean | undefined;
    })
  | { readonly type: 'delete'; readonly key: string }
  | (Omit<Write, 'value'> & { readonly type: 'increment'; readonly by: number })
  | { readonly type: 'commit'; readonly commit: Commit }
);

export function applyToMaps(draft: Draft, operation: MapOperation, context: Context): Outcome {
  const ticket = operation.ticket || draft.revision;
  if (operation.type === 'commit') return commit(draft, ticket, operation.commit, context);
  const { key } = operation;
  const rival = rivalAt(draft, key, ticket);
  if (rival !== undefined) return { refusal: 'conflict', ticket, rival };
  const row = draft.get(key);
  if (operation.type === 'delete') {
    draft.delete(key);
    return { isDone: row !== undefined };
  }
  if (operation.type === 'set') {
    if (operation.mustExist === (row === undefined)) return NOT_DONE;
    return write(draft, [operation], context) ?? DONE;
  }
  const { by, mapBytesMax } = operation;
  // The JSON of any other value is no number for JavaScript, either.
  const sum = Number(row?.value ?? 0) + by;
  if (!(Math.abs(sum) <= Number.MAX_SAFE_INTEGER)) return { refusal: 'no-number' };
  const ttlMs = row ? KEEP_EXPIRY : operation.ttlMs;
  return write(draft, [{ key, value: String(sum), ttlMs, mapBytesMax }], context) ?? { sum };
}

/** Whether reading again would give the same. */
export function isUnchanged({ keys, ranges, untilMs }: Reads, rows: Rows, timeMs: number): boolean {
  return (
    (untilMs === null || timeMs <= untilMs) &&
    keys.every(({ key, revision }) => (living(rows.get(key), timeMs)?.index ?? 0) === revision) &&
    ranges.every(
      ({ prefix, newest, count }) =>
        rows.count(prefix) === count && rows.newestIndex(prefix) <= newest,
    )
  );
}

export function reservationsOf({ keys, ranges }: Reads): string[] {
  return [
    ...keys.map(({ key }) => keyReservation(key)),
    ...ranges.map(({ prefix }) => rangeReservation(prefix)),
  ];
}

function commit(draft: Draft, ticket: number, changes: Commit, context: Context): Outcome {
  const { writes, dropped, reserveMs, jobs } = changes;
  for (const reservation of dropped) release(draft, reservation, ticket);
  let rival: string | undefined;
  for (const { key } of writes) rival ??= rivalAt(draft, key, ticket);
  if (rival !== undefined || !isUnchanged(changes, draft.rows, draft.timeMs)) {
    for (const one of reservationsOf(changes)) reserve(draft, one, ticket, reserveMs);
    return { refusal: 'conflict', ticket, rival };
  }
  if (ticket < draft.revision)
    for (const one of reservationsOf(changes)) release(draft, one, ticket);
  if (jobs === undefined) return write(draft, writes, context) ?? DONE;
  invariant(draft.version > 1, 'the transactions of version 1 have no jobs');
  const plan = planJobs(draft, jobs, context);
  if (plan.refusal !== undefined) return plan;
  const bytesMax = context.bytesMax - plan.bytes;
  return write(draft, writes, { bytesMax, term: context.term }) ?? plan.apply();
}

/** Writes all, or nothing if the store or a map would grow past its bound. */
function write(draft: Draft, writes: readonly Write[], { bytesMax }: Context): Refusal | undefined {
  const evicted = writes.some(({ mapBytesMax }) => mapBytesMax !== undefined)
    ? evictedBy(draft, writes)
    : [];
  if (evicted === undefined) return { refusal: 'map-full' };
  const room = bytesMax - boundedBytes(draft);
  let growth = 0;
  for (const { key, value } of writes) growth += value === null ? 0 : bytesOf(key, value);
  if (growth > room) {
    for (const old of [...evicted, ...writes.flatMap(({ key }) => draft.rows.get(key) ?? [])])
      growth -= bytesOf(old.key, old.value);
    if (growth > 0 && growth > room) return { refusal: 'full' };
  }
  for (const { key } of evicted) draft.delete(key);
  for (const one of writes) {
    if (one.value === null) draft.delete(one.key);
    else draft.put(one.key, one.value, endOf(draft, one));
  }
  return undefined;
}

function endOf(draft: Draft, { key, ttlMs }: Write): number | undefined {
  if (ttlMs === KEEP_EXPIRY) return draft.get(key)?.endsAt;
  return ttlMs === NO_EXPIRY ? undefined : draft.timeMs + ttlMs;
}

/** @returns undefined if the writes do not fit into their map. */
function evictedBy(draft: Draft, writes: readonly Write[]): Row[] | undefined {
  invariant(draft.version > 1, 'version 1 has no bounds of maps');
  const growths = new Map<string, number>();
  const bounded = new Map<string, Omit<MapGrowth, 'bytes'>>();
  for (const one of writes) {
    const { key, value, mapBytesMax } = one;
    const map = ownerOf(key);
    const old = draft.rows.get(key);
    const bytes = value === null ? 0 : rowBytes({ key, value, endsAt: endOf(draft, one) });
    growths.set(map, (growths.get(map) ?? 0) + bytes - (old === undefined ? 0 : rowBytes(old)));
    if (mapBytesMax !== undefined) bounded.set(map, { key, bytesMax: mapBytesMax });
  }
  const kept = new Set(writes.map(({ key }) => key));
  const evicted = [...bounded].map(([map, bound]) =>
    rowsToEvict(draft, { bytes: growths.get(map) ?? 0, ...bound }, kept),
  );
  return evicted.every((rows) => rows !== undefined) ? evicted.flat() : undefined;
}
