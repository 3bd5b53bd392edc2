import {
  type ByteStream,
  type Clock,
  type DatagramHandler,
  type Endpoint,
  labelMessage,
  type Metrics,
  parseEndpoint,
  wantsLabels,
} from '@konsul/runtime/internal';
import { encodePong, LinkDecoder, type LinkFrame } from '../core/link-frames.js';

export interface PacketIngestOptions {
  readonly receive: DatagramHandler;
  readonly packetBytesMax: number;
  /**
   * The most packets that may wait for delivery to the gossip layer. At this limit, reading from
   * the connections pauses.
   */
  readonly waitingPacketCountMax: number;
  readonly clock: Clock;
  readonly metrics: Metrics;
  readonly labels: Readonly<Record<string, string>>;
}

interface WaitingPacket {
  readonly from: Endpoint;
  readonly bytes: Uint8Array;
}

/** One accepted connection. */
interface Inlet {
  readonly stream: ByteStream;
  readonly decoder: LinkDecoder;
  from: Endpoint | undefined;
  /** True while the connection is left unread because too many packets wait. */
  isHeld: boolean;
  isClosed: boolean;
}

/**
 * Maximum number of packets delivered in one turn of the event loop. The rest wait for the next
 * turn.
 */
const PACKET_COUNT_PER_TURN = 128;

/**
 * Receives the packets of all connections of an area, and delivers a limited number in each turn of
 * the event loop. When too many packets wait, reading from the connections pauses until half of the
 * packets are delivered. This backpressure first fills the peer's kernel buffer, and then makes the
 * peer hold back the rest.
 */
export class PacketIngest {
  readonly #options: PacketIngestOptions;
  readonly #inlets = new Set<Inlet>();
  #waiting: WaitingPacket[] = [];
  #isDeliveryScheduled = false;
  #isClosed = false;

  constructor(options: PacketIngestOptions) {
    this.#options = options;
  }

  /** Reads one accepted connection until it closes, or until bytes arrive while it is not admitted. */
  attach(stream: ByteStream, isAdmitted: () => boolean = () => true): void {
    const decoder = new LinkDecoder({ packetBytesMax: this.#options.packetBytesMax });
    const inlet: Inlet = { stream, decoder, from: undefined, isHeld: false, isClosed: false };
    this.#inlets.add(inlet);
    stream.setHandlers({
      data: (bytes) => {
        if (!isAdmitted()) return stream.destroy();
        decoder.push(bytes);
        this.#read(inlet);
      },
      end: () => stream.end(),
      close: () => this.#onStreamClosed(inlet),
    });
  }

  /** Closes every connection, and drops the received packets that were not handed over yet. */
  close(): void {
    this.#isClosed = true;
    this.#waiting = [];
    for (const { stream } of this.#inlets) stream.destroy();
    this.#inlets.clear();
  }

  get #isFull(): boolean {
    return this.#waiting.length >= this.#options.waitingPacketCountMax;
  }

  #read(inlet: Inlet): void {
    while (!this.#isFull && !this.#isClosed) {
      const frame = inlet.decoder.next();
      if (frame === undefined) break;
      if (!this.#onFrame(inlet, frame)) {
        this.#reject(inlet, 'not-announced');
        return;
      }
    }
    if (inlet.decoder.rejected !== undefined) this.#reject(inlet, inlet.decoder.rejected);
    else if (this.#isFull && !inlet.isHeld) this.#hold(inlet);
  }

  /**
   * Handles one received frame.
   * @returns false if the peer broke the protocol: it sent a packet before announcing its address,
   * or announced an invalid address.
   */
  #onFrame(inlet: Inlet, frame: LinkFrame): boolean {
    if (frame.type === 'announce') {
      const endpoint = parseEndpoint(frame.endpoint, 0);
      if (endpoint === undefined || endpoint.port === 0) return false;
      inlet.from = endpoint;
    } else if (frame.type === 'packet') {
      if (inlet.from === undefined) return false;
      this.#waiting.push({ from: inlet.from, bytes: frame.bytes });
      this.#scheduleDelivery();
    } else if (frame.type === 'ping') {
      const pong = encodePong();
      if (wantsLabels()) labelMessage(pong, { text: 'area pong', kind: 'heartbeat' });
      inlet.stream.write(pong);
    }
    return true;
  }

  #reject(inlet: Inlet, reason: string): void {
    this.#inlets.delete(inlet);
    this.#options.metrics.increment('area.links.rejected', 1, { ...this.#options.labels, reason });
    inlet.stream.destroy();
  }

  #hold(inlet: Inlet): void {
    inlet.isHeld = true;
    inlet.stream.pause();
    this.#options.metrics.increment('area.links.held', 1, this.#options.labels);
  }

  #onStreamClosed(inlet: Inlet): void {
    inlet.isClosed = true;
    // Do not forget a paused connection: its decoder may still hold complete packets. They are read
    // once the queue has space again.
    if (!inlet.isHeld) this.#inlets.delete(inlet);
  }

  #scheduleDelivery(): void {
    if (this.#isDeliveryScheduled) return;
    this.#isDeliveryScheduled = true;
    this.#options.clock.defer(() => this.#deliver());
  }

  #deliver(): void {
    this.#isDeliveryScheduled = false;
    const { receive, metrics, labels, waitingPacketCountMax } = this.#options;
    const batch = this.#waiting.splice(0, PACKET_COUNT_PER_TURN);
    for (const { from, bytes } of batch) {
      if (this.#isClosed) return;
      receive(from, bytes);
    }
    metrics.increment('area.packets.received', batch.length, labels);
    if (this.#waiting.length > 0) this.#scheduleDelivery();
    if (this.#waiting.length * 2 <= waitingPacketCountMax) this.#readHeld();
  }

  #readHeld(): void {
    for (const inlet of this.#inlets) {
      if (this.#isFull) return;
      if (!inlet.isHeld) continue;
      inlet.isHeld = false;
      this.#read(inlet);
      if (inlet.isHeld) return;
      if (inlet.isClosed) this.#inlets.delete(inlet);
      else inlet.stream.resume();
    }
  }
}
