import {
  type ConnectionPool,
  createProtocolStreamTransport,
  type Peer,
  type PortListener,
} from '@konsul/rpc';
import {
  type Clock,
  checkOptions,
  type DatagramHandler,
  type DatagramTransport,
  type Endpoint,
  FaultLog,
  formatEndpoint,
  hostOutputs,
  type Logger,
  type Metrics,
  nestedOptions,
  type OptionRules,
  option,
  type StreamTransport,
  systemClock,
} from '@konsul/runtime/internal';
import { disposableTransport, type SwimTransport } from '@konsul/swim/internal';
import { type AreaTransportTuning, resolveTuning, TUNING_RULES } from '../config.js';
import { areaKey, datacenterOfMember } from '../core/area-key.js';
import { encodeAnnounce } from '../core/link-frames.js';
import { AreaTransportError, refuseOption } from '../errors.js';
import { PacketIngest } from './packet-ingest.js';
import { type PacketDropReason, PacketLink } from './packet-link.js';

export interface AreaTransportOptions extends AreaTransportTuning {
  /** The two datacenters of the area, ours first. Their order does not matter on the wire. */
  readonly area: AreaPair;
  /**
   * The connection pool, which opens connections and identifies this server to its peers. One pool
   * serves the whole process.
   */
  readonly pool: ConnectionPool;
  /** Accepts the connections. One listener serves everything on the server port; it must be listening. */
  readonly listener: PortListener;
  /** The address at which servers of the other datacenter reach us. Default the listener's own address. */
  readonly localEndpoint?: Endpoint;
  /**
   * Whether the area uses TLS: true dials with TLS and refuses peers without it; false uses TLS only with
   * peers that ask for it. A function is asked each time if the pool has certificates, so the setting can
   * change while the area runs. Default: whether the pool has certificates.
   */
  readonly useTls?: boolean | (() => boolean);
  /**
   * Whether packets may go to an address; others are dropped. Peers name the addresses for answers and
   * indirect probes, so set it if they are not trusted. Default: every address.
   */
  readonly isDestination?: (to: Endpoint) => boolean;
  readonly clock?: Clock;
  readonly logger?: Logger;
  readonly metrics?: Metrics;
}

/** The options for gossip whose members are all in one datacenter, or in none. */
export interface LocalAreaTransportOptions extends Omit<AreaTransportOptions, 'area'> {
  /** Default: the datacenter of the pool's identity, if it has one. */
  readonly area?:
    | { readonly datacenter: string; readonly peerDatacenter?: string | undefined }
    | undefined;
}

export interface AreaPair {
  readonly datacenter: string;
  readonly peerDatacenter: string;
}

const AREA_RULES: OptionRules<
  Pick<AreaPair, 'datacenter'> & Partial<Pick<AreaPair, 'peerDatacenter'>>
> = {
  required: { datacenter: option.text },
  optional: { peerDatacenter: option.text },
};

const RULES: OptionRules<LocalAreaTransportOptions> = {
  required: {
    pool: option.methods<ConnectionPool>('acquire', 'open'),
    listener: option.methods<PortListener>('handle'),
  },
  optional: {
    ...TUNING_RULES,
    area: nestedOptions(AREA_RULES),
    localEndpoint: option.endpoint,
    useTls: option.rule('true, false or a function', (value) =>
      ['boolean', 'function'].includes(typeof value),
    ),
    isDestination: option.callback,
    clock: option.clock,
    logger: option.logger,
    metrics: option.metrics,
  },
};

/**
 * Carries one network area's gossip over the server port. Packets to a peer share one persistent
 * connection; each full state exchange has a connection of its own.
 *
 * Counts `area.packets.sent`, `.received` and `.dropped` (by reason), `area.links.rejected` and
 * `.held`. `area.connections.outgoing` is the number of persistent connections. For peers that do
 * not support those, it is a counter of opened connections. All metrics carry the label `area`.
 *
 * @throws AreaTransportError `INVALID_CONFIG`, `NOT_LISTENING`.
 */
