import type { Quotas, Usage } from '../global-bounds/usage.js';
import type { RolloutName } from './model.js';

/** A datacenter's report about a rollout that has reached it. */
export interface LocalStatusReport extends RolloutName {
  /** The reason why the datacenter reverted the rollout. Empty while it serves the new values. */
  readonly reason: string;
  /** For how long the datacenter's present leader has watched the new values. */
  readonly watchedForMs: number;
  /**
   * Describes a critical check that does not count as damage yet, because it is new or has not
   * reported a result. Empty if there is none.
   */
  readonly suspect: string;
  /** How long the oldest of the checks described under `suspect` has been critical. */
  readonly suspectForMs: number;
}

/**
 * Whether the primary can monitor a datacenter's health during a rollout:
 *
 * - `ready`: it can.
 * - `behind`: the datacenter answers, but lacks recent global data.
 * - `silent`: the datacenter does not answer.
 */
export type Readiness = 'ready' | 'behind' | 'silent';

/**
 * A datacenter's report to the primary about rollouts. If the datacenter did not answer, the report
 * says so.
 */
export interface DatacenterReport {
  readonly datacenter: string;
  readonly readiness: Readiness;
  /** Why the datacenter is not ready; empty: it is. */
  readonly obstacle: string;
  readonly statuses: readonly LocalStatusReport[];
  /**
   * The datacenter's quotas for global data, and their use. Only the primary's quotas are enforced.
   */
  readonly quotaUse?: (Usage & Quotas) | undefined;
}
