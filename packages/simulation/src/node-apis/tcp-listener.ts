import type { MemoryStream } from '../memory-stream.js';
import type { MemoryStreamTransport } from '../memory-stream-transport.js';
import type { DialedAddresses } from '../network-host.js';
import { addressInfo, asSeenBy } from './addresses.js';
import { type NodeProcess, perProcess } from './node-process.js';
import { type Binding, PortTable } from './port-table.js';
import { TcpHandle } from './tcp-handle.js';

const listenersOf = perProcess((node) => {
  const table: PortTable<TcpListener> = new PortTable(node, (port) => {
    // The host would give a crashed process the ports of the next one.
    if (!node.isAlive()) return () => undefined;
    const find = (addresses?: DialedAddresses): TcpListener | undefined =>
      table.find(addresses?.to ?? node.host.address, port);
    const transport = node.host.stream(port) as MemoryStreamTransport;
    const isOpen = transport.listenAtOnce({
      admits: (addresses) => find(addresses) !== undefined,
      accept(stream, addresses) {
        const listener = find(addresses);
        if (listener === undefined) stream.destroy();
        else listener.accept(stream as MemoryStream, addresses);
      },
    });
    return isOpen ? () => transport.stopListening() : undefined;
  });
  return table;
});

/** Takes the place of the native handle of a `net.Server`, which calls the public members by Node's names. */
export class TcpListener {
  /** Node sets this function, which creates the socket. */
  onconnection: ((status: number, native: object) => void) | undefined;
  readonly #node: NodeProcess;
  readonly #onAccepted: (handle: TcpHandle) => void;
  readonly #holds = (): boolean => true;
  #binding: Binding;

  /** @param onAccepted - is called when Node has created the socket of a connection, or has dropped it. */
  constructor(node: NodeProcess, wanted: Binding, onAccepted: (handle: TcpHandle) => void) {
    this.#node = node;
    this.#binding = wanted;
    this.#onAccepted = node.bind((handle) => {
      this.onconnection?.(0, handle.native);
      onAccepted(handle);
    });
  }

  listen(): number {
    const bound = listenersOf(this.#node).bind(this.#binding, this);
    if (typeof bound === 'number') return bound;
    this.#binding = bound;
    this.ref();
    return 0;
  }

  close(): void {
    this.unref();
    listenersOf(this.#node).unbind(this.#binding);
  }

  getsockname(into: object): number {
    Object.assign(into, addressInfo(this.#binding));
    return 0;
  }

  ref(): void {
    this.#node.holds.add(this.#holds);
  }

  unref(): void {
    this.#node.holds.delete(this.#holds);
  }

  accept(stream: MemoryStream, addresses: DialedAddresses | undefined): void {
    const { local, remote } = stream;
    const { host } = this.#binding;
    // As in Node, the events of the socket do not have the context of the server.
    const handle = this.#node.run(() => new TcpHandle(this.#node));
    handle.open(
      stream,
      asSeenBy(host, { host: addresses?.to ?? local.host, port: local.port }),
      asSeenBy(host, { host: addresses?.from ?? remote.host, port: remote.port }),
    );
    this.#onAccepted(handle);
  }
}
