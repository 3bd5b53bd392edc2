import type * as api from '@konsul/client/api';
import { json } from '../../../kit/http/api-response.js';
import type { TypedRoute } from '../../../kit/http/typed-route.js';
import type { CostRow } from '../../../request/load/cost-ledger.js';
import type { RouteContext } from '../../route-context.js';
import { operatorTop, type ServerLoad } from './endpoints.js';

export function loadRoutes({ requester }: RouteContext): readonly TypedRoute[] {
  return [
    {
      path: '/v1/operator/top',
      summary: 'The callers and endpoints that cost each server most.',
      methods: {
        GET: async ({ options }) =>
          json((await requester.serve(operatorTop, {}, options)).map(loadView)),
      },
    },
  ];
}

function loadView(load: ServerLoad): api.ServerLoad {
  return {
    Server: load.server,
    Error: load.error,
    SpanMs: Math.round(load.spanMs),
    Waiting: load.waitingCount,
    LagMs: Math.round(load.lagMs),
    Callers: load.callers.map(costView),
    Endpoints: load.endpoints.map(costView),
  };
}

function costView(row: CostRow): api.LoadCost {
  return {
    AccessorID: row.accessor,
    Node: row.node,
    Datacenter: row.datacenter,
    Endpoint: row.endpoint,
    Calls: row.callCount,
    Refused: row.refusedCount,
    Bytes: row.bytes,
    TimeMs: Math.round(row.timeMs),
  };
}
