import type { Freshness } from '../../request/requester.js';
import type { HttpHeaders } from './http-error.js';

/** The headers of Consul's API that say how old the data in an answer is. */
export function freshnessHeaders({ isLeaderKnown, lastContactMs }: Freshness): HttpHeaders {
  return {
    'X-Consul-Knownleader': String(isLeaderKnown),
    'X-Consul-Lastcontact': String(Math.round(lastContactMs)),
  };
}
