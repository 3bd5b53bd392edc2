import type { RaftMessage, SnapshotOffer } from '../core/message.js';
import type { SnapshotReader } from '../storage/raft-storage.js';

/** A snapshot that a leader offers. The node must call either `accept` or `refuse`, once. */
export interface IncomingSnapshot {
  readonly offer: SnapshotOffer;
  /**
   * Requests the snapshot's bytes from `offsetBytes` on. The iteration throws when the connection
   * is lost. Ending the iteration early abandons the snapshot, and the transfer fails at the
   * sender.
   */
  accept(offsetBytes: number): AsyncIterable<Uint8Array>;
  refuse(): void;
  /** Gives up an accepted transfer: the iteration throws, and the transfer fails at the sender. */
  cancel(): void;
}

/** A server's log, as the server describes it to its peers. */
export interface LogIdentity {
  /** The `logId` of its store. */
  readonly id: string;
  /** Whether it holds all that an earlier log of this server helped to commit. */
  readonly hasCaughtUp: boolean;
}

/** The callbacks of the node that a transport serves. None is called after `close`. */
export interface RaftTransportHandlers {
  /** A message for this node has arrived. */
  readonly message: (message: RaftMessage) => void;
  readonly snapshot: (incoming: IncomingSnapshot) => void;
  /** Messages to a peer were dropped, or its connection was lost. */
  readonly unreachable: (peer: string) => void;
  /** For a transport with `greet`: this node's log, to be named to its peers. The answer can change. */
  readonly ownLog?: () => LogIdentity | undefined;
  /**
   * For a transport with `greet`: a peer has named its log, or that it has none to name. Call it before
   * each message that comes from another log than the one reported last.
   */
  readonly peerLog?: (peer: string, log: LogIdentity | undefined) => void;
}

export interface SendSnapshotOptions {
  /** Ends the transfer when it fires. */
  readonly signal: AbortSignal;
  /** The rate limit of the transfer; 0 sends as fast as the connection allows. */
  readonly bytesPerSecond: number;
}

/**
 * Carries messages and snapshots between the servers of one group. Messages may be lost, duplicated
 * or reordered; a snapshot arrives whole or its transfer fails.
 *
 * Rules; `raftTransportContract` of `@konsul/raft/testing` checks all but the last:
 *
 * 1. `send` never blocks and never throws. A message that cannot be sent is dropped and reported by
 *    `unreachable`; votes and heartbeats are dropped last.
 * 2. The bytes that wait to be sent are bounded for each peer.
 * 3. A snapshot never delays a message.
 * 4. Only messages and offers addressed to this node, from the peer they name, reach the handlers.
 * 5. A peer that was heard can be answered, even if `setPeers` has never named it: a new server
 *    learns of the group from the leader's messages, before it has a configuration that names the
 *    leader. The stream transport tells its own address in its greeting. An address given by
 *    `setPeers` takes precedence.
 * 6. A snapshot transfer settles at both ends, whichever side ends it: the sender by its signal,
 *    the receiver by `cancel` or by leaving the iteration early, either side by `close`.
 * 7. No handler is called once `close` has resolved, and `send` does nothing from then on.
 * 8. A transport keeps the process alive from `start` to `close`, as a listening socket does.
 */
export interface RaftTransport {
  /**
   * The server that this transport is bound to, if any. `createRaft` refuses a transport that is
   * bound to another server.
   */
  readonly nodeId?: string;
  /** Begins to receive. */
  start(handlers: RaftTransportHandlers): Promise<void>;
  /** Sets the addresses of peers, by identifier; replaces the earlier ones. */
  setPeers(addresses: ReadonlyMap<string, string>): void;
  /** Queues a message for `message.to`. */
  send(message: RaftMessage): void;
  /**
   * Sends all queued messages, in one write per connection. The node calls it after each batch of
   * inputs that it has processed.
   */
  flush(): void;
  /**
   * Offers a snapshot and sends it if the receiver accepts.
   *
   * @param open opens the snapshot at the offset that the receiver asks for.
   * @returns true when the receiver got all of it; false when it refused. Rejects when the transfer
   * broke off at either end.
   */
  sendSnapshot(
    offer: SnapshotOffer,
    open: (offsetBytes: number) => Promise<SnapshotReader>,
    options: SendSnapshotOptions,
  ): Promise<boolean>;
  /** The address that a connected peer has announced, for log lines. */
  peerAddress?(peer: string): string | undefined;
  /**
   * Tells a peer that this server takes it for the leader of another group, so that the peer can log
   * that. It is called for each refused message.
   */
  refuseLeader?(peer: string): void;
  /**
   * Tries once to exchange `ownLog` with a peer, without a message. With a transport that lacks this method,
   * a server that has lost its disk is not recognised, and must return under a new id.
   */
  greet?(peer: string): void;
  /** Stops; resolves when no handler will be called any more. */
  close(): Promise<void>;
}
