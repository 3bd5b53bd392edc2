import { isIPv6 } from 'node:net';
import { isOwn, isWildcard } from './addresses.js';
import { statusOf } from './internals.js';
import type { NodeProcess } from './node-process.js';

/** The flag of `bind` for the option `ipv6Only`. Its other flags let sockets share a port. */
const IPV6_ONLY = 1;

export interface Binding {
  readonly host: string;
  readonly port: number;
  readonly flags: number;
}

/** Opens a port of the node in the world's network. Returns a function that closes it; undefined if it is taken. */
export type OpenPort = (port: number) => (() => void) | undefined;

/**
 * The bound sockets of one protocol in one process. The world's network has one socket for each port of a node,
 * whereas a program can bind a port on several addresses.
 */
export class PortTable<Socket> {
  readonly #node: NodeProcess;
  readonly #open: OpenPort;
  readonly #ports = new Map<number, { close: () => void; sockets: Map<Binding, Socket> }>();

  constructor(node: NodeProcess, open: OpenPort) {
    this.#node = node;
    this.#open = open;
  }

  /** Returns the status of a failure, or else the binding with its port. */
  bind(wanted: Binding, socket: Socket): Binding | number {
    if (!isWildcard(wanted.host) && !isOwn(this.#node, wanted.host))
      return statusOf('EADDRNOTAVAIL');
    const binding = { ...wanted, port: wanted.port || this.#freePort() };
    const entry = this.#ports.get(binding.port);
    for (const other of entry?.sockets.keys() ?? []) {
      if (!covers(other, binding.host) && !covers(binding, other.host)) continue;
      if (other.flags & binding.flags & ~IPV6_ONLY)
        this.#node.refuse('sharing a port by reuseAddr or reusePort');
      return statusOf('EADDRINUSE');
    }
    const close = entry?.close ?? this.#open(binding.port);
    if (close === undefined) return statusOf('EADDRINUSE');
    const sockets = entry?.sockets ?? new Map<Binding, Socket>();
    this.#ports.set(binding.port, { close, sockets: sockets.set(binding, socket) });
    return binding;
  }

  unbind(binding: Binding): void {
    const entry = this.#ports.get(binding.port);
    if (!entry?.sockets.delete(binding) || entry.sockets.size > 0) return;
    this.#ports.delete(binding.port);
    entry.close();
  }

  /** The socket that receives packets to this address and port. */
  find(host: string, port: number): Socket | undefined {
    for (const [binding, socket] of this.#ports.get(port)?.sockets ?? []) {
      if (covers(binding, host)) return socket;
    }
    return undefined;
  }

  /** Returns a taken port if there is no other. */
  #freePort(): number {
    let port = this.#node.choosePort();
    for (let left = this.#ports.size; left > 0 && this.#ports.has(port); left -= 1)
      port = this.#node.choosePort();
    return port;
  }
}

function covers({ host, flags }: Binding, address: string): boolean {
  if (host === '0.0.0.0') return !isIPv6(address);
  if (host === '::') return isIPv6(address) || !(flags & IPV6_ONLY);
  return host === address;
}
