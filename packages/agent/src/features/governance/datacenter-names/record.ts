/** A server of another datacenter, as gossip has announced it. */
export interface ClusterServer {
  /** The node id, by which its connections are recognised. */
  readonly id: string;
  /** Its name in the pools between datacenters. */
  readonly name: string;
  /** The address of its server port. */
  readonly address: string;
  readonly gateways: readonly string[];
  readonly isDialOnly: boolean;
}

/** A cluster that has claimed a datacenter's name. */
export interface Cluster {
  readonly id: string;
  readonly firstSeenMs: number;
  readonly servers: readonly (ClusterServer & { readonly seenMs: number })[];
  /** The result of asking the cluster that held the name at the time. */
  readonly check?: { readonly isDuplicate: boolean; readonly atMs: number } | undefined;
  /** When a dispute for it began, in files of release 0.7; otherwise 0. Servers of 0.11 require the field. */
  readonly returnedMs: number;
  /** When this datacenter first admitted it, by the plain wall clock. */
  readonly admittedMs?: number | undefined;
  /** When it last answered beside a cluster that had replaced it, by the plain wall clock. */
  readonly besideMs?: number | undefined;
  /** Whether this datacenter's own gossip has announced it. */
  readonly isMet?: boolean | undefined;
}

export interface ClusterRef {
  readonly datacenter: string;
  readonly clusterId: string;
}

/** An operator's choice. It shuts out all other clusters that were seen before it. */
export interface Choice {
  readonly clusterId: string;
  readonly atMs: number;
  /** The other clusters that the operator was shown. */
  readonly rejected: readonly string[];
}

/**
 * One datacenter's facts about one name. {@link mergeRecords} combines those of its servers in any
 * order, and {@link statusesOf} derives the decision from them. Times come from {@link nextTime}.
 */
export interface NameRecord {
  readonly datacenter: string;
  /** In the order in which they were first seen. */
  readonly clusters: readonly Cluster[];
  readonly choice?: Choice | undefined;
  /** When the datacenter was last removed, which voids all earlier facts; 0: never. */
  readonly freedMs: number;
  /** In the record of a server's own name: whether any datacenter has ever admitted its cluster. */
  readonly wasAdmitted?: boolean | undefined;
}

/**
 * - `admitted`: holds the name. At most one cluster does, and only it calls and is called.
 * - `checking`: waits until the admitted cluster has been asked.
 * - `duplicate`: claimed the name while the admitted cluster answered.
 * - `replaced`: did not answer when another cluster claimed the name.
 * - `disputed`: members admit two different clusters, which both answer. No record stores this.
 * - `rejected`: an operator has chosen another cluster.
 */
export type ClusterStatus =
  'admitted' | 'checking' | 'duplicate' | 'replaced' | 'disputed' | 'rejected';

export const NAME_COUNT_MAX = 4096;
export const CLUSTER_COUNT_MAX = 16;
export const SERVER_COUNT_MAX = 64;

export function emptyRecord(datacenter: string): NameRecord {
  return { datacenter, clusters: [], freedMs: 0 };
}

/** The wall clock's time, raised above all times of the record, since clocks differ. */
export function nextTime({ clusters, choice, freedMs }: NameRecord, wallMs: number): number {
  const times = clusters.flatMap(({ firstSeenMs, check, returnedMs, servers }) => [
    ...[firstSeenMs, check?.atMs ?? 0, returnedMs],
    ...servers.map(({ seenMs }) => seenMs),
  ]);
  return Math.max(Math.floor(wallMs), Math.max(freedMs, choice?.atMs ?? 0, ...times) + 1);
}

/**
 * The status of each cluster, by its id.
 *
 * @param rivalId - the cluster that disputes the name with its holder.
 */
export function statusesOf(
  { clusters, choice }: NameRecord,
  rivalId?: string,
): ReadonlyMap<string, ClusterStatus> {
  const start = choice ?? { clusterId: clusters[0]?.id ?? '', atMs: 0 };
  const statuses = new Map<string, ClusterStatus>();
  let latest = start;
  for (const { id, firstSeenMs, check } of clusters) {
    if (id === start.clusterId) statuses.set(id, 'replaced');
    else if (firstSeenMs <= start.atMs) statuses.set(id, 'rejected');
    else if (check === undefined) statuses.set(id, 'checking');
    else if (check.isDuplicate) statuses.set(id, 'duplicate');
    else {
      statuses.set(id, 'replaced');
      if (check.atMs >= latest.atMs) latest = { clusterId: id, atMs: check.atMs };
    }
  }
  if (!statuses.has(latest.clusterId)) return statuses;
  if (rivalId === undefined) return statuses.set(latest.clusterId, 'admitted');
  return statuses.set(latest.clusterId, 'disputed').set(rivalId, 'disputed');
}

/** The cluster that holds the name, also during a dispute. */
export function holderOf(record: NameRecord): Cluster | undefined {
  return clustersWith(record, 'admitted')[0];
}

