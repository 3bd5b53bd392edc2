import type { Endpoint } from '@konsul/runtime';
import type { RaftMessage } from '../core/message.js';
import { PeerLink, type PeerLinkOptions } from './peer-link.js';

export interface PeerLanesOptions extends PeerLinkOptions {
  /** Whether the peer confirms the receipt of bytes. */
  readonly hasReceipts: () => boolean;
}

/**
 * The outgoing connections to one peer: one for entries, and one for everything else. A large entry
 * on a slow network thus cannot delay heartbeats, votes or answers, and so cannot cause an
 * election.
 *
 * If the peer does not confirm the receipt of bytes, everything goes over one connection: its
 * answers to heartbeats would not prove that a second connection still works.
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

  get endpoint(): Endpoint {
    return this.#main.endpoint;
  }

  /** The Raft group for which the connections were opened. */
  get group(): number {
    return this.#main.group;
  }

  send(message: RaftMessage, group: number): void {
    // Send all appends over the same connection, so that they arrive in order: a follower refuses
    // an append that overtakes an earlier one.
    const isAppend = message.type === 'append-request';
    const lane = isAppend && this.#options.hasReceipts() ? this.#entries : this.#main;
    lane.send(message, group);
  }

  flush(): void {
    this.#main.flush();
    this.#entries.flush();
  }

  /** Notes a message from the peer. */
  heard(message: RaftMessage): void {
    this.#main.heard();
    if (message.type === 'append-response') this.#entries.heard();
  }

  close(): void {
    this.#main.close();
    this.#entries.close();
  }
}
