import { TABLES } from './keys.js';
import { type Draft, firstRow, living } from './rows.js';

// A write that loses gets a ticket, the revision of its first attempt. A transaction that loses also
// reserves what it has read against all writes with a later ticket or none. The oldest one therefore
// wins its next attempt, unless a key that it reads or its reservation expires meanwhile.
// Source: the wait-die rule of Rosenkrantz et al., 1978.

const KEYS = `${TABLES.reservations}k`;
const RANGES = `${TABLES.reservations}r`;

export function keyReservation(key: string): string {
  return KEYS + key;
}

export function rangeReservation(prefix: string): string {
  return RANGES + prefix;
}

/** The key of an older ticket's reservation that keeps this ticket from writing a key. */
export function rivalAt(draft: Draft, key: string, ticket: number): string | undefined {
  if (firstRow(draft.rows, TABLES.reservations) === undefined) return undefined;
  if (Number(draft.get(KEYS + key)?.value) < ticket) return KEYS + key;
  for (const { value: row } of draft.rows.scan(RANGES)) {
    const isOlder = Number(living(row, draft.timeMs)?.value) < ticket;
    if (isOlder && key.startsWith(row.key.slice(RANGES.length))) return row.key;
  }
  return undefined;
}

export function reserve(draft: Draft, reservation: string, ticket: number, forMs: number): void {
  if (Number(draft.get(reservation)?.value) < ticket) return;
  draft.put(reservation, String(ticket), draft.timeMs + forMs);
}

export function release(draft: Draft, reservation: string, ticket: number): void {
  if (draft.rows.get(reservation)?.value === String(ticket)) draft.delete(reservation);
}
