import { type AttemptOutcome, isRouterError } from '@konsul/federation-router/internal';
import { isRpcError, type RpcErrorCode } from '@konsul/rpc';

/** Failures of a call that were caused by neither the server nor the network. */
const BLAMELESS: ReadonlySet<RpcErrorCode> = new Set<RpcErrorCode>([
  'CANCELLED',
  'CLOSED',
  'FRAME_TOO_LARGE',
  'INVALID_CONFIG',
  'REMOTE',
  'UNKNOWN_METHOD',
]);

/**
 * Whether an error means that the server requires a client certificate, and ours is missing or not
 * accepted.
 */
export function isCertificateRefused(error: unknown): boolean {
  return isRpcError(error) && error.refusalCode === 'CERTIFICATE_REQUIRED';
}

/**
 * Classifies a failed call: it was answered, did not run, or may have run. A server that answers is
 * healthy, even if it answers with an error. Failures that are not the server's fault, such as a
 * cancellation, also count as `answered`.
 */
export function outcomeOf(error: unknown): AttemptOutcome {
  if (!isRpcError(error)) return 'may-have-run';
  if (error.remote !== undefined || BLAMELESS.has(error.code)) return 'answered';
  return error.mayHaveRun ? 'may-have-run' : 'not-run';
}

/**
 * Whether a failed call certainly did not run on any server, so that it can be sent to another one.
 */
export function hasNotRun(error: unknown): boolean {
  return isRouterError(error) || outcomeOf(error) === 'not-run';
}
