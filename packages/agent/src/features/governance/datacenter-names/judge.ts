import { LEADER_GAP_MS } from '../../../cluster/leader-period.js';
import {
  type Cluster,
  type ClusterRef,
  clustersWith,
  holderOf,
  type NameRecord,
  nextTime,
  withClusters,
  withDuplicates,
} from './record.js';
import { leading, type Outcome, type TimedReport, type Times } from './report.js';

/** A holder is lost once it has given these outcomes for so long. */
const LOST_AFTER_MS = { gone: 0, silent: 3000, listed: 10_000, leaderless: LEADER_GAP_MS };

/** The results of asking the clusters of one name. */
export interface Evidence extends Times {
  /** By cluster id. */
  readonly outcomes: ReadonlyMap<string, Outcome>;
  /** The time for which the holder has shown no leader; 0 at its first miss. */
  readonly missedForMs: number;
  /** The time since the holder last answered a heartbeat; 0 if that is unknown. */
  readonly unheardForMs: number;
  /** Whether these clusters were asked before. */
  readonly isRepeated: boolean;
  /** A server without a leader may be cut off alone, so silence tells it nothing. */
  readonly hasLeader: boolean;
  /** When this datacenter first admitted a cluster; undefined: never. */
  admittedMsOf(cluster: ClusterRef): number | undefined;
}

export interface Judgement {
  readonly record: NameRecord;
  /** The cluster with a better claim than the holder's, while both answer. */
  readonly rivalId?: string | undefined;
}

interface Case extends Evidence {
  readonly record: NameRecord;
  readonly holder: Cluster;
  readonly holderState: 'running' | 'lost' | 'unknown';
}

/** Applies the rules of ADR 77 to the clusters of another datacenter's name. */
export function judge(record: NameRecord, evidence: Evidence): Judgement {
  const holder = holderOf(record);
  const outcome = evidence.outcomes.get(holder?.id ?? '');
  if (holder === undefined || outcome === undefined) return { record, rivalId: undefined };
  const facts = { record, holder, holderState: stateOf(outcome, evidence), ...evidence };
  const replaced = clustersWith(record, 'replaced');
  const returned = replaced.find((one) => returns(one, facts));
  if (returned) return { record: withDuplicates(record, successorsOf(returned, record)) };
  const checked = clustersWith(record, 'checking').flatMap((one) => check(one, facts) ?? []);
  // The other new clusters are checked against the one that is admitted.
  if (facts.holderState === 'lost') checked.splice(1);
  const beside = replaced
    .filter((one) => leading(evidence.outcomes.get(one.id)) && !wasBeside(one, record))
    .filter(() => facts.holderState === 'running')
    .map((one) => ({ ...one, besideMs: evidence.wallMs }));
  const rival = clustersWith(record, 'replaced', 'duplicate').find((one) => beats(one, facts));
  return { record: withClusters(record, [...checked, ...beside]), rivalId: rival?.id };
}

function stateOf(outcome: Outcome, evidence: Evidence): Case['holderState'] {
  const { missedForMs, unheardForMs, hasLeader } = evidence;
  if (leading(outcome)) return 'running';
  // The next question may get through, and find no leader.
  if (outcome === 'running') return missedForMs >= LOST_AFTER_MS.silent ? 'running' : 'unknown';
  const lostAfterMs = LOST_AFTER_MS[typeof outcome === 'object' ? 'leaderless' : outcome];
  const mayBeRestarting = outcome !== 'gone' && Math.max(missedForMs, unheardForMs) < LEADER_GAP_MS;
  return hasLeader && missedForMs >= lostAfterMs && !mayBeRestarting ? 'lost' : 'unknown';
}

/** Returns a new cluster with the result of its check, once there is one. */
function check(cluster: Cluster, facts: Case): Cluster | undefined {
  const { record, holder, holderState, outcomes, missedForMs } = facts;
  const outcome = outcomes.get(cluster.id);
  const result = (isDuplicate: boolean, atMs = nextTime(record, facts.wallMs)): Cluster => ({
    ...cluster,
    check: { isDuplicate, atMs },
  });
  if (outcome === undefined) return undefined;
  if (holderState === 'lost') {
    const isPresent = outcome === 'running' || outcome === 'listed';
    const isFit = leading(outcome) || (isPresent && missedForMs >= LOST_AFTER_MS.listed);
    return isFit ? result(false) : undefined;
  }
  if (holderState === 'unknown') return undefined;
  // A server without kept data has started again at the same address.
  const isSucceeded = outcome === 'gone' && cluster.firstSeenMs < holder.firstSeenMs;
  if (isSucceeded) return result(false, cluster.firstSeenMs);
  // A second question may show that it belongs to another federation.
  return typeof outcome === 'object' || facts.isRepeated ? result(true) : undefined;
}

