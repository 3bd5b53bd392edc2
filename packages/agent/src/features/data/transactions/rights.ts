import type { AclDemand } from '../../../request/access-rule.js';
import { tableKey } from '../../../store/byte-string.js';
import { type State, treeOf } from '../../../store/state.js';
import {
  checkWriteDemands,
  deregistrationDemands,
  nodeWriteDemands,
  serviceWriteDemands,
} from '../catalog/write-rights.js';
import type { KvPair } from '../kv/table.js';
import { sessionTable } from '../sessions/table.js';
import type { TxnOperation } from './messages.js';

/**
 * Verbs that need no right in advance. Instead, their results are filtered to the records that the
 * caller may read.
 */
const SHOWN: ReadonlySet<string> = new Set(['get', 'get-or-empty', 'get-tree']);
/** Verbs that reveal no more than a read does, and need the same right. */
const READ: ReadonlySet<string> = new Set(['check-index', 'check-session']);

/** The rights that an operation needs. The transaction is refused if the caller lacks one. */
export function txnDemands(operation: TxnOperation, state: State): readonly AclDemand[] {
  const { verb, kv, node, service, check, sessionId } = operation;
  if (SHOWN.has(verb)) return [];
  if (kv !== undefined) return [keyDemand(verb, kv)];
  if (node !== undefined) return nodeWriteDemands(state, node);
  if (service !== undefined) return serviceWriteDemands(state, service.node, service);
  if (check !== undefined) {
    if (verb !== 'delete' && verb !== 'delete-cas') {
      return checkWriteDemands(state, check.node, check);
    }
    const deleted = { node: check.node, serviceId: '', checkId: check.checkId, datacenter: '' };
    return deregistrationDemands(state, deleted).slice(0, 1);
  }
  const session = treeOf(state, sessionTable).get(tableKey(sessionId ?? ''));
  return session === undefined
    ? []
    : [{ resource: 'session', name: session.node, access: 'write' }];
}

function keyDemand(verb: string, { key: name }: KvPair): AclDemand {
  if (READ.has(verb)) return { resource: 'key', name, access: 'read' };
  const isPrefix = verb === 'delete-tree' ? { isPrefix: true } : {};
  return { resource: 'key', name, access: 'write', ...isPrefix };
}
