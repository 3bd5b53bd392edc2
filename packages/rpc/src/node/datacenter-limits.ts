import { TLSSocket } from 'node:tls';
import type { Greeting } from './arrival.js';
import type { PortListenerOptions } from './port-options.js';
import { isUnauthenticated } from './unauthenticated-peers.js';

/** Counts the open connections of each other datacenter. */
export class DatacenterLimits {
  readonly #own: string;
  readonly #countMaxOf: PortListenerOptions['connectionCountMaxOf'];
  readonly #counts = new Map<string, number>();

  constructor(own: string, countMaxOf: PortListenerOptions['connectionCountMaxOf']) {
    this.#own = own;
    this.#countMaxOf = countMaxOf;
  }

  /** Counts a connection until it closes. @returns false if its datacenter has no room for it. */
  take({ socket, hello: { datacenter } }: Greeting): boolean {
    if (this.#countMaxOf === undefined || datacenter === this.#own) return true;
    // A peer without a certificate can name any datacenter, and must not use up that one's room.
    if (socket instanceof TLSSocket && isUnauthenticated(socket)) return true;
    const count = this.#counts.get(datacenter) ?? 0;
    if (count >= this.#limitOf(datacenter)) return false;
    this.#counts.set(datacenter, count + 1);
    socket.once('close', () => this.#release(datacenter));
    return true;
  }

  /** A limit that throws refuses the peer, as a route's check does. */
  #limitOf(datacenter: string): number {
    try {
      return this.#countMaxOf?.(datacenter) ?? Infinity;
    } catch {
      return 0;
    }
  }

  #release(datacenter: string): void {
    const count = (this.#counts.get(datacenter) ?? 1) - 1;
    if (count === 0) this.#counts.delete(datacenter);
    else this.#counts.set(datacenter, count);
  }
}
