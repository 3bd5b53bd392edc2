import { describeJoinFailures } from '@konsul/swim/internal';
import type { SerfFailureReason, SerfOutcome } from '../core/effect.js';
import { SerfError, type SerfErrorCode } from '../errors.js';

/** The successful outcomes of commands. */
export type SerfSuccess = Exclude<SerfOutcome, { readonly type: 'failed' | 'join-failed' }>;

const ERROR_CODES: Readonly<Record<SerfFailureReason, SerfErrorCode>> = {
  'not-started': 'NOT_RUNNING',
  left: 'NOT_RUNNING',
  timeout: 'TIMEOUT',
  refused: 'UNREACHABLE',
  unreachable: 'UNREACHABLE',
  rejected: 'UNREACHABLE',
  'too-large': 'TOO_LARGE',
  'query-closed': 'QUERY_CLOSED',
  'too-many-queries': 'TOO_MANY_QUERIES',
  'too-many-events': 'TOO_MANY_EVENTS',
  unsupported: 'UNSUPPORTED',
  'reserved-name': 'RESERVED_NAME',
};

/** Turns an outcome into the result of a call, or into the error that its promise rejects with. */
export function commandResult(outcome: SerfOutcome): SerfSuccess | SerfError {
  if (outcome.type === 'failed') {
    return new SerfError(ERROR_CODES[outcome.reason], outcome.detail);
  }
  if (outcome.type === 'join-failed') {
    const { failures: joinFailures } = outcome;
    return new SerfError('JOIN_FAILED', describeJoinFailures(joinFailures), { joinFailures });
  }
  return outcome;
}
