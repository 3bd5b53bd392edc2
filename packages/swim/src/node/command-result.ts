import { formatEndpoint } from '@konsul/runtime/internal';
import type { JoinFailure, SwimFailureReason, SwimOutcome } from '../core/effect.js';
import { isSwimError, SwimError, type SwimErrorCode } from '../errors.js';

/** The successful outcomes of commands. */
export type SwimSuccess = Exclude<SwimOutcome, { readonly type: 'failed' | 'join-failed' }>;

const ERROR_CODES: Readonly<Record<SwimFailureReason, SwimErrorCode>> = {
  'not-started': 'NOT_RUNNING',
  left: 'NOT_RUNNING',
  timeout: 'TIMEOUT',
  refused: 'UNREACHABLE',
  unreachable: 'UNREACHABLE',
  rejected: 'UNREACHABLE',
  'too-large': 'TOO_LARGE',
};

/** Turns an outcome into the result of a call, or into the error that its promise rejects with. */
export function commandResult(outcome: SwimOutcome): SwimSuccess | SwimError {
  if (outcome.type === 'failed') {
    return new SwimError(ERROR_CODES[outcome.reason], outcome.detail);
  }
  if (outcome.type === 'join-failed') {
    const { failures: joinFailures } = outcome;
    return new SwimError('JOIN_FAILED', describeJoinFailures(joinFailures), { joinFailures });
  }
  return outcome;
}

/**
 * Adds the peers that could not be resolved to a JOIN_FAILED error. Any other error is returned
 * unchanged.
 */
export function joinError(error: unknown, before: readonly JoinFailure[]): unknown {
  if (!isSwimError(error, 'JOIN_FAILED') || before.length === 0) return error;
  const joinFailures = [...before, ...error.joinFailures];
  return new SwimError('JOIN_FAILED', describeJoinFailures(joinFailures), { joinFailures });
}

/** Hints that are added to join failures whose reason is hard to understand alone. */
const HINTS: readonly (readonly [trouble: RegExp, hint: string])[] = [
  [/\b(not-encrypted|decrypt-failed|encrypted-without-key)\b/, 'have both sides the same key?'],
  [/\bunanswered$/, 'is it a member, and its label the same?'],
  [/^label-mismatch$/, 'have both sides the same label?'],
  [/^not-allowed$/, 'is its address in allowedCidrs?'],
  [/^member-limit$/, 'raise memberCountMax'],
  [/^incompatible$/, 'do both sides run the same protocol, such as Serf, in versions that fit?'],
  [/^(unknown-type|malformed)$/, 'is it a member, and have both sides the same key?'],
];

/** The hint for this reason, if there is one. */
export function hintAt(reason: string): string | undefined {
  return HINTS.find(([trouble]) => trouble.test(reason))?.[1];
}

/** A text with the reason of each peer that was not joined, and a hint where the reason needs one. */
export function describeJoinFailures(failures: readonly JoinFailure[]): string {
  if (failures.length === 0) return 'no peer was named';
  const parts = failures.map(({ peer, detail }) => {
    const hint = hintAt(detail);
    return `${formatEndpoint(peer)}: ${detail}${hint === undefined ? '' : ` (${hint})`}`;
  });
  return `no peer agreed: ${parts.join('; ')}`;
}
