import type { ResponseErrorCode } from '@konsul/client/api';
import { RequestError, type RequestErrorCode } from '../../request/request-error.js';

/** Headers by their names as they are sent. */
export type HttpHeaders = Readonly<Record<string, string>>;

/** The header with the code of an error. An answer that does not set it gets that of its status. */
export const ERROR_HEADER = 'X-Konsul-Error';

/** The header for an error whose status does not tell its code. */
export function errorHeader(code: ResponseErrorCode): HttpHeaders {
  return { [ERROR_HEADER]: code };
}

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

const UNAVAILABLE: readonly string[] = [
  'LEADER_RATE_LIMITED',
  'AWAITING_IMPORT',
  'GLOBAL_DATA_MISSING',
];

/**
 * Converts an error of a route into an HTTP error. Returns undefined for an unexpected error (a
 * bug), whose details clients must not see.
 */
export function toHttpError(error: unknown): HttpError | undefined {
  if (error instanceof HttpError) return error;
  if (!(error instanceof RequestError)) return undefined;
  const status = UNAVAILABLE.includes(error.reason) ? 503 : statuses[error.code];
  // A request that a limit has refused had no effect, so its caller may send it again.
  const retry: HttpHeaders = statuses[error.code] === 429 ? { 'Retry-After': '1' } : {};
  return new HttpError(status, error.detail, { ...errorHeader(error.reason), ...retry });
}
