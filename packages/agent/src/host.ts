import {
  type Clock,
  createSystemRng,
  type Disk,
  type Network,
  nodeDisk,
  type Rng,
  systemClock,
} from '@konsul/runtime';

/** The memory of the process in which a server runs. All figures include buffers. */
export interface HostHeap {
  /** The size at which the process runs out of memory, as a whole number. */
  readonly limitBytes: number;
  /**
   * Whether a collection keeps the garbage that is made while it runs, as one that runs in steps
   * does. A server then believes the lowest size of its last collections.
   */
  readonly keepsNewGarbage?: boolean | undefined;
  /** The present size, garbage included. */
  usedBytes(): number;
  /**
   * Calls `listener` after each collection of the whole heap, with the size that is left.
   * @returns a function that stops the calls.
   */
  onCollected(listener: (liveBytes: number) => void): () => void;
  /** Starts a collection of the whole heap. */
  startCollection(): void;
}

/**
 * The machine under an agent. Each part that is left out is that of the real machine.
 *
 * Configuration files, certificates, scripts, proxies, and requests to other programs always
 * use the real machine.
 */
export interface AgentHost {
  readonly clock?: Clock | undefined;
  /** Also makes the secrets of tokens, so it must be unpredictable outside of tests. */
  readonly rng?: Rng | undefined;
  /** Holds the data directory and the automatic backups. */
  readonly disk?: Disk | undefined;
  /** Carries gossip, the server port, HTTP and DNS. Addresses must be IP addresses, not names. */
  readonly network?: Network | undefined;
  /** Carries the probes of HTTP and TCP checks without TLS. Other probes use the real machine. */
  readonly probeNetwork?: Network | undefined;
  /**
   * Whether the machine has an IP address at present; undefined: it cannot tell. With a `network`,
   * the default is to ask nobody.
   */
  readonly hasAddress?: ((address: string) => Promise<boolean | undefined>) | undefined;
  /** Runs work that waits for Node's thread pool. A simulation stops its time meanwhile. */
  readonly offload?: (<Value>(work: () => Promise<Value>) => Promise<Value>) | undefined;
  /**
   * Lets a server refuse new data before its heap is full; see `createProcessHeap`. Default: none,
   * since the heap belongs to the application.
   */
  readonly heap?: HostHeap | undefined;
  /**
   * The size of the heap, for an agent without `heap`. Its caches of long lists grow with it. A server
   * tracks its agents' cached answers in a tenth of it, or of 2 GiB if there is none.
   */
  readonly heapLimitBytes?: number | undefined;
}

/** Runs work that leaves the event loop for Node's thread pool, such as compression. */
export type Offload = <Value>(work: () => Promise<Value>) => Promise<Value>;

/** A host with all its parts. Without a network, each listener uses the machine's sockets. */
export interface Host {
  readonly clock: Clock;
  readonly rng: Rng;
  readonly disk: Disk;
  readonly network: Network | undefined;
  readonly probeNetwork?: Network | undefined;
  readonly hasAddress?: AgentHost['hasAddress'];
  readonly heap?: HostHeap | undefined;
  readonly heapLimitBytes?: number | undefined;
  readonly offload: Offload;
}

/** Fills in the parts of the real machine. */
export function resolveHost(host: AgentHost = {}): Host {
  return {
    clock: host.clock === undefined ? systemClock : withWholeDates(host.clock),
    rng: host.rng ?? createSystemRng(),
    disk: host.disk ?? nodeDisk,
    network: host.network,
    probeNetwork: host.probeNetwork,
    hasAddress: host.hasAddress,
    heap: host.heap,
    heapLimitBytes: host.heapLimitBytes,
    offload: (work) => host.offload?.(work) ?? work(),
  };
}

/**
 * Dates are stored as integers, and a `Clock` may give fractions. The new object also gives each agent
 * its own queue of turns, even if several are given the same clock.
 */
function withWholeDates(clock: Clock): Clock {
  return {
    nowMs: () => clock.nowMs(),
    wallMs: () => Math.floor(clock.wallMs()),
    schedule: (atMs, callback) => clock.schedule(atMs, callback),
    defer: (callback) => clock.defer(callback),
  };
}
