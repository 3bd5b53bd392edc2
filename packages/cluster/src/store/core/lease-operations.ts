import { invariant } from '@konsul/runtime/core/internal';
import { removeEndedJob } from './jobs/retention.js';
import { returnJob } from './jobs/runs.js';
import { heldBy, nameOf, ownerOf, sortable, TABLES } from './keys.js';
import { type Context, DONE, NOT_DONE, type Outcome } from './outcome.js';
import { type Draft, firstRow, type Row } from './rows.js';
import { nextToken } from './tokens.js';

/** The rows that one sweep removes, in a few milliseconds. */
const SWEPT_COUNT_MAX = 500;
const OPEN = 'open';
const CLOSED = 'closed';

export type LeaseOperation = { readonly lease: string } & (
  | { readonly type: 'open'; readonly ttlMs: number }
  /** Is refused once the lease has expired. */
  | { readonly type: 'renew'; readonly ttlMs: number }
  /** Ends a lease at once, because its process closes. */
  | { readonly type: 'close' }
  /** From version 2 on: ends the lease of a lost worker, unless it was renewed after the revision `index`. */
  | { readonly type: 'expire'; readonly index: number }
  /** Joins the line of a lock. */
  | { readonly type: 'lock'; readonly lock: string; readonly ifFree: boolean }
  /** Leaves the line. It is not done if the place was lost before. */
  | { readonly type: 'unlock'; readonly lock: string; readonly token: number }
);

export function applyToLeases(draft: Draft, operation: LeaseOperation, context: Context): Outcome {
  const { lease } = operation;
  const leaseKey = TABLES.leases + lease;
  if (operation.type === 'unlock') {
    const key = lockKey(operation.lock, operation.token);
    if (draft.get(key)?.value !== lease) return NOT_DONE;
    draft.delete(key);
    draft.delete(heldBy(lease) + key);
    return DONE;
  }
  if (operation.type !== 'open' && draft.get(leaseKey) === undefined)
    return { refusal: 'no-lease' };
  if (operation.type === 'lock') {
    const { lock, ifFree } = operation;
    if (ifFree && firstRow(draft.rows, TABLES.locks + lock)) return { refusal: 'locked' };
    draft.token = nextToken(draft, context.term);
    const key = lockKey(lock, draft.token);
    draft.put(key, lease);
    draft.put(heldBy(lease) + key, '');
    return { token: draft.token };
  }
  if (operation.type === 'expire' && draft.get(leaseKey)?.index !== operation.index)
    return NOT_DONE;
  if (operation.type === 'close' || operation.type === 'expire') {
    draft.put(leaseKey, operation.type === 'close' ? CLOSED : OPEN, draft.timeMs - 1);
    sweep(draft);
  } else draft.put(leaseKey, OPEN, draft.timeMs + operation.ttlMs);
  return DONE;
}

/** Whether a row of `held` exists, and its lease has not expired. */
export function isHeld(draft: Draft, heldKey: string): boolean {
  const lease = draft.get(TABLES.leases + nameOf(ownerOf(heldKey)));
  return lease !== undefined && draft.get(heldKey) !== undefined;
}

export function lockKey(lock: string, token: number): string {
  return TABLES.locks + lock + sortable(token);
}

/** Removes some expired rows. A lease goes only after all that it holds. */
export function sweep(draft: Draft): void {
  for (let count = 0; count < SWEPT_COUNT_MAX; count += 1) {
    const row = draft.firstExpired();
    if (row === undefined) return;
    if (row.key[0] === TABLES.done || row.key[0] === TABLES.failures) removeEndedJob(draft, row);
    else if (!row.key.startsWith(TABLES.leases) || !freeOne(draft, row)) draft.delete(row.key);
  }
}

/** @returns false if the lease holds nothing. */
function freeOne(draft: Draft, lease: Row): boolean {
  const prefix = heldBy(lease.key.slice(TABLES.leases.length));
  const held = firstRow(draft.rows, prefix);
  if (held === undefined) return false;
  const key = held.key.slice(prefix.length);
  if (key.startsWith(TABLES.locks)) {
    invariant(draft.get(key) !== undefined, 'a lease holds a place that no lock has');
    draft.delete(held.key);
    draft.delete(key);
  } else returnJob(draft, held, lease.value === CLOSED);
  return true;
}
