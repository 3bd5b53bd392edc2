import {
  type Clock,
  checkOptions,
  createSystemRng,
  disposable,
  hostOutputs,
  type Logger,
  type Metrics,
  type OptionRules,
  option,
  type Rng,
  type StreamTransport,
  systemClock,
  withoutUndefined,
} from '@konsul/runtime/internal';
import { refuseOption } from '../errors.js';
import { identityText } from '../storage/wal/segment-header.js';
import { serverText } from './option-rules.js';
import type { RaftTransport } from './raft-transport.js';
import { type StreamHostSettings, StreamRaftHost } from './stream-host.js';

/** Options of {@link createStreamRaftTransport}. Durations are in milliseconds. */
export interface StreamRaftTransportOptions {
  /** Dials and accepts; closed with the transport. */
  readonly streams: StreamTransport;
  readonly nodeId: string;
  /**
   * The address at which peers reach this node. It is announced for peers whose configuration does
   * not list this node yet.
   */
  readonly address: string;
  /** Peers of another cluster are refused. */
  readonly clusterId: string;
  /**
   * Says where a peer is at present, for example by gossip, so that a group survives when all its
   * servers move at once. It returns `host:port`; or undefined, and then the address in the log
   * counts; or null for "nowhere", and then nothing is dialled. It is asked at each dial, and twice
   * a second while the peer does not answer; a changed answer replaces the connection.
   */
  readonly addressOf?: (id: string) => string | null | undefined;
  /** Distinguishes the groups of one cluster. Default 0. */
  readonly group?: number;
  /** The port of addresses that name none. Default 8300. */
  readonly portDefault?: number;
  /** How long a dial may take. Default 10 s. */
  readonly connectTimeoutMs?: number;
  /** How long an accepted connection may take to send its greeting. Default 5 s. */
  readonly handshakeTimeoutMs?: number;
  /** Waiting time after a failed dial, doubled each time, with jitter. Default 50. */
  readonly backoffMinMs?: number;
  /** The longest waiting time after failed dials. Default 1 s. */
  readonly backoffMaxMs?: number;
  /** A connection whose messages go unanswered for this long is dialled again. Default 5 s. */
  readonly unansweredMs?: number;
  /** A snapshot that makes no progress for this long fails. Default 30 s. */
  readonly stallTimeoutMs?: number;
  /**
   * With this many bytes queued for a peer, appends that carry entries are dropped; at twice as
   * many, all messages. Default 32 MiB.
   */
  readonly queueBytesMax?: number;
  readonly clock?: Clock;
  readonly rng?: Rng;
  /** Gets each lasting fault of a connection once, with its likely cure, and its end. */
  readonly logger?: Logger;
  /**
   * A further time for which a peer must be unreachable before that is logged. It is asked at each
   * failure, with the peer's address if it has one; answer `Infinity` for a peer that is known to be
   * down. Default 0.
   */
  readonly faultGraceMs?: (address: string | undefined) => number;
  /** Counts `raft.transport.dropped`, `.rejected` (by reason) and `.unanswered`. */
  readonly metrics?: Metrics;
}

const MEBIBYTE = 1024 * 1024;
const HOUR_MS = 3_600_000;

const HOST_RULES: OptionRules<StreamRaftHostOptions> = {
  required: {
    streams: option.streams,
    nodeId: serverText,
    address: serverText,
    clusterId: identityText,
  },
  optional: {
    addressOf: option.callback,
    portDefault: option.integer(0, 65_535),
    connectTimeoutMs: option.number(1, HOUR_MS),
    handshakeTimeoutMs: option.number(1, HOUR_MS),
    backoffMinMs: option.number(1, HOUR_MS),
    backoffMaxMs: option.number(1, HOUR_MS),
    unansweredMs: option.number(1, HOUR_MS),
    stallTimeoutMs: option.number(1, HOUR_MS),
    queueBytesMax: option.integer(1, 4096 * MEBIBYTE),
    clock: option.clock,
    rng: option.rng,
    logger: option.logger,
    faultGraceMs: option.callback,
    metrics: option.metrics,
  },
};

const RULES: OptionRules<StreamRaftTransportOptions> = {
  required: HOST_RULES.required,
  optional: { ...HOST_RULES.optional, group: option.integer(0, 0xffff_ffff) },
};

/**
 * Creates a Raft transport over streams (TCP, TLS, or streams that a host multiplexes). This node
 * dials each peer once for entries and once for all other messages, so that a large entry delays no
 * heartbeat. Each snapshot gets a further connection. The peer dials its own connections for the
 * other direction.
 *
 * @throws RaftError INVALID_CONFIG naming the option, its value and its bound.
 */
export function createStreamRaftTransport(
  options: StreamRaftTransportOptions,
): RaftTransport & AsyncDisposable {
  checkOptions(options, RULES, refuseOption);
  const { group = 0 } = options;
  const host = new StreamRaftHost(resolve(options), false);
  const transport = host.transport(group);
  return disposable({
    nodeId: options.nodeId,
    start: (handlers) => transport.start(handlers),
    setPeers: (addresses) => transport.setPeers(addresses),
    send: (message) => transport.send(message),
    flush: () => transport.flush(),
    sendSnapshot: (offer, open, limits) => transport.sendSnapshot(offer, open, limits),
    peerAddress: (peer) => host.peerAddress(peer),
    refuseLeader: (peer) => host.refuseLeader(peer),
    greet: (peer) => host.greet(peer, group),
    close: () => host.close(),
  });
}

/** Options of {@link createStreamRaftHost}: those of a transport, for all groups together. */
export type StreamRaftHostOptions = Omit<StreamRaftTransportOptions, 'group'>;

/** The transports of one process for any number of groups, which share their connections. */
export interface RaftTransportHost {
  /**
   * The transport of this process's member of a group. Closing it does not affect other groups.
   *
   * @param group 0 to 2^32 - 1; the same on every server of the group.
   * @throws RaftError INVALID_CONFIG when the group has a member here already.
   */
  transport(group: number): RaftTransport & AsyncDisposable;
  /** Closes all transports and connections. */
  close(): Promise<void>;
}

/**
 * Creates a host that carries many Raft groups over shared streams. Two servers use two connections
 * in each direction for all groups that they share: one for entries and one for other messages.
 * Each snapshot gets a further connection. These transports do not recognise a server that has lost
 * its disk, so take the id from `loadServerId`.
 *
 * @throws RaftError INVALID_CONFIG naming the option, its value and its bound.
 */
export function createStreamRaftHost(
  options: StreamRaftHostOptions,
): RaftTransportHost & AsyncDisposable {
  checkOptions(options, HOST_RULES, refuseOption);
  return disposable(new StreamRaftHost(resolve(options), true));
}

function resolve(options: StreamRaftHostOptions): StreamHostSettings {
  return {
    addressOf: () => undefined,
    portDefault: 8300,
    connectTimeoutMs: 10_000,
    handshakeTimeoutMs: 5_000,
    backoffMinMs: 50,
    backoffMaxMs: 1_000,
    unansweredMs: 5_000,
    stallTimeoutMs: 30_000,
    queueBytesMax: 32 * MEBIBYTE,
    clock: systemClock,
    rng: createSystemRng(),
    ...withoutUndefined(options),
    ...hostOutputs(options),
  };
}
