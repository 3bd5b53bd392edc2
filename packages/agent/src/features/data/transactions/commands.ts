import { type Command, defineCommand } from '../../../store/command.js';
import { formatOfParts } from '../catalog/log-formats.js';
import { type LoggedTxn, loggedTxnCodec, type TxnItem, type TxnOperation } from './messages.js';
import { applyTxn } from './run.js';

function formatOfStep({ node, service, check }: TxnOperation): number {
  return formatOfParts({ node, service, checks: check === undefined ? [] : [check] });
}

/** Executes several operations, or none of them if one fails. */
export const txnCommand: Command<'txn', LoggedTxn, readonly TxnItem[]> = defineCommand({
  type: 'txn',
  number: 25,
  format: ({ operations }) => Math.max(2, ...operations.map(formatOfStep)),
  body: loggedTxnCodec,
  reduce: applyTxn,
});
