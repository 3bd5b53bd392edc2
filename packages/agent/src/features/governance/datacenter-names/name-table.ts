import type { Judgement } from './judge.js';
import {
  type Cluster,
  type ClusterRef,
  type ClusterStatus,
  clustersWith,
  emptyRecord,
  hasHistory,
  holderOf,
  isSameRecord,
  NAME_COUNT_MAX,
  type NameRecord,
  statusesOf,
} from './record.js';
import type { NameView } from './report.js';
import { Rivals } from './rivals.js';
import { conclusionsOf } from './told-records.js';

/** A server's knowledge of one datacenter's name. */
export class Name {
  readonly rivals: Rivals = new Rivals();
  #record: NameRecord;
  #rivalId: string | undefined;
  #statuses: ReadonlyMap<string, ClusterStatus> = new Map();
  #holder: Cluster | undefined;
  /** Cluster ids by node id. */
  #clusterIds: ReadonlyMap<string, string> = new Map();
  /** Whether the holder showed a leader when it was last asked; undefined without a conflict. */
  isHolderRunning: boolean | undefined;

  constructor(datacenter: string) {
    this.#record = emptyRecord(datacenter);
  }

  /** Stays the same object until it changes. */
  get record(): NameRecord {
    return this.#record;
  }

  /** The cluster that disputes the name with the holder. */
  get rivalId(): string | undefined {
    return this.#rivalId;
  }

  get holder(): Cluster | undefined {
    return this.#holder;
  }

  /** The recorded clusters, and those of other federations that an operator may want to admit. */
  get clusters(): readonly Cluster[] {
    const foreign = this.rivals.entries.flatMap(
      ([, { unrecorded }]) => (unrecorded?.isMet && unrecorded) || [],
    );
    return [...this.#record.clusters, ...foreign];
  }

  /** Whether a cluster besides the holder runs, and no operator has rejected it. */
  get isContested(): boolean {
    return this.rivals.entries.some(([id, { isRunning }]) => {
      const status = this.#statuses.get(id);
      return (
        isRunning && (status === 'duplicate' || status === 'replaced' || status === 'disputed')
      );
    });
  }

  /** Whether an unknown caller may belong to another cluster than the holder. */
  get mayHaveRivals(): boolean {
    return this.rivals.entries.some(
      ([id, { isRunning }]) => isRunning !== false && this.statusOf(id) !== undefined,
    );
  }

  statusOf(clusterId: string | undefined = ''): ClusterStatus | undefined {
    const isForeign = this.rivals.get(clusterId)?.unrecorded?.isMet === true;
    return this.#statuses.get(clusterId) ?? (isForeign ? 'checking' : undefined);
  }

  clusterOfNode(nodeId: string): string | undefined {
    const isHere = ([, { unrecorded }]: Rivals['entries'][number]): boolean =>
      unrecorded?.servers.some(({ id }) => id === nodeId) === true;
    return this.#clusterIds.get(nodeId) ?? this.rivals.entries.find(isHere)?.[0];
  }

  /** A recorded or unrecorded cluster. */
  find(clusterId: string): Cluster | undefined {
    const recorded = this.#record.clusters.find(({ id }) => id === clusterId);
    return recorded ?? this.rivals.get(clusterId)?.unrecorded;
  }

  viewAt(wallMs: number): NameView | undefined {
    if (this.#holder === undefined) return undefined;
    const { id: holderId, admittedMs = wallMs } = this.#holder;
    const admittedForMs = Math.max(0, Math.round(wallMs - admittedMs));
    const record = this.#record;
    const { isHolderRunning, isContested, rivalId } = this;
    if (!hasHistory(record)) return { holderId, admittedForMs, isHolderRunning };
    const { clusters } = conclusionsOf(record);
    const all = { ...record, clusters: [...clusters, ...clustersWith(record, 'checking')] };
    return { holderId, admittedForMs, record: all, rivalId, isHolderRunning, isContested };
  }

  /** @returns whether anything has changed. */
  put({ record, rivalId }: Judgement): boolean {
    const isSame = isSameRecord(record, this.#record);
    if (isSame && rivalId === this.#rivalId) return false;
    if (!isSame) this.#record = record;
    const holder = holderOf(this.#record);
    if (holder?.id !== this.#holder?.id) this.isHolderRunning = undefined;
    this.#holder = holder;
    this.#rivalId = rivalId;
    this.#statuses = statusesOf(record, rivalId);
    // A node id of several clusters counts for the holder, or else for the newest.
    const nodes = [...record.clusters, ...(holder ? [holder] : [])].flatMap((cluster) =>
      cluster.servers.map(({ id }) => [id, cluster.id] as const),
    );
    this.#clusterIds = new Map(nodes);
    return true;
  }
}

/** All names that a server knows. */
export class NameTable {
  readonly #names = new Map<string, Name>();
  #records: readonly NameRecord[] | undefined;

  /** The list stays the same object until a record changes. */
  get records(): readonly NameRecord[] {
    this.#records ??= [...this.#names.values()]
      .map(({ record }) => record)
      .filter(
        ({ clusters, freedMs, wasAdmitted }) => clusters.length > 0 || freedMs > 0 || wasAdmitted,
      );
    return this.#records;
  }

  /** An unknown name is empty, and is not kept. */
  get(datacenter: string): Name {
    return this.#names.get(datacenter) ?? new Name(datacenter);
  }

  /** Like {@link get}, but keeps the name unless the table is full. */
  keep(datacenter: string): Name {
    const name = this.get(datacenter);
    if (this.#names.size < NAME_COUNT_MAX) this.#names.set(datacenter, name);
    return name;
  }

  admittedMsOf({ datacenter, clusterId }: ClusterRef): number | undefined {
    return this.get(datacenter).find(clusterId)?.admittedMs;
  }

  /** @returns whether anything has changed. */
  put(judgement: Judgement): boolean {
    const name = this.keep(judgement.record.datacenter);
    const before = name.record;
    const isChanged = name.put(judgement);
    if (name.record !== before) this.#records = undefined;
    return isChanged && this.#names.has(before.datacenter);
  }
}
