import { createAreaTransport } from '@konsul/area-transport';
import { datacenterOfMember } from '@konsul/area-transport/internal';
import { type Hello, RpcError } from '@konsul/rpc';
import { type Endpoint, formatEndpoint, type Metrics } from '@konsul/runtime/internal';
import { createSerf, type Serf, type SerfMember, sharedKeyring } from '@konsul/serf/internal';
import { attachPool } from '../attach-pool.js';
import type { ServerParts } from './parts.js';
import { checkAddresses, type LinkState, rejoinRestarted, stayJoined } from './stay-joined.js';

interface Link {
  readonly serf: Serf;
  readonly sinceMs: number;
  readonly detach: () => void;
  readonly metrics: AreaMetrics;
  addresses: readonly string[];
  joins?: AbortController;
}

/** A server's gossip pools: one with each linked datacenter. */
export class Links {
  readonly areas: Map<string, Serf> = new Map();
  readonly #parts: ServerParts;
  readonly #onChange: () => void;
  readonly #keys: ReturnType<typeof sharedKeyring>;
  readonly #links: Map<string, Link> = new Map();
  /** Includes the pools that are starting or leaving. */
  readonly #running: Set<Serf> = new Set();
  /** The last change of each link. The port serves one pool for an area, so changes take turns. */
  readonly #changes: Map<string, Promise<unknown>> = new Map();
  /** The addresses of our own datacenter's servers. They meet in the pool of each link. */
  #own: readonly string[];
  #isClosed = false;

  constructor(parts: ServerParts, onChange: () => void) {
    this.#parts = parts;
    this.#onChange = onChange;
    const { peers, datacenter, gossip = {} } = parts.options;
    this.#keys = sharedKeyring(gossip);
    this.#own = new Map(Object.entries(peers)).get(datacenter) ?? [];
  }

  linkedAtMs(datacenter: string): number | undefined {
    return this.#links.get(datacenter)?.sinceMs;
  }

  stateOf({ datacenter, nodeName }: Hello): LinkState {
    const serf = this.areas.get(datacenter);
    if (serf?.state !== 'running') return 'unlinked';
    return serf.member(`${nodeName}.${datacenter}`)?.status === 'alive' ? 'listed' : 'unlisted';
  }

  link(datacenter: string, addresses: readonly string[], endpoint: Endpoint): Promise<void> {
    if (datacenter === this.#parts.options.datacenter) return this.#linkOwn(addresses, endpoint);
    return this.#inTurn(datacenter, async () => {
      if (this.#isClosed) throw new RpcError('CLOSED', 'the server has been closed');
      const known = this.#links.get(datacenter);
      if (known !== undefined) await checkAddresses(known.serf, addresses);
      const link = known ?? (await this.#open(datacenter, [...addresses, ...this.#own], endpoint));
      link.addresses = addresses;
      this.#join(datacenter, link, endpoint);
    });
  }

  unlink(datacenter: string): Promise<void> {
    return this.#inTurn(datacenter, async () => {
      const link = this.#links.get(datacenter);
      if (link === undefined || this.#isClosed) return;
      this.#links.delete(datacenter);
      this.areas.delete(datacenter);
      link.joins?.abort();
      link.detach();
      this.#onChange();
      // The other side may be gone already.
      await link.serf.leave().catch(() => undefined);
      await this.#stop(link.serf);
      link.metrics.removeGauges();
    });
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.allSettled([...this.#running].map((serf) => this.#stop(serf)));
    await Promise.all(this.#changes.values());
  }

  async #linkOwn(addresses: readonly string[], endpoint: Endpoint): Promise<void> {
    const [any] = this.areas.values();
    if (any !== undefined) await checkAddresses(any, addresses);
    if (this.#isClosed) throw new RpcError('CLOSED', 'the server has been closed');
    this.#own = addresses;
    for (const [datacenter, link] of this.#links) this.#join(datacenter, link, endpoint);
  }

  #join(datacenter: string, link: Link, endpoint: Endpoint): void {
    const { options, host, pool } = this.#parts;
    const { serf, addresses } = link;
    const own = this.#own.filter((text) => text !== formatEndpoint(endpoint));
    link.joins?.abort();
    link.joins = new AbortController();
    const target = { serf, signal: link.joins.signal, ...host };
    // Two joins, since the first answer ends one.
    stayJoined({ datacenter, addresses, ...target });
    stayJoined({ datacenter: options.datacenter, addresses: own, ...target });
    rejoinRestarted({ datacenter, addresses, ...target }, pool);
  }

  #inTurn(datacenter: string, change: () => Promise<void>): Promise<void> {
    const result = this.#changes.get(datacenter)?.then(change) ?? change();
    const forget = (): void => {
      if (this.#changes.get(datacenter) === ended) this.#changes.delete(datacenter);
    };
    const ended: Promise<void> = result.then(forget, forget);
    this.#changes.set(datacenter, ended);
    return result;
  }

  async #open(
    peerDatacenter: string,
    addresses: readonly string[],
    localEndpoint: Endpoint,
  ): Promise<Link> {
    const { options, host, rng, pool, listener, router } = this.#parts;
    const { datacenter, name, gossip } = options;
    const { clock, logger } = host;
    const area = { datacenter, peerDatacenter };
    const metrics = areaMetrics(host.metrics, peerDatacenter);
    const serf = createSerf({
      ...gossip,
      ...this.#keys,
      profile: gossip?.profile ?? 'wan',
      name: `${name}.${datacenter}`,
      defaultPort: localEndpoint.port,
      transport: createAreaTransport({ area, pool, listener, localEndpoint, ...host }),
      rng,
      clock,
      logger,
      metrics,
    });
    this.#running.add(serf);
    try {
      await serf.start();
      await checkAddresses(serf, addresses);
    } catch (error) {
      await this.#stop(serf);
      throw error;
    }
    const detach = attachPool({
      router,
      areaId: peerDatacenter,
      pool: serf,
      rng,
      clock,
      toServer: (member) => serverOf(member, [datacenter, peerDatacenter]),
    });
    serf.on('members-changed', this.#onChange);
    const link: Link = { serf, detach, metrics, addresses: [], sinceMs: clock.nowMs() };
    this.#links.set(peerDatacenter, link);
    this.areas.set(peerDatacenter, serf);
    this.#onChange();
    return link;
  }

  async #stop(serf: Serf): Promise<void> {
    if (this.#running.delete(serf)) await serf.stop();
  }
}

interface AreaMetrics extends Metrics {
  removeGauges(): void;
}

/** Labels a pool's gauges, which the other pools would overwrite. Counters and samples add up. */
function areaMetrics(metrics: Metrics, area: string): AreaMetrics {
  const removers = new Map<string, () => void>();
  return {
    increment: (...values) => metrics.increment(...values),
    sample: (...values) => metrics.sample(...values),
    gauge(name, value, given) {
      const labels = { area, ...given };
      removers.set(name + JSON.stringify(given), () => metrics.gauge(name, Number.NaN, labels));
      metrics.gauge(name, value, labels);
    },
    removeGauges() {
      for (const remove of removers.values()) remove();
    },
  };
}

/** Returns undefined for a member whose name ends in none of the datacenters. */
function serverOf(
  { name, endpoint }: Pick<SerfMember, 'name' | 'endpoint'>,
  datacenters: readonly string[],
): { name: string; endpoint: Endpoint; datacenter: string } | undefined {
  const datacenter = datacenterOfMember(name, datacenters);
  return datacenter === undefined ? undefined : { name, endpoint, datacenter };
}
