import type * as api from '@konsul/client/api';
import type { ReadAnswer } from '../../request/requester.js';

/**
 * The metadata of a read, in the form in which some of Consul's responses repeat it in their body
 * as well as in the headers.
 */
export function readMetadata({
  index,
  lastContactMs,
  isLeaderKnown,
  consistency,
}: Omit<ReadAnswer<unknown>, 'value'>): api.ReadMetadata {
  return {
    Index: index,
    LastContact: Math.round(lastContactMs) * 1e6,
    KnownLeader: isLeaderKnown,
    ConsistencyLevel: consistency,
    NotModified: false,
    Backend: 0,
  };
}
