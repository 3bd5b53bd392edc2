import { isRaftError, type RaftErrorCode } from '../errors.js';

/** The meaning of an error of `propose` for a client with a session. */
export interface FailedAttempt {
  readonly mayRetry: boolean;
  readonly isPossiblyDone: boolean;
}

/**
 * The error codes after which a command may be retried. The value is true if the failed attempt may
 * have taken effect.
 */
const RETRIED: ReadonlyMap<unknown, boolean> = new Map<RaftErrorCode, boolean>([
  ['NOT_LEADER', false],
  ['OVERLOADED', false],
  ['DROPPED', false],
  ['OUTCOME_UNKNOWN', true],
  ['ABORTED', true],
  ['STOPPED', true],
]);

/** The codes of a forwarder or its peer that every further attempt would get, too. */
const FINAL: ReadonlySet<unknown> = new Set([
  'REFUSED',
  'INVALID_CONFIG',
  'INVALID_TLS',
  'INVALID_BODY',
  'FRAME_TOO_LARGE',
  'UNKNOWN_METHOD',
  'CLOSED',
]);

/** The fields that are read of a forwarder's error, such as an `RpcError` of `@konsul/rpc`. */
interface ForwarderError {
  readonly mayHaveRun?: unknown;
  readonly code?: unknown;
  readonly remote?: { readonly code?: unknown } | undefined;
}

/** @returns undefined for an error that neither Raft nor a forwarder has thrown. */
export function judgeFailure(error: unknown): FailedAttempt | undefined {
  if (isRaftError(error)) {
    return { mayRetry: RETRIED.has(error.code), isPossiblyDone: RETRIED.get(error.code) ?? false };
  }
  const { mayHaveRun, code, remote }: ForwarderError = Object(error);
  if (typeof mayHaveRun !== 'boolean') return undefined;
  const cause = remote?.code ?? code;
  const isRefused = cause === 'REFUSED' || RETRIED.get(remote?.code) === false;
  return { mayRetry: !FINAL.has(cause), isPossiblyDone: mayHaveRun && !isRefused };
}