/** Whether a replaced cluster was only cut off, and gets its name back. */
function returns(cluster: Cluster, facts: Case): boolean {
  const { record, holderState, outcomes } = facts;
  const report = leading(outcomes.get(cluster.id));
  if (report === undefined || holderState === 'unknown') return false;
  const replacedMs = replacedMsOf(cluster, record);
  const hasOutlived =
    ledSinceMs(report, facts) < Math.min(replacedMs, holderSinceMs(facts)) ||
    wasDisputed(cluster, facts);
  const isAlone = holderState === 'lost' && !wasBeside(cluster, record);
  return hasOutlived && (isAlone || admittedElsewhereMs(report, facts) < replacedMs);
}

/**
 * Whether another member admits a cluster with the better claim. The elder of the two wins if it has
 * had a leader since before the younger was admitted. Otherwise it was really lost.
 */
function beats(cluster: Cluster, facts: Case): boolean {
  const report = leading(facts.outcomes.get(cluster.id));
  const held = leading(facts.outcomes.get(facts.holder.id));
  if (report === undefined || held === undefined) return false;
  if (wasDisputed(cluster, facts)) return true;
  const [rivalMs, holderMs] = [admittedElsewhereMs(report, facts), holderSinceMs(facts)];
  if (rivalMs === Number.POSITIVE_INFINITY) return false;
  if (rivalMs < holderMs) return ledSinceMs(report, facts) < holderMs;
  // Without a period, the holder's report does not say whether it has stopped.
  return held.period !== undefined && ledSinceMs(held, facts) >= rivalMs;
}

/** When the holder was first admitted, here or by another member. */
function holderSinceMs(facts: Case): number {
  const { holder, outcomes, wallMs } = facts;
  const held = leading(outcomes.get(holder.id));
  const hereMs = holder.admittedMs ?? wallMs;
  return held ? Math.min(hereMs, admittedElsewhereMs(held, facts)) : hereMs;
}

/**
 * Counts only members that this datacenter has admitted itself, and only since then. Otherwise the
 * copies in a test network would vouch for each other.
 */
function admittedElsewhereMs(report: TimedReport, evidence: Evidence): number {
  const times = (report.admittedBy ?? []).map((member) =>
    Math.max(
      wallMsBefore(report, member.forMs, evidence),
      evidence.admittedMsOf(member) ?? Number.POSITIVE_INFINITY,
    ),
  );
  return Math.min(...times);
}

function ledSinceMs(report: TimedReport, times: Times): number {
  const { period } = report;
  return period ? wallMsBefore(report, period.beganAgoMs, times) : Number.POSITIVE_INFINITY;
}

function wallMsBefore({ receivedMs }: TimedReport, agoMs: number, times: Times): number {
  return times.wallMs - (times.nowMs - receivedMs) - agoMs;
}

/** The clusters that have held the name after this one. */
function successorsOf(cluster: Cluster, record: NameRecord): readonly Cluster[] {
  const firstId = record.choice?.clusterId ?? record.clusters[0]?.id;
  const rankOf = ({ id, check }: Cluster): number => (id === firstId ? -1 : (check?.atMs ?? 0));
  return clustersWith(record, 'admitted', 'replaced').filter(
    (one) => one !== cluster && rankOf(one) >= rankOf(cluster),
  );
}

function replacedMsOf(cluster: Cluster, record: NameRecord): number {
  return Math.min(...successorsOf(cluster, record).flatMap(({ admittedMs }) => admittedMs ?? []));
}

function wasBeside(cluster: Cluster, record: NameRecord): boolean {
  return (cluster.besideMs ?? 0) >= replacedMsOf(cluster, record);
}

/** A dispute in a file of release 0.7 lasts while both clusters answer. */
function wasDisputed({ returnedMs }: Cluster, { holder, record }: Case): boolean {
  return returnedMs > Math.max(holder.check?.atMs ?? 0, record.choice?.atMs ?? 0);
}
