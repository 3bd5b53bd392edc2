import type { RoleRefusal } from './core/index.js';

/**
 * The cause of an error.
 *
 * - `INVALID_CONFIG`: an option is missing, unknown or out of its bounds, or an operation is
 *   malformed. Nothing was started.
 * - `STOPPED`: the replicator was stopped. Calls under way may have taken effect.
 * - `REFUSED`: the state of the datacenter, or of the one to be joined, does not allow the command;
 *   `refusal` has the reason, unless that is `mayJoin`. Nothing changed.
 * - `UNREACHABLE`: no datacenter that can handle the call has answered, or a `StoreView` is not
 *   ready. Try again later.
 */
export type ReplicatorErrorCode = 'INVALID_CONFIG' | 'STOPPED' | 'REFUSED' | 'UNREACHABLE';

/**
 * The class of all errors that the replicator throws on purpose. Recognise them with {@link
 * isReplicatorError}.
 */
export class ReplicatorError extends Error {
  override readonly name = 'ReplicatorError';
  readonly code: ReplicatorErrorCode;
  /** The reason, if the code is `REFUSED`. */
  readonly refusal: RoleRefusal | undefined;

  constructor(
    code: ReplicatorErrorCode,
    message: string,
    options?: ErrorOptions & { readonly refusal?: RoleRefusal },
  ) {
    super(`[${code}] ${message}`, options);
    this.code = code;
    this.refusal = options?.refusal;
  }
}

/**
 * Whether a value is a {@link ReplicatorError}, even one from another copy of this package; with
 * `code`, whether it has that code.
 */
export function isReplicatorError(
  value: unknown,
  code?: ReplicatorErrorCode,
): value is ReplicatorError {
  if (!(value instanceof Error) || value.name !== 'ReplicatorError') return false;
  return code === undefined || (value as ReplicatorError).code === code;
}

/** Throws the error for an invalid option. */
export function refuseOption(problem: string): never {
  throw new ReplicatorError('INVALID_CONFIG', problem);
}
