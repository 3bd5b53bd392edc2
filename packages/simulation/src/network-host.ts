import type { ByteStream, Endpoint } from '@konsul/runtime';

/** A bound datagram socket. */
export interface DatagramSocket {
  readonly endpoint: Endpoint;
  receive(from: Endpoint, bytes: Uint8Array): void;
}

/** One end of a stream, as its host handles it. */
export interface HostedStream extends ByteStream {
  /** The process that owns this end was killed, and maybe its whole machine went down. */
  kill(isMachineDown: boolean): void;
  /** Breaks both ends with `ECONNRESET`, as a firewall or a proxy may. Bytes on their way are lost. */
  sever(): void;
  exit(): void;
  /** Schedules delivery of the pending events to the handlers, at the end of this turn. */
  scheduleDispatch(): void;
  /** Registers a callback for the moment when this end is closed or broken. */
  onGone(callback: () => void): void;
}

/** The addresses of a connection as its program gave them. Within a host, they can be loopback addresses. */
export interface DialedAddresses {
  readonly from: string;
  readonly to: string;
}

/** A listening stream socket. */
export interface StreamListener {
  /** Whether the socket listens on the dialed address. Default: it does. */
  readonly admits?: ((addresses: DialedAddresses | undefined) => boolean) | undefined;
  accept(stream: HostedStream, addresses: DialedAddresses | undefined): void;
}

const EPHEMERAL_PORT_MIN = 32_768;
const EPHEMERAL_PORT_MAX = 60_999;

/**
 * One machine of the network with one process on it: bound sockets, open streams, and whether the machine is
 * up and the process is suspended. Owned by MemoryNetwork.
 */
export class NetworkHost {
  readonly address: string;
  readonly datagramSockets: Map<number, DatagramSocket> = new Map();
  readonly listeners: Map<number, StreamListener> = new Map();
  readonly streams: Set<HostedStream> = new Set();
  /** The instant until which each link with limited bandwidth is busy, by target. */
  readonly linkBusyUntilMs: Map<string, number> = new Map();
  isUp = true;
  isHeld = false;
  /**
   * Identifies the current process on this host. Sockets and callbacks of earlier processes have no
   * effect.
   */
  incarnation = 0;
  #held: (() => void)[] = [];
  #heldDatagramCount = 0;
  #nextPort = EPHEMERAL_PORT_MIN;

  constructor(address: string) {
    this.address = address;
  }

  /**
   * Runs a callback in the host's process: at once, or when the process resumes if it is suspended.
   * The callback is dropped if the process is killed before that.
   */
  call(callback: () => void): void {
    const { incarnation } = this;
    if (!this.isHeld) {
      callback();
      return;
    }
    this.#held.push(() => {
      if (this.incarnation === incarnation) callback();
    });
  }

  /**
   * Like `call`, for the delivery of a datagram.
   * @returns false, and drops the callback, when the process is suspended and `waitingCountMax`
   * datagrams are waiting already.
   */
  callWithDatagram(callback: () => void, waitingCountMax: number): boolean {
    if (this.isHeld) {
      if (this.#heldDatagramCount >= waitingCountMax) return false;
      this.#heldDatagramCount += 1;
    }
    this.call(callback);
    return true;
  }

  /** Resumes the process. @returns the callbacks that waited, in order, for the caller to run. */
  release(): (() => void)[] {
    this.isHeld = false;
    const held = this.#held;
    this.#held = [];
    this.#heldDatagramCount = 0;
    return held;
  }

  /** Ends the process and everything that it had open. */
  killProcess(): void {
    this.incarnation += 1;
    this.release();
    this.datagramSockets.clear();
    this.listeners.clear();
    this.streams.clear();
  }

  /**
   * Returns the port `wanted`, or any free port if `wanted` is 0. Returns undefined if the wanted
   * port is taken or no port is free.
   */
  choosePort(wanted: number, taken: ReadonlyMap<number, unknown>): number | undefined {
    if (wanted !== 0) return taken.has(wanted) ? undefined : wanted;
    const portCount = EPHEMERAL_PORT_MAX - EPHEMERAL_PORT_MIN + 1;
    for (let attempt = 0; attempt < portCount; attempt += 1) {
      const port = this.#nextPort;
      this.#nextPort = port === EPHEMERAL_PORT_MAX ? EPHEMERAL_PORT_MIN : port + 1;
      if (!taken.has(port)) return port;
    }
    return undefined;
  }
}
