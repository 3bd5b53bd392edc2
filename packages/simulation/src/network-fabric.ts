import type { Endpoint, Rng } from '@konsul/runtime';
import { NetworkFaults } from './network-faults.js';
import { NetworkHost } from './network-host.js';
import { drawLatencyMs, happens, LOOPBACK_LINK, type ResolvedLink } from './network-link.js';
import type { MemoryNetworkOptions, NetworkEvent, NetworkEventType } from './network-options.js';
import { NetworkResets } from './network-resets.js';
import type { VirtualClock } from './virtual-clock.js';

/** Something that waits for a cut network path. It is woken when the path may be open again. */
export interface Stalled {
  wake(): void;
}

/** The wait before lost bytes of a stream are sent again. It doubles with each attempt. */
const RETRANSMIT_MS = 200;
const RETRANSMIT_COUNT_MAX = 8;

/** The state that all transports of one memory network share. */
export class NetworkFabric {
  readonly clock: VirtualClock;
  readonly rng: Rng;
  readonly faults: NetworkFaults;
  readonly resets: NetworkResets;
  readonly limits: Required<
    Pick<
      MemoryNetworkOptions,
      | 'datagramBytesMax'
      | 'waitingDatagramCountMax'
      | 'underWayCountMax'
      | 'streamBufferBytesMax'
      | 'streamStallTimeoutMs'
    >
  >;
  readonly stalled: Set<Stalled> = new Set();
  /** Are called when a cut begins or a machine goes down. */
  readonly faultWatchers: Set<() => void> = new Set();
  /** Number of datagrams on their way. */
  underWayCount = 0;
  readonly observeMessage: MemoryNetworkOptions['observeMessage'];
  readonly #hosts = new Map<string, NetworkHost>();
  readonly #counts = new Map<NetworkEventType, number>();
  readonly #observe: ((event: NetworkEvent) => void) | undefined;
  readonly #resolve: MemoryNetworkOptions['resolve'];

  constructor(options: MemoryNetworkOptions) {
    this.clock = options.clock;
    this.rng = options.rng;
    this.faults = new NetworkFaults(options.link ?? {});
    this.resets = new NetworkResets(this.#hosts, this.rng);
    this.#observe = options.observe;
    this.observeMessage = options.observeMessage;
    this.#resolve = options.resolve;
    this.limits = {
      datagramBytesMax: options.datagramBytesMax ?? 65_507,
      waitingDatagramCountMax: options.waitingDatagramCountMax ?? 1024,
      underWayCountMax: options.underWayCountMax ?? 1_000_000,
      streamBufferBytesMax: options.streamBufferBytesMax ?? 64 * 1024 * 1024,
      streamStallTimeoutMs: options.streamStallTimeoutMs ?? 15_000,
    };
  }

  host(address: string): NetworkHost {
    let host = this.#hosts.get(address);
    if (host === undefined) {
      host = new NetworkHost(address);
      this.#hosts.set(address, host);
    }
    return host;
  }

  /** A host, if it exists already. */
  findHost(address: string): NetworkHost | undefined {
    return this.#hosts.get(address);
  }

  /** Replaces a name by its first address. @returns undefined for a name without addresses. */
  resolve(from: NetworkHost, to: Endpoint): Endpoint | undefined {
    const addresses = this.#resolve?.(to.host, from.address);
    if (addresses === undefined) return to;
    const [host] = addresses;
    return host === undefined ? undefined : { ...to, host };
  }

  canPass(from: NetworkHost, to: NetworkHost, toPort?: number, isAcknowledgement = false): boolean {
    if (!from.isUp || !to.isUp) return false;
    return from === to || !this.faults.isCut(from.address, to.address, toPort, isAcknowledgement);
  }

  linkOf(from: NetworkHost, to: NetworkHost): ResolvedLink {
    return from === to ? LOOPBACK_LINK : this.faults.linkOf(from.address, to.address);
  }

  /**
   * Reserves time on a link with limited bandwidth.
   * @returns the time until these bytes have been transmitted, including the wait for earlier
   * bytes.
   */
  occupyMs(from: NetworkHost, to: NetworkHost, lengthBytes: number): number {
    const { bandwidthBytesPerMs } = this.linkOf(from, to);
    if (bandwidthBytesPerMs === Number.POSITIVE_INFINITY) return 0;
    const nowMs = this.clock.nowMs();
    const startMs = Math.max(nowMs, from.linkBusyUntilMs.get(to.address) ?? 0);
    const untilMs = startMs + lengthBytes / bandwidthBytesPerMs;
    from.linkBusyUntilMs.set(to.address, untilMs);
    return untilMs - nowMs;
  }

  /** Bytes that are waiting for a link with limited bandwidth. */
  waitingBytes(from: NetworkHost, to: NetworkHost): number {
    const { bandwidthBytesPerMs } = this.linkOf(from, to);
    if (bandwidthBytesPerMs === Number.POSITIVE_INFINITY) return 0;
    const busyMs = (from.linkBusyUntilMs.get(to.address) ?? 0) - this.clock.nowMs();
    return Math.max(0, busyMs) * bandwidthBytesPerMs;
  }

  /**
   * The time that a segment of a stream takes to arrive. A segment that the link loses is
   * retransmitted, so loss only adds delay and no bytes go missing.
   */
  segmentMs(from: NetworkHost, to: NetworkHost, lengthBytes: number): number {
    const link = this.linkOf(from, to);
    let ms = this.occupyMs(from, to, lengthBytes) + drawLatencyMs(link.latency, this.rng);
    for (let attempt = 0; attempt < RETRANSMIT_COUNT_MAX; attempt += 1) {
      if (!happens(link.lossRatio, this.rng)) break;
      ms += RETRANSMIT_MS * 2 ** attempt;
    }
    return ms;
  }

  /** Lets everything that is stalled try again. Call it when a path may have opened. */
  wakeStalled(): void {
    for (const stalled of [...this.stalled]) stalled.wake();
  }

  noteFault(): void {
    for (const watcher of this.faultWatchers) watcher();
  }

  count(type: NetworkEventType): number {
    return this.#counts.get(type) ?? 0;
  }

  note(type: NetworkEventType, from: Endpoint, to: Endpoint, detail: NetworkDetail = {}): void {
    this.#counts.set(type, this.count(type) + 1);
    this.#observe?.({ type, from, to, ...detail });
  }
}

type NetworkDetail = Pick<NetworkEvent, 'bytes' | 'reason'>;
