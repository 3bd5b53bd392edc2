/** The conditions of a run: its network, disks and clocks, and the settings of its servers. */
export interface Conditions {
  readonly delayMinMs: number;
  readonly delayMaxMs: number;
  readonly dropRatio: number;
  readonly duplicateRatio: number;
  readonly slowRatio: number;
  /**
   * The fraction of appends that are delivered with only their first few entries, as if the leader
   * had sent fewer.
   */
  readonly cutRatio: number;
  readonly syncMinMs: number;
  readonly syncMaxMs: number;
  readonly stallRatio: number;
  /** Entries between snapshots; 0 turns snapshots off. */
  readonly snapshotEvery: number;
  readonly trailingEntries: number;
  /** Entries kept in addition to `trailingEntries` for a follower that is catching up. */
  readonly laggingEntries: number;
  readonly snapshotTimeoutMs: number;
  readonly messageBytesMax: number;
  readonly inflightMessagesMax: number;
  readonly cacheBytesMax: number;
  /**
   * The ratio by which the servers' clocks differ in speed. `leaseClockRatioMax` is the ratio that
   * leases allow for, or 0 to turn them off.
   */
  readonly clockRatio: number;
  readonly leaseClockRatioMax: number;
  readonly quietIntervalMs: number;
  /** Above 0, the other servers also learn of each crash by a lost connection, and of some cuts. */
  readonly disconnectTimeoutMs: number;
  readonly quorumReadTimeoutMs: number;
  /** Above 0, lost connections are reported, too. */
  readonly backoffLimitMs: number;
  /** The fraction of messages beside which the sender's program tells its commit index. */
  readonly toldCommitRatio: number;
}

/** Conditions without any faults. */
export const calm: Conditions = {
  delayMinMs: 1,
  delayMaxMs: 2,
  dropRatio: 0,
  duplicateRatio: 0,
  slowRatio: 0,
  cutRatio: 0,
  syncMinMs: 1,
  syncMaxMs: 2,
  stallRatio: 0,
  snapshotEvery: 0,
  trailingEntries: 10,
  laggingEntries: 50,
  snapshotTimeoutMs: 60_000,
  messageBytesMax: 65_536,
  inflightMessagesMax: 32,
  cacheBytesMax: 65_536,
  clockRatio: 1,
  leaseClockRatioMax: 0,
  quietIntervalMs: 0,
  disconnectTimeoutMs: 0,
  quorumReadTimeoutMs: 0,
  backoffLimitMs: 0,
  toldCommitRatio: 0,
};

/** Picks the conditions from an object with more fields. */
export function conditionsOf(from: Conditions): Conditions {
  const keys = Object.keys(calm) as (keyof Conditions)[];
  return Object.fromEntries(keys.map((key) => [key, from[key]])) as unknown as Conditions;
}
