import type { Socket } from 'node:net';
import type { Cancel, Clock, Metrics } from '@konsul/runtime';
import { RpcError } from '../errors.js';
import type { Peer } from './dialer.js';
import { watchIdle } from './idle-socket.js';
import type { AcceptedConnection } from './protocol-route.js';
import { socketOf } from './stream-socket.js';

/**
 * The protocol of idle connections that a dial-only peer opens to us, so that we can call it in
 * reverse.
 */
export const RETURN_WAY_PROTOCOL = 'return-way';

/** The most idle connections that are kept for one peer. A further one replaces the oldest. */
const IDLE_COUNT_MAX = 8;

/**
 * How long dials wait for a new idle connection from a peer, counted from when the peer's last one
 * was used or lost. Later dials fail at once.
 */
const PATIENCE_MS = 2_000;

/**
 * Idle connections that dial-only peers (those that accept no incoming connections) have opened to
 * us. The pool uses each of them once, in place of a dial, and the peer then opens another one.
 */
export interface ReturnWays {
  /**
   * Registers a test for dial-only peers. The pool calls it before it dials a {@link Peer} with a
   * name; if it returns true, the pool only uses connections that the peer has opened.
   *
   * @returns a function that removes the test, and closes the idle connections of peers that no
   * remaining test reports as dial-only.
   */
  expect(isDialOnly: (name: string) => boolean): () => void;
  /**
   * Keeps an idle connection of protocol {@link RETURN_WAY_PROTOCOL} for a later dial. It is closed
   * instead if no test of `expect` reports the peer as dial-only. The caller must make sure that
   * the connection comes from the peer of this name.
   */
  keep(name: string, connection: AcceptedConnection): void;
  /** The number of idle connections that a peer has open to us. */
  countOf(name: string): number;
}

/** How long a dial waits for an idle connection from the peer. */
export interface WayWait {
  readonly untilMs: number;
  /** Whether to wait until `untilMs` even if the peer has opened no connection for some time. */
  readonly isPatient: boolean;
  readonly signal: AbortSignal;
}

interface IdleWay {
  readonly socket: Socket;
  readonly stopWatching: () => void;
}

interface PeerWays {
  /** The newest is last. */
  readonly idle: IdleWay[];
  /** Dials that wait for a connection, the oldest first. */
  readonly waiting: Set<(socket: Socket) => void>;
  emptySinceMs: number;
}

/** The pool's side of {@link ReturnWays}. Gauges `rpc.pool.return_ways`. */
export class KeptWays implements ReturnWays {
  readonly #clock: Clock;
  readonly #metrics: Metrics;
  readonly #rules = new Set<(name: string) => boolean>();
  readonly #peers = new Map<string, PeerWays>();
  #idleCount = 0;

  constructor(clock: Clock, metrics: Metrics) {
    this.#clock = clock;
    this.#metrics = metrics;
  }

  expect(isDialOnly: (name: string) => boolean): () => void {
    this.#rules.add(isDialOnly);
    return () => {
      this.#rules.delete(isDialOnly);
      this.#forgetUnexpected();
    };
  }

  /**
   * Removes the peer's name unless it is a dial-only peer. Other peers are identified by address
   * alone, so that callers with and without the name share connections.
   */
  addressed(peer: Peer): Peer {
    if (peer.name === undefined || this.#isExpected(peer.name)) return peer;
    const { name: _, ...rest } = peer;
    return rest;
  }

  #isExpected(name: string): boolean {
    for (const isDialOnly of this.#rules) if (isDialOnly(name)) return true;
    return false;
  }

  keep(name: string, { stream }: AcceptedConnection): void {
    const socket = socketOf(stream);
    if (!this.#isExpected(name)) {
      socket.destroy();
      return;
    }
    const ways = this.#waysOf(name);
    const [first] = ways.waiting;
    if (first !== undefined) {
      ways.emptySinceMs = this.#clock.nowMs();
      first(socket);
      return;
    }
    const drop = (): void => this.#drop(ways, way);
    // The peer must not send anything before we do, so drop the connection if bytes arrive.
    const way = { socket, stopWatching: watchIdle(socket, drop, drop) };
    ways.idle.push(way);
    this.#onIdle(ways, 1);
    const [oldest] = ways.idle;
    if (oldest !== undefined && ways.idle.length > IDLE_COUNT_MAX) this.#drop(ways, oldest);
  }

  countOf(name: string): number {
    return this.#peers.get(name)?.idle.length ?? 0;
  }

  /**
   * Takes a peer's newest idle connection, since a NAT or firewall may have dropped older ones. If
   * there is none, waits for one, and rejects with `DIAL_FAILED` if none comes in time.
   */
  take(name: string, { untilMs, isPatient, signal }: WayWait): Promise<Socket> {
    const ways = this.#waysOf(name);
    const way = ways.idle.pop();
    if (way !== undefined) {
      way.stopWatching();
      this.#onIdle(ways, -1);
      return Promise.resolve(way.socket);
    }
    const endsAtMs = isPatient ? untilMs : Math.min(untilMs, ways.emptySinceMs + PATIENCE_MS);
    return new Promise((resolve, reject) => {
      let cancelTimer: Cancel = () => undefined;
      const end = (): void => {
        ways.waiting.delete(onWay);
        cancelTimer();
        signal.removeEventListener('abort', giveUp);
      };
      const onWay = (socket: Socket): void => {
        end();
        resolve(socket);
      };
      const giveUp = (): void => {
        end();
        reject(noWay(name));
      };
      if (signal.aborted || endsAtMs <= this.#clock.nowMs()) {
        giveUp();
        return;
      }
      ways.waiting.add(onWay);
      cancelTimer = this.#clock.schedule(endsAtMs, giveUp);
      signal.addEventListener('abort', giveUp, { once: true });
    });
  }

  /** Closes all idle connections. */
  close(): void {
    this.#rules.clear();
    this.#forgetUnexpected();
  }

  #waysOf(name: string): PeerWays {
    const known = this.#peers.get(name);
    if (known !== undefined) return known;
    this.#forgetUnexpected();
    const ways = { idle: [], waiting: new Set<never>(), emptySinceMs: this.#clock.nowMs() };
    this.#peers.set(name, ways);
    return ways;
  }

  #forgetUnexpected(): void {
    for (const [name, ways] of this.#peers) {
      if (this.#isExpected(name)) continue;
      this.#peers.delete(name);
      for (const way of [...ways.idle]) this.#drop(ways, way);
    }
  }

  #drop(ways: PeerWays, way: IdleWay): void {
    ways.idle.splice(ways.idle.indexOf(way), 1);
    way.stopWatching();
    way.socket.destroy();
    this.#onIdle(ways, -1);
  }

  #onIdle(ways: PeerWays, change: 1 | -1): void {
    if (ways.idle.length === 0) ways.emptySinceMs = this.#clock.nowMs();
    this.#idleCount += change;
    this.#metrics.gauge('rpc.pool.return_ways', this.#idleCount);
  }
}

function noWay(name: string): RpcError {
  const text = `failed to connect to "${name}": it can only be reached by connections that it opens, and has none open`;
  return new RpcError('DIAL_FAILED', text);
}
