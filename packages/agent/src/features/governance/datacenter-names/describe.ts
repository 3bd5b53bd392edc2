import type { Judgement } from './judge.js';
import { type Cluster, type ClusterStatus, statusesOf } from './record.js';

/** The evidence of a condition has 500 characters. */
const SHOWN_ADDRESS_COUNT = 3;
const SHOWN_CLUSTER_COUNT = 4;

/** The addresses of a cluster's servers, the newest first. */
export function addressesOf({ servers }: Cluster): readonly string[] {
  return [...new Set(servers.map(({ address }) => address))];
}

/** Names the clusters that compete for a name. The cluster `ownId` is marked as the speaker's. */
export function describeClusters({ record, rivalId }: Judgement, ownId?: string): string {
  const statuses = statusesOf(record, rivalId);
  const words: readonly (readonly [ClusterStatus, string])[] = [
    ['admitted', 'is admitted'],
    ['disputed', 'is admitted by only some datacenters'],
    ['checking', 'waits until the other has been asked'],
    ['duplicate', 'is a duplicate'],
    ['rejected', 'was rejected by an operator'],
    ['replaced', 'was replaced'],
  ];
  const parts = words
    .flatMap(([status, text]) =>
      record.clusters
        .filter(({ id }) => statuses.get(id) === status)
        .reverse()
        .map((cluster) => ({ cluster, text })),
    )
    .filter(({ cluster }, at) => at < SHOWN_CLUSTER_COUNT || cluster.id === ownId)
    .map(({ cluster, text }) => {
      const addresses = addressesOf(cluster).slice(0, SHOWN_ADDRESS_COUNT).join(', ');
      return `${cluster.id === ownId ? 'this ' : ''}cluster ${cluster.id} at ${addresses} ${text}`;
    });
  return `several clusters have the name "${record.datacenter}": ${parts.join('; ')}`;
}
