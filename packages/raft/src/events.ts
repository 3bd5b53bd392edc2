import type { EventNames } from '@konsul/runtime/internal';
import type { RaftNotification } from './core/effect.js';

/** The fields of one kind of notification, without `type`. */
type Details<Type extends RaftNotification['type']> = Omit<
  Extract<RaftNotification, { type: Type }>,
  'type'
>;

/** The events of a Raft node, emitted in order, after each has happened. */
export type RaftEvents = {
  /** This node became follower, candidate or leader, for `reason`. */
  'role-changed': [change: Details<'role-changed'>];
  /** The known leader has changed, or there is none. */
  'leader-changed': [change: Details<'leader-changed'>];
  /** Another configuration is in force on this node; it may not be committed yet. */
  'configuration-changed': [change: Details<'configuration-changed'>];
  /** A configuration has been committed and will never be taken back. */
  'configuration-committed': [change: Details<'configuration-committed'>];
  /**
   * A follower's replication state on the leader has changed to probing, replicating, or sending a
   * snapshot.
   */
  'peer-state-changed': [change: Details<'peer-state-changed'>];
  /** A learner that should become a voter could not catch up. */
  'promotion-failed': [failure: Details<'promotion-failed'>];
  /** A follower lost entries it had acknowledged: its disk cannot be trusted. */
  'peer-regressed': [regression: Details<'peer-regressed'>];
  /** This node has made sure that a peer's lost log is not needed, and lets the peer count again. */
  'peer-accepted': [acceptance: Details<'peer-accepted'>];
  /** A follower needs more of the log than the leader keeps for it, so it needs a new snapshot. */
  'peer-left-behind': [lag: Details<'peer-left-behind'>];
  /** A follower that was left behind has caught up. */
  'peer-caught-up': [recovery: Details<'peer-caught-up'>];
  /** This node has turned quiet, or has woken; see `quietIntervalMs`. */
  'quiet-changed': [change: Details<'quiet-changed'>];
  /** This node's timeouts have risen or fallen; see `backoffLimitMs`. */
  'timeouts-changed': [change: Details<'timeouts-changed'>];
  /** A write to the log took over half of `electionTimeoutMaxMs`. Not emitted with fixed timeouts. */
  'slow-write': [write: Details<'slow-write'>];
  /** `isInDoubt` of this leader's status has changed, and its role has not. */
  'doubt-changed': [change: Details<'doubt-changed'>];
  /** A message of a peer was refused. */
  'message-rejected': [rejection: Details<'message-rejected'>];
  /** A snapshot of this node's state machine is durable. */
  'snapshot-taken': [snapshot: { readonly index: number; readonly sizeBytes: number }];
  /** The state machine was replaced by a snapshot from the leader. */
  'snapshot-installed': [snapshot: { readonly index: number; readonly sizeBytes: number }];
  /** The node stopped for good because of an error that it cannot survive. */
  fault: [error: unknown];
};

export const RAFT_EVENT_NAMES: EventNames<RaftEvents> = {
  'role-changed': true,
  'leader-changed': true,
  'configuration-changed': true,
  'configuration-committed': true,
  'peer-state-changed': true,
  'promotion-failed': true,
  'peer-regressed': true,
  'peer-accepted': true,
  'peer-left-behind': true,
  'peer-caught-up': true,
  'quiet-changed': true,
  'timeouts-changed': true,
  'slow-write': true,
  'doubt-changed': true,
  'message-rejected': true,
  'snapshot-taken': true,
  'snapshot-installed': true,
  fault: true,
};
