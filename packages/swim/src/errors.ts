import type { OptionRule } from '@konsul/runtime/internal';
import type { JoinFailure } from './core/effect.js';

/**
 * The codes of all errors.
 *
 * - `INVALID_CONFIG`: an option is wrong or outside its bounds. Nothing was started; retrying is useless.
 * - `INVALID_ARGUMENT`: an argument of a call is wrong. Nothing was done; retrying is useless.
 * - `INVALID_KEY`: a gossip key is not 16, 24 or 32 bytes long. The keyring is unchanged.
 * - `KEY_NOT_INSTALLED`: the keyring does not have this key. The keyring is unchanged.
 * - `KEY_IS_PRIMARY`: the primary key cannot be removed; make another key primary first.
 * - `NOT_RUNNING`: the member has not been started, has been stopped, or has left. Nothing was done.
 * - `ALREADY_STARTED`: a member can be started only once; create another one.
 * - `INVALID_ADDRESS`: a text is not an address, or a name does not resolve. Nothing was done.
 * - `UNKNOWN_MEMBER`: no known member has this name. Nothing was done.
 * - `JOIN_FAILED`: no peer accepted the join; the message has the reason of each. Retrying is sensible.
 * - `TIMEOUT`: the call did not finish in time; it may still take effect. Retrying is sensible.
 * - `UNREACHABLE`: the peer was not reached, or broke off. Retrying is sensible.
 * - `TOO_LARGE`: the data exceed a limit of the protocol. Nothing was done.
 * - `INTERNAL_FAULT`: a defect of this package; the member has stopped.
 */
export type SwimErrorCode =
  | 'INVALID_CONFIG'
  | 'INVALID_ARGUMENT'
  | 'INVALID_KEY'
  | 'KEY_NOT_INSTALLED'
  | 'KEY_IS_PRIMARY'
  | 'NOT_RUNNING'
  | 'ALREADY_STARTED'
  | 'INVALID_ADDRESS'
  | 'UNKNOWN_MEMBER'
  | 'JOIN_FAILED'
  | 'TIMEOUT'
  | 'UNREACHABLE'
  | 'TOO_LARGE'
  | 'INTERNAL_FAULT';

/** Further fields of an error. */
export interface SwimErrorOptions extends ErrorOptions {
  readonly joinFailures?: readonly JoinFailure[];
}

/** The error class of this package. Recognise it with {@link isSwimError}. */
export class SwimError extends Error {
  override readonly name = 'SwimError';
  readonly code: SwimErrorCode;

  /** The message without the code. */
  readonly detail: string;
  /** For `JOIN_FAILED`, the reason of each peer; otherwise empty. */
  readonly joinFailures: readonly JoinFailure[];

  constructor(code: SwimErrorCode, detail: string, options: SwimErrorOptions = {}) {
    super(`[${code}] ${detail}`, options);
    this.code = code;
    this.detail = detail;
    this.joinFailures = options.joinFailures ?? [];
  }
}

/**
 * Whether a value is a {@link SwimError}, with this code if one is given. Errors of another installed copy
 * of this package count too.
 */
export function isSwimError(value: unknown, code?: SwimErrorCode): value is SwimError {
  if (!(value instanceof Error) || value.name !== 'SwimError') return false;
  return code === undefined || (value as SwimError).code === code;
}

/** Throws the error for a wrong option. */
export function refuseOption(problem: string): never {
  throw new SwimError('INVALID_CONFIG', problem);
}

/** Checks an argument of a call, for callers without a type checker. @throws SwimError INVALID_ARGUMENT. */
export function checkArgument(name: string, value: unknown, rule: OptionRule): void {
  const problem = rule(value, name);
  if (problem !== undefined) throw new SwimError('INVALID_ARGUMENT', problem);
}
