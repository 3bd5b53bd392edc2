/** The verdict of a call on its instance. `unknown` changes neither avoidance nor breaker. */
export type CallOutcome = 'success' | 'failure' | 'unknown';

/** Statuses with which a proxy or a server says that it cannot handle the request. */
const FAILURE_STATUS = new Set([502, 503, 504]);
/** axios reports its own time limit as `ECONNABORTED`. */
const TIMEOUT_CODES = new Set<unknown>(['ETIMEDOUT', 'ECONNABORTED']);
const CAUSE_DEPTH_MAX = 5;

interface Reason {
  readonly name?: unknown;
  readonly code?: unknown;
  readonly cause?: unknown;
  /** axios hides the reason of an aborted signal here. */
  readonly config?: { readonly signal?: { readonly reason?: unknown } };
}

/** The outcome of a call whose answer has arrived completely. */
export function outcomeOfStatus(status: number): CallOutcome {
  return FAILURE_STATUS.has(status) ? 'failure' : 'success';
}

/**
 * The outcome of a call that its caller has ended. A timeout is a failure, since an instance that
 * hangs shows no other sign.
 *
 * @param status 0 if no answer has begun.
 */
export function outcomeOfAbort(reason: unknown, status: number): CallOutcome {
  return FAILURE_STATUS.has(status) || isTimeout(reason) ? 'failure' : 'unknown';
}

function isTimeout(reason: unknown, depth = 0): boolean {
  if (typeof reason !== 'object' || reason === null || depth > CAUSE_DEPTH_MAX) return false;
  const { name, code, cause, config } = reason as Reason;
  if (name === 'TimeoutError' || TIMEOUT_CODES.has(code)) return true;
  return isTimeout(cause ?? config?.signal?.reason, depth + 1);
}
