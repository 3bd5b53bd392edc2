import type * as api from '@konsul/client/api';
import type { RouteFailure } from '../../../request/route-failure.js';
import type { ReachedDatacenter } from './messages.js';

/**
 * A datacenter, and how it is reached. The round trip is in nanoseconds; -1 if there is no route.
 */
export function reachedDatacenterView(reached: ReachedDatacenter): api.ReachedDatacenter {
  return {
    Datacenter: reached.datacenter,
    Route: reached.route,
    RTT: reached.route.length === 0 ? -1 : Math.round(reached.rttMs * 1e6),
    Failures: reached.failures.map(failureView),
    ...(reached.isTenant === true
      ? ({ Tenant: true } satisfies Partial<api.ReachedDatacenter>)
      : {}),
  };
}

function failureView({ type, server = '', sinceMs, reason }: RouteFailure): api.ReachFailure {
  const since = sinceMs === undefined ? null : new Date(sinceMs).toISOString();
  return { Type: type, Server: server, Since: since, Reason: reason };
}
