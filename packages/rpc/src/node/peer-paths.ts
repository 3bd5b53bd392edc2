import { shuffle } from '@konsul/runtime/core/internal';
import {
  type Clock,
  type Endpoint,
  formatEndpoint,
  type Metrics,
  type Rng,
} from '@konsul/runtime/internal';
import { isRpcError } from '../errors.js';
import { dialBack } from './dial-back.js';
import { dialThrough } from './dial-through.js';
import { type DialledConnection, type DialOptions, dial, type Peer } from './dialer.js';
import { ReversePool } from './reverse-connections.js';
import { meterOf } from './sockets.js';
import { Traffic } from './traffic.js';

/**
 * Returns the gateways through which the peer with this name is reached; none if it is dialled
 * directly.
 */
export type GatewayFinder = (name: string) => readonly Endpoint[];

/** The gateways through which a pool reaches peers that it cannot dial at their addresses. */
export interface Gateways {
  /**
   * Adds a function that the pool asks before it dials a {@link Peer} with a name.
   *
   * @returns a function that removes it.
   */
  use(find: GatewayFinder): () => void;
  /** The gateways in front of a peer; none if it is dialled directly. */
  of(name: string): readonly Endpoint[];
}

/** After a gateway fails, it is tried last for this long. */
const AVOID_MS = 10_000;

/**
 * Chooses how a pool reaches a peer: at its address, through a gateway, or over an idle connection
 * that the peer has opened to us.
 */
export class PeerPaths implements Gateways {
  readonly reverse: ReversePool;
  readonly traffic: Traffic;
  readonly #clock: Clock;
  readonly #rng: Rng;
  readonly #finders = new Set<GatewayFinder>();
  /** The time of the last failure, by the address of a gateway. */
  readonly #failedAtMs = new Map<string, number>();

  constructor(clock: Clock, rng: Rng, metrics: Metrics, datacenter: string) {
    this.traffic = new Traffic(datacenter, clock);
    this.#clock = clock;
    this.#rng = rng;
    this.reverse = new ReversePool(clock, metrics);
  }

  use(find: GatewayFinder): () => void {
    this.#finders.add(find);
    return () => void this.#finders.delete(find);
  }

  of(name: string): readonly Endpoint[] {
    for (const find of this.#finders) {
      const gateways = find(name);
      if (gateways.length > 0) return gateways;
    }
    return [];
  }

  /**
   * Returns the peer with its gateways filled in, if it has any. The peer's `name` is removed
   * unless it is needed to reach the peer: through a gateway, or over a connection that the peer
   * has opened.
   */
  addressed(peer: Peer): Peer {
    if (peer.gateways !== undefined && peer.gateways.length > 0) return peer;
    const gateways = peer.name === undefined ? [] : this.of(peer.name);
    return gateways.length > 0 ? { ...peer, gateways } : this.reverse.addressed(peer);
  }

  /**
   * Opens a connection to a peer that {@link addressed} has returned. A peer that refuses plain text is
   * dialled again with TLS, so that either end can be the first to require it.
   */
  async dial(options: DialOptions): Promise<DialledConnection> {
    const { peer, tls, timeoutMs } = options;
    const untilMs = this.#clock.nowMs() + timeoutMs;
    try {
      return await this.#dialOnce(options);
    } catch (error) {
      const isTlsWanted = isRpcError(error) && error.refusalCode === 'TLS_REQUIRED';
      if (!isTlsWanted || tls === undefined || peer.useTls !== false) throw error;
      const leftMs = Math.max(1, untilMs - this.#clock.nowMs());
      return await this.#dialOnce({
        ...options,
        peer: { ...peer, useTls: true },
        timeoutMs: leftMs,
      });
    }
  }

  async #dialOnce(options: DialOptions): Promise<DialledConnection> {
    const dialled = await this.#dialByPath(options);
    this.traffic.count(meterOf(dialled.stream), dialled.identity.datacenter);
    return dialled;
  }

  #dialByPath(options: DialOptions): Promise<DialledConnection> {
    const { name, gateways = [] } = options.peer;
    if (gateways.length === 0)
      return name === undefined ? dial(options) : dialBack(this.reverse, name, options);
    return dialThrough(this.#inOrder(gateways), options, (gateway, hasPassed) => {
      if (hasPassed) this.#failedAtMs.delete(formatEndpoint(gateway));
      else this.#failedAtMs.set(formatEndpoint(gateway), this.#clock.nowMs());
    });
  }

  /** A random order spreads the load. Gateways that have just failed come last. */
  #inOrder(gateways: readonly Endpoint[]): readonly Endpoint[] {
    const nowMs = this.#clock.nowMs();
    for (const [address, atMs] of this.#failedAtMs)
      if (nowMs - atMs >= AVOID_MS) this.#failedAtMs.delete(address);
    const rank = (gateway: Endpoint): number =>
      Number(this.#failedAtMs.has(formatEndpoint(gateway)));
    return shuffle(this.#rng, gateways).sort((a, b) => rank(a) - rank(b));
  }
}
