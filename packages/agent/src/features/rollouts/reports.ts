import type { Quotas, Usage } from '../global-bounds/usage.js';
import type { RolloutName } from './model.js';

/** A datacenter's report about a rollout that has reached it. */
export interface StandingReport extends RolloutName {
  /** The reason why the datacenter reverted the rollout. Empty while it serves the new values. */
  readonly reason: string;
  /** For how long the datacenter's present leader has watched the new values. */
  readonly watchedForMs: number;
  /**
   * Describes a critical check that does not count as damage yet, because it is new or has not
   * reported a result. Empty if there is none.
   */
  readonly suspect: string;
  /** For how long the oldest check that qualifies as `suspect` has been critical. */
  readonly suspectForMs: number;
}

/**
 * Whether the primary can watch a datacenter:
 *
 * - `ready`: it can.
 * - `older`: some of its servers run a release without rollouts.
 * - `behind`: it answers, but lacks recent global data.
 * - `silent`: it does not answer.
 */
export type Readiness = 'ready' | 'older' | 'behind' | 'silent';

/**
 * A datacenter's report to the primary about rollouts. If the datacenter did not answer, the report
 * says so.
 */
export interface DatacenterReport {
  readonly datacenter: string;
  readonly readiness: Readiness;
  /** Why the datacenter is not ready; empty: it is. */
  readonly obstacle: string;
  readonly standings: readonly StandingReport[];
  /** The datacenter's quotas for global data, and their use. Only the primary's have an effect. */
  readonly quotaUse?: (Usage & Quotas) | undefined;
}
