import type { Endpoint } from '../../../../request/endpoint.js';
import { type State, treeOf } from '../../../../store/state.js';
import { type ImportBatch, importTable } from './batch.js';

/**
 * The id of an import without rows. The first leader of a datacenter that is to get Consul's data
 * begins it, and the real import or the operator completes it.
 */
export const AWAITED_ID = 'awaited';

/** The batch that begins the wait for an import, or ends it. */
export function awaitedBatch(isLast: boolean): ImportBatch {
  const terms = { datacenter: '', indexFloor: 0, nowMs: 0, waitMs: 0, replacesAuthority: false };
  return { id: AWAITED_ID, isRestart: false, isLast, rows: [], ...terms };
}

/** Whether a datacenter waits for its import; undefined if it has never waited. */
export function isAwaitingImport(state: State): boolean | undefined {
  const progress = treeOf(state, importTable).get(AWAITED_ID);
  return progress && !progress.isComplete;
}

const READS_DATA =
  /^(?:(?:Catalog|ConfigEntry|Health|Intention|PreparedQuery|Summary|Ui)\.(?!Datacenters$)|Internal\.NodeDump$|Status\.Summary$)/;
/** Their writes tell about the data, too: a lock or a check-and-set would succeed falsely. */
const DEPENDS_ON_DATA = /^(?:KVS|Session|Txn)\./;

/** Whether an answer of an endpoint would be wrong before the import. */
export function needsImportedData({ name, kind }: Endpoint): boolean {
  return DEPENDS_ON_DATA.test(name) || (kind !== 'write' && READS_DATA.test(name));
}
