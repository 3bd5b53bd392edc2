import { refusalFor } from '../../../kit/access-rules.js';
import { writeEndpoint } from '../../../kit/write-endpoint.js';
import type { AccessRule, AclDemand, AclPermissions } from '../../../request/access-rule.js';
import type { ReadEndpoint } from '../../../request/endpoint.js';
import { isFailure } from '../../../store/apply-entry.js';
import { entryOf } from '../../../store/command-set.js';
import type { Filtered } from '../../../store/filtered.js';
import type { GlobalWriteEndpoint } from '../../global-rule.js';
import { meshProblem } from '../catalog/mesh.js';
import { portsProblem } from '../catalog/named-ports.js';
import { GLOBAL_PREFIX } from '../kv/global-keys.js';
import { refuseUnreadLock } from '../kv/global-lock-table.js';
import { lockedWriteOf } from '../kv/global-write.js';
import { txnCommand } from './commands.js';
import { globalTxnRule } from './global-txn.js';
import { loggedOperations, withoutGuards } from './logged-operations.js';
import {
  type LoggedTxn,
  type TxnItem,
  type TxnOperation,
  type TxnRecord,
  type TxnRequest,
  txnItemsCodec,
  txnRequestCodec,
} from './messages.js';
import { readTxn } from './read.js';
import { txnDemands } from './rights.js';
import { txnError } from './txn-error.js';

const rule: AccessRule<TxnRequest, readonly TxnItem[]> = {
  authorise: () => undefined,
  denials({ operations }, state, may) {
    const refused = operations.flatMap((operation, at) => {
      const refusal = refusalFor(txnDemands(operation, state), may) ?? serviceProblem(operation);
      return refusal === undefined ? [] : [txnError(at, refusal)];
    });
    return refused.length === 0 ? undefined : refused;
  },
  show(items, may) {
    const value = items.filter((item) => maySee(item, may));
    return { value, isTrimmed: value.length < items.length };
  },
};

/** A transaction that changes nothing. */
export const txnRead: ReadEndpoint<TxnRequest, readonly TxnItem[], Filtered<TxnItem>> = {
  name: 'Txn.Read',
  kind: 'read',
  readsGlobal: ({ operations }) => operations.some(({ kv }) => kv?.key.startsWith(GLOBAL_PREFIX)),
  isOfKeys: true,
  rule,
  request: txnRequestCodec,
  response: txnItemsCodec,
  read: (state, { operations }, watch) => readTxn(state, operations, watch),
};

const plainApply = writeEndpoint<LoggedTxn, readonly TxnItem[]>(txnCommand, {
  name: 'Txn.Apply',
  rule,
  response: txnItemsCodec,
});

/** A transaction that changes something. */
export const txnApply: GlobalWriteEndpoint<LoggedTxn, readonly TxnItem[]> = {
  ...plainApply,
  command({ operations }, facts, state) {
    for (const { verb, kv } of operations) {
      const refusal = kv && verb === 'lock' ? refuseUnreadLock(state, kv.key) : undefined;
      if (refusal !== undefined) return refusal;
    }
    return entryOf(txnCommand, {
      operations: operations.flatMap((operation) => loggedOperations(operation, state)),
      datacenter: facts?.datacenter ?? '',
    });
  },
  answer(result, request) {
    const items = plainApply.answer(result);
    return isFailure(items) ? items : withoutGuards(items, request?.operations ?? []);
  },
  global: globalTxnRule,
  lockedGlobal: ({ operations }) =>
    operations.flatMap(({ verb, kv }) =>
      kv !== undefined && ['set', 'cas', 'lock'].includes(verb) ? lockedWriteOf(kv) : [],
    ),
};

/** The reducer cannot apply these rules: old logs hold services that break them. */
function serviceProblem({ verb, service }: TxnOperation): string | undefined {
  if (service === undefined || (verb !== 'set' && verb !== 'cas')) return undefined;
  return portsProblem(service) ?? meshProblem(service);
}

function maySee({ kv, node, service, check }: TxnRecord, may: AclPermissions): boolean {
  const isVisible = (resource: AclDemand['resource'], name: string): boolean =>
    may({ resource, name, access: 'read' });
  if (kv !== undefined) return isVisible('key', kv.key);
  if (node !== undefined) return isVisible('node', node.node);
  if (service !== undefined) return isVisible('service', service.service);
  if (check === undefined) return true;
  return check.serviceName === ''
    ? isVisible('node', check.node)
    : isVisible('service', check.serviceName);
}
