import type { ByteStream, ConnectOptions, Endpoint, StreamTransport } from '@konsul/runtime';
import { createStreamPair, type MemoryStream } from './memory-stream.js';
import {
  addressInUse,
  connectionRefused,
  dialTimedOut,
  nameNotFound,
  transportClosed,
} from './network-error.js';
import type { NetworkFabric } from './network-fabric.js';
import type { DialedAddresses, HostedStream, NetworkHost, StreamListener } from './network-host.js';

interface DialOrigin {
  readonly fromPort?: number;
  readonly addresses?: DialedAddresses;
}

interface Dial {
  readonly to: Endpoint;
  readonly local: Endpoint;
  readonly addresses: DialedAddresses | undefined;
  settle(outcome: MemoryStream | Error): void;
}

/** A stream transport on a memory network; made by `MemoryNetwork.stream`. */
export class MemoryStreamTransport implements StreamTransport {
  readonly #fabric: NetworkFabric;
  readonly #host: NetworkHost;
  readonly #incarnation: number;
  readonly #wantedPort: number;
  readonly #dials = new Set<Dial>();
  readonly #streams = new Set<HostedStream>();
  #listeningPort: number | undefined;
  #isClosed = false;

  constructor(fabric: NetworkFabric, endpoint: Endpoint) {
    this.#fabric = fabric;
    this.#host = fabric.host(endpoint.host);
    this.#incarnation = this.#host.incarnation;
    this.#wantedPort = endpoint.port;
  }

  listen(accept: (stream: ByteStream) => void): Promise<Endpoint> {
    if (this.#isClosed) return Promise.reject(transportClosed());
    if (!this.#isAlive()) return new Promise(() => undefined);
    const endpoint = this.listenAtOnce({ accept: (stream) => accept(stream) });
    if (endpoint !== undefined) return Promise.resolve(endpoint);
    return Promise.reject(addressInUse(this.#host.address, this.#wantedPort));
  }

  /** Like `listen`. Returns undefined if the port is taken. */
  listenAtOnce(listener: StreamListener): Endpoint | undefined {
    const { listeners, address } = this.#host;
    const port = this.#host.choosePort(this.#wantedPort, listeners);
    if (port === undefined) return undefined;
    this.#listeningPort = port;
    listeners.set(port, {
      admits: listener.admits,
      accept: (stream, addresses) => {
        this.#track(stream);
        this.#host.call(() => listener.accept(stream, addresses));
      },
    });
    return { host: address, port };
  }

  connect(wanted: Endpoint, { timeoutMs }: ConnectOptions): Promise<ByteStream> {
    return this.connectFrom({}, wanted, timeoutMs);
  }

  chooseOutgoingPort(): number {
    return this.#host.choosePort(0, this.#host.listeners) ?? 0;
  }

  /** Like `connect`, for a caller that has chosen its end of the connection. */
  connectFrom(origin: DialOrigin, wanted: Endpoint, timeoutMs: number): Promise<MemoryStream> {
    if (this.#isClosed) return Promise.reject(transportClosed());
    if (!this.#isAlive()) return new Promise(() => undefined);
    const to = this.#fabric.resolve(this.#host, wanted);
    if (to === undefined) return Promise.reject(nameNotFound(wanted.host));
    const { clock } = this.#fabric;
    const port = origin.fromPort ?? this.chooseOutgoingPort();
    return new Promise((resolve, reject) => {
      const cancelTimer = clock.schedule(clock.nowMs() + timeoutMs, () => {
        if (!this.#isAlive()) return;
        this.#fabric.note('stream-timed-out', dial.local, to);
        dial.settle(dialTimedOut(to));
      });
      const dial: Dial = {
        to,
        local: { host: this.#host.address, port },
        addresses: origin.addresses,
        settle: (outcome) => {
          // Do nothing if the process was killed: its promises must never settle, although its
          // timers may still fire.
          if (!this.#isAlive() || !this.#dials.delete(dial)) return;
          cancelTimer();
          this.#host.call(() => (outcome instanceof Error ? reject(outcome) : resolve(outcome)));
        },
      };
      this.#dials.add(dial);
      this.#knock(dial);
    });
  }

  /** Frees the port, and leaves accepted streams open. */
  stopListening(): void {
    if (!this.#isAlive()) return;
    if (this.#listeningPort !== undefined) this.#host.listeners.delete(this.#listeningPort);
    this.#listeningPort = undefined;
  }

  close(): Promise<void> {
    this.#isClosed = true;
    if (!this.#isAlive()) return new Promise(() => undefined);
    this.stopListening();
    for (const dial of [...this.#dials]) dial.settle(transportClosed());
    for (const stream of this.#streams) stream.destroy();
    this.#streams.clear();
    // Resolve only after the `close` handlers of the destroyed streams have run. They were deferred
    // first, so they run first.
    return new Promise((resolve) => this.#fabric.clock.defer(() => this.#host.call(resolve)));
  }

  /** Sends the connection request. If the path is cut, the attempt ends by its timeout. */
  #knock(dial: Dial): void {
    const { clock } = this.#fabric;
    const target = this.#fabric.host(dial.to.host);
    const atMs = clock.nowMs() + this.#fabric.segmentMs(this.#host, target, 0);
    clock.schedule(atMs, () => {
      if (!this.#dials.has(dial) || !this.#isAlive()) return;
      if (this.#fabric.canPass(this.#host, target, dial.to.port)) this.#answer(dial, target);
    });
  }

  #answer(dial: Dial, target: NetworkHost): void {
    const fabric = this.#fabric;
    const { clock } = fabric;
    const listener = target.listeners.get(dial.to.port);
    const answerAtMs = clock.nowMs() + fabric.segmentMs(target, this.#host, 0);
    if (listener === undefined || listener.admits?.(dial.addresses) === false) {
      fabric.note('stream-refused', dial.local, dial.to);
      clock.schedule(answerAtMs, () => {
        if (fabric.canPass(target, this.#host)) dial.settle(connectionRefused(dial.to));
      });
      return;
    }
    const { client, server } = createStreamPair(
      { fabric, host: this.#host, local: dial.local, remote: dial.to },
      { fabric, host: target, local: dial.to, remote: dial.local },
    );
    fabric.note('stream-opened', dial.local, dial.to);
    listener.accept(server, dial.addresses);
    clock.schedule(answerAtMs, () => {
      const isHeard = fabric.canPass(target, this.#host);
      if (isHeard && this.#isAlive() && this.#dials.has(dial)) {
        this.#track(client);
        dial.settle(client);
      } else {
        // The client's side of the stream will never be handed to its owner, so destroy it; that
        // closes the stream for the server too.
        client.destroy();
      }
    });
  }

  /** Whether the process for which this transport was made is still running. */
  #isAlive(): boolean {
    return this.#host.incarnation === this.#incarnation;
  }

  #track(stream: HostedStream): void {
    this.#streams.add(stream);
    stream.onGone(() => this.#streams.delete(stream));
  }
}
