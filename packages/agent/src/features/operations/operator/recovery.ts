/** A server of a Raft group that has lost its quorum. */
export interface RecoveryServer {
  readonly id: string;
  readonly address: string;
  /** The server's name in the LAN pool; `(unknown)` if gossip does not know it. */
  readonly node: string;
  /** Whether the server is alive according to gossip, and has not lost its log. */
  readonly isAlive: boolean;
}

/**
 * Describes what would happen if this server continued alone, as the only voter of a new Raft
 * group.
 */
export interface RecoveryPlan {
  readonly lastIndex: number;
  /**
   * The number of log entries that may or may not have been committed. After the recovery they
   * count as committed.
   */
  readonly uncertainCount: number;
  /** Other voters that are dead according to gossip, or have returned without their logs. */
  readonly lost: readonly RecoveryServer[];
  /**
   * Other voters that are alive, but too few for a quorum. They join the group of the recovered
   * server.
   */
  readonly alive: readonly RecoveryServer[];
  /** Live standbys and read replicas. They may hold committed entries that this server lacks. */
  readonly aliveWithoutVote: readonly RecoveryServer[];
  /** Why the recovery is refused; empty: it is possible. */
  readonly refusal: string;
}

/** Restores the Raft group if its quorum is lost for good. It runs on a server that survived. */
export interface Recovery {
  plan(): RecoveryPlan;
  /**
   * Restarts the agent as the only voter, shortly after the call. Only call it if the plan has no
   * refusal.
   */
  begin(): void;
}
