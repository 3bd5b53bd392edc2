import type { GlobalRule, MapRow, Subject } from '../../global-rule.js';
import type { KvPair } from '../kv/table.js';
import { failedIndexText, kvReadVerbs } from './kv-steps.js';
import type { LoggedTxn, TxnItem, TxnOperation } from './messages.js';
import { applyTxn, isAboutLock, isGlobal } from './run.js';

const COMPARING: ReadonlySet<string> = new Set(['cas', 'delete-cas', 'check-index']);

function subjectsOf({ verb, kv }: TxnOperation): readonly Subject[] {
  if (kv === undefined) return [];
  if (verb === 'get-tree') return [{ type: 'read-tree', prefix: kv.key }];
  if (verb === 'delete-tree') return [{ type: 'delete-tree', prefix: kv.key }];
  if (kvReadVerbs.has(verb)) return [{ type: 'read', key: kv.key }];
  return [{ type: COMPARING.has(verb) ? 'change' : 'overwrite', key: kv.key }];
}

/** Transactions of global keys. One that concerns a lock goes directly into the primary's log. */
export const globalTxnRule: GlobalRule<LoggedTxn, readonly TxnItem[]> = {
  isGlobal: ({ operations }) => operations.every(isGlobal) && !operations.some(isAboutLock),
  isAboutLock: ({ operations }) => operations.some(isGlobal) && operations.some(isAboutLock),
  takesLock: ({ operations }) => operations.some((one) => one.verb === 'lock' && isGlobal(one)),
  subjects: ({ operations }) => operations.flatMap(subjectsOf),
  run: (transaction, request) => applyTxn(transaction, request),
  isMet: (items) => items.every(({ error }) => error === undefined),
  mapIndexes: (request, map) => ({
    ...request,
    operations: request.operations.map(({ kv, ...one }) => ({
      ...one,
      kv: kv && COMPARING.has(one.verb) ? { ...kv, modifyIndex: map(kv.key, kv.modifyIndex) } : kv,
    })),
  }),
  mapRows: (items, map, { operations }) =>
    items.map(({ kv, error, ...one }) => ({
      ...one,
      // `get-or-empty` answers a missing key with a row that was never created.
      kv: kv && kv.createIndex > 0 ? { ...kv, ...map(kv.key, kv) } : kv,
      error: error && {
        ...error,
        what: withMappedIndexes(error.what, operations[error.operationIndex]?.kv, map),
      },
    })),
};

/** Replaces the two indexes that the error of a `check-index` names. */
function withMappedIndexes(what: string, given: KvPair | undefined, map: MapRow): string {
  const [, current] = /^failed index check .* current modify index (\d+) != \d+$/s.exec(what) ?? [];
  if (current === undefined || given === undefined) return what;
  const { modifyIndex } = map(given.key, { createIndex: 0, modifyIndex: Number(current) });
  return failedIndexText(given, modifyIndex);
}
