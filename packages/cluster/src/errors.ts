import { isRpcError, type RemoteFailure } from '@konsul/rpc';
import { isError } from '@konsul/runtime/internal';

/**
 * The cause of an error. {@link ClusterError.mayHaveRun} tells whether a call or a command may have
 * had its effect.
 *
 * - `INVALID_CONFIG`: an option or an argument is wrong.
 * - `PORT_UNAVAILABLE`: no port could be opened.
 * - `WRONG_SECRET`: members of this name run, but have another secret or other certificates.
 * - `INVALID_CERTIFICATE`: members run, but their certificate or this one's is unusable, as by expiry.
 * - `DIRECTORY_UNUSABLE`: the directory is in use, damaged, or belongs to another cluster.
 * - `INVALID_VALUE`: a request, an answer, a message or a command does not fit its schema, or the codec.
 * - `TOO_LARGE`: such a value is past its limit.
 * - `OVERLOADED`: too many calls or commands are open. Try again later.
 * - `UNKNOWN_METHOD`: the member has no handler for the method.
 * - `UNREACHABLE`: the member cannot be reached, or failed during the call. Also for `peek` at a member
 *   that has not loaded the store.
 * - `REMOTE`: the handler, or `apply`, threw; see {@link ClusterError.remote}.
 * - `TIMEOUT`: no answer came in time. The message gives the reason, if one is known.
 * - `ABORTED`: the caller's signal fired.
 * - `ANSWER_LOST`: the command has run at most once, and its answer is not known. Also for a job that
 *   is done, but whose result could not be stored.
 * - `BACKUP_FAILED`: a backup could not be taken or written. An older file at its path stays.
 * - `STORE_FULL`: the store, a map or a queue has reached its bound, and has refused new data.
 * - `LOCKED`: another caller holds the lock that was asked for with `ifFree`.
 * - `LEASE_LOST`: this process has lost its locks or jobs, and another one may have them. Also
 *   for a write under a lock or a job that is not held.
 * - `EXISTS`: a job with this id is in the queue, and `ifExists` is `throw`.
 * - `JOB_FAILED`: the job whose result was awaited has failed, or was cancelled.
 * - `NO_JOB`: that job does not exist, or has ended and was not kept.
 * - `STOPPED`: this member's copy of the state has stopped for a fault.
 * - `CLOSED`: the cluster has been closed.
 */
export type ClusterErrorCode =
  | 'INVALID_CONFIG'
  | 'PORT_UNAVAILABLE'
  | 'WRONG_SECRET'
  | 'INVALID_CERTIFICATE'
  | 'DIRECTORY_UNUSABLE'
  | 'INVALID_VALUE'
  | 'TOO_LARGE'
  | 'OVERLOADED'
  | 'UNKNOWN_METHOD'
  | 'UNREACHABLE'
  | 'REMOTE'
  | 'TIMEOUT'
  | 'ABORTED'
  | 'ANSWER_LOST'
  | 'BACKUP_FAILED'
  | 'STORE_FULL'
  | 'LOCKED'
  | 'LEASE_LOST'
  | 'EXISTS'
  | 'JOB_FAILED'
  | 'NO_JOB'
  | 'STOPPED'
  | 'CLOSED';

/** The details that a {@link ClusterError} may carry besides its message. */
export interface ClusterErrorOptions {
  /** Default false. */
  readonly mayHaveRun?: boolean;
  readonly remote?: RemoteFailure | undefined;
  readonly cause?: unknown;
}

/** Every error that this package throws on purpose. Recognise it by `code`. */
export class ClusterError extends Error {
  override readonly name = 'ClusterError';
  readonly code: ClusterErrorCode;
  /** The message without its code. */
  readonly detail: string;
  /** False when the call or the command has certainly had no effect, and will have none. */
  readonly mayHaveRun: boolean;
  /** With `REMOTE`: the code and the message of the error that was thrown. */
  readonly remote: RemoteFailure | undefined;

  constructor(code: ClusterErrorCode, detail: string, options: ClusterErrorOptions = {}) {
    super(`[${code}] ${detail}`, options.cause === undefined ? {} : { cause: options.cause });
    this.code = code;
    this.detail = detail;
    this.mayHaveRun = options.mayHaveRun ?? false;
    this.remote = options.remote;
  }
}

/** True when a value is a {@link ClusterError}; with `code`, only when it has that code. */
export function isClusterError(value: unknown, code?: ClusterErrorCode): value is ClusterError {
  if (!isError(value) || value.name !== 'ClusterError') return false;
  return code === undefined || (value as ClusterError).code === code;
}

/** Throws the error for an invalid option or argument. */
export function refuseOption(problem: string): never {
  throw new ClusterError('INVALID_CONFIG', problem);
}

export function closedError(mayHaveRun = false): ClusterError {
  return new ClusterError('CLOSED', 'the cluster has been closed', { mayHaveRun });
}

/** The message of a thrown value, without the code that this project's errors put before it. */
export function reasonOf(thrown: unknown): string {
  if (!isError(thrown)) return String(thrown);
  const { code, detail, message } = thrown as ClusterError;
  // Errors of other libraries have a `detail`, too. That of PostgreSQL holds the values of a row.
  return typeof detail === 'string' && `${message}`.startsWith(`[${code}] `) ? detail : message;
}

/** The code and the message of a thrown value, as a caller gets them. */
export function failureOf(thrown: unknown): RemoteFailure {
  if (isRpcError(thrown) && thrown.remote !== undefined) return thrown.remote;
  const code = isError(thrown) && 'code' in thrown ? thrown.code : undefined;
  return { code: typeof code === 'string' ? code : 'INTERNAL', message: reasonOf(thrown) };
}
