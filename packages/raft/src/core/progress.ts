import { InflightWindow } from './inflight-window.js';

/**
 * How a leader sends entries to one follower.
 *
 * - `probe`: the leader does not know up to where the logs agree, and sends one append at a time.
 * - `replicate`: it knows, and sends appends ahead of their answers, within a window.
 * - `snapshot`: the follower needs a snapshot first; no appends are sent.
 */
export type ProgressState = 'probe' | 'replicate' | 'snapshot';

/** A learner's catch-up round. Source: dissertation, section 4.2.1. */
export interface PromotionRounds {
  /** Rounds begun, the current one included. */
  count: number;
  /** The round ends when the learner holds this index. */
  targetIndex: number;
  startedAtMs: number;
  hasFailed: boolean;
}

/**
 * A leader's record of one follower. A follower that is removed and added again gets a new record.
 *
 * Invariant: 0 <= `matchIndex` < `nextIndex`. A lost message changes neither: the next heartbeat's
 * answer makes the leader ask again.
 *
 * Source: dissertation, section 3.5 (nextIndex, matchIndex); states and window are extensions.
 */
export class Progress {
  readonly id: string;
  /**
   * Unique within the leader's term. A response with another session dates from before the follower
   * was removed and added again.
   */
  readonly session: number;
  state: ProgressState = 'probe';
  /**
   * The follower's log is durable and equal to the leader's up to here. It goes back only when the
   * follower has lost its disk.
   */
  matchIndex = 0;
  /**
   * The contact round in which `matchIndex` last changed. A refusal of acknowledged entries from a
   * later round means that the follower lost its disk; any other is merely late.
   */
  matchRound = 0;
  /** The next entry to send. In `replicate` it runs ahead of the acknowledgements. */
  nextIndex: number;
  readonly inflight: InflightWindow = new InflightWindow();
  /** In `probe`: the one append has been sent and not answered. */
  isProbeSent = false;
  /** The highest round the follower has answered. */
  answeredRound = 0;
  /**
   * The beginning of the latest round that the follower has answered: it was in contact at that
   * time or later.
   */
  contactAtMs: number;
  /** The highest commit index that the follower has been told. */
  toldCommitIndex = 0;
  /** The id of the pending `load` effect that reads entries from disk for this follower. */
  loadId: number | undefined;
  /**
   * In state `snapshot`: the index of the snapshot being sent. `snapshotDeadlineMs` is the deadline
   * for installing it, and is undefined until all bytes are sent.
   */
  snapshotIndex = 0;
  snapshotDeadlineMs: number | undefined;
  /** The contact round that was current when the snapshot's last byte was sent. */
  snapshotSentRound = 0;
  /** No snapshot is offered before this instant. */
  snapshotRetryAtMs = 0;
  promotion: PromotionRounds | undefined;

  constructor(start: { id: string; session: number; nextIndex: number; contactAtMs: number }) {
    this.id = start.id;
    this.session = start.session;
    this.nextIndex = start.nextIndex;
    this.contactAtMs = start.contactAtMs;
  }

  /**
   * Goes back to probing: the leader searches for the last entry that the follower shares with it,
   * starting at `nextIndex`.
   */
  becomeProbe(nextIndex: number): void {
    this.state = 'probe';
    this.nextIndex = Math.max(nextIndex, this.matchIndex + 1);
    this.isProbeSent = false;
    this.inflight.clear();
    this.loadId = undefined;
    this.snapshotDeadlineMs = undefined;
  }

  becomeReplicate(): void {
    this.state = 'replicate';
    this.nextIndex = this.matchIndex + 1;
    this.isProbeSent = false;
    this.inflight.clear();
    this.loadId = undefined;
    this.snapshotDeadlineMs = undefined;
  }

  becomeSnapshot(snapshotIndex: number): void {
    this.state = 'snapshot';
    this.snapshotIndex = snapshotIndex;
    this.inflight.clear();
    this.loadId = undefined;
    this.snapshotDeadlineMs = undefined;
  }

  /** True while nothing further may be sent to the follower. */
  isPaused(limits: { inflightMessagesMax: number; inflightBytesMax: number }): boolean {
    if (this.loadId !== undefined || this.state === 'snapshot') return true;
    if (this.state === 'probe') return this.isProbeSent;
    return (
      this.inflight.count >= limits.inflightMessagesMax ||
      this.inflight.bytes >= limits.inflightBytesMax
    );
  }
}
