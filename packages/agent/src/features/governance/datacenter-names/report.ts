import type { LeaderPeriodAges } from '../../../cluster/leader-period.js';
import type { ClusterRef, NameRecord } from './record.js';

/** A server's report on its cluster. Times are durations, so that no two clocks are compared. */
export interface Report {
  readonly clusterId: string;
  /** Empty while the cluster may be a rebuilt member that has yet to return to its federation. */
  readonly federationId: string;
  readonly hasLeader: boolean;
  readonly period?: LeaderPeriodAges | undefined;
  /** The members that admit the cluster at present. Only questions and their answers list them. */
  readonly admittedBy?: readonly (ClusterRef & { readonly forMs: number })[] | undefined;
  /** Whether the cluster is a duplicate that no datacenter has ever admitted. */
  readonly isCopy?: boolean | undefined;
  /** The sender's view of the receiver's name; absent if it knows no cluster of that name. */
  readonly view?: NameView | undefined;
}

/** One datacenter's view of another one's name. */
export interface NameView {
  readonly holderId: string;
  readonly admittedForMs: number;
  /** Absent if it would name only the holder. */
  readonly record?: NameRecord | undefined;
  /** The cluster that disputes the name. */
  readonly rivalId?: string | undefined;
  readonly isHolderRunning?: boolean | undefined;
  /** Whether another cluster than the holder runs, and no operator has rejected it. */
  readonly isContested?: boolean | undefined;
}

export interface TimedReport extends Report {
  readonly receivedMs: number;
}

/**
 * The result of asking a cluster.
 * - `running`: a dial or a route reaches it, but it has sent no report.
 * - `listed`: like `silent`, but gossip still lists a server as alive.
 * - `gone`: other servers answer at all its addresses.
 */
export type Outcome = TimedReport | 'running' | 'listed' | 'silent' | 'gone';

export interface Times {
  readonly nowMs: number;
  readonly wallMs: number;
}

/** The facts about a server's own datacenter that the decisions need. */
export interface OwnFacts {
  readonly datacenter: string;
  clusterId(): string | undefined;
  hasLeader(): boolean;
  /** The federation, if it has several members. */
  federation(): { readonly id: string; readonly members: readonly string[] } | undefined;
  /** Whether there is a direct link with a datacenter, working or not. */
  isLinked(datacenter: string): boolean;
  /** Whether heartbeats pass over that link. They pass only between clusters that admit each other. */
  isReached(datacenter: string): boolean;
  /** The time since the last of them; undefined if none has passed. */
  silenceMsOf(datacenter: string): number | undefined;
}

/** Returns the report, if it shows a leader. */
export function leading(outcome: Outcome | undefined): TimedReport | undefined {
  return typeof outcome === 'object' && outcome.hasLeader ? outcome : undefined;
}