export function clustersWith(
  record: NameRecord,
  ...wanted: readonly ClusterStatus[]
): readonly Cluster[] {
  const statuses = statusesOf(record);
  return record.clusters.filter(({ id }) => wanted.some((one) => one === statuses.get(id)));
}

/** Whether a cluster has been judged, and gets no calls. */
export function isShutOut(status: ClusterStatus | undefined): boolean {
  return status !== undefined && status !== 'admitted' && status !== 'checking';
}

/** Whether the name has had a conflict. A plain recovery is none. */
export function hasRivals(record: NameRecord): boolean {
  return clustersWith(record, 'checking', 'duplicate', 'rejected').length > 0;
}

/** Whether a record says more than any server with a link can see for itself. */
export function hasHistory({ clusters, choice, freedMs }: NameRecord): boolean {
  return clusters.length > 1 || choice !== undefined || freedMs > 0;
}

/** Adds facts about some clusters. */
export function withClusters(record: NameRecord, clusters: readonly Cluster[]): NameRecord {
  return mergeRecords(record, { ...emptyRecord(record.datacenter), clusters });
}

/** Makes clusters duplicates, whatever their checks have found: no check is earlier than these. */
export function withDuplicates(record: NameRecord, clusters: readonly Cluster[]): NameRecord {
  const check = { isDuplicate: true, atMs: 0 };
  // A cluster that is new here must count as neither the first, nor as seen before a choice.
  const firstSeenMs = nextTime(record, 0);
  const facts = clusters.map(({ id, servers }) => ({
    id,
    firstSeenMs,
    servers,
    check,
    returnedMs: 0,
  }));
  return withClusters(record, facts);
}

/** Equal facts give equal JSON. */
export function mergeRecords(one: NameRecord, other: NameRecord): NameRecord {
  const freedMs = Math.max(one.freedMs, other.freedMs);
  if (other.clusters.length === 0 && !other.choice && freedMs === one.freedMs) return one;
  const [choice] = [one.choice ?? [], other.choice ?? []]
    .flat()
    .filter(({ atMs }) => atMs > freedMs)
    .map(({ clusterId, atMs, rejected }) => ({ clusterId, atMs, rejected }))
    .sort(
      (a, b) =>
        b.atMs - a.atMs ||
        a.rejected.length - b.rejected.length ||
        compare(JSON.stringify(a), JSON.stringify(b)),
    );
  const all = [...one.clusters, ...other.clusters].filter((each) => each.firstSeenMs > freedMs);
  const clusters = [...new Set(all.map(({ id }) => id))]
    .map((id) => mergeCluster(id, all))
    .sort((a, b) => a.firstSeenMs - b.firstSeenMs || compare(a.id, b.id));
  return withinLimit({ datacenter: one.datacenter, clusters, choice, freedMs });
}

export function isSameRecord(one: NameRecord, other: NameRecord): boolean {
  return one === other || JSON.stringify(one) === JSON.stringify(other);
}

/**
 * The earliest check counts. So a server that is cut off from the original cannot admit a known
 * duplicate, and one that has missed a recovery cannot undo it.
 */
function mergeCluster(id: string, all: readonly Cluster[]): Cluster {
  const versions = all.filter((cluster) => cluster.id === id);
  const [check] = versions
    .flatMap((version) => version.check ?? [])
    .sort((a, b) => a.atMs - b.atMs || Number(b.isDuplicate) - Number(a.isDuplicate));
  const servers = versions
    .flatMap((version) => version.servers)
    .map(({ id, name, address, gateways, isDialOnly, seenMs }) => {
      return { id, name, address, gateways, isDialOnly, seenMs };
    })
    .sort((a, b) => b.seenMs - a.seenMs || compare(JSON.stringify(a), JSON.stringify(b)))
    .filter((server, at, sorted) => sorted.findIndex((one) => one.id === server.id) === at);
  const admissions = versions.flatMap(({ admittedMs }) => admittedMs ?? []);
  return {
    id,
    firstSeenMs: Math.min(...versions.map(({ firstSeenMs }) => firstSeenMs)),
    servers: servers.slice(0, SERVER_COUNT_MAX),
    check: check && { isDuplicate: check.isDuplicate, atMs: check.atMs },
    returnedMs: Math.max(...versions.map(({ returnedMs }) => returnedMs)),
    admittedMs: admissions.length > 0 ? Math.min(...admissions) : undefined,
    besideMs: Math.max(...versions.map(({ besideMs = 0 }) => besideMs)) || undefined,
    isMet: versions.some(({ isMet }) => isMet) || undefined,
  };
}

/** Drops the oldest clusters, but last of all those on which the statuses of the others depend. */
function withinLimit(record: NameRecord): NameRecord {
  const { clusters } = record;
  if (clusters.length <= CLUSTER_COUNT_MAX) return record;
  const needed = [clusters[0], holderOf(record)];
  const kept = [...new Set([...needed, ...[...clusters].reverse()])].slice(0, CLUSTER_COUNT_MAX);
  return { ...record, clusters: clusters.filter((cluster) => kept.includes(cluster)) };
}

function compare(one: string, other: string): number {
  return Number(one > other) - Number(one < other);
}
