import {
  type ByteStream,
  type Clock,
  disposable,
  type Logger,
  type Metrics,
  parseEndpoint,
  type Rng,
  type StreamTransport,
} from '@konsul/runtime/internal';
import type { RaftMessage, SnapshotOffer } from '../core/message.js';
import { RaftError } from '../errors.js';
import type { SnapshotReader } from '../storage/raft-storage.js';
import { ownProtocol } from '../wire/capability.js';
import type { ConnectionKind, Hello } from '../wire/hello-codec.js';
import { Greetings } from './greetings.js';
import { InboundConnection, type InboundRejection } from './inbound-connection.js';
import { PeerLanes } from './peer-lanes.js';
import type {
  RaftTransport,
  RaftTransportHandlers,
  SendSnapshotOptions,
} from './raft-transport.js';
import { streamSnapshot } from './snapshot-sender.js';
import { TransportLog } from './transport-log.js';

/** The settings of a host. Durations are in milliseconds. */
export interface StreamHostSettings {
  readonly streams: StreamTransport;
  readonly nodeId: string;
  readonly address: string;
  readonly clusterId: string;
  readonly addressOf: (id: string) => string | null | undefined;
  readonly portDefault: number;
  readonly connectTimeoutMs: number;
  readonly handshakeTimeoutMs: number;
  readonly backoffMinMs: number;
  readonly backoffMaxMs: number;
  readonly unansweredMs: number;
  readonly stallTimeoutMs: number;
  readonly queueBytesMax: number;
  readonly clock: Clock;
  readonly rng: Rng;
  readonly logger: Logger;
  readonly faultGraceMs?: (address: string | undefined) => number;
  readonly metrics: Metrics;
}

/** The peers' addresses and the handlers of one group's member. */
interface GroupPort {
  readonly group: number;
  addresses: ReadonlyMap<string, string>;
  handlers: RaftTransportHandlers | undefined;
  /**
   * Peers reported as unreachable since the last flush: one report is enough for any number of
   * dropped messages.
   */
  readonly unreachable: Set<string>;
}

const groupMax = 0xffff_ffff;

/** Connections of one process, shared by the groups that have a member in it. */
export class StreamRaftHost {
  readonly #settings: StreamHostSettings;
  readonly #isShared: boolean;
  readonly #log: TransportLog;
  readonly #groups = new Map<number, GroupPort>();
  /** The outgoing link to each peer. */
  readonly #links = new Map<string, PeerLanes>();
  /**
   * Addresses that connected peers have announced. They are used for peers that no configuration
   * names.
   */
  readonly #learned = new Map<string, string>();
  readonly #inbound = new Set<InboundConnection>();
  /** The peers that have sent a hello, or answered one, and the id of the log that each has named last. */
  readonly #greeted = new Map<string, string | undefined>();
  readonly #greetings: Greetings;
  #listening: Promise<unknown> | undefined;

