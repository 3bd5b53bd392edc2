import type * as api from '@konsul/client/api';
import type { Freshness, ReadAnswer } from '../../request/requester.js';
import type { HttpHeaders } from './http-error.js';

/**
 * The metadata of a read, in the form in which some of Consul's responses repeat it in their body
 * as well as in the headers.
 */
export function readMetadata(
  { index, lastContactMs, isLeaderKnown, consistency }: Omit<ReadAnswer<unknown>, 'value'>,
  { isTrimmed }: { readonly isTrimmed: boolean },
): api.ReadMetadata {
  return {
    Index: index,
    LastContact: Math.round(lastContactMs) * 1e6,
    KnownLeader: isLeaderKnown,
    ConsistencyLevel: consistency,
    NotModified: false,
    Backend: 0,
    ResultsFilteredByACLs: isTrimmed,
  };
}

/** The headers of Consul's API that say how old the data in an answer is. */
export function freshnessHeaders({ isLeaderKnown, lastContactMs }: Freshness): HttpHeaders {
  return {
    'X-Consul-Knownleader': String(isLeaderKnown),
    'X-Consul-Lastcontact': String(Math.round(lastContactMs)),
  };
}
