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

/** Consul and releases of Konsul without the header tell these reasons only by their texts. */
const CODES_BY_TEXT: readonly (readonly [text: string, code: ResponseErrorCode])[] = [
  ['no server says what the token may do', 'RIGHTS_UNKNOWN'],
  ['No cluster leader', 'NO_LEADER'],
];

const CODES_BY_STATUS: Readonly<Record<number, ResponseErrorCode>> = {
  400: 'INVALID',
  403: 'DENIED',
  404: 'NOT_FOUND',
  413: 'TOO_LARGE',
  429: 'RATE_LIMITED',
};

/** The code of an answer with an error status. */
export function errorCodeOf({ status, text, code }: FailedAnswer): ResponseErrorCode {
  if (code !== undefined) return code as ResponseErrorCode;
  const byText = CODES_BY_TEXT.find(([words]) => text.includes(words));
  return byText?.[1] ?? CODES_BY_STATUS[status] ?? 'INTERNAL';
}
