import type { DatagramTransport, StreamTransport } from '@konsul/runtime/internal';

/**
 * The network of a member: datagrams for probes and gossip, streams for full state. Both must have
 * the same host and port, because a member announces only one address.
 *
 * Datagrams need not use UDP: anything that preserves message boundaries works, for example pooled
 * connections. Each stream carries at most one message in each direction and is then closed.
 */
export interface SwimTransport {
  readonly datagrams: DatagramTransport;
  readonly streams: StreamTransport;
  /**
   * Whether only peers that prove to belong to the cluster get through, as with mutual TLS. The
   * option `seeds` then needs no label or keyring. Default false.
   */
  readonly isAuthenticated?: boolean;
}

/** Lets `await using` close both parts of a transport. A member closes its transport when it stops. */
export function disposableTransport(transport: SwimTransport): SwimTransport & AsyncDisposable {
  return {
    ...transport,
    async [Symbol.asyncDispose](): Promise<void> {
      await Promise.all([transport.datagrams.close(), transport.streams.close()]);
    },
  };
}
