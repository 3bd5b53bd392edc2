/**
 * The settings of a core. All durations are in milliseconds of the clock that `nowMs` comes from.
 * Most durations that are not set get their default multiplied by `timeMultiplier`. `resolveConfig`
 * checks all settings; ranges include both ends.
 */
export interface RaftCoreConfig {
  /** How often a leader sends heartbeats. Default 50; 1 to 3,600,000. */
  readonly heartbeatIntervalMs: number;
  /**
   * The shortest silence of the leader after which a follower may campaign. For the same time after
   * hearing a leader, a server refuses to vote for anybody else. Source: dissertation, sections 3.4
   * and 4.2.3.
   * Default 250; 1 to 3,600,000. At least twice `heartbeatIntervalMs`, at most
   * `electionTimeoutMaxMs` and `checkQuorumTimeoutMs`.
   */
  readonly electionTimeoutMinMs: number;
  /**
   * The longest silence of the leader before a follower campaigns. Each timeout is drawn uniformly
   * between the shortest and the longest.
   * Default 500; 1 to 3,600,000.
   */
  readonly electionTimeoutMaxMs: number;
  /**
   * A leader that has not heard from a quorum for this long stops leading.
   * Default 500; 1 to 3,600,000.
   */
  readonly checkQuorumTimeoutMs: number;
  /**
   * A leader whose own disk has not finished a write for this long stops leading.
   * Default 2,000; 1 to 3,600,000.
   */
  readonly storageStallTimeoutMs: number;
  /**
   * How long a transfer of leadership may take before it is called off.
   * Default 500; 1 to 3,600,000.
   */
  readonly transferTimeoutMs: number;
  /** How long a read waits for a leader's confirmation. Default 1,000; 1 to 3,600,000. */
  readonly readTimeoutMs: number;
  /**
   * For lease reads: the largest assumed ratio between the speeds of two servers' clocks; 1.1
   * allows for 10 %. All servers must agree on this setting and on `electionTimeoutMinMs`. 0 turns
   * lease reads off. Source: dissertation, section 6.4.1. Default 0; 0 to 10. Values between 0 and
   * 1 are refused.
   */
  readonly leaseClockRatioMax: number;
  /**
   * After a commit, the leader waits this long for an append that could carry the new commit index
   * to a follower. If no append is sent in that time, the leader sends the index in a heartbeat.
   * Default 5; 0 to 3,600,000.
   */
  readonly commitNoticeDelayMs: number;
  /**
   * How long a peer may take to install a snapshot once all its bytes have been sent. Default
   * 60,000; 1 to 86,400,000.
   */
  readonly snapshotTimeoutMs: number;
  /**
   * How long to wait before offering a peer another snapshot after one could not be sent or
   * installed. Default 500; 1 to 3,600,000.
   */
  readonly snapshotRetryDelayMs: number;
  /**
   * The maximum size of the entries in one message, in bytes; a larger entry is sent in a message
   * of its own. Default 1 MiB; 1 to 64 MiB.
   */
  readonly messageBytesMax: number;
  /** Appends that one follower may leave unanswered. Default 64; 1 to 65,536. */
  readonly inflightMessagesMax: number;
  /** Bytes of appends that one follower may leave unanswered. Default 16 MiB; 1 to 4,096 MiB. */
  readonly inflightBytesMax: number;
  /**
   * Commands accepted but not committed, in bytes. Above this limit proposals are refused as
   * `overloaded`.
   * Default 64 MiB; 1 to 4,096 MiB.
   */
  readonly uncommittedBytesMax: number;
  /** The largest single command. Default 8 MiB; 1 to 64 MiB. */
  readonly commandBytesMax: number;
  /**
   * The most bytes that may be passed to the state machine and not yet reported as applied. Default
   * 4 MiB; 1 to 1,024 MiB.
   */
  readonly applyBytesMax: number;
  /**
   * Bytes of durable entries kept in memory for followers that are slightly behind. Older entries
   * are read from disk. A higher limit makes garbage collection pauses longer, because entries then
   * outlive the collector's young generation. Default 1 MiB; 0 to 4,096 MiB.
   */
  readonly cacheBytesMax: number;
  /**
   * The most reads that may wait for confirmation. Further reads are refused as `overloaded`.
   * Default 65,536; 1 to 16,777,216.
   */
  readonly pendingReadsMax: number;
  /**
   * Entries kept in the log although a snapshot covers them, for followers that are slightly
   * behind.
   * Default 10,240; 0 to 1,000,000,000. At most `laggingEntriesMax`.
   */
  readonly trailingEntries: number;
  /**
   * The most entries kept in the log although a snapshot covers them, while a follower is catching
   * up.
   * Default 1,000,000,000; 0 to 1,000,000,000.
   */
  readonly laggingEntriesMax: number;
  /**
   * The most bytes of log that a leader keeps for a follower that is catching up, checked at each
   * snapshot. Entries that the leader had applied before its own start do not count. Beyond it the
   * leader warns, and the follower needs a new snapshot. A program that sets only
   * `laggingEntriesMax` gets the maximum. Default 1,024 MiB; 0 to 1,048,576 MiB.
   */
  readonly laggingBytesMax?: number;
  /**
   * Bounds the log in bytes, whatever the number of entries; 0 means no bound. A snapshot is taken
   * after half of it, and an eighth is kept behind the snapshot. The rest is room for the store's
   * segments, which should have an eighth each. There are two exceptions: a snapshot waits for a
   * quarter of the last one's size, and for a follower that is catching up a leader keeps this bound
   * or twice the snapshot's size in addition. Default 0; 0 to 1,048,576 MiB.
   */
  readonly logBytesMax?: number;
  /**
   * A request to make a learner a voter at once is refused if the learner is more than this many
   * entries behind. Automatic promotion uses catch-up rounds instead. Default 1,024; 0 to
   * 1,000,000,000.
   */
  readonly catchUpLagEntriesMax: number;
  /**
   * Catch-up rounds granted to a learner before its promotion is given up.
   * Default 10; 1 to 1,000.
   */
  readonly promotionRoundsMax: number;
  /**
   * A follower with an empty log gets the newest snapshot if that covers more than this many entries,
   * even if the log still has them. With 0, a new server applies no old command. Default: no limit.
   */
  readonly firstReplayEntriesMax?: number;
  /**
   * The only voter of a group elects itself at most this long after its start. Default: it waits for
   * an election timeout, like any other.
   */
  readonly loneVoterDelayMs?: number;
  /**
   * A group that has had no request for this long turns quiet, and has a heartbeat only this often.
   * All its servers must have the setting, hold every entry and answer. Any request wakes it. Until
   * then, a leader that falls silent is noticed up to this much later. Default: never quiet.
   */
  readonly quietIntervalMs?: number;
  /**
   * A voter that has lost its connection to the leader campaigns after one to two times this long,
   * unless it hears the leader. More than `heartbeatIntervalMs`, and not with `leaseClockRatioMax`.
   * Default: it waits for the election timeout.
   */
  readonly disconnectTimeoutMs?: number;
  /**
   * Lets the timeouts for elections, quorum, storage, transfers and reads grow up to this limit; 0
   * keeps them fixed. They double after a failed election or a slow disk write, and halve after two
   * calm minutes. A silent leader raises them only to a fifth of the limit. A longer configured timeout
   * stays. A leader can then be in doubt: see `isInDoubt` of the status. With `leaseClockRatioMax` it must
   * be 0, which is then the default, as it is in `defaultCoreConfig`. Default 10,000; 0 to 3,600,000.
   */
  readonly backoffLimitMs?: number;
  /**
   * Lets a learner, or a follower among four or more voters, read in one round trip instead of two: it
   * asks all voters at once. If too few have answered this long after the leader, it leaves the
   * asking to the leader for a while. Default: it asks only the leader.
   */
  readonly quorumReadTimeoutMs?: number;
}