export function createAreaTransport(
  options: AreaTransportOptions | LocalAreaTransportOptions,
): SwimTransport & AsyncDisposable {
  checkOptions<LocalAreaTransportOptions>(options, RULES, refuseOption);
  const { listener, pool, useTls = true } = options;
  if (options.useTls === true && pool.usesTls !== true)
    refuseOption(
      'useTls is true, but the pool has no certificates; give the pool tls, or leave useTls out',
    );
  const usesTls = typeof useTls === 'function' ? useTls : (): boolean => useTls;
  const datacenters = datacentersOf(options);
  const [datacenter, peerDatacenter] = datacenters;
  const peerFirst = [...datacenters].reverse();
  const localEndpoint = options.localEndpoint ?? listener.endpoint;
  if (localEndpoint === undefined)
    throw new AreaTransportError('NOT_LISTENING', 'the port listener is not listening');
  const tuning = resolveTuning(options);
  const context: AreaContext = {
    key: peerDatacenter === undefined ? datacenter : areaKey(datacenter, peerDatacenter),
    pool,
    listener,
    localEndpoint,
    tuning,
    peerOf: (endpoint) => peerOf(endpoint, peerFirst, usesTls()),
    isDestination: options.isDestination,
    admission: {
      fromDatacenters: datacenters,
      requiresTls: () => pool.usesTls === true && usesTls(),
    },
    clock: options.clock ?? systemClock,
    ...hostOutputs(options),
  };
  return disposableTransport({
    datagrams: new AreaDatagrams(context),
    streams: createAreaStreams(context),
    isAuthenticated: pool.usesTls === true && useTls === true,
  });
}

interface AreaContext {
  /** The area's name on the wire. */
  readonly key: string;
  readonly pool: ConnectionPool;
  readonly listener: PortListener;
  readonly localEndpoint: Endpoint;
  readonly tuning: Required<AreaTransportTuning>;
  readonly peerOf: (endpoint: Endpoint) => Peer;
  readonly isDestination: AreaTransportOptions['isDestination'];
  /** The rules for accepting a connection: the datacenter of the peer, and TLS. */
  readonly admission: {
    readonly fromDatacenters: readonly string[];
    readonly requiresTls: () => boolean;
  };
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

/** The one or two datacenters of an area, ours first. The empty text stands for none. */
function datacentersOf({ area, pool }: LocalAreaTransportOptions): [string] | [string, string] {
  if (area === undefined) return [pool.identity.datacenter];
  const { datacenter, peerDatacenter } = area;
  if (pool.identity?.datacenter === '')
    refuseOption(`area.datacenter is "${datacenter}", but the pool's identity has no datacenter`);
  if (datacenter === peerDatacenter)
    refuseOption(
      `area.peerDatacenter is "${peerDatacenter}", which is our own datacenter; leave it out for a single one`,
    );
  return peerDatacenter === undefined ? [datacenter] : [datacenter, peerDatacenter];
}

function peerOf(endpoint: Endpoint, datacenters: readonly string[], useTls: boolean): Peer {
  const { host, port, name } = endpoint;
  const datacenter = datacenterOfMember(name, datacenters);
  const whom = { host, port, useTls };
  if (name === undefined || datacenter === undefined) return { ...whom, datacenters };
  // Include the member's name: for a member that accepts no incoming connections, the pool finds
  // the reverse connection by that name.
  return { ...whom, name, datacenter };
}

function createAreaStreams(context: AreaContext): StreamTransport {
  const { key, pool, listener, localEndpoint, tuning } = context;
  const streams = createProtocolStreamTransport({
    protocol: 'gossip-stream',
    ...(key === '' ? {} : { area: key }),
    pool,
    listener,
    localEndpoint,
    peerOf: context.peerOf,
    ...context.admission,
  });
  return {
    listen: (accept, options) => streams.listen(accept, options),
    close: () => streams.close(),
    connect: (to, { timeoutMs }) =>
      streams.connect(to, { timeoutMs: Math.min(timeoutMs, tuning.dialTimeoutMs) }),
  };
}

class AreaDatagrams implements DatagramTransport {
  readonly #context: AreaContext;
  readonly #links = new Map<string, PacketLink>();
  readonly #labels: Readonly<Record<string, string>>;
  readonly #announce: Uint8Array;
  readonly #faults: FaultLog;
  #ingest: PacketIngest | undefined;
  #stopHandling: (() => void) | undefined;
  #pooledCount = 0;
  #isClosed = false;

