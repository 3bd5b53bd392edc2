import type { DnsQuery } from './query.js';
import type { DnsRecord } from './record.js';

/** Response codes. Source: RFC 1035 section 4.1.1. */
export const RCODE = {
  noError: 0,
  formatError: 1,
  serverFailure: 2,
  nameError: 3,
  notImplemented: 4,
  refused: 5,
  /** The server does not know this version of EDNS. Source: RFC 6891. */
  badVersion: 16,
} as const;

/** One of {@link RCODE}. */
export type Rcode = (typeof RCODE)[keyof typeof RCODE];

/** A response before it is shortened and encoded. */
export interface DnsResponse {
  readonly query: DnsQuery;
  readonly rcode: Rcode;
  readonly isAuthoritative: boolean;
  readonly isRecursionAvailable: boolean;
  readonly answers: readonly DnsRecord[];
  readonly authorities: readonly DnsRecord[];
  readonly additionals: readonly DnsRecord[];
  /**
   * Whether the answer depends on the client's address. Caches must then store it for each client
   * network.
   */
  readonly dependsOnClient: boolean;
  /** For a last known answer, the time since a server last confirmed it. */
  readonly staleAgeMs?: number;
}

/** A last known answer must expire soon, but not at once. Source: RFC 8767 section 4. */
const STALE_TTL_SECONDS = 5;

/** Marks a response as a last known answer. */
export function asStale(response: DnsResponse, staleAgeMs: number): DnsResponse {
  const marked = (records: readonly DnsRecord[]): readonly DnsRecord[] =>
    records.map((record) => ({ ...record, ttlSeconds: STALE_TTL_SECONDS }));
  return {
    ...response,
    answers: marked(response.answers),
    authorities: marked(response.authorities),
    additionals: marked(response.additionals),
    staleAgeMs,
  };
}

/** A response without records. */
export function emptyResponse(query: DnsQuery, rcode: Rcode): DnsResponse {
  return {
    query,
    rcode,
    isAuthoritative: false,
    isRecursionAvailable: false,
    answers: [],
    authorities: [],
    additionals: [],
    dependsOnClient: false,
  };
}

/**
 * Reads from the header of another server's response whether the name has records. A truncated
 * response counts as `found`, since the client asks again. Source: RFC 1035 section 4.1.1.
 */
export function verdictOf(message: Uint8Array | undefined): 'found' | 'denied' | 'failed' {
  if (message === undefined) return 'failed';
  const [, , flags = 0, codes = 0, , , countHigh = 0, countLow = 0] = message;
  const rcode = codes & 0x0f;
  if (rcode !== RCODE.noError) return rcode === RCODE.nameError ? 'denied' : 'failed';
  const isTruncated = (flags & 0x02) !== 0;
  return isTruncated || countHigh + countLow > 0 ? 'found' : 'denied';
}
