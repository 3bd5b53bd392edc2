// Derives the record of a cluster's own name from the views of the other datacenters.
import type { Judgement } from './judge.js';
import {
  type ClusterStatus,
  emptyRecord,
  hasHistory,
  holderOf,
  mergeRecords,
  type NameRecord,
  withClusters,
  withDuplicates,
} from './record.js';
import type { NameView } from './report.js';
import { conclusionsOf, covers, decisionsOf } from './told-records.js';

/** Another datacenter's view of this one's name. */
export interface HeardView extends NameView {
  readonly datacenter: string;
  readonly clusterId: string;
  readonly receivedMs: number;
  /** The status of this cluster in that view. */
  readonly status: ClusterStatus;
}

export interface OwnCluster {
  readonly id: string;
  /** The latest removal and choice. */
  readonly decisions: NameRecord;
  /** Its last record, which stands in while no member has answered. */
  readonly record: NameRecord;
}

/** The record of one member that agrees with `isAdmitted`, with the holders of all that refuse. */
export function combinedRecord(
  own: OwnCluster,
  members: readonly HeardView[],
  isAdmitted: boolean,
): Judgement {
  const views = [...members].sort((a, b) => a.datacenter.localeCompare(b.datacenter));
  const refusals = views.filter(({ status }) => status !== 'admitted');
  const base = isAdmitted
    ? (views.find((view) => view.status === 'admitted' && view.record) ?? admitting(own, refusals))
    : (refusals.find(({ status }) => status !== 'checking') ?? refusals[0]);
  const { record, rivalId } = afterDecisions(own, base ?? { record: own.record });
  const others = refusals
    .flatMap((view) => (view.record && holderOf(view.record)) ?? [])
    .filter(({ id }) => !record.clusters.some((known) => known.id === id));
  const all = record.clusters.length > 0 ? withDuplicates(record, others) : record;
  return { record: hasHistory(all) ? all : emptyRecord(all.datacenter), rivalId };
}

/** A view as it will be once its datacenter has the latest decisions. */
export function afterDecisions(
  { id, decisions }: OwnCluster,
  view: Pick<NameView, 'record' | 'rivalId'>,
): Judgement {
  const { record = emptyRecord(decisions.datacenter) } = view;
  const { choice, freedMs } = decisions;
  const isTaken =
    choice !== undefined &&
    choice.atMs > (record.choice?.atMs ?? 0) &&
    (covers(choice, holderOf(record)?.id) || choice.clusterId !== id);
  const news = isTaken ? decisionsOf(decisions) : emptyRecord(record.datacenter);
  const merged = mergeRecords(record, { ...news, freedMs });
  return { record: merged, rivalId: isTaken ? undefined : view.rivalId };
}

/** A record that admits this cluster, for members that have sent none. */
function admitting(own: OwnCluster, refusals: readonly HeardView[]): Judgement {
  if (holderOf(own.record)?.id === own.id) return { record: conclusionsOf(own.record) };
  const clusters = refusals
    .flatMap(({ record }) => record?.clusters ?? [])
    .filter(({ id }) => id === own.id);
  return { record: conclusionsOf(withClusters(emptyRecord(own.decisions.datacenter), clusters)) };
}
