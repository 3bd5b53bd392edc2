import type { OptionRule } from '@konsul/runtime/internal';
import type { JoinFailure } from '@konsul/swim';
import type { KeyTally } from './core/effect.js';

/**
 * The codes of all errors.
 *
 * - `INVALID_CONFIG`: an option is wrong or outside its bounds. Nothing was done; retrying is useless.
 * - `INVALID_ARGUMENT`: an argument of a call is wrong. Nothing was done; retrying is useless.
 * - `INVALID_KEY`: a key does not have 16, 24 or 32 bytes. Nothing was done.
 * - `KEY_CHANGE_INCOMPLETE`: a member refused a change of keys, did not answer or has failed. Others
 *   may have made the change. Repeat the step until it succeeds, and only then take the next one.
 * - `NOT_RUNNING`: the member has not been started, has left or has been stopped. Nothing was done.
 * - `ALREADY_STARTED`: a member can be started only once; create another one.
 * - `INVALID_ADDRESS`: a text is not an address, or a name does not resolve. Nothing was done.
 * - `JOIN_FAILED`: no peer accepted the join; the message has the reason of each. Retrying is sensible.
 * - `TOO_LARGE`: tags, an event, a query or an answer exceeds its limit. Nothing was done.
 * - `TOO_MANY_QUERIES`: as many queries as allowed are open. Retry after some have ended.
 * - `TOO_MANY_EVENTS`: as many events as allowed wait to be sent. Retry after some were sent.
 * - `RESERVED_NAME`: a query's name begins with `_serf_`, which belongs to the protocol. Nothing was done.
 * - `UNSUPPORTED`: the protocol version in use does not support the call. Nothing was done.
 * - `QUERY_CLOSED`: the query was answered before, or its deadline has passed. Nothing was sent.
 * - `SNAPSHOT_LOCKED`: another member uses the snapshot file; the message names its
 *   process. Nothing was started.
 * - `SNAPSHOT_UNUSABLE`: the file is not a snapshot, or cannot be read or written. Nothing was started,
 *   and the file is unchanged.
 * - `TIMEOUT`: the change did not spread in time; it may still take effect. Retrying is harmless.
 * - `UNREACHABLE`: a peer was not reached. Retrying is sensible.
 * - `AGENT_CLOSED`: an agent's command port was not reached, or the connection ended. The command
 *   may have been carried out.
 * - `AGENT_REFUSED`: an agent answered a command with an error, which is the message.
 * - `INVALID_USAGE`: a command line is wrong. Nothing was done.
 * - `INTERNAL_FAULT`: a defect of this package; the member has stopped.
 */
export type SerfErrorCode =
  | 'INVALID_CONFIG'
  | 'INVALID_ARGUMENT'
  | 'INVALID_KEY'
  | 'KEY_CHANGE_INCOMPLETE'
  | 'NOT_RUNNING'
  | 'ALREADY_STARTED'
  | 'INVALID_ADDRESS'
  | 'JOIN_FAILED'
  | 'TOO_LARGE'
  | 'TOO_MANY_QUERIES'
  | 'TOO_MANY_EVENTS'
  | 'RESERVED_NAME'
  | 'UNSUPPORTED'
  | 'QUERY_CLOSED'
  | 'SNAPSHOT_LOCKED'
  | 'SNAPSHOT_UNUSABLE'
  | 'TIMEOUT'
  | 'UNREACHABLE'
  | 'AGENT_CLOSED'
  | 'AGENT_REFUSED'
  | 'INVALID_USAGE'
  | 'INTERNAL_FAULT';

/** Further fields of an error. */
export interface SerfErrorOptions extends ErrorOptions {
  readonly joinFailures?: readonly JoinFailure[];
  readonly tally?: KeyTally;
}

/** The error class of this package. Recognise it with {@link isSerfError}. */
export class SerfError extends Error {
  override readonly name = 'SerfError';
  readonly code: SerfErrorCode;

  /** The message without the code. */
  readonly detail: string;
  /** For `JOIN_FAILED`, the reason of each peer; otherwise empty. */
  readonly joinFailures: readonly JoinFailure[];
  /** For `KEY_CHANGE_INCOMPLETE`, the answers of the live members. */
  readonly tally: KeyTally | undefined;

  constructor(code: SerfErrorCode, detail: string, options: SerfErrorOptions = {}) {
    super(`[${code}] ${detail}`, options);
    this.code = code;
    this.detail = detail;
    this.joinFailures = options.joinFailures ?? [];
    this.tally = options.tally;
  }
}

/**
 * Whether a value is a {@link SerfError}, with this code if one is given. Errors of another installed copy
 * of this package count too.
 */
export function isSerfError(value: unknown, code?: SerfErrorCode): value is SerfError {
  if (!(value instanceof Error) || value.name !== 'SerfError') return false;
  return code === undefined || (value as SerfError).code === code;
}

/** Throws the error for a wrong option. */
export function refuseOption(problem: string): never {
  throw new SerfError('INVALID_CONFIG', problem);
}

/** Checks an argument of a call, for callers without a type checker. @throws SerfError INVALID_ARGUMENT. */
export function checkArgument(name: string, value: unknown, rule: OptionRule): void {
  const problem = rule(value, name);
  if (problem !== undefined) throw new SerfError('INVALID_ARGUMENT', problem);
}
