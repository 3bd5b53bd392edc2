import { formatEndpoint, parseEndpoint } from '@konsul/runtime/internal';
import type { Serf } from '@konsul/serf';
import type { MemberGuard } from '../../../../cluster/gossip/member-guard.js';
import type { MemberRefusal } from '../../../../cluster/gossip/merge-rule.js';
import type { PoolMember } from '../../../../cluster/gossip/pool-member.js';
import type { ServerParts } from '../../../../cluster/server-module.js';
import { type ClusterStatus, isShutOut } from '../record.js';
import { type Announced, announcedBy, linkPools } from './cluster-servers.js';
import type { Names } from './names.js';
import type { RecordExchange } from './record-exchange.js';

const REFUSED_COUNT_MAX = 256;
/** Gossip frees the name of an expelled member after a second. */
const REJOIN_DELAY_MS = 1500;

/** Learns clusters from gossip, and keeps the servers of rivals out of the pools. */
export class PoolGate implements MemberGuard {
  readonly #server: ServerParts;
  readonly #names: Names;
  readonly #exchange: RecordExchange;
  readonly #reviewSoon: () => void;
  /** The servers to join if their cluster is admitted, by node id. They may never try again. */
  readonly #refused = new WeakMap<Serf, Map<string, PoolMember>>();

  constructor(server: ServerParts, names: Names, exchange: RecordExchange, reviewSoon: () => void) {
    this.#server = server;
    this.#names = names;
    this.#exchange = exchange;
    this.#reviewSoon = reviewSoon;
  }

  /** The pool may still refuse the join as a whole, so only the next review records a new cluster. */
  refusalOf(member: PoolMember, pool: Serf): MemberRefusal | undefined {
    const announced = announcedBy(member);
    if (announced === undefined || this.#isOwn(announced)) return undefined;
    const isHeld = this.#isHeld(announced.datacenter, pool);
    if (isHeld) this.#see(member, true);
    const recorded = this.#statusOf(announced);
    if (recorded === undefined) this.#reviewSoon();
    const status = recorded ?? (isHeld && announced.clusterId ? 'checking' : 'admitted');
    if (status === 'admitted') return undefined;
    const code = 'DATACENTER_NAME_CONFLICT';
    if (this.#isForeign(announced)) {
      const reason = `Member '${member.name}' is refused, because its cluster ${announced.clusterId} belongs to another federation than the "${announced.datacenter}" that is known here`;
      return { code, reason };
    }
    if (recorded !== undefined) this.#exchange.meet(announced);
    const refused = this.#refused.get(pool) ?? new Map<string, PoolMember>();
    this.#refused.set(pool, refused);
    if (refused.size < REFUSED_COUNT_MAX) refused.set(announced.server.id, member);
    // A join after a real loss must not fail, so gossip need not wait for the check. Calls do.
    if (status === 'checking' && !hasRival(pool, announced)) return undefined;
    const reason = `Member '${member.name}' is refused, because ${this.#names.describe(announced.datacenter)}`;
    return { code, reason };
  }

  joinRefused(members: readonly PoolMember[], pool: Serf): void {
    const all = members.flatMap((member) => announcedBy(member) ?? []);
    const ownId = this.#server.clusterId();
    const hasNamesake = all.some((one) => this.#isOwn(one) && (one.clusterId ?? ownId) !== ownId);
    for (const member of members) {
      // A pool with a namesake of this cluster, or with further names, may be another federation.
      const isHeld = this.#isHeld(member.tags['dc'] ?? '', pool);
      const announced = this.#see(member, hasNamesake || !isHeld);
      if (announced === undefined || this.#statusOf(announced) === undefined) continue;
      // The others may know why: this cluster may be the one that is shut out.
      if (!this.refusalOf(member, pool)) this.#exchange.meet(announced, true);
    }
  }

  /** Makes the pools agree with the records. */
  review(): void {
    for (const pool of linkPools(this.#server)) {
      for (const member of pool.members()) {
        const announced = this.#see(member);
        if (isShutOut(this.#statusOf(announced)) || this.#isForeign(announced))
          this.#expel(pool, member);
      }
      const refused = this.#refused.get(pool);
      for (const [id, member] of refused ?? []) {
        if (this.#statusOf(announcedBy(member)) !== 'admitted') continue;
        refused?.delete(id);
        this.#names.after(REJOIN_DELAY_MS, () => this.#join(pool, member));
      }
    }
  }

  #see(member: PoolMember, isTentative = false): Announced | undefined {
    const announced = announcedBy(member);
    if (announced === undefined) return undefined;
    const { datacenter, clusterId, server } = announced;
    if (this.#isOwn(announced)) return undefined;
    if (clusterId !== undefined)
      this.#names.step({ type: 'seen', datacenter, clusterId, server, isTentative });
    return announced;
  }

  /** A server that joined before it had a cluster keeps those tags if its new ones are refused. */
  #statusOf(announced: Announced | undefined): ClusterStatus | undefined {
    if (announced === undefined) return undefined;
    const name = this.#names.core.names.get(announced.datacenter);
    return name.statusOf(announced.clusterId ?? name.clusterOfNode(announced.server.id));
  }

  /** Whether a name has a holder. A cluster that has joined since the last review counts, too. */
  #isHeld(datacenter: string, pool: Serf): boolean {
    const { names } = this.#names.core;
    if (names.get(datacenter).holder !== undefined) return true;
    for (const member of pool.members()) if (member.tags['dc'] === datacenter) this.#see(member);
    return names.get(datacenter).holder !== undefined;
  }

  #isOwn({ datacenter }: Announced): boolean {
    return datacenter === this.#server.context.config.datacenter;
  }

  #isForeign(announced: Announced | undefined): boolean {
    const { datacenter = '', clusterId = '' } = announced ?? {};
    return this.#names.core.names.get(datacenter).rivals.get(clusterId)?.isForeign === true;
  }

  #expel(pool: Serf, member: PoolMember): void {
    const { name } = member;
    this.refusalOf(member, pool);
    // A namesake has taken the place of the holder's server, whose address gossip has then lost.
    const { holder } = this.#names.core.names.get(member.tags['dc'] ?? '');
    const original = holder?.servers.find((server) => server.name === name);
    const { host = member.endpoint.host } = parseEndpoint(original?.address ?? '', 0) ?? {};
    if (host !== member.endpoint.host) {
      const endpoint = { ...member.endpoint, host };
      this.#names.after(REJOIN_DELAY_MS, () => this.#join(pool, { ...member, endpoint }));
    }
    pool.forceLeave(name, { expel: true }).catch((error: unknown) => {
      this.#server.context.logger.debug('failed to announce an expelled server', { name, error });
    });
  }

  #join(pool: Serf, { name, endpoint: { host, port } }: PoolMember): void {
    const address = `${name}/${formatEndpoint({ host, port })}`;
    pool.join([address], { isNameChecked: true }).catch((error: unknown) => {
      this.#server.context.logger.debug('failed to join an admitted server', { name, error });
    });
  }
}

/** Gossip itself settles a conflict between two members of one name. */
function hasRival(pool: Serf, { datacenter, clusterId, server }: Announced): boolean {
  return pool
    .members()
    .flatMap((member) => announcedBy(member) ?? [])
    .filter((other) => other.datacenter === datacenter && other.server.name !== server.name)
    .some((other) => other.clusterId !== undefined && other.clusterId !== clusterId);
}
