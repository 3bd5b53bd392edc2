/**
 * The cause of an error on the server port. {@link RpcError.mayHaveRun} tells whether a failed call
 * may have run:
 *
 * - `INVALID_CONFIG`: an option is out of bounds. Nothing was done.
 * - `INVALID_TLS`: certificates or keys cannot be used. Nothing was changed.
 * - `DIAL_FAILED`: the peer was not reached, or must not be tried again yet. Not run; retry.
 * - `DIAL_TIMEOUT`: the peer did not answer in time. Not run; retry.
 * - `HANDSHAKE_FAILED`: the peer refused the connection, or was not the expected one. Not run.
 * - `CONNECTION_CLOSED`: the connection ended during the call. May have run; see `mayHaveRun`.
 * - `DEADLINE_EXCEEDED`: no answer came in time. May have run.
 * - `CANCELLED`: the caller gave up. May have run.
 * - `REMOTE`: the handler answered with an error; see {@link RpcError.remote}. It has run, unless
 *   the handler says otherwise.
 * - `UNKNOWN_METHOD`: the peer has no such method. Not run.
 * - `TOO_MANY_CALLS`: a limit of open calls was reached, here or at the peer. Not run; retry later.
 * - `FRAME_TOO_LARGE`: a body does not fit into a frame. Not run if it was the request.
 * - `INVALID_BODY`: a request cannot be encoded (not run), or an answer does not fit its method (run).
 * - `CLOSED`: the pool or listener has been closed. Not run.
 */
export type RpcErrorCode =
  | 'INVALID_CONFIG'
  | 'INVALID_TLS'
  | 'DIAL_FAILED'
  | 'DIAL_TIMEOUT'
  | 'HANDSHAKE_FAILED'
  | 'CONNECTION_CLOSED'
  | 'DEADLINE_EXCEEDED'
  | 'CANCELLED'
  | 'REMOTE'
  | 'UNKNOWN_METHOD'
  | 'TOO_MANY_CALLS'
  | 'FRAME_TOO_LARGE'
  | 'INVALID_BODY'
  | 'CLOSED';

/** The error of a remote handler. */
export interface RemoteFailure {
  readonly code: string;
  /** Refines `code`. Absent if the handler gave none, or its release cannot send one. */
  readonly reason?: string;
  readonly message: string;
}

export interface RpcErrorOptions {
  /** Default false. */
  readonly mayHaveRun?: boolean;
  readonly remote?: RemoteFailure;
  /** Default false. */
  readonly isReceived?: boolean;
  readonly refusalCode?: string;
  readonly dialPhase?: 'tls' | 'hello';
  readonly cause?: unknown;
}

/**
 * The class of this package's own errors. Some errors of the operating system, such as those of
 * `listen`, are not wrapped in it.
 */
export class RpcError extends Error {
  override readonly name = 'RpcError';
  readonly code: RpcErrorCode;
  /** The message without its code, for output in the style of other programs. */
  readonly detail: string;
  /** False when the peer has certainly not begun the call, so that even a write can be repeated. */
  readonly mayHaveRun: boolean;
  /** With `REMOTE`: the handler's error. */
  readonly remote: RemoteFailure | undefined;
  /** True for a `REMOTE` error that a peer sent; false for one that `methodError` made here. */
  readonly isReceived: boolean;
  /**
   * The code with which the connection was refused: by the peer for `HANDSHAKE_FAILED`, or by a
   * gateway or a busy port for `DIAL_FAILED`.
   */
  readonly refusalCode: string | undefined;
  /** The step at which a direct dial got `HANDSHAKE_FAILED`. The hello follows the handshake of TLS. */
  readonly dialPhase: 'tls' | 'hello' | undefined;

  constructor(code: RpcErrorCode, detail: string, options: RpcErrorOptions = {}) {
    super(
      `[${code}] ${detail}`,
      options.cause === undefined ? undefined : { cause: options.cause },
    );
    this.code = code;
    this.detail = detail;
    this.mayHaveRun = options.mayHaveRun ?? false;
    this.remote = options.remote;
    this.isReceived = options.isReceived ?? false;
    this.refusalCode = options.refusalCode;
    this.dialPhase = options.dialPhase;
  }
}

/**
 * True when a value is an {@link RpcError}, even one from another copy of this package; with
 * `code`, only when it has that code.
 */
export function isRpcError(value: unknown, code?: RpcErrorCode): value is RpcError {
  if (!(value instanceof Error) || value.name !== 'RpcError') return false;
  return code === undefined || (value as RpcError).code === code;
}

/** Throws the error for an invalid option. */
export function refuseOption(problem: string): never {
  throw new RpcError('INVALID_CONFIG', problem);
}
