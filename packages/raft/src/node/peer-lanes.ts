import type { RaftMessage } from '../core/message.js';
import { PeerLink, type PeerLinkOptions } from './peer-link.js';

export interface PeerLanesOptions extends PeerLinkOptions {
  /** The address in the configuration, or else the one that the peer has announced. */
  readonly address: string;
  /** Whether the peer has ever sent a hello, or answered one. */
  readonly hasGreeted: () => boolean;
}

/**
 * The outgoing connections to one peer: one for entries, and one for everything else. A large entry
 * on a slow network thus cannot delay heartbeats, votes or answers, and so cannot cause an
 * election.
 *
 * Until the peer has greeted, everything goes over one connection, so an absent peer is dialled once.
 */
export class PeerLanes {
  readonly #options: PeerLanesOptions;
  readonly #main: PeerLink;
  readonly #entries: PeerLink;

  constructor(options: PeerLanesOptions) {
    this.#options = options;
    this.#main = new PeerLink(options);
    this.#entries = new PeerLink(options);
  }

  get address(): string {
    return this.#options.address;
  }

  get provenAddress(): string | undefined {
    return this.#main.provenAddress;
  }

  /** The Raft group for which the connections were opened. */
  get group(): number {
    return this.#main.group;
  }

  send(message: RaftMessage, group: number): void {
    // Send all appends over the same connection, so that they arrive in order: a follower refuses
    // an append that overtakes an earlier one.
    const isAppend = message.type === 'append-request';
    const lane = isAppend && this.#options.hasGreeted() ? this.#entries : this.#main;
    lane.send(message, group);
  }

  flush(): void {
    this.#main.flush();
    this.#entries.flush();
  }

  /** Notes a message from the peer. */
  heard(message: RaftMessage): void {
    // A request does not prove that ours arrive: the peer may have moved.
    this.#main.heard(message.type.endsWith('-response'));
    if (message.type === 'append-response') this.#entries.heard(true);
  }

  close(): void {
    this.#main.close();
    this.#entries.close();
  }
}
