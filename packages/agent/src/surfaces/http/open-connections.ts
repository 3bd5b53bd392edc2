import type { Socket } from 'node:net';
import { plainAddress, SourceLimits } from '@konsul/runtime';

/**
 * Maximum number of connections above the limits that still get an error answer. Further ones are
 * closed at once.
 */
const SURPLUS_COUNT_MAX = 4096;

/** All open connections of a listener, including those whose TLS handshake has not ended. */
export class OpenConnections {
  readonly #sources: SourceLimits;
  readonly #sockets = new Set<Socket>();
  /**
   * Accepted sockets by the client's address. This lookup is needed because a request over TLS has
   * a different socket object than the accepted connection.
   */
  readonly #byPeer = new Map<string, Socket>();
  readonly #surplus = new Set<Socket>();

  /**
   * @param countPerSourceMax - returns the maximum number of connections from one address. Called
   * for each new connection.
   */
  constructor(countPerSourceMax: () => number) {
    this.#sources = new SourceLimits(countPerSourceMax);
  }

  /**
   * Registers a connection.
   * @returns false if its source already has the maximum number of connections. Such a connection
   * normally stays open, so that its request can get an error answer.
   */
  add(socket: Socket): boolean {
    const source = plainAddress(socket.remoteAddress ?? '');
    const peer = peerOf(socket);
    const isWithinLimit = source === '' || this.#sources.take(source);
    this.#sockets.add(socket);
    this.#byPeer.set(peer, socket);
    if (!isWithinLimit) this.#surplus.add(socket);
    socket.once('close', () => {
      if (source !== '' && isWithinLimit) this.#sources.release(source);
      this.#sockets.delete(socket);
      this.#surplus.delete(socket);
      if (this.#byPeer.get(peer) === socket) this.#byPeer.delete(peer);
    });
    if (this.#surplus.size > SURPLUS_COUNT_MAX) socket.destroy();
    return isWithinLimit;
  }

  /** Whether a request came over a connection above the limit. */
  isSurplus(socket: Socket): boolean {
    if (this.#surplus.size === 0) return false;
    const accepted = this.#acceptedAs(socket);
    return accepted !== undefined && this.#surplus.has(accepted);
  }

  /** Closes all connections, whatever their state, except those in `busy`. */
  cutAllBut(busy: Iterable<Socket>): void {
    const kept = new Set([...busy].map((socket) => this.#acceptedAs(socket)));
    for (const socket of this.#sockets) if (!kept.has(socket)) socket.destroy();
  }

  #acceptedAs(socket: Socket): Socket | undefined {
    return this.#sockets.has(socket) ? socket : this.#byPeer.get(peerOf(socket));
  }
}

function peerOf({ remoteAddress, remotePort }: Socket): string {
  return `${remoteAddress} ${remotePort}`;
}
