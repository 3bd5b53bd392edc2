import type { WayFailure } from './way-failure.js';

/**
 * Why a request was not answered.
 *
 * - `INVALID`: the request contradicts itself or exceeds a limit; correct it.
 * - `DENIED`: the caller's token does not allow it.
 * - `NOT_FOUND`: the object that it names does not exist.
 * - `TOO_LARGE`: its body exceeds the limit.
 * - `RATE_LIMITED`: refused because of load, before anything was done; retry later, perhaps
 *   elsewhere.
 * - `TOKEN_LIMITED`: the caller's token has exceeded its write rate. Agents do not retry, since
 *   every server would give the same answer.
 * - `NO_LEADER`, `NOT_READY`: the datacenter cannot answer at the moment; retry. A write did not
 *   happen.
 * - `NO_SERVERS`: this agent knows no server; retry.
 * - `NO_PATH_TO_DATACENTER`, `DATACENTER_UNREACHABLE`: see the router; nothing was sent.
 * - `UNKNOWN_OUTCOME`: the connection or the leadership was lost in flight; a write may have
 *   happened.
 * - `CANCELLED`: the caller gave up.
 * - `INTERNAL`: everything else.
 */
export type RequestErrorCode =
  | 'INVALID'
  | 'DENIED'
  | 'NOT_FOUND'
  | 'TOO_LARGE'
  | 'RATE_LIMITED'
  | 'TOKEN_LIMITED'
  | 'NO_LEADER'
  | 'NOT_READY'
  | 'NO_SERVERS'
  | 'NO_PATH_TO_DATACENTER'
  | 'DATACENTER_UNREACHABLE'
  | 'UNKNOWN_OUTCOME'
  | 'CANCELLED'
  | 'INTERNAL';

/**
 * A failed request. Consul's clients recognise errors by the text in `detail`, to which each hop
 * adds its prefix.
 */
export class RequestError extends Error {
  override readonly name = 'RequestError';
  readonly code: RequestErrorCode;
  readonly detail: string;
  /** For a request to another datacenter: why each route to it failed. */
  readonly ways: readonly WayFailure[];

  constructor(
    code: RequestErrorCode,
    detail: string,
    options: { readonly cause?: unknown; readonly ways?: readonly WayFailure[] } = {},
  ) {
    super(`[${code}] ${detail}`, options);
    this.code = code;
    this.detail = detail;
    this.ways = options.ways ?? [];
  }
}
