import { type Command, defineCommand } from '../../../store/command.js';
import { type Growth, largestGrowth } from '../../../store/growth.js';
import type { State } from '../../../store/state.js';
import { checkGrowth, nodeGrowth, serviceGrowth } from '../catalog/growth.js';
import { formatOfParts } from '../catalog/log-formats.js';
import { lockGrowth, pairGrowth } from '../kv/growth.js';
import { type LoggedTxn, loggedTxnCodec, type TxnItem, type TxnOperation } from './messages.js';
import { applyTxn } from './run.js';

function formatOfStep({ node, service, check }: TxnOperation): number {
  return formatOfParts({ node, service, checks: check === undefined ? [] : [check] });
}

function stepGrowth({ verb, kv, node, service, check }: TxnOperation, state: State): Growth {
  if (/^(get|check|delete)(-|$)/.test(verb)) return 'none';
  if (kv !== undefined) return (verb.endsWith('lock') ? lockGrowth : pairGrowth)(kv, state);
  if (node !== undefined) return nodeGrowth(node, state);
  if (service !== undefined) return serviceGrowth(service.node, service, state);
  return check === undefined ? 'data' : checkGrowth(check.node, check, state);
}

/** Executes several operations, or none of them if one fails. */
export const txnCommand: Command<'txn', LoggedTxn, readonly TxnItem[]> = defineCommand({
  type: 'txn',
  number: 25,
  growth: ({ operations }, state) => largestGrowth(operations.map((one) => stepGrowth(one, state))),
  format: ({ operations }) => Math.max(2, ...operations.map(formatOfStep)),
  body: loggedTxnCodec,
  reduce: applyTxn,
});