  constructor(context: AreaContext) {
    this.#context = context;
    this.#faults = new FaultLog(context);
    this.#labels = { area: context.key };
    this.#announce = encodeAnnounce(formatEndpoint(context.localEndpoint));
  }

  listen(receive: DatagramHandler): Promise<Endpoint> {
    const { admission, clock, key, listener, localEndpoint, metrics, tuning } = this.#context;
    const { packetBytesMax, waitingPacketCountMax } = tuning;
    const labels = this.#labels;
    const limits = { packetBytesMax, waitingPacketCountMax };
    const ingest = new PacketIngest({ receive, ...limits, clock, metrics, labels });
    this.#ingest = ingest;
    const route = {
      protocol: 'gossip-packet',
      area: key,
      hidesUnprovenDatacenter: false,
      ...admission,
    };
    this.#stopHandling = listener.handle(route, ({ stream, isEncrypted }) =>
      ingest.attach(stream, () => isEncrypted || !admission.requiresTls()),
    );
    return Promise.resolve(localEndpoint);
  }

  send(to: Endpoint, bytes: Uint8Array): void {
    if (this.#ingest === undefined || this.#isClosed) return;
    if (this.#context.isDestination?.(to) === false) {
      this.#onDropped('no-destination', 1);
      return;
    }
    // Drop an oversized packet here: the peer would reject its frame and close the connection, and
    // all later packets would be lost.
    if (bytes.length > this.#context.tuning.packetBytesMax) {
      this.#onRefused(to, 'oversize', 'raise packetBytesMax at both ends');
      return;
    }
    const link = this.#link(to);
    if (link === undefined) {
      this.#onRefused(to, 'too-many-peers', 'raise linkCountMax');
      return;
    }
    this.#context.metrics.increment('area.packets.sent', 1, this.#labels);
    link.send(bytes);
  }

  close(): Promise<void> {
    this.#isClosed = true;
    this.#stopHandling?.();
    this.#ingest?.close();
    for (const link of this.#links.values()) link.close();
    this.#links.clear();
    return Promise.resolve();
  }

  #link(to: Endpoint): PacketLink | undefined {
    const peer = this.#context.peerOf(to);
    const key = [formatEndpoint(peer), peer.datacenter, peer.name, peer.useTls].join('|');
    const known = this.#links.get(key);
    if (known !== undefined) return known;
    if (this.#links.size >= this.#context.tuning.linkCountMax) this.#forgetIdle();
    if (this.#links.size >= this.#context.tuning.linkCountMax) return undefined;
    const link = this.#createLink(peer);
    this.#links.set(key, link);
    return link;
  }

  #createLink(peer: Peer): PacketLink {
    const { clock, key, metrics, pool, tuning } = this.#context;
    const { dialTimeoutMs } = tuning;
    return new PacketLink({
      ...tuning,
      acquire: () => pool.acquire(peer, 'gossip-packet', { area: key, dialTimeoutMs }),
      announce: this.#announce,
      clock,
      onDropped: (reason, count) => this.#onDropped(reason, count),
      onPooled: (change) => {
        this.#pooledCount += change;
        metrics.gauge('area.connections.outgoing', this.#pooledCount, this.#labels);
      },
      onUnpooled: () => metrics.increment('area.connections.outgoing', 1, this.#labels),
    });
  }

  #forgetIdle(): void {
    for (const [key, link] of this.#links) if (link.isIdle) this.#links.delete(key);
  }

  /** Drops a packet because of a limit of our own. The pool logs the faults of connections. */
  #onRefused(to: Endpoint, reason: PacketDropReason, cure: string): void {
    this.#onDropped(reason, 1);
    const address = formatEndpoint(to);
    const fields = { area: this.#context.key, address, reason, cure };
    this.#faults.raise(address, reason, 'packets to a member are dropped', fields);
  }

  #onDropped(reason: PacketDropReason, count: number): void {
    this.#context.metrics.increment('area.packets.dropped', count, { ...this.#labels, reason });
    this.#context.logger.debug('area packets dropped', { area: this.#context.key, reason, count });
  }
}
