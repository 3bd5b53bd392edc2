import type { Socket } from 'node:net';
import { hasDescriptorFor, plainAddress, SourceLimits } from '@konsul/runtime/internal';

/**
 * Maximum number of connections above the limits that still get an error answer. Further ones are
 * closed at once.
 */
const SURPLUS_COUNT_MAX = 4096;

/** Why a connection is refused: its source has too many, or the process has too many open files. */
export type ConnectionRefusal = 'source' | 'descriptors';

/** All open connections of a listener, including those whose TLS handshake has not ended. */
export class OpenConnections {
  readonly #sources: SourceLimits;
  readonly #isExempt: (source: string) => boolean;
  readonly #sockets = new Set<Socket>();
  /**
   * Accepted sockets by the client's address. This lookup is needed because a request over TLS has
   * a different socket object than the accepted connection.
   */
  readonly #byPeer = new Map<string, Socket>();
  readonly #surplus = new Map<Socket, ConnectionRefusal>();

  /**
   * @param countPerSourceMax - returns the maximum number of connections from one address. Called
   * for each new connection.
   * @param isExempt - whether an address may have any number, as a load balancer needs.
   */
  constructor(
    countPerSourceMax: () => number,
    isExempt: (source: string) => boolean = () => false,
  ) {
    this.#isExempt = isExempt;
    this.#sources = new SourceLimits(countPerSourceMax);
  }

  /**
   * Registers a connection.
   * @returns why it is refused; undefined if it is accepted. A refused connection normally stays
   * open, so that its request can get an error answer.
   */
  add(socket: Socket): ConnectionRefusal | undefined {
    const address = plainAddress(socket.remoteAddress ?? '');
    const source = this.#isExempt(address) ? '' : address;
    const peer = peerOf(socket);
    const refusal = this.#admit(source);
    this.#sockets.add(socket);
    this.#byPeer.set(peer, socket);
    if (refusal !== undefined) this.#surplus.set(socket, refusal);
    socket.once('close', () => {
      if (source !== '' && refusal === undefined) this.#sources.release(source);
      this.#sockets.delete(socket);
      this.#surplus.delete(socket);
      if (this.#byPeer.get(peer) === socket) this.#byPeer.delete(peer);
    });
    const isUnanswered = refusal === 'descriptors' && !hasDescriptorFor('refusal');
    if (isUnanswered || this.#surplus.size > SURPLUS_COUNT_MAX) socket.destroy();
    return refusal;
  }

  /** Why the connection of a request was refused; undefined if it was accepted. */
  refusalOf(socket: Socket): ConnectionRefusal | undefined {
    if (this.#surplus.size === 0) return undefined;
    const accepted = this.#acceptedAs(socket);
    return accepted && this.#surplus.get(accepted);
  }

  #admit(source: string): ConnectionRefusal | undefined {
    if (!hasDescriptorFor('client')) return 'descriptors';
    return source === '' || this.#sources.take(source) ? undefined : 'source';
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
