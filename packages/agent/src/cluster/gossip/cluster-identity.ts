import { createHash } from 'node:crypto';
import { formatEndpoint, type Logger } from '@konsul/runtime/internal';
import { decodeServerTags } from './member-tags.js';
import type { MemberRefusal } from './merge-rule.js';
import type { PoolMember } from './pool-member.js';

/** Stores the id of the cluster that a server belongs to. */
export interface ClusterIdStore {
  readonly clusterId: string | undefined;
  keepClusterId(clusterId: string): Promise<void>;
}

export interface ClusterIdentityOptions {
  readonly datacenter: string;
  /** Stores the id on disk. Without a store, the id is lost when the process ends. */
  readonly store: ClusterIdStore | undefined;
  /**
   * The cluster's id, if it is known before the cluster exists. That is the case when this server
   * bootstraps the cluster alone.
   */
  readonly initialId: string | undefined;
  /** Announces the id to the other members. */
  readonly announce: (clusterId: string) => Promise<void>;
  readonly logger: Logger;
}

/**
 * The id of the cluster that a server belongs to, once it is known.
 *
 * The id keeps clusters apart. Raft cannot do that, since two clusters may have the same datacenter
 * name, and logs with the same terms and indexes. The id is computed from the node ids of the
 * servers that bootstrap the cluster, so each of them knows it without a message. A server that
 * joins later gets it from the existing servers. The id is stored with the data, announced by
 * gossip, and never changes.
 */
export class ClusterIdentity {
  readonly #options: ClusterIdentityOptions;
  #id: string | undefined;

  constructor(options: ClusterIdentityOptions) {
    this.#options = options;
    this.#id = options.store?.clusterId ?? options.initialId;
  }

  /** The cluster's id; undefined until this server has bootstrapped or joined a cluster. */
  get id(): string | undefined {
    return this.#id;
  }

  /** Writes the id to the store, if it is already known (see `initialId`) and not stored yet. */
  async keep(): Promise<void> {
    const { store } = this.#options;
    if (this.#id === undefined || store === undefined || store.clusterId !== undefined) return;
    await store.keepClusterId(this.#id);
  }

  /**
   * Computes the id from the given server ids, stores it and announces it, unless this server has
   * an id already. Call it after bootstrapping the cluster, or when leading a cluster whose members
   * have no id yet.
   */
  async found(founderIds: readonly string[]): Promise<void> {
    if (this.#id === undefined) await this.#settle(clusterIdOf(founderIds));
  }

  /** Copies the id that the servers of the pool announce, if this server has none. */
  async adopt(members: readonly PoolMember[]): Promise<void> {
    if (this.#id !== undefined) return;
    const id = announcedClusterId(members, this.#options.datacenter);
    if (id !== undefined) await this.#settle(id);
  }

  async #settle(id: string): Promise<void> {
    const { store, announce, logger } = this.#options;
    this.#id = id;
    logger.info('this server belongs to a cluster', { clusterId: id });
    // Store the id before announcing it: an announced id must still be the same after a crash.
    if (store !== undefined) await store.keepClusterId(id);
    await announce(id);
  }
}

/**
 * Computes the id of a cluster from the ids of the servers that bootstrap it. Each of these servers
 * computes the same id.
 */
export function clusterIdOf(founderIds: readonly string[]): string {
  const text = [...founderIds].sort().join('\n');
  return createHash('sha256').update(text).digest('hex').slice(0, 16);
}

/** The cluster id that the servers of a datacenter announce, or undefined if they announce none. */
export function announcedClusterId(
  members: readonly PoolMember[],
  datacenter: string,
): string | undefined {
  for (const member of members) {
    const id = clusterIdAnnouncedBy(member, datacenter);
    if (id !== undefined) return id;
  }
  return undefined;
}

/** The refusal of a server of another cluster. */
export interface ClusterConflict extends MemberRefusal {
  readonly member: PoolMember;
}

/**
 * Checks that the servers among these members announce the same cluster id as each other and as
 * this server. Returns the reason if they do not, and otherwise undefined.
 */
export function clusterConflict(
  members: readonly PoolMember[],
  own: { readonly datacenter: string; readonly clusterId: string | undefined },
): ClusterConflict | undefined {
  let expected = own.clusterId;
  for (const member of members) {
    const id = clusterIdAnnouncedBy(member, own.datacenter);
    if (id === undefined) continue;
    expected ??= id;
    if (id !== expected) {
      const reason = `Member '${member.name}' is a server of another cluster that is called '${own.datacenter}' too (${id}, expected ${expected})`;
      return { code: 'MEMBER_OF_OTHER_CLUSTER', reason, member };
    }
  }
  return undefined;
}

/**
 * Checks whether newly seen servers have the name of this datacenter, but belong to another cluster.
 * Returns the reason to refuse them if so, and otherwise undefined.
 */
export function namesakeConflict(
  members: readonly PoolMember[],
  known: readonly PoolMember[],
  own: {
    readonly name: string;
    readonly datacenter: string;
    readonly clusterId: string | undefined;
  },
): ClusterConflict | undefined {
  const self = known.find(({ name }) => name === own.name);
  const others = members.filter((member) => !isSamePlace(member, self));
  const names = new Set(members.map(({ name }) => name));
  // If a known member is among the new ones, ignore its old tags. This also applies to this
  // server's own entry.
  const all = [...known.filter(({ name }) => !names.has(name)), ...others];
  if (!others.some(({ tags }) => tags['dc'] === own.datacenter)) return undefined;
  const conflict = clusterConflict(all, own);
  if (conflict === undefined) return undefined;
  const { member, reason } = conflict;
  const at = formatEndpoint({ host: member.endpoint.host, port: member.endpoint.port });
  return { member, code: 'DATACENTER_NAME_CONFLICT', reason: `${reason}, at ${at}` };
}

function isSamePlace({ name, endpoint }: PoolMember, other: PoolMember | undefined): boolean {
  if (name !== other?.name) return false;
  return formatEndpoint(endpoint) === formatEndpoint(other.endpoint);
}

function clusterIdAnnouncedBy(member: PoolMember, datacenter: string): string | undefined {
  if (member.status === 'left' || member.status === 'failed') return undefined;
  const tags = decodeServerTags(member.tags);
  return tags?.datacenter === datacenter ? tags.clusterId : undefined;
}