/** Defaults for a LAN of healthy machines: a new leader in well under a second. */
export const defaultCoreConfig: RaftCoreConfig = {
  heartbeatIntervalMs: 50,
  electionTimeoutMinMs: 250,
  electionTimeoutMaxMs: 500,
  checkQuorumTimeoutMs: 500,
  storageStallTimeoutMs: 2_000,
  transferTimeoutMs: 500,
  readTimeoutMs: 1_000,
  leaseClockRatioMax: 0,
  commitNoticeDelayMs: 5,
  snapshotTimeoutMs: 60_000,
  snapshotRetryDelayMs: 500,
  messageBytesMax: 1024 * 1024,
  inflightMessagesMax: 64,
  inflightBytesMax: 16 * 1024 * 1024,
  uncommittedBytesMax: 64 * 1024 * 1024,
  commandBytesMax: 8 * 1024 * 1024,
  applyBytesMax: 4 * 1024 * 1024,
  cacheBytesMax: 1024 * 1024,
  pendingReadsMax: 65_536,
  trailingEntries: 10_240,
  laggingEntriesMax: 1_000_000_000,
  laggingBytesMax: 1024 * 1024 * 1024,
  logBytesMax: 0,
  catchUpLagEntriesMax: 1_024,
  promotionRoundsMax: 10,
};
