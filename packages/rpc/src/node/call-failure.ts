import { type CancelSignal, isError } from '@konsul/runtime/internal';
import type { CallError } from '../core/index.js';
import { isRpcError, RpcError } from '../errors.js';

export interface MethodErrorOptions {
  /**
   * Set this to guarantee that the handler did nothing, so that the caller can retry even a write.
   * Default false.
   */
  readonly isNotRun?: boolean;
  /**
   * A finer code, which the caller finds in `remote.reason`. A caller may ignore it, so
   * a protocol can gain reasons while its codes stay the same.
   */
  readonly reason?: string;
}

/**
 * Creates an error for a handler to throw. Its caller gets an RpcError `REMOTE` with this code and
 * message.
 */
export function methodError(
  code: string,
  message: string,
  options: MethodErrorOptions = {},
): RpcError {
  const mayHaveRun = options.isNotRun !== true;
  const { reason } = options;
  const remote = { code, message, ...(reason ? { reason } : {}) };
  return new RpcError('REMOTE', message, { mayHaveRun, remote });
}

/**
 * Describes the failure of a handler for the caller: a code and a message, never a stack. An error
 * with its own `code` keeps it; any other one gets `INTERNAL`.
 */
export function describeFailure(error: unknown): CallError {
  if (isRpcError(error)) {
    const failure = error.remote ?? { code: error.code, message: error.detail };
    // Only the handler's own `methodError` can say that this call did not run. Any other RpcError
    // describes a nested call, and the handler may have had effects before it made that call.
    const isNotRun = error.code === 'REMOTE' && !error.isReceived && !error.mayHaveRun;
    return { ...failure, isNotRun, isByProtocol: false };
  }
  const message = isError(error) ? error.message : String(error);
  const hasCode = isError(error) && 'code' in error && typeof error.code === 'string';
  const code = hasCode ? String(error.code) : 'INTERNAL';
  return { code, message, isNotRun: false, isByProtocol: false };
}

/**
 * Whether a handler's error is a fault of the program, and not one of its method's answers. An answer
 * is a `methodError`, the failure of a nested call, an error with a `code` of the program's own, or
 * the end of a cancelled call.
 */
export function isHandlerFault(error: unknown, cancellation: CancelSignal): boolean {
  if (isRpcError(error)) return error.code === 'INVALID_BODY' || error.code === 'INVALID_CONFIG';
  if (!isError(error)) return true;
  if (cancellation.aborted && (error === cancellation.reason || error.name === 'AbortError')) {
    return false;
  }
  if (!('code' in error) || typeof error.code !== 'string') return true;
  // These codes come from Node or the operating system.
  return error.code.startsWith('ERR_') || 'syscall' in error;
}

/**
 * The place at which an error was made. Unlike its message, it does not vary with the request, so it
 * tells repeated faults from new ones.
 */
export function originOf(error: unknown): string {
  return isError(error) ? (/^ +at .*$/m.exec(String(error.stack))?.[0] ?? '') : '';
}
