import type { Context, Outcome, Refusal } from './outcome.js';
import { keyReservation, rangeReservation, release, reserve, rivalAt } from './reservations.js';
import { bytesOf, type Draft, living, type Rows } from './rows.js';

/** The two values of a write's `ttlMs` that are no duration. */
export const NO_EXPIRY = 0;
export const KEEP_EXPIRY = -1;

/** A value of null deletes the key. */
export type Write = readonly [key: string, value: string | null, ttlMs: number];

/** All that a transaction has read. */
export interface Reads {
  /** Keys with their revisions; 0 for an absent one. */
  readonly keys: readonly (readonly [key: string, revision: number])[];
  /** A write raises the newest revision below a prefix, and a delete lowers the number of its rows. */
  readonly ranges: readonly (readonly [prefix: string, newest: number, count: number])[];
  /** The first end of a listed row. */
  readonly untilMs: number | null;
}

export interface Commit extends Reads {
  readonly writes: readonly Write[];
  /** The reservations of the last attempt that this one has not read again. */
  readonly dropped: readonly string[];
  /** The time for which a loser reserves its reads. */
  readonly reserveMs: number;
}

/** Each begins with its ticket, which is 0 at the first attempt. */
export type MapOperation =
  | readonly [
      type: 'set',
      ticket: number,
      key: string,
      value: string,
      ttlMs: number,
      /** If given, whether the key must exist. */
      mustExist?: boolean,
    ]
  | readonly [type: 'delete', ticket: number, key: string]
  | readonly [type: 'increment', ticket: number, key: string, by: number, ttlMs: number]
  | readonly [type: 'commit', ticket: number, commit: Commit];

const FULL: Refusal = { refusal: 'full' };

export function applyToMaps(draft: Draft, operation: MapOperation, context: Context): Outcome {
  const ticket = operation[1] || draft.revision;
  if (operation[0] === 'commit') return commit(draft, ticket, operation[2], context);
  const key = operation[2];
  const rival = rivalAt(draft, key, ticket);
  if (rival !== undefined) return { refusal: 'conflict', ticket, rival };
  const row = draft.get(key);
  if (operation[0] === 'delete') {
    draft.delete(key);
    return Number(row !== undefined);
  }
  if (operation[0] === 'set') {
    const [, , , value, ttlMs, mustExist] = operation;
    if (mustExist === (row === undefined)) return 0;
    return write(draft, [[key, value, ttlMs]], context) ?? 1;
  }
  const [, , , by, ttlMs] = operation;
  // The JSON of any other value is no number for JavaScript, either.
  const sum = Number(row?.value ?? 0) + by;
  if (!(Math.abs(sum) <= Number.MAX_SAFE_INTEGER)) return { refusal: 'no-number' };
  return write(draft, [[key, String(sum), row ? KEEP_EXPIRY : ttlMs]], context) ?? sum;
}

/** Whether reading again would give the same. */
export function isUnchanged({ keys, ranges, untilMs }: Reads, rows: Rows, timeMs: number): boolean {
  return (
    (untilMs === null || timeMs <= untilMs) &&
    keys.every(([key, revision]) => (living(rows.get(key), timeMs)?.index ?? 0) === revision) &&
    ranges.every(
      ([prefix, newest, count]) =>
        rows.count(prefix) === count && rows.newestIndex(prefix) <= newest,
    )
  );
}

export function reservationsOf({ keys, ranges }: Reads): string[] {
  return [
    ...keys.map(([key]) => keyReservation(key)),
    ...ranges.map(([prefix]) => rangeReservation(prefix)),
  ];
}

function commit(draft: Draft, ticket: number, changes: Commit, context: Context): Outcome {
  const { writes, dropped, reserveMs } = changes;
  for (const reservation of dropped) release(draft, reservation, ticket);
  let rival: string | undefined;
  for (const [key] of writes) rival ??= rivalAt(draft, key, ticket);
  if (rival !== undefined || !isUnchanged(changes, draft.rows, draft.timeMs)) {
    for (const one of reservationsOf(changes)) reserve(draft, one, ticket, reserveMs);
    return { refusal: 'conflict', ticket, rival };
  }
  if (ticket < draft.revision)
    for (const one of reservationsOf(changes)) release(draft, one, ticket);
  return write(draft, writes, context) ?? 1;
}

/** Writes all, or nothing if the store would grow past its bound. */
function write(draft: Draft, writes: readonly Write[], { bytesMax }: Context): Refusal | undefined {
  let growth = 0;
  for (const [key, value] of writes) growth += value === null ? 0 : bytesOf(key, value);
  if (draft.bytes + growth > bytesMax) {
    for (const [key] of writes) {
      const old = draft.rows.get(key);
      if (old !== undefined) growth -= bytesOf(key, old.value);
    }
    if (growth > 0 && draft.bytes + growth > bytesMax) return FULL;
  }
  for (const [key, value, ttlMs] of writes) {
    if (value === null) draft.delete(key);
    else if (ttlMs === KEEP_EXPIRY) draft.put(key, value, draft.get(key)?.endsAt);
    else draft.put(key, value, ttlMs === NO_EXPIRY ? undefined : draft.timeMs + ttlMs);
  }
  return undefined;
}
