import { noRecord, type TxnItem } from './messages.js';

/** The part of the answer that reports a failed operation. */
export function txnError(operationIndex: number, what: string): TxnItem {
  return { ...noRecord, error: { operationIndex, what } };
}
