import type { Socket } from 'node:net';
import type { Cancel, Clock, Metrics } from '@konsul/runtime';
import { RpcError } from '../errors.js';
import { withFault } from './dial-fault.js';
import type { Peer } from './dialer.js';
import { watchIdle } from './idle-socket.js';
import type { AcceptedConnection } from './protocol-route.js';
import { socketOf } from './sockets.js';

/**
 * The protocol of idle connections that a dial-only peer opens to us, so that we can call it in
 * reverse.
 */
export const REVERSE_CONNECTION_PROTOCOL = 'return-way';

/** The most idle connections that are kept for one peer. A further one replaces the oldest. */
const IDLE_COUNT_MAX = 8;

/**
 * How long dials wait for a new idle connection from a peer, counted from when the peer's last one
 * was used or lost. Later dials fail at once.
 */
const TIMEOUT_MS = 2_000;

/**
 * Idle connections that dial-only peers (those that accept no incoming connections) have opened to
 * us. The pool uses each of them once, in place of a dial, and the peer then opens another one.
 */
export interface ReverseConnections {
  /**
   * Registers a test for dial-only peers. The pool calls it before it dials a {@link Peer} with a
   * name; if it returns true, the pool only uses connections that the peer has opened.
   *
   * @returns a function that removes the test, and closes the idle connections of peers that no
   * remaining test reports as dial-only.
   */
  expect(isDialOnly: (name: string) => boolean): () => void;
  /**
   * Keeps an idle connection of the protocol `return-way` for a later dial. It is closed
   * instead if no test of `expect` reports the peer as dial-only. The caller must make sure that
   * the connection comes from the peer of this name.
   */
  keep(name: string, connection: AcceptedConnection): void;
  /** The number of idle connections that a peer has open to us. */
  countOf(name: string): number;
}

/** How long a dial waits for an idle connection from the peer. */
export interface ConnectionWait {
  readonly untilMs: number;
  /** Whether to wait until `untilMs` even if the peer has opened no connection for some time. */
  readonly isPatient: boolean;
  readonly signal: AbortSignal;
}

interface IdleConnection {
  readonly socket: Socket;
  readonly stopWatching: () => void;
}

interface PeerConnections {
  /** The newest is last. */
  readonly idle: IdleConnection[];
  /** Dials that wait for a connection, the oldest first. */
  readonly waiting: Set<(socket: Socket) => void>;
  emptySinceMs: number;
}

/** The pool's side of {@link ReverseConnections}. Gauges `rpc.pool.return_ways`. */
export class ReversePool implements ReverseConnections {
  readonly #clock: Clock;
  readonly #metrics: Metrics;
  readonly #rules = new Set<(name: string) => boolean>();
  readonly #peers = new Map<string, PeerConnections>();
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
    const peer = this.#connectionsOf(name);
    const [first] = peer.waiting;
    if (first !== undefined) {
      peer.emptySinceMs = this.#clock.nowMs();
      first(socket);
      return;
    }
    const drop = (): void => this.#drop(peer, reverse);
    // The peer must not send anything before we do, so drop the connection if bytes arrive.
    const reverse = { socket, stopWatching: watchIdle(socket, drop, drop) };
    peer.idle.push(reverse);
    this.#onIdle(peer, 1);
    const [oldest] = peer.idle;
    if (oldest !== undefined && peer.idle.length > IDLE_COUNT_MAX) this.#drop(peer, oldest);
  }

  countOf(name: string): number {
    return this.#peers.get(name)?.idle.length ?? 0;
  }

  /**
   * Takes a peer's newest idle connection, since a NAT or firewall may have dropped older ones. If
   * there is none, waits for one, and rejects with `DIAL_FAILED` if none comes in time.
   */
  take(name: string, { untilMs, isPatient, signal }: ConnectionWait): Promise<Socket> {
    const peer = this.#connectionsOf(name);
    const reverse = peer.idle.pop();
    if (reverse !== undefined) {
      reverse.stopWatching();
      this.#onIdle(peer, -1);
      return Promise.resolve(reverse.socket);
    }
    const endsAtMs = isPatient ? untilMs : Math.min(untilMs, peer.emptySinceMs + TIMEOUT_MS);
    return new Promise((resolve, reject) => {
      let cancelTimer: Cancel = () => undefined;
      const end = (): void => {
        peer.waiting.delete(onReverseConnection);
        cancelTimer();
        signal.removeEventListener('abort', giveUp);
      };
      const onReverseConnection = (socket: Socket): void => {
        end();
        resolve(socket);
      };
      const giveUp = (): void => {
        end();
        reject(noReverseConnection(name));
      };
      if (signal.aborted || endsAtMs <= this.#clock.nowMs()) {
        giveUp();
        return;
      }
      peer.waiting.add(onReverseConnection);
      cancelTimer = this.#clock.schedule(endsAtMs, giveUp);
      signal.addEventListener('abort', giveUp, { once: true });
    });
  }

  /** Closes all idle connections. */
  close(): void {
    this.#rules.clear();
    this.#forgetUnexpected();
  }

  #connectionsOf(name: string): PeerConnections {
    const known = this.#peers.get(name);
    if (known !== undefined) return known;
    this.#forgetUnexpected();
    const peer = { idle: [], waiting: new Set<never>(), emptySinceMs: this.#clock.nowMs() };
    this.#peers.set(name, peer);
    return peer;
  }

  #forgetUnexpected(): void {
    for (const [name, peer] of this.#peers) {
      if (this.#isExpected(name)) continue;
      this.#peers.delete(name);
      for (const reverse of [...peer.idle]) this.#drop(peer, reverse);
    }
  }

  #drop(peer: PeerConnections, reverse: IdleConnection): void {
    peer.idle.splice(peer.idle.indexOf(reverse), 1);
    reverse.stopWatching();
    reverse.socket.destroy();
    this.#onIdle(peer, -1);
  }

  #onIdle(peer: PeerConnections, change: 1 | -1): void {
    if (peer.idle.length === 0) peer.emptySinceMs = this.#clock.nowMs();
    this.#idleCount += change;
    this.#metrics.gauge('rpc.pool.return_ways', this.#idleCount);
  }
}

function noReverseConnection(name: string): RpcError {
  const text = `failed to connect to "${name}": it can only be reached by connections that it opens, and has none open`;
  return withFault(new RpcError('DIAL_FAILED', text), 'NO_REVERSE_CONNECTION');
}