  constructor(settings: StreamHostSettings, isShared: boolean) {
    this.#settings = settings;
    this.#isShared = isShared;
    this.#log = new TransportLog(settings);
    this.#greetings = new Greetings({
      ...settings,
      onAnswer: ({ from, log }) => this.#meet(from, log),
    });
  }

  transport(group: number): RaftTransport & AsyncDisposable {
    const isNumber = Number.isSafeInteger(group) && group >= 0 && group <= groupMax;
    if (!isNumber || this.#groups.has(group)) {
      const problem = isNumber ? 'has a member here already' : `must be 0 to ${groupMax}`;
      throw new RaftError('INVALID_CONFIG', `group ${group} ${problem}`);
    }
    const port: GroupPort = {
      group,
      addresses: new Map(),
      handlers: undefined,
      unreachable: new Set(),
    };
    this.#groups.set(group, port);
    return disposable<RaftTransport>({
      start: async (handlers) => {
        port.handlers = handlers;
        this.#listening ??= this.#settings.streams.listen((stream) => this.#accept(stream), {
          isExclusive: true,
        });
        await this.#listening;
      },
      setPeers: (addresses) => {
        port.addresses = addresses;
        for (const peer of this.#links.keys()) this.#align(peer, group);
      },
      send: (message) => this.#send(port, message),
      flush: () => this.#flush(port),
      sendSnapshot: (offer, open, options) => this.#sendSnapshot(port, { offer, open, options }),
      peerAddress: (peer) => this.peerAddress(peer),
      refuseLeader: (peer) => this.refuseLeader(peer),
      close: async () => {
        port.handlers = undefined;
        this.#groups.delete(group);
      },
    });
  }

  peerAddress(peer: string): string | undefined {
    return this.#learned.get(peer);
  }

  refuseLeader(peer: string): void {
    for (const connection of this.#inbound) if (connection.peer === peer) connection.refuseLeader();
  }

  greet(peer: string, group: number): void {
    if (this.#soleHandlers === undefined) return;
    const endpoint = parseEndpoint(this.#locate(peer) ?? '', this.#settings.portDefault);
    if (endpoint !== undefined)
      this.#greetings.send(this.#hello('messages', peer, group), endpoint);
  }

  /** A hello names one log, so connections that groups share name none. */
  get #soleHandlers(): RaftTransportHandlers | undefined {
    return this.#isShared ? undefined : this.#groups.values().next().value?.handlers;
  }

  readonly #ownLog = (): Hello['log'] => this.#soleHandlers?.ownLog?.();

  #meet(peer: string, log: Hello['log']): void {
    this.#greeted.set(peer, log?.id);
    this.#soleHandlers?.peerLog?.(peer, log);
  }

  async close(): Promise<void> {
    this.#greetings.close();
    // Remove the handlers, so that members which still send get no more callbacks.
    for (const port of this.#groups.values()) port.handlers = undefined;
    this.#groups.clear();
    this.#learned.clear();
    for (const link of this.#links.values()) link.close();
    for (const connection of this.#inbound) connection.close();
    this.#links.clear();
    await this.#settings.streams.close();
  }

  #send(port: GroupPort, message: RaftMessage): void {
    // Send nothing once this group's transport is closed, although the connections may still be
    // open for other groups.
    if (port.handlers === undefined) return;
    const link = this.#links.get(message.to) ?? this.#align(message.to, port.group);
    if (link === undefined) this.#reportUnreachable(port, message.to);
    else link.send(message, port.group);
  }

  #flush(port: GroupPort): void {
    port.unreachable.clear();
    for (const link of this.#links.values()) link.flush();
  }

  async #sendSnapshot(
    port: GroupPort,
    transfer: {
      readonly offer: SnapshotOffer;
      readonly open: (offsetBytes: number) => Promise<SnapshotReader>;
      readonly options: SendSnapshotOptions;
    },
  ): Promise<boolean> {
    const { streams, connectTimeoutMs: timeoutMs, clock, stallTimeoutMs } = this.#settings;
    const { offer, open, options } = transfer;
    // A peer that answers is where its link has found it, whatever `addressOf` says meanwhile.
    const address = this.#links.get(offer.to)?.provenAddress ?? this.#locate(offer.to);
    const endpoint = parseEndpoint(address ?? '', this.#settings.portDefault);
    if (endpoint === undefined) throw new Error(`no address is known for ${offer.to}`);
    const stream = await streams.connect(endpoint, { timeoutMs });
    const hello = this.#hello('snapshot', offer.to, port.group);
    return streamSnapshot({ ...options, stream, clock, hello, offer, open, stallTimeoutMs });
  }

  #accept(stream: ByteStream): void {
    const connection: InboundConnection = new InboundConnection({
      ...this.#settings,
      hasGroup: (group) => this.#groups.get(group)?.handlers !== undefined,
      isShared: this.#isShared,
      stream,
      ownLog: this.#ownLog,
      onHello: (hello) => {
        this.#log.callerAccepted(stream.remote, hello);
        this.#learned.set(hello.from, hello.address);
        this.#meet(hello.from, hello.log);
        this.#align(hello.from, hello.group);
      },
      onMessage: (message, group) => {
        // A late hello of the peer's former machine must not speak for this connection.
        const { peerLog } = connection;
        if (peerLog?.id !== this.#greeted.get(message.from)) this.#meet(message.from, peerLog);
        this.#log.heard(message);
        this.#links.get(message.from)?.heard(message);
        this.#groups.get(group)?.handlers?.message(message);
      },
      onSnapshot: (incoming, group) => {
        const handlers = this.#groups.get(group)?.handlers;
        if (handlers === undefined) incoming.refuse();
        else handlers.snapshot(incoming);
      },
      onRejected: (reason, hello) => this.#onRejected(stream, reason, hello),
      onClosed: () => {
        this.#inbound.delete(connection);
        if (connection.peer !== undefined) this.#forget(connection.peer);
      },
    });
    this.#inbound.add(connection);
  }

  /**
   * Returns the link to a peer's current address. The link is created if it is missing, and
   * replaced if the address has changed. Returns undefined if no address is known.
   */
  #align(peer: string, group: number): PeerLanes | undefined {
    const address = this.#knownAddress(peer);
    const current = this.#links.get(peer);
    if (current?.address === address) return current;
    current?.close();
    this.#links.delete(peer);
    if (address === undefined) {
      this.#log.forget(peer);
      return undefined;
    }
    const link = this.#createLink(peer, current?.group ?? group, address);
    this.#links.set(peer, link);
    return link;
  }

  #createLink(peer: string, group: number, address: string): PeerLanes {
    return new PeerLanes({
      ...this.#settings,
      hello: this.#hello('messages', peer, group),
      ownLog: this.#ownLog,
      address,
      locate: () => this.#locate(peer),
      isMember: () => [...this.#groups.values()].some(({ addresses }) => addresses.has(peer)),
      onFault: (fault) => this.#log.linkFailed(peer, fault),
      onReached: (reachedAt) => this.#log.linkWorks(peer, reachedAt),
      onUnreachable: () => {
        for (const port of this.#groups.values()) this.#reportUnreachable(port, peer);
      },
      onAnswer: (answer) => this.#meet(answer.from, answer.log),
      hasGreeted: () => this.#greeted.has(peer),
    });
  }

  /**
   * The address of a peer: from a group's configuration if one lists it, or else the address that
   * the peer announced.
   */
  #knownAddress(peer: string): string | undefined {
    let address = this.#learned.get(peer);
    for (const port of this.#groups.values()) address = port.addresses.get(peer) ?? address;
    return peer === this.#settings.nodeId ? undefined : address;
  }

  /** The address to dial now; undefined if the peer is nowhere. */
  #locate(peer: string): string | undefined {
    try {
      const answer = this.#settings.addressOf(peer);
      if (answer === undefined) return this.#knownAddress(peer);
      if (answer === null || typeof answer === 'string') return answer ?? undefined;
      throw new TypeError('addressOf must return a string, null or undefined, and no promise');
    } catch (error) {
      this.#log.linkFailed(peer, { reason: 'no-address', address: undefined, error });
      return undefined;
    }
  }

  /** Forgets the address that a peer announced once its last connection has closed. */
  #forget(peer: string): void {
    for (const connection of this.#inbound) if (connection.peer === peer) return;
    this.#learned.delete(peer);
    const link = this.#links.get(peer);
    if (link !== undefined) this.#align(peer, link.group);
  }

  #onRejected(stream: ByteStream, reason: InboundRejection, hello: Hello | undefined): void {
    this.#settings.metrics.increment('raft.transport.rejected', 1, { reason });
    this.#log.callerRefused(stream.remote, reason, hello);
  }

  #reportUnreachable(port: GroupPort, peer: string): void {
    if (port.unreachable.has(peer)) return;
    port.unreachable.add(peer);
    port.handlers?.unreachable(peer);
  }

  #hello(kind: ConnectionKind, to: string, group: number): Hello {
    const { nodeId, address, clusterId } = this.#settings;
    const log = this.#ownLog();
    return { kind, clusterId, group, from: nodeId, address, to, protocol: ownProtocol, log };
  }
}
