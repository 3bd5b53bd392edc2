import { heldBy, sortable, TABLES } from './keys.js';
import type { Context, Outcome } from './outcome.js';
import { returnJob } from './queue-operations.js';
import { type Draft, firstRow, type Row } from './rows.js';

/** The rows that one sweep removes, in a few milliseconds. */
const SWEPT_COUNT_MAX = 500;
/** A restore from a backup skips many terms, and so all tokens that the lost cluster gave out later. */
const TOKENS_OF_A_TERM = 10_000_000;
const OPEN = 'open';
const CLOSED = 'closed';

export type LeaseOperation =
  /** Opens a lease, or renews one that has not expired. */
  | readonly [type: 'open' | 'renew', lease: string, ttlMs: number]
  /** Ends a lease at once, because its process closes. */
  | readonly [type: 'close', lease: string]
  /** Joins the line of a lock. The answer is the fencing token. */
  | readonly [type: 'lock', lease: string, lock: string, ifFree: boolean]
  | readonly [type: 'unlock', lease: string, lock: string, token: number];

export function applyToLeases(draft: Draft, operation: LeaseOperation, context: Context): Outcome {
  const lease = operation[1];
  const leaseKey = TABLES.leases + lease;
  if (operation[0] === 'unlock') {
    const key = lockKey(operation[2], operation[3]);
    if (draft.get(key)?.value !== lease) return 0;
    draft.delete(key);
    draft.delete(heldBy(lease) + key);
    return 1;
  }
  if (operation[0] !== 'open' && draft.get(leaseKey) === undefined) return { refusal: 'no-lease' };
  if (operation[0] === 'lock') {
    const [, , lock, ifFree] = operation;
    if (ifFree && firstRow(draft.rows, TABLES.locks + lock)) return { refusal: 'locked' };
    draft.token = Math.max(draft.token + 1, context.term * TOKENS_OF_A_TERM);
    const key = lockKey(lock, draft.token);
    draft.put(key, lease);
    draft.put(heldBy(lease) + key, '');
    return draft.token;
  }
  if (operation[0] === 'close') {
    draft.put(leaseKey, CLOSED, draft.timeMs - 1);
    sweep(draft);
  } else draft.put(leaseKey, OPEN, draft.timeMs + operation[2]);
  return 1;
}

export function lockKey(lock: string, token: number): string {
  return TABLES.locks + lock + sortable(token);
}

/** Removes some expired rows. A lease goes only after all that it holds. */
export function sweep(draft: Draft): void {
  for (let count = 0; count < SWEPT_COUNT_MAX; count += 1) {
    const row = draft.firstExpired();
    if (row === undefined) return;
    if (!row.key.startsWith(TABLES.leases) || !freeOne(draft, row)) draft.delete(row.key);
  }
}

/** @returns false if the lease holds nothing. */
function freeOne(draft: Draft, lease: Row): boolean {
  const prefix = heldBy(lease.key.slice(TABLES.leases.length));
  const held = firstRow(draft.rows, prefix);
  if (held === undefined) return false;
  const key = held.key.slice(prefix.length);
  draft.delete(held.key);
  if (key.startsWith(TABLES.locks)) draft.delete(key);
  else returnJob(draft, held, lease.value === CLOSED);
  return true;
}
