import type {
  Clock,
  DatagramHandler,
  DatagramTransport,
  Disk,
  Endpoint,
  Network,
  Rng,
  StreamTransport,
} from '@konsul/runtime';
import type { ClockView, ClockViewOptions } from './clock-view.js';
import type { DiskImage } from './disk-image.js';
import type { MemoryNetwork } from './memory-network.js';
import { nameNotFound } from './network-error.js';
import type { RealWork } from './real-work.js';

/** The part of the world that a node may use during one run, from its start to its crash. */
export interface SimulatedNode {
  readonly name: string;
  /** The node's host on the network; an IPv4 address unless another name was chosen. */
  readonly address: string;
  /** 0 at the first start, and one more with each restart. */
  readonly incarnation: number;
  readonly clock: Clock;
  readonly rng: Rng;
  /** The node's disk. It stays the same over restarts, unless it is lost. */
  readonly disk: Disk;
  /** Makes a datagram transport of this node. Port 0 lets the network choose. */
  datagram(port: number): DatagramTransport;
  /** Makes a stream transport of this node. Port 0 lets the network choose. */
  stream(port: number): StreamTransport;
  /**
   * Starts to receive datagrams on a port, synchronously.
   * @returns a function that sends from this port.
   */
  openDatagrams(port: number, receive: DatagramHandler): DatagramTransport['send'];
  /** The address of a port of this node. */
  endpoint(port: number): Endpoint;
  /** Records a line in the trace of the world. */
  trace(text: string): void;
  /** Reports a defect in the node, which ends the run with `NODE_FAULT`. */
  fail(error: unknown): void;
}

/** A node as `addNode` gives it: with all that a whole program, such as the agent, needs of its host. */
export interface SimulatedHost extends SimulatedNode {
  /** `datagram` and `stream` as one object, for programs that take a network. */
  readonly network: Network;
  /**
   * Runs work that needs the real machine, such as compression in Node's thread pool. Virtual time
   * stands still until the work ends, so the work must not wait for anything in the world. Only the
   * world's asynchronous methods run it.
   */
  offload<Value>(work: () => Promise<Value>): Promise<Value>;
}

/** The node that a `World` gives to `boot`: a {@link SimulatedHost} that also resolves names. */
export interface ResolvingHost extends SimulatedHost {
  /**
   * Resolves a name of `world.dns` after a millisecond; it fits the option `lookup` of SWIM and Serf.
   * Rejects with the code `ENOTFOUND` when the name has no address.
   */
  lookup(host: string): Promise<readonly string[]>;
}

/** Starts a node with the transports, clock and disk of `node`. It is called again at each restart. */
export type Boot<Node extends SimulatedNode = SimulatedNode> = (node: Node) => void | Promise<void>;

export interface NodeOptions extends ClockViewOptions {
  /**
   * The node's host on the network. Default 10.0.0.1, 10.0.0.2 and so on, in the order
   * in which nodes are added.
   */
  readonly address?: string;
  /** The files that the node's disk begins with, from `world.disk(name).save()`. Default none. */
  readonly diskImage?: DiskImage | undefined;
  /**
   * Files that are durable on the node's disk before its first start, by their paths. A relative path starts
   * at the working directory. A lost disk does not get them again. Default none.
   */
  readonly files?: Readonly<Record<string, string | Uint8Array>> | undefined;
  /**
   * The working directory at each start. It is made on the node's disk if it is missing. It needs
   * `interceptsNodeApis`. Default: that of the test.
   */
  readonly cwd?: string | URL | undefined;
}

/** The parts of a node for one run. */
export interface NodeParts {
  readonly name: string;
  readonly address: string;
  readonly incarnation: number;
  readonly clock: ClockView;
  readonly rng: Rng;
  readonly disk: Disk;
  readonly network: MemoryNetwork;
  readonly realWork: RealWork;
  readonly resolve: (host: string) => readonly string[] | undefined;
  readonly trace: (text: string) => void;
  readonly fail: (error: unknown) => void;
}

const LOOKUP_MS = 1;

export function createSimulatedNode(parts: NodeParts): ResolvingHost {
  const { name, address, incarnation, clock, rng, disk, network, realWork, trace, fail } = parts;
  const endpoint = (port: number): Endpoint => ({ host: address, port });
  const own: Network = {
    datagram: (port) => network.datagram(endpoint(port)),
    stream: (port) => network.stream(endpoint(port)),
  };
  return {
    name,
    address,
    incarnation,
    clock,
    rng,
    disk,
    endpoint,
    trace,
    fail,
    network: own,
    ...own,
    async lookup(host) {
      await new Promise<void>((resolve) => clock.schedule(clock.nowMs() + LOOKUP_MS, resolve));
      const addresses = parts.resolve(host) ?? [];
      if (addresses.length === 0) throw nameNotFound(host);
      return addresses;
    },
    offload: (work) => realWork.add(work, clock),
    openDatagrams(port, receive) {
      const transport = network.datagram(endpoint(port));
      transport.listen(receive).catch(fail);
      return (to, bytes) => transport.send(to, bytes);
    },
  };
}
