import type * as api from '@konsul/client/api';
import { orNull } from '../../../kit/http/or-null.js';
import { plainView } from '../../../kit/plain-views.js';
import {
  type QueryDefinition,
  queryFields,
  queryServiceFields,
  queryTemplateFields,
} from './table.js';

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
      Failover: {
        NearestN: failover.nearestCount,
        Datacenters: orNull(failover.datacenters),
        ...(failover.targets.length === 0
          ? {}
          : ({
              Targets: failover.targets.map((datacenter) => ({ Datacenter: datacenter })),
            } satisfies Partial<api.QueryFailover>)),
      },
      ...plainView(queryServiceFields, service),
    },
    DNS: { TTL: query.dnsTtl },
    ...(query.isGlobal ? ({ Global: true } satisfies Partial<api.PreparedQuery>) : {}),
  };
}
