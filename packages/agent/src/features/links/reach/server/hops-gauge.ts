import type { Metrics } from '@konsul/runtime';

/**
 * How long the gauge keeps reporting a datacenter as unreachable after its relayed route was lost.
 * It is then dropped, because this server cannot know whether the datacenter still exists.
 */
const RELAYED_LOST_MS = 3_600_000;

/**
 * Maintains the gauge `reach.hops`, which an alert uses: the number of hops to each datacenter, or
 * 0 if it is unreachable. A directly linked datacenter is reported even if it has never answered,
 * until its link is removed.
 */
export class HopsGauge {
  readonly #metrics: Pick<Metrics, 'gauge'>;
  /** When each datacenter was last reached through a relay. */
  readonly #relayedAtMs = new Map<string, number>();
  #reported: readonly string[] = [];

  constructor(metrics: Pick<Metrics, 'gauge'>) {
    this.#metrics = metrics;
  }

  /**
   * Publishes the current hop counts.
   * @param linked - the other datacenters that share a gossip pool with this one.
   */
  update(
    linked: readonly string[],
    routes: readonly { readonly datacenter: string; readonly path: readonly string[] }[],
    nowMs: number,
  ): void {
    const hops = new Map(linked.map((datacenter) => [datacenter, 0]));
    for (const [datacenter, atMs] of this.#relayedAtMs) {
      if (nowMs - atMs < RELAYED_LOST_MS) hops.set(datacenter, 0);
      else this.#relayedAtMs.delete(datacenter);
    }
    for (const { datacenter, path } of routes) {
      hops.set(datacenter, path.length);
      if (path.length > 1) this.#relayedAtMs.set(datacenter, nowMs);
      else this.#relayedAtMs.delete(datacenter);
    }
    for (const datacenter of new Set([...this.#reported, ...hops.keys()])) {
      // NaN removes a gauge.
      this.#metrics.gauge('reach.hops', hops.get(datacenter) ?? Number.NaN, { datacenter });
    }
    this.#reported = [...hops.keys()];
  }
}
