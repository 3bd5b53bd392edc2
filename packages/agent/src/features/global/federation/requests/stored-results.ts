import { count, demand, messageCodec } from '../../../../store/message.js';
import { type State, treeOf } from '../../../../store/state.js';
import type { StateTransaction } from '../../../../store/state-transaction.js';
import { defineTable, type Table } from '../../../../store/table.js';
import { type GlobalWriteResult, globalWriteResultCodec } from '../messages.js';
import { knownWriteTable } from '../table.js';

/** The largest answer that is stored for a repetition of its request. */
export const ANSWER_BYTES_MAX = 16_384;
/** The limit on all stored answers together, apart from the short ones. */
export const ANSWERS_BYTES_MAX = 33_554_432;
/** A short answer, such as `false`, costs about as much as its id, and is always stored. */
const SHORT_BYTES_MAX = 128;

/** Holds the total size of the stored answers that are not short. */
export const answerBytesTable: Table<{ readonly bytes: number }> = defineTable({
  name: 'globalAnswerBytes',
  number: 91,
  isIndexed: false,
  record: messageCodec({ bytes: count(1) }),
  key: () => '',
  keys: {},
});

/** The result of a request that this datacenter has executed. It lacks an `outcome` that was too large. */
export function storedResult(state: State, id: string): GlobalWriteResult | undefined {
  const result = treeOf(state, knownWriteTable).get(id)?.result;
  return result && demand(globalWriteResultCodec.decode(result));
}

/** Stores the result of a request, so that a repetition gets it instead of running again. */
export function storeResult(
  transaction: StateTransaction,
  id: string,
  executed: GlobalWriteResult,
): void {
  const encode = (one: GlobalWriteResult): Uint8Array =>
    // Copy the bytes: they may be part of a shared buffer, which the row would keep in memory.
    new Uint8Array(globalWriteResultCodec.encode(one));
  const whole = (executed.outcome?.length ?? 0) <= ANSWER_BYTES_MAX ? encode(executed) : undefined;
  const fits = whole && usedBytes(transaction) + countedBytes(whole) <= ANSWERS_BYTES_MAX;
  const result = fits ? whole : encode({ ...executed, outcome: undefined });
  transaction.table(knownWriteTable).put({ id, atIndex: transaction.index, result });
  grow(transaction, countedBytes(result));
}

/** Forgets a write or a request that is too old to be repeated. */
export function forgetWrite(transaction: StateTransaction, id: string): void {
  const writes = transaction.table(knownWriteTable);
  grow(transaction, -countedBytes(writes.get(id)?.result));
  writes.delete(id);
}

/** Forgets all writes and requests. */
export function forgetAllWrites(transaction: StateTransaction): void {
  transaction.table(knownWriteTable).deletePrefix('');
  transaction.table(answerBytesTable).delete('');
}

function countedBytes({ length }: { readonly length: number } = []): number {
  return length > SHORT_BYTES_MAX ? length : 0;
}

function usedBytes(transaction: StateTransaction): number {
  return transaction.table(answerBytesTable).get('')?.bytes ?? 0;
}

function grow(transaction: StateTransaction, bytes: number): void {
  if (bytes === 0) return;
  transaction.table(answerBytesTable).put({ bytes: usedBytes(transaction) + bytes });
}
