// The parts of a record that pass between datacenters. None of them displaces a holder that the
// receiver has met, except an operator's choice against that very cluster.
import {
  type Choice,
  type Cluster,
  clustersWith,
  emptyRecord,
  holderOf,
  mergeRecords,
  type NameRecord,
  statusesOf,
  withDuplicates,
} from './record.js';

/** Whether the operator knew of this cluster. Otherwise a choice in a test network takes production. */
export function covers({ clusterId, rejected }: Choice, holderId: string | undefined): boolean {
  return holderId === undefined || holderId === clusterId || rejected.includes(holderId);
}

/** The latest removal and choice, with the clusters that the choice concerns. */
export function decisionsOf({ datacenter, clusters, choice, freedMs }: NameRecord): NameRecord {
  const concerned = clusters.filter(({ firstSeenMs }) => firstSeenMs <= (choice?.atMs ?? -1));
  return { datacenter, clusters: concerned.map(unchecked), choice, freedMs };
}

/** A record without pending checks, and without the facts that count only where they were seen. */
export function conclusionsOf(record: NameRecord): NameRecord {
  const { datacenter, choice, freedMs } = record;
  const statuses = statusesOf(record);
  const clusters = record.clusters
    .filter(({ id }) => statuses.get(id) !== 'checking')
    .map((cluster) => ({ check: cluster.check, ...unchecked(cluster) }));
  return { datacenter, clusters, choice, freedMs };
}

/**
 * Takes another datacenter's removal and choice.
 *
 * @param isAdmitted - whether the sender holds its own name.
 */
export function withDecisions(
  mine: NameRecord,
  theirs: NameRecord,
  { holderId, isAdmitted }: { readonly holderId: string | undefined; readonly isAdmitted: boolean },
): NameRecord {
  const freedMs = isAdmitted ? theirs.freedMs : 0;
  const record = mergeRecords(mine, { ...emptyRecord(mine.datacenter), freedMs });
  const { choice } = theirs;
  if (choice === undefined || !isNewer(choice, record)) return record;
  if (!covers(choice, holderId) || (holderId === undefined && !isAdmitted)) return record;
  const chosen = mergeRecords(record, { ...decisionsOf(theirs), freedMs });
  // By this datacenter's clock, a former holder may have been admitted after the choice.
  const later = clustersWith(chosen, 'admitted', 'replaced');
  return withDuplicates(
    chosen,
    later.filter(({ id }) => id !== choice.clusterId),
  );
}

/**
 * Takes the conclusions of an admitted datacenter.
 *
 * @param isJudgedHere - whether the receiver has a link of its own with that name. Otherwise it takes
 *   its hub's word.
 */
export function withConclusions(
  mine: NameRecord,
  theirs: NameRecord,
  isJudgedHere: boolean,
): NameRecord {
  if (theirs.choice !== undefined && isNewer(theirs.choice, mine)) return mine;
  const holder = holderOf(mine);
  if (holder === undefined || !isJudgedHere) return mergeRecords(mine, conclusionsOf(theirs));
  if (holderOf(theirs)?.id !== holder.id || theirs.freedMs < mine.freedMs) return mine;
  const statuses = statusesOf(mine);
  const isOpen = ({ id }: Cluster): boolean => (statuses.get(id) ?? 'checking') === 'checking';
  return withDuplicates(mine, clustersWith(theirs, 'duplicate').filter(isOpen));
}

function isNewer({ atMs }: Choice, { choice, freedMs }: NameRecord): boolean {
  return atMs > Math.max(choice?.atMs ?? 0, freedMs);
}

function unchecked({ id, firstSeenMs, servers }: Cluster): Cluster {
  return { id, firstSeenMs, servers, returnedMs: 0 };
}
