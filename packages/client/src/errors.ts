import type { ResponseErrorCode } from './api/errors.js';

/**
 * The reason of an {@link ApiError}: a code that the agent sent, or one of these.
 *
 * - `INVALID_ARGUMENT`: an option or an argument cannot be used; nothing was sent.
 * - `UNREACHABLE`: no complete answer arrived. A write may or may not have happened.
 * - `UNEXPECTED_RESPONSE`: the answer is not that of an agent.
 * - `INVALID_VALUE`: the value of a key does not fit the caller's schema.
 * - `LOCK_LOST`: the lock is held by another session, or soon may be.
 * - `CLOSED`: the client was closed.
 */
export type ApiErrorCode =
  | ResponseErrorCode
  | 'INVALID_ARGUMENT'
  | 'UNREACHABLE'
  | 'UNEXPECTED_RESPONSE'
  | 'INVALID_VALUE'
  | 'LOCK_LOST'
  | 'CLOSED';

/** The class of all errors that this package raises on purpose. Recognise them with {@link isApiError}. */
export class ApiError extends Error {
  override readonly name = 'ApiError';
  readonly code: ApiErrorCode;
  /** The message without the code in front. For an error status, the text of the answer. */
  readonly detail: string;
  /** The status of the answer; undefined unless the agent has answered with an error status. */
  readonly status: number | undefined;

  constructor(
    code: ApiErrorCode,
    detail: string,
    options: ErrorOptions & { readonly status?: number } = {},
  ) {
    const status = options.status === undefined ? '' : `the agent answers ${options.status}: `;
    super(`[${code}] ${status}${detail}`, options);
    this.code = code;
    this.detail = detail;
    this.status = options.status;
  }
}

/**
 * Whether a value is an {@link ApiError}, and has the given code if there is one. Also recognises
 * errors of another copy of this package.
 */
export function isApiError(value: unknown, code?: ApiErrorCode): value is ApiError {
  if (!(value instanceof Error) || value.name !== 'ApiError') return false;
  return code === undefined || (value as ApiError).code === code;
}

/** The parts of an answer that tell why a call failed. */
export interface FailedAnswer {
  readonly status: number;
  readonly text: string;
  /** The header `X-Konsul-Error`. */
  readonly code?: string | undefined;
}

const CODES_BY_STATUS: Readonly<Record<number, ResponseErrorCode>> = {
  400: 'INVALID',
  401: 'DISABLED',
  403: 'DENIED',
  404: 'NOT_FOUND',
  405: 'INVALID',
  408: 'INVALID',
  409: 'CONFLICT',
  410: 'UNSUPPORTED',
  413: 'TOO_LARGE',
  429: 'RATE_LIMITED',
  431: 'TOO_LARGE',
  503: 'NOT_READY',
};

/** The code of an error about which only the status is known. */
export function errorCodeOfStatus(status: number): ResponseErrorCode {
  return CODES_BY_STATUS[status] ?? 'INTERNAL';
}

/**
 * Consul tells these reasons only by their texts. The first line that
 * matches counts. A line applies only to errors with one of its general codes, since a text may
 * quote a name that the caller has chosen.
 */
const CODES_BY_TEXT: readonly (readonly [ResponseErrorCode, RegExp, ...ResponseErrorCode[]])[] = [
  // This text may quote any of the others, so it comes first.
  ['UNKNOWN_OUTCOME', /may have been applied|leadership lost while committing/, 'INTERNAL'],
  ['RIGHTS_UNKNOWN', /no server says what the token may do/, 'DENIED'],
  ['DENIED', /lacks permission '/, 'DENIED'],
  ['UNKNOWN_TOKEN', /ACL not found\s*$/, 'DENIED', 'DISABLED', 'INTERNAL'],
  ['DISABLED', /ACL support disabled|Connect must be enabled/, 'DENIED', 'INTERNAL'],
  ['LOCAL_ONLY', /decided there alone/, 'DENIED'],
  ['BLOCKED', /Endpoint is blocked|^Access is restricted|no member of the federation/, 'DENIED'],
  ['LEADER_RATE_LIMITED', /can only be performed by the leader/, 'RATE_LIMITED', 'NOT_READY'],
  ['UNSUPPORTED', /rpc: can't find (method|service)/, 'INVALID', 'INTERNAL'],
  ['UNSUPPORTED_VALUE', /cannot keep such a key or value/, 'INVALID'],
  ['UPGRADE_REQUIRED', /needs servers that read log format/, 'INVALID', 'INTERNAL'],
  ['DUPLICATE', /another (policy|role|token) .* exists already/, 'INVALID'],
  ['NO_LEADER', /No cluster leader/, 'INTERNAL'],
  ['NOT_READY', /has yet to set up access control/, 'INTERNAL'],
  ['NO_SERVERS', /No known Consul servers/, 'INTERNAL'],
  ['NO_PATH_TO_DATACENTER', /^(rpc error[^:]*: )*No path to datacenter[^;]*$/, 'INTERNAL'],
];

/**
 * The code of an error of Consul: the one that its text tells, or else the
 * general one.
 */
export function errorCodeOfText(general: ResponseErrorCode, text: string): ResponseErrorCode {
  const line = CODES_BY_TEXT.find(
    ([, words, ...from]) => from.includes(general) && words.test(text),
  );
  return line?.[0] ?? general;
}

/** The code of an answer with an error status. */
export function errorCodeOf({ status, text, code }: FailedAnswer): ResponseErrorCode {
  if (code !== undefined) return code as ResponseErrorCode;
  return errorCodeOfText(errorCodeOfStatus(status), text);
}

/**
 * Whether the agent refuses the caller, so that only another token, new rights or another
 * configuration can help. Every other failure may pass by itself, or concerns only the request.
 */
export function isRefusal({ status, code }: Pick<ApiError, 'status' | 'code'>): boolean {
  return status === 403 && code !== 'RIGHTS_UNKNOWN';
}
