import {
  type DatagramTransport,
  disposable,
  type Endpoint,
  type StreamTransport,
} from '@konsul/runtime/internal';
import { MemoryDatagramTransport } from './memory-datagram-transport.js';
import { MemoryStreamTransport } from './memory-stream-transport.js';
import { NetworkFabric } from './network-fabric.js';
import { type Cut, type LinkScope, oneWayCut, partitionCut, type Undo } from './network-faults.js';
import type { LinkOptions } from './network-link.js';
import type { MemoryNetworkOptions, NetworkEventType } from './network-options.js';

/**
 * A network in memory, on virtual time: datagrams and streams between hosts, with the faults of a real
 * network. All random choices come from one generator, so a seed determines every packet.
 *
 * Host names are free text. A host exists as soon as a transport is made for it.
 *
 * @remarks Datagrams that are on their way when a cut begins are lost. Bytes of streams wait until the cut
 * ends; if that takes too long, the stream breaks with `ETIMEDOUT`.
 */
export class MemoryNetwork {
  readonly #fabric: NetworkFabric;

  constructor(options: MemoryNetworkOptions) {
    this.#fabric = new NetworkFabric(options);
    if (options.linkBetween !== undefined) {
      this.#fabric.faults.setLinkBetween(options.linkBetween);
    }
  }

  /** Makes a datagram transport at `at`. Port 0 lets the network choose a port when the transport listens. */
  datagram(at: Endpoint): DatagramTransport & AsyncDisposable {
    return disposable(new MemoryDatagramTransport(this.#fabric, at));
  }

  /** Makes a stream transport at `at`. Port 0 lets the network choose a port when the transport listens. */
  stream(at: Endpoint): StreamTransport & AsyncDisposable {
    return disposable(new MemoryStreamTransport(this.#fabric, at));
  }

  /** Cuts hosts in different groups off from each other. Hosts in no group reach all hosts. */
  partition(groups: readonly (readonly string[])[]): Undo {
    return this.cut(partitionCut(groups));
  }

  /** Cuts one direction: nothing gets from `from` to `to`. */
  block(from: readonly string[], to: readonly string[]): Undo {
    return this.cut(oneWayCut(from, to));
  }

  /**
   * Cuts every path for which the function returns true, until it is undone.
   *
   * @param port - cuts only the datagrams and streams to this listening port, as a firewall does.
   * @param isDataOnly - lets acknowledgements pass, so that open streams flow in the other direction.
   */
  cut(cut: Cut, port?: number, isDataOnly = false): Undo {
    const undo = this.#fabric.faults.cut(cut, port, isDataOnly);
    this.#fabric.noteFault();
    return () => {
      undo();
      this.#fabric.wakeStalled();
    };
  }

  /**
   * Resets one stream: the first whose bytes arrive over a path for which the function returns true.
   * These bytes are lost, and both ends get `ECONNRESET`.
   *
   * @returns a function that ends the wait. If no bytes have come, it resets an idle stream of such a path.
   */
  reset(path: Cut): Undo {
    return this.#fabric.resets.add(path);
  }

  /** Ends all cuts. Overrides of links stay. */
  heal(): void {
    this.#fabric.faults.removeCuts();
    this.#fabric.wakeStalled();
  }

  /**
   * Changes the options of links until it is undone. The latest override wins.
   *
   * @throws SimulationError `OPTION_INVALID`.
   */
  override(link: LinkOptions, scope: LinkScope = {}): Undo {
    return this.#fabric.faults.override(link, scope);
  }

  /** Models a power failure: the process is gone, and its peers get neither a close nor a reset. */
  takeDown(host: string): void {
    const target = this.#fabric.host(host);
    for (const stream of target.streams) stream.kill(true);
    target.killProcess();
    target.isUp = false;
    this.#fabric.noteFault();
  }

  /** Starts the machine again, with no process on it. */
  bringUp(host: string): void {
    this.#fabric.host(host).isUp = true;
    this.#fabric.wakeStalled();
  }

  /**
   * Kills the process on a host, but not the machine. Unlike with `takeDown`, the peers of its
   * streams get a close or a reset.
   */
  killProcess(host: string): void {
    const target = this.#fabric.host(host);
    for (const stream of target.streams) stream.kill(false);
    target.killProcess();
  }

  /** Closes the streams of a process that exits, in order. Call `killProcess` afterwards. */
  closeStreams(host: string): void {
    for (const stream of this.#fabric.host(host).streams) stream.exit();
  }

  /** Suspends the process on a host. Incoming data wait, within limits, until `release`. */
  hold(host: string): void {
    this.#fabric.host(host).isHeld = true;
  }

  /** Resumes the process and delivers the waiting data at this instant, in order. */
  release(host: string): void {
    const target = this.#fabric.host(host);
    const { clock } = this.#fabric;
    for (const callback of target.release()) clock.defer(() => target.call(callback));
    for (const stream of target.streams) stream.scheduleDispatch();
  }

  /** Number of events of this type so far. */
  count(type: NetworkEventType): number {
    return this.#fabric.count(type);
  }
}
