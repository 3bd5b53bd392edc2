import type * as api from '@konsul/client/api';
import { orNull } from '../../../kit/http/or-null.js';
import { plainView } from '../../../kit/plain-views.js';
import { serviceHealthView } from '../catalog/node-views.js';
import type { AddressView } from '../catalog/reachable-address.js';
import type { QueryPiece } from './messages.js';
import {
  type PreparedQuery,
  type QueryDefinition,
  queryFields,
  queryServiceFields,
  queryTemplateFields,
} from './table.js';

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
    PeerName: '',
    Failovers: outcome?.failoverCount ?? 0,
    Index: 0,
    LastContact: (outcome?.lastContactMs ?? 0) * 1e6,
    KnownLeader: outcome?.isLeaderKnown ?? false,
    ConsistencyLevel: outcome?.consistency ?? '',
    NotModified: false,
    Backend: 0,
  };
}

/**
 * The definition of a query as JSON. The field `Global` only appears if it is true, since Consul
 * does not have it.
 */
export function definitionView(
  query: QueryDefinition,
): Omit<api.PreparedQuery, keyof api.RaftIndexes> {
  const { template, service } = query;
  const { failover } = service;
  return {
    ...plainView(queryFields, query),
    Template: plainView(queryTemplateFields, template),
    Service: {
      Service: service.service,
      SamenessGroup: '',
      Failover: {
        NearestN: failover.nearestCount,
        Datacenters: orNull(failover.datacenters),
        ...(failover.targets.length === 0
          ? {}
          : ({
              Targets: failover.targets.map((datacenter) => ({ Peer: '', Datacenter: datacenter })),
            } satisfies Partial<api.QueryFailover>)),
      },
      ...plainView(queryServiceFields, service),
      Peer: '',
    },
    DNS: { TTL: query.dnsTtl },
    ...(query.isGlobal ? ({ Global: true } satisfies Partial<api.PreparedQuery>) : {}),
  };
}
