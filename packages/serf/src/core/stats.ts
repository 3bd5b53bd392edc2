import type { SizeWarning } from '@konsul/swim/core';

/** Figures about the state of a member. */
export interface SerfStats {
  /** Members with any status. */
  readonly memberCount: number;
  readonly failedCount: number;
  readonly leftCount: number;
  /**
   * This member's health score (see Lifeguard's local health multiplier); 0 is healthy, and higher
   * is worse.
   */
  readonly healthScore: number;
  /** Lamport times. */
  readonly memberTime: number;
  readonly eventTime: number;
  readonly queryTime: number;
  /** The sum of the counts of all `events-missed` events. */
  readonly missedEventCount?: number;
  /** Messages that wait to be gossiped. */
  readonly intentQueueCount: number;
  readonly eventQueueCount: number;
  readonly queryQueueCount: number;
  /** Whether the pool's messages are encrypted. */
  readonly isEncrypted: boolean;
  /** Number of times that our coordinate was reset. */
  readonly coordinateResetCount: number;
  /** Present while the pool is near a size at which nobody can join it. */
  readonly sizeWarning?: SizeWarning;
}
