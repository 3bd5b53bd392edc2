import { RequestError, type RequestErrorCode } from '../../request/request-error.js';

/** Headers by their names as they are sent. */
export type HttpHeaders = Readonly<Record<string, string>>;

/**
 * An error with an HTTP status. Only routes and the functions that they call throw it. It never
 * leaves the HTTP API.
 */
export class HttpError extends Error {
  override readonly name = 'HttpError';
  readonly status: number;
  /** The body of the answer, which may be empty. */
  readonly text: string;
  readonly headers: HttpHeaders;

  constructor(status: number, text: string, headers: HttpHeaders = {}) {
    super(`[${status}] ${text}`);
    this.status = status;
    this.text = text;
    this.headers = headers;
  }
}

const statuses: Readonly<Record<RequestErrorCode, number>> = {
  INVALID: 400,
  DENIED: 403,
  NOT_FOUND: 404,
  TOO_LARGE: 413,
  RATE_LIMITED: 429,
  TOKEN_LIMITED: 429,
  NO_LEADER: 500,
  NOT_READY: 500,
  NO_SERVERS: 500,
  NO_PATH_TO_DATACENTER: 500,
  DATACENTER_UNREACHABLE: 500,
  UNKNOWN_OUTCOME: 500,
  CANCELLED: 500,
  INTERNAL: 500,
};

/**
 * A phrase that marks a rate-limit error as coming from the leader. Retrying such a request on
 * another server would not help.
 */
const LEADER_ONLY = 'can only be performed by the leader';

/**
 * Converts an error of a route into an HTTP error. Returns undefined for an unexpected error (a
 * bug), whose details clients must not see.
 */
export function toHttpError(error: unknown): HttpError | undefined {
  if (error instanceof HttpError) return error;
  if (!(error instanceof RequestError)) return undefined;
  const isLeaderOnly = error.code === 'RATE_LIMITED' && error.detail.includes(LEADER_ONLY);
  return new HttpError(isLeaderOnly ? 503 : statuses[error.code], error.detail);
}
