import type * as api from '@konsul/client/api';
import { serviceHealthView } from '../catalog/check-view.js';
import type { AddressView } from '../catalog/reachable-address.js';
import { definitionView } from './definition-view.js';
import type { QueryPiece } from './messages.js';
import type { PreparedQuery } from './table.js';

/** The JSON of a stored query. */
export function queryView(query: PreparedQuery): api.PreparedQuery {
  const { createIndex, modifyIndex } = query;
  return { ...definitionView(query), CreateIndex: createIndex, ModifyIndex: modifyIndex };
}

/**
 * The JSON of a query's result.
 *
 * @param addressesOf returns the type of addresses to show, given the datacenter of the instances.
 */
export function executionView(
  pieces: readonly QueryPiece[],
  addressesOf: (datacenter: string) => AddressView,
): api.PreparedQueryResult {
  const outcome = pieces[0]?.outcome;
  const datacenter = outcome?.datacenter ?? '';
  const addresses = addressesOf(datacenter);
  return {
    Service: outcome?.service ?? '',
    Nodes: pieces.flatMap(({ instances }) =>
      instances.map((instance) => serviceHealthView(instance, addresses)),
    ),
    DNS: { TTL: outcome?.dnsTtl ?? '' },
    Datacenter: datacenter,
    Failovers: outcome?.failoverCount ?? 0,
    Index: 0,
    LastContact: (outcome?.lastContactMs ?? 0) * 1e6,
    KnownLeader: outcome?.isLeaderKnown ?? false,
    ConsistencyLevel: outcome?.consistency ?? '',
    NotModified: false,
    Backend: 0,
  };
}
