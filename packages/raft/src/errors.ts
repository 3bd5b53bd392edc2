import type {
  MembershipRejection,
  ProposalRejection,
  ReadFailure,
  TransferFailure,
} from './core/effect.js';

/**
 * The cause of an error.
 *
 * Outcomes of proposals, reads and changes:
 * - `NOT_LEADER`: not accepted; try at `leader`, if the error names one. Safe to retry.
 * - `OVERLOADED`: not accepted; the node has too much under way. Retry later.
 * - `DROPPED`: not accepted, for the reason in the message. Safe to retry.
 * - `OUTCOME_UNKNOWN`: accepted, but this node will not learn whether it commits. It may have taken
 *   effect or may yet; a retry can make it happen twice.
 * - `ABORTED`: the caller's signal fired. A proposal may still take effect.
 * - `REFUSED`: the change or transfer is not possible now, or an argument is invalid; the message
 *   gives the reason. Nothing has happened, with one exception: after the reason `stays-learner`
 *   the server given to `addVoter` is a member, without a vote.
 * - `STOPPED`: the node is not running. A call that was under way when it stopped may have taken
 *   effect; a later one has not, and has the reason `not-running`.
 *
 * Mistakes of the caller:
 * - `INVALID_CONFIG`: an option is out of bounds; names key, value and bound.
 * - `ALREADY_BOOTSTRAPPED`: the node has a log already.
 * - `ALREADY_STARTED`: `start` was called before.
 * - `TRANSPORT_FAILED`: the transport could not start; the address may be in use.
 *
 * Storage. All but the first two stop the node, unless `takeSnapshot`, `backup` or `restore`
 * rejects with them:
 * - `LOG_COMPACTED`: the log no longer has the entries asked for.
 * - `SNAPSHOT_NOT_FOUND`: no snapshot of that name is visible.
 * - `SNAPSHOT_CORRUPT`: the bytes of a snapshot are damaged, or those of a backup do not match its
 *   metadata.
 * - `STORAGE_FAILED`: a write or flush failed; the store accepts no more.
 * - `STORAGE_CORRUPT`: the files are damaged in a way that a crash cannot explain.
 * - `STORAGE_FOREIGN`: the directory belongs to another node or cluster, or the snapshots to
 *   another log.
 * - `STORAGE_TOO_NEW`: a newer release wrote the files.
 * - `STORAGE_LOCKED`: another process has the directory open.
 * - `STATE_MACHINE_FAILED`: the state machine threw; its state can no longer be trusted.
 */
export type RaftErrorCode =
  | 'NOT_LEADER'
  | 'OVERLOADED'
  | 'DROPPED'
  | 'OUTCOME_UNKNOWN'
  | 'ABORTED'
  | 'REFUSED'
  | 'STOPPED'
  | 'INVALID_CONFIG'
  | 'ALREADY_BOOTSTRAPPED'
  | 'ALREADY_STARTED'
  | 'TRANSPORT_FAILED'
  | 'LOG_COMPACTED'
  | 'SNAPSHOT_NOT_FOUND'
  | 'SNAPSHOT_CORRUPT'
  | 'STORAGE_FAILED'
  | 'STORAGE_CORRUPT'
  | 'STORAGE_FOREIGN'
  | 'STORAGE_TOO_NEW'
  | 'STORAGE_LOCKED'
  | 'STATE_MACHINE_FAILED';

/** The machine-readable reason for a refusal; the error's message has the human-readable one. */
export type RaftErrorReason =
  | ProposalRejection
  | MembershipRejection
  | TransferFailure
  | ReadFailure
  /**
   * The server given to `addVoter` has not caught up: it was added and stays a learner. Remove it
   * with `removeServer`, or try again with `addVoter`.
   */
  | 'stays-learner'
  /** The server given to `addVoter` was removed before it had caught up. */
  | 'removed-meanwhile'
  /** Another leader wrote a different entry at the same index. */
  | 'overwritten'
  /** The call came while the node did not run, so it has had no effect. */
  | 'not-running'
  /** The state machine cannot read the backup. */
  | 'unreadable'
  /** A backup is being restored. */
  | 'restore-in-progress';

/** The details that a {@link RaftError} may carry besides its message. */
export interface RaftErrorDetails {
  readonly cause?: unknown;
  /** With `NOT_LEADER`: the leader, as far as this node knows. */
  readonly leader?: { readonly id: string; readonly address: string };
  /**
   * With `DROPPED`, `REFUSED`, `OVERLOADED` and `STOPPED`: the reason, if it is one of {@link
   * RaftErrorReason}.
   */
  readonly reason?: RaftErrorReason;
}

/** Every error that this package throws on purpose. Recognise it by `code`. */
export class RaftError extends Error {
  override readonly name = 'RaftError';
  readonly code: RaftErrorCode;
  /** With `NOT_LEADER`: the leader, as far as this node knows. */
  readonly leader: { readonly id: string; readonly address: string } | undefined;
  /**
   * With `DROPPED`, `REFUSED`, `OVERLOADED` and `STOPPED`: the reason, if it is one of {@link
   * RaftErrorReason}.
   */
  readonly reason: RaftErrorReason | undefined;

  constructor(code: RaftErrorCode, message: string, details: RaftErrorDetails = {}) {
    super(`[${code}] ${message}`, details.cause === undefined ? {} : { cause: details.cause });
    this.code = code;
    this.leader = details.leader;
    this.reason = details.reason;
  }
}

/** True when a value is a {@link RaftError}; with `code`, only when it has that code. */
export function isRaftError(value: unknown, code?: RaftErrorCode): value is RaftError {
  if (!(value instanceof Error) || value.name !== 'RaftError') return false;
  return code === undefined || (value as RaftError).code === code;
}

/** The message of a thrown value. */
export function reasonOf(thrown: unknown): string {
  return thrown instanceof Error ? thrown.message : String(thrown);
}

/** Throws the error for an invalid option. */
export function refuseOption(problem: string): never {
  throw new RaftError('INVALID_CONFIG', problem);
}

/** Throws the error for an invalid argument of a call. */
export function refuseCall(problem: string): never {
  throw new RaftError('REFUSED', problem);
}
