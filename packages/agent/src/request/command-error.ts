import type { CommandFailure, CommandFailureCode } from '../store/command-failure.js';
import { RequestError, type RequestErrorCode } from './request-error.js';

const failureCodes: Readonly<Record<CommandFailureCode, RequestErrorCode>> = {
  MALFORMED: 'INTERNAL',
  INVALID: 'INTERNAL',
  NODE_MISSING: 'INTERNAL',
  SERVICE_MISSING: 'INTERNAL',
  NODE_CONFLICT: 'INTERNAL',
  ENTRY_INVALID: 'INVALID',
  AREA_INVALID: 'INVALID',
  AREA_CONFLICT: 'INVALID',
  AREA_MISSING: 'NOT_FOUND',
  CONFLICT: 'INVALID',
  MISSING: 'NOT_FOUND',
  UNSUPPORTED: 'INTERNAL',
};

const failureReasons: Readonly<Partial<Record<CommandFailureCode, RequestError['reason']>>> = {
  NODE_CONFLICT: 'CONFLICT',
  CONFLICT: 'CONFLICT',
  UNSUPPORTED: 'UNSUPPORTED',
};

/** The error for the caller of a refused command. A primary of a later release may use other codes. */
export function commandError({ code, message }: CommandFailure): RequestError {
  const reason = failureReasons[code];
  return new RequestError(failureCodes[code] ?? 'INTERNAL', message, reason && { reason });
}
