import type { ResponseErrorCode } from '@konsul/client/api';
import type { RouteFailure } from './route-failure.js';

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

/** The optional parts of a {@link RequestError}. */
export interface RequestErrorOptions {
  readonly cause?: unknown;
  /** Default: the code. */
  readonly reason?: ResponseErrorCode;
  readonly routeFailures?: readonly RouteFailure[];
  readonly linkCause?: string | undefined;
}

/**
 * A failed request. Consul's clients recognise errors by the text in `detail`, to which each hop
 * adds its prefix.
 */
export class RequestError extends Error {
  override readonly name = 'RequestError';
  /** Decides the HTTP status, and whether agents retry. Other releases read it, so the set is fixed. */
  readonly code: RequestErrorCode;
  /** The code, or a finer one. It travels between agents, and callers get it in `X-Konsul-Error`. */
  readonly reason: ResponseErrorCode;
  readonly detail: string;
  /** For a request to another datacenter: why each route to it failed. */
  readonly routeFailures: readonly RouteFailure[];
  /**
   * Why a relay could not pass the call on, as `konsul explain` names it. It travels only to the
   * datacenter that sent the call.
   */
  readonly linkCause: string | undefined;

  constructor(code: RequestErrorCode, detail: string, options: RequestErrorOptions = {}) {
    super(`[${code}] ${detail}`, options);
    this.code = code;
    this.reason = options.reason ?? code;
    this.detail = detail;
    this.routeFailures = options.routeFailures ?? [];
    this.linkCause = options.linkCause;
  }

  /** The same failure with another text. */
  withDetail(detail: string): RequestError {
    const { code, reason, routeFailures, linkCause } = this;
    return new RequestError(code, detail, { cause: this, reason, routeFailures, linkCause });
  }
}

/** Whether a value is a {@link RequestError} with one of these reasons. */
export function hasReason(error: unknown, ...reasons: readonly ResponseErrorCode[]): boolean {
  return error instanceof RequestError && reasons.includes(error.reason);
}

/** The error for a request to an endpoint that this agent does not have. */
export function unknownEndpoint(name: string): RequestError {
  return new RequestError('INVALID', `rpc: can't find method ${name}`, { reason: 'UNSUPPORTED' });
}

/** The error for a write that the leader refuses because of load. */
export function leaderOverloaded(cause?: unknown): RequestError {
  const text =
    'rate limit exceeded for operation that can only be performed by the leader, try again later';
  return new RequestError('RATE_LIMITED', text, { cause, reason: 'LEADER_RATE_LIMITED' });
}

/** The error for a durable write that has taken effect, but that a majority was not seen to hold. */
export function notDurable(cause: string): RequestError {
  const text = `the write has taken effect, but may be lost with the primary datacenter: ${cause}`;
  return new RequestError('UNKNOWN_OUTCOME', text, { reason: 'NOT_DURABLE' });
}

export function cancelled(): RequestError {
  return new RequestError('CANCELLED', 'the caller gave up');
}
