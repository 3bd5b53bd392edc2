import type { ResponseErrorCode } from '@konsul/client/api';
import { errorCodeOfText } from '@konsul/client/fetch/internal';
import { type ForwardFailure, notServingError } from '@konsul/federation-router/internal';
import { isRpcError, methodError, type RemoteFailure, type RpcError } from '@konsul/rpc';
import { NOT_SERVING } from './not-serving.js';
import { RequestError, type RequestErrorCode } from './request-error.js';

const HOP_PREFIX = 'rpc error making call: ';

/**
 * Begins the reason in which a relay sends its `linkCause`. Senders build an error
 * of their own from a relay's, so no caller gets that reason.
 */
const LINK_PREFIX = 'LINK_';

/**
 * The error codes which guarantee that the request was not started. Even a write can be retried
 * after them.
 */
const NOT_BEGUN: ReadonlySet<RequestErrorCode> = new Set<RequestErrorCode>([
  'NO_LEADER',
  'NOT_READY',
  'NO_SERVERS',
  'RATE_LIMITED',
  'NO_PATH_TO_DATACENTER',
  'DATACENTER_UNREACHABLE',
]);

const CODES: ReadonlySet<string> = new Set<RequestErrorCode>([
  ...NOT_BEGUN,
  'INVALID',
  'DENIED',
  'NOT_FOUND',
  'TOO_LARGE',
  'TOKEN_LIMITED',
  'UNKNOWN_OUTCOME',
  'CANCELLED',
  'INTERNAL',
]);

/** Turns a failure into the form in which it travels to the agent that asked. */
export function toMethodError(error: unknown): RpcError {
  if (error === NOT_SERVING) return notServingError();
  const { code, detail, reason, linkCause } =
    error instanceof RequestError ? error : new RequestError('INTERNAL', messageOf(error));
  // Always send the reason, so that the receiver need not guess it from the text.
  const sent = linkCause ? LINK_PREFIX + linkCause.toUpperCase().replaceAll('-', '_') : reason;
  return methodError(code, detail, { reason: sent, isNotRun: NOT_BEGUN.has(code) });
}

/** The `linkCause` that a relay has sent. */
export function sentLinkCause({ reason }: RemoteFailure): string | undefined {
  if (!reason?.startsWith(LINK_PREFIX)) return undefined;
  return reason.slice(LINK_PREFIX.length).toLowerCase().replaceAll('_', '-');
}

/** Turns the failure of a call to another agent into a failure of the request. */
export function fromRpcError(error: unknown): RequestError {
  if (error instanceof RequestError) return error;
  if (!isRpcError(error)) return new RequestError('INTERNAL', messageOf(error), { cause: error });
  if (error.remote !== undefined) {
    const { message } = error.remote;
    const code = isRequestErrorCode(error.remote.code) ? error.remote.code : 'INTERNAL';
    const detail = message.startsWith(HOP_PREFIX) ? message : HOP_PREFIX + message;
    return new RequestError(code, detail, { cause: error, reason: reasonOf(code, error.remote) });
  }
  if (error.code === 'CANCELLED')
    return new RequestError('CANCELLED', error.detail, { cause: error });
  const code = error.mayHaveRun ? 'UNKNOWN_OUTCOME' : 'INTERNAL';
  return new RequestError(code, HOP_PREFIX + error.detail, { cause: error });
}

/** Classifies a failed call by whether and how it may be retried. */
export function forwardFailureOf(error: unknown): ForwardFailure {
  if (error instanceof RequestError) {
    if (error.code === 'DATACENTER_UNREACHABLE') return 'not-sent';
    return error.code === 'NO_LEADER' || error.code === 'NOT_READY' ? 'no-leader' : 'other';
  }
  if (!isRpcError(error)) return 'other';
  switch (error.remote?.code) {
    case undefined:
      break;
    case 'NO_LEADER':
    case 'NOT_READY':
      return 'no-leader';
    case 'RATE_LIMITED':
      return 'leader-rate-limited';
    default:
      return 'other';
  }
  switch (error.code) {
    case 'DIAL_FAILED':
    case 'DIAL_TIMEOUT':
      return 'not-sent';
    case 'CONNECTION_CLOSED':
      return error.mayHaveRun ? 'connection-lost' : 'not-sent';
    default:
      return 'other';
  }
}

/** A reason of a later release is passed on, too, if it is fit for a header. */
function reasonOf(code: RequestErrorCode, { reason, message }: RemoteFailure): ResponseErrorCode {
  if (reason === undefined) return errorCodeOfText(code, message);
  if (reason.startsWith(LINK_PREFIX)) return code;
  return /^[A-Z][A-Z0-9_]{0,63}$/.test(reason) ? (reason as ResponseErrorCode) : code;
}

function isRequestErrorCode(code: string): code is RequestErrorCode {
  return CODES.has(code);
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
