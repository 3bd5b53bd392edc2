import type { FederationRouter } from '@konsul/federation-router';
import type { Serf } from '@konsul/serf';
import { openListener } from '../../kit/open-listener.js';
import type { AgentContext } from '../agent-context.js';
import { formerServers, serversForSegment, serversToFlood } from '../flood-rule.js';
import { allDone } from '../promises.js';
import { lanTags } from './agent-tags.js';
import { DatacenterMembers } from './datacenter-members.js';
import { type LanPool, ServerChanges } from './known-servers.js';
import type { ClusterChecks } from './member-guard.js';
import { decodeServerTags } from './member-tags.js';
import type { PoolMember } from './pool-member.js';
import {
  createLanPool,
  createSegmentPool,
  createWanPool,
  LAN_AREA_ID,
  routeThrough,
  WAN_AREA_ID,
} from './pools.js';
import { PrunedMembers } from './pruned-members.js';

/**
 * The gossip pools that a server keeps from its start to its stop: LAN, segments, and WAN unless
 * that is switched off.
 */
export class ServerPools {
  readonly lan: LanPool;
  readonly wan: Serf | undefined;
  /** The pools of the segments that this server connects, by segment name. */
  readonly segments: ReadonlyMap<string, Serf>;
  readonly members: DatacenterMembers;
  /**
   * The members that an operator has pruned from the LAN pool or from a segment in the last two
   * minutes.
   */
  readonly pruned: PrunedMembers;
  readonly #context: AgentContext;

  constructor(context: AgentContext, checks: ClusterChecks, linkRefusal: () => string | undefined) {
    const { clusterId } = checks;
    this.#context = context;
    const wanPort = wanPortOf(context);
    this.wan = wanPort === undefined ? undefined : createWanPool(context, checks, linkRefusal);
    this.lan = createLanPool(context, { wanPort, clusterId });
    this.segments = new Map(
      context.config.segments.map((segment) => [
        segment.name,
        createSegmentPool(context, segment, clusterId),
      ]),
    );
    this.members = new DatacenterMembers([this.lan, ...this.segments.values()]);
    this.pruned = new PrunedMembers(context.clock);
    for (const pool of [this.lan, ...this.segments.values()]) {
      pool.on('member-reap', (members) => this.pruned.forgotten(members));
    }
    this.lan.on('member-reap', (members) => this.#pruneInSegments(members));
  }

  get all(): readonly Serf[] {
    return [...(this.wan === undefined ? [] : [this.wan]), this.lan, ...this.segments.values()];
  }

  /** The number of members with any status in the LAN pool and the segments. Servers count once. */
  get memberCount(): number {
    const serverCount = this.segments.size === 0 ? 0 : this.lan.servers().length;
    let count = this.lan.memberCount;
    for (const pool of this.segments.values()) count += Math.max(0, pool.memberCount - serverCount);
    return count;
  }

  /**
   * Calls back when members of the LAN pool or of a segment have changed. `isAboutServers` is false
   * if all are clients that have nothing to do with a server.
   */
  onChanged(listener: (changed: readonly PoolMember[], isAboutServers: boolean) => void): void {
    const changes = new ServerChanges(() => this.lan.servers());
    for (const pool of [this.lan, ...this.segments.values()]) {
      pool.on('members-changed', (events) => {
        const changed = events.flatMap(({ members }) => members);
        listener(changed, changes.areAmong(changed));
      });
    }
  }

  /** Opens the ports of all pools, and tells the router about the members that appear. */
  async start(router: FederationRouter): Promise<void> {
    const { config, clock } = this.#context;
    const lanPort = { host: config.serfLanBindAddress, port: config.ports.serfLan };
    await openListener('LAN gossip', lanPort, () => this.lan.start());
    routeThrough(router, LAN_AREA_ID, this.lan, { clock });
    for (const { name, bindAddress, port } of config.segments) {
      await openListener(`segment "${name}" gossip`, { host: bindAddress, port }, async () =>
        this.segments.get(name)?.start(),
      );
    }
    if (this.wan !== undefined) {
      const { wan } = this;
      const wanPort = { host: config.serfWanBindAddress, port: config.ports.serfWan };
      await openListener('WAN gossip', wanPort, () => wan.start());
      routeThrough(router, WAN_AREA_ID, wan, { except: config.datacenter, clock });
    }
  }

  /**
   * Finds the servers of this datacenter that are alive in the LAN pool but not in the WAN pool or
   * in a segment's pool, and joins them in that pool.
   */
  async joinOtherServers(): Promise<void> {
    const { wan, segments } = this;
    const { datacenter } = this.#context.config;
    const lan = this.lan.servers();
    const missing = new Map<Serf, readonly string[]>();
    if (wan !== undefined) {
      missing.set(wan, serversToFlood(lan, wan.members(), { datacenter, port: 'wan' }));
    }
    for (const [name, pool] of segments) {
      const present = lan.flatMap((server) => pool.member(server.name) ?? []);
      missing.set(pool, serversForSegment(lan, present, name));
    }
    const joins = [...missing].filter(([, all]) => all.length > 0);
    await allDone(joins.map(([pool, all]) => pool.join(all, { isNameChecked: true })));
  }

  /** Declares in the WAN pool and the areas that the former servers of this datacenter have left. */
  async dropFormerServers(widePools: readonly Serf[]): Promise<void> {
    const { datacenter } = this.#context.config;
    const ownMember = (name: string): PoolMember | undefined =>
      this.members.get(name) ?? this.pruned.get(name);
    const leaves = widePools.flatMap((pool) =>
      formerServers(pool.members(), datacenter, ownMember).map((name) => pool.forceLeave(name)),
    );
    await allDone(leaves);
  }

  /** Tells the other members of the datacenter to which cluster this server belongs. */
  async announceCluster(clusterId: string): Promise<void> {
    const context = this.#context;
    await allDone([
      this.lan.setTags(lanTags(context, wanPortOf(context), clusterId)),
      ...[...this.segments.values()].map((pool) =>
        pool.setTags(lanTags(context, undefined, clusterId)),
      ),
    ]);
  }

  /**
   * Prunes servers from the segments after they were pruned from the LAN pool. A server is also a
   * member of the segments, where it would otherwise stay as failed.
   */
  #pruneInSegments(forgotten: readonly PoolMember[]): void {
    for (const { name } of forgotten.filter(({ status }) => status === 'left')) {
      for (const pool of this.segments.values()) {
        // Spare a client of this name: it has moved from the LAN pool into the segment.
        if (!decodeServerTags(pool.member(name)?.tags ?? {})) continue;
        pool.forceLeave(name, { prune: true }).catch((error: unknown) => {
          this.#context.logger.warn('a pruned server stays in a segment', { node: name, error });
        });
      }
    }
  }
}

function wanPortOf({ config }: AgentContext): number | undefined {
  return config.ports.serfWan > 0 ? config.ports.serfWan : undefined;
}
