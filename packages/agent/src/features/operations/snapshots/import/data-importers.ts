import { tableKey } from '../../../../store/byte-string.js';
import type { StateTransaction } from '../../../../store/state-transaction.js';
import { awaitedNodeTable } from '../../../data/catalog/awaited-nodes.js';
import { ensureCheck } from '../../../data/catalog/checks.js';
import { ensureNode } from '../../../data/catalog/nodes.js';
import { SERF_CHECK_ID } from '../../../data/catalog/reserved-names.js';
import { ensureService } from '../../../data/catalog/services.js';
import { checkTable, nodeTable, serviceTable } from '../../../data/catalog/table.js';
import { kvTable, lockTable, tombstoneTable } from '../../../data/kv/table.js';
import { refuseReadOnly } from '../../../data/kv/write-guard.js';
import { setQuery } from '../../../data/queries/commands.js';
import { queryTable } from '../../../data/queries/table.js';
import { createSession } from '../../../data/sessions/commands.js';
import { sessionTable } from '../../../data/sessions/table.js';
import { autopilotTable } from '../../autopilot/settings.js';
import { changed, importerOf, leftOut, type RowImporter } from './row-writer.js';

const NO_NODE = 'its node is not here';

/** Whether an agent of this cluster maintains the node. Its data is newer than any snapshot. */
function hasAgent(transaction: StateTransaction, node: string): boolean {
  return (
    transaction.table(checkTable).get(tableKey(node, SERF_CHECK_ID)) !== undefined &&
    transaction.table(awaitedNodeTable).get(tableKey(node)) === undefined
  );
}

function hasNode(transaction: StateTransaction, node: string): boolean {
  return transaction.table(nodeTable).get(tableKey(node)) !== undefined;
}

function areOtherIds(one: string, other: string): boolean {
  return one !== '' && other !== '' && tableKey(one) !== tableKey(other);
}

const nodes = importerOf(nodeTable, (writer, node) => {
  const { transaction } = writer;
  const rows = transaction.table(nodeTable);
  const existing = rows.get(tableKey(node.node));
  const sameId = node.id === '' ? undefined : rows.find('id', tableKey(node.id));
  if (sameId !== undefined && tableKey(sameId.node) !== tableKey(node.node)) {
    return leftOut(`node ${JSON.stringify(sameId.node)} has its id here`);
  }
  if (existing !== undefined && hasAgent(transaction, node.node)) {
    if (!areOtherIds(existing.id, node.id)) return undefined;
    return changed(
      'its agent here has another id, and removes the imported services that it does not know',
    );
  }
  // Another letter case would count as a renamed node, which loses its services.
  const name = existing?.node ?? node.node;
  const failure = ensureNode(transaction, {
    ...node,
    node: name,
    datacenter: writer.terms.datacenter,
  });
  if (failure !== undefined) return leftOut(failure.message);
  writer.restamp(nodeTable, node, existing);
  return undefined;
});

const services = importerOf(serviceTable, (writer, service) => {
  const { transaction } = writer;
  if (!hasNode(transaction, service.node)) return leftOut(NO_NODE);
  const existing = transaction.table(serviceTable).get(serviceTable.key(service));
  if (existing !== undefined && hasAgent(transaction, service.node)) return undefined;
  const failure = ensureService(transaction, service.node, service);
  if (failure !== undefined) return leftOut(failure.message);
  writer.restamp(serviceTable, service, existing);
  return undefined;
});

const checks = importerOf(checkTable, (writer, check) => {
  const { transaction, terms } = writer;
  const { node } = check;
  if (!hasNode(transaction, node)) return leftOut(NO_NODE);
  const existing = transaction.table(checkTable).get(checkTable.key(check));
  if (existing !== undefined && hasAgent(transaction, node)) return undefined;
  const failure = ensureCheck(transaction, node, check);
  if (failure !== undefined) return leftOut(failure.message);
  writer.restamp(checkTable, check, existing);
  if (check.checkId === SERF_CHECK_ID) {
    transaction.table(awaitedNodeTable).put({ node, untilMs: terms.nowMs + terms.waitMs });
  }
  return undefined;
});

const sessions = importerOf(sessionTable, (writer, session, { nodeId }) => {
  const { transaction } = writer;
  if (transaction.table(sessionTable).get(tableKey(session.id)) !== undefined) return undefined;
  const node = transaction.table(nodeTable).get(tableKey(session.node));
  if (node === undefined) return leftOut(NO_NODE);
  // Another machine's health must not keep the session's locks.
  if (areOtherIds(node.id, nodeId)) return leftOut('its node has another id here');
  const failure = createSession(transaction, session);
  if (failure !== undefined) return leftOut(failure.message);
  writer.restamp(sessionTable, session, undefined);
  return undefined;
});

const keys = importerOf(kvTable, (writer, pair, { isEphemeral }) => {
  const { transaction } = writer;
  const { key } = pair;
  const refusal = refuseReadOnly(transaction, key);
  if (refusal !== undefined) return leftOut(refusal.message);
  const existing = transaction.table(kvTable).get(key);
  const holder = existing?.session ?? '';
  if (holder !== '' && holder !== pair.session) return leftOut('another session locks it here');
  const isLost =
    pair.session !== '' &&
    transaction.table(sessionTable).get(tableKey(pair.session)) === undefined;
  if (isLost && isEphemeral) return leftOut('it ends with its session, which is not here');
  const session = isLost ? '' : pair.session;
  const lockIndex = Math.max(pair.lockIndex, existing?.lockIndex ?? 0);
  // Readers of keys wait for a higher index than they know, and would miss a key with a lower one.
  const modifyIndex = pair.modifyIndex > writer.keyIndex ? pair.modifyIndex : 0;
  writer.put(kvTable, { ...pair, session, lockIndex, modifyIndex });
  if (session !== '') transaction.table(lockTable).put({ key, session });
  return isLost ? changed('its lock is released, since its session is not here') : undefined;
});

const tombstones = importerOf(tombstoneTable, ({ transaction }, tombstone) => {
  const rows = transaction.table(tombstoneTable);
  const known = rows.get(tombstone.key)?.modifyIndex ?? 0;
  const { modifyIndex } = tombstone;
  if (modifyIndex > known && modifyIndex < transaction.index) rows.put(tombstone);
  return undefined;
});

const queries = importerOf(queryTable, (writer, query) => {
  const { transaction } = writer;
  const rows = transaction.table(queryTable);
  const existing = rows.get(tableKey(query.id));
  const named =
    rows.find('name', tableKey(query.name)) ??
    (query.template.type === '' ? undefined : rows.find('template', tableKey(query.name)));
  const replaced = named?.id === query.id ? undefined : named;
  if (replaced !== undefined) rows.delete(queryTable.key(replaced));
  const failure = setQuery(transaction, { query, isNew: true, isCalledLocal: true });
  if (failure !== undefined) {
    if (replaced !== undefined) rows.put(replaced);
    return leftOut(failure.message);
  }
  writer.restamp(queryTable, query, existing);
  return replaced && changed(`it replaces query ${replaced.id}, which had its name`);
});

const autopilot = importerOf(autopilotTable, (writer, settings) => {
  writer.put(autopilotTable, settings);
  return undefined;
});

/** The importers of the catalogue, of keys and their locks, and of queries. */
export const dataImporters: readonly RowImporter[] = [
  nodes,
  services,
  checks,
  sessions,
  keys,
  tombstones,
  queries,
  autopilot,
];
