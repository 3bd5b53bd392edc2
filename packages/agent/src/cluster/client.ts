import type { FederationRouter } from '@konsul/federation-router';
import type { Serf } from '@konsul/serf';
import { openListener } from '../kit/open-listener.js';
import type { Requester } from '../request/requester.js';
import type { AgentContext } from './agent-context.js';
import { datacenterSize } from './datacenter-size.js';
import type { LanPool } from './gossip/known-servers.js';
import { createLanPool, LAN_AREA_ID, routeThrough } from './gossip/pools.js';

const UNSCALED_MEMBER_COUNT = 1000;
const REDIAL_SCALE_MAX = 10;

/**
 * Direct connections to other datacenters, for a client that reaches no server of its own
 * datacenter.
 */
export interface Detours {
  start(requester: Requester): void;
  /**
   * Lets the client call a datacenter's servers directly.
   * @returns whether any server of that datacenter is known.
   */
  open(datacenter: string): boolean;
  stop(): void;
}

/**
 * The part of a client agent that connects it with the cluster: its LAN pool, from which it learns
 * of the servers.
 */
export class Client {
  readonly lan: LanPool;
  readonly detours: Detours;
  readonly #context: AgentContext;
  readonly #router: FederationRouter;
  #toldCount = 0;

  constructor(context: AgentContext, router: FederationRouter, detours: Detours) {
    this.#context = context;
    this.#router = router;
    this.detours = detours;
    this.lan = createLanPool(context, { wanPort: undefined });
  }

  /** The number of members in all segments, as far as this agent knows it. */
  get datacenterSize(): number {
    return datacenterSize(this.lan.memberCount, this.#toldCount);
  }

  /** Takes the number of members from a server's answer to a ping. The latest answer counts. */
  learnSize(memberCount: number): void {
    if (memberCount === this.#toldCount) return;
    this.#toldCount = memberCount;
    this.#router.resizeArea(LAN_AREA_ID, this.datacenterSize);
  }

  /** The factor for the waits after failed dials, so that many agents dial no more often in all. */
  get redialScale(): number {
    return Math.min(Math.max(this.datacenterSize / UNSCALED_MEMBER_COUNT, 1), REDIAL_SCALE_MAX);
  }

  /** The gossip pools that are essential: if one fails, the agent stops. */
  get pools(): readonly Serf[] {
    return [this.lan];
  }

  async start(requester: Requester): Promise<void> {
    const { config, rng, clock } = this.#context;
    const endpoint = { host: config.serfLanBindAddress, port: config.ports.serfLan };
    await openListener('LAN gossip', endpoint, () => this.lan.start());
    routeThrough(this.#router, LAN_AREA_ID, this.lan, {
      rng,
      clock,
      memberCount: () => this.datacenterSize,
    });
    this.detours.start(requester);
  }

  leave(): Promise<void> {
    return this.lan.leave();
  }

  stop(): Promise<void> {
    this.detours.stop();
    return this.lan.stop();
  }
}
