import type { PooledStream } from '@konsul/rpc';
import {
  type Cancel,
  type Clock,
  labelMessage,
  moveLabels,
  wantsLabels,
} from '@konsul/runtime/internal';
import { encodePacket, encodePing, joinFrames, LinkDecoder } from '../core/link-frames.js';
import { LinkMonitor } from '../core/link-monitor.js';
import { PacketQueue } from '../core/packet-queue.js';

/** Reasons for dropping a packet instead of sending it. */
export type PacketDropReason =
  'queue-full' | 'unreachable' | 'congested' | 'oversize' | 'no-destination' | 'too-many-peers';

export interface PacketLinkOptions {
  /**
   * Opens a connection to the peer. The result's `isPooling` tells whether the connection can carry
   * all packets or only a single one.
   */
  readonly acquire: () => Promise<PooledStream>;
  /** The frame that announces our address. It is the first frame on every connection. */
  readonly announce: Uint8Array;
  readonly queuedPacketCountMax: number;
  readonly bufferedBytesMax: number;
  readonly keepAliveIntervalMs: number;
  readonly keepAliveTimeoutMs: number;
  readonly clock: Clock;
  readonly onDropped: (reason: PacketDropReason, count: number) => void;
  /** Called with 1 when a shared connection was opened, and with -1 when it closed. */
  readonly onPooled: (change: 1 | -1) => void;
  /** Called when a connection for a single packet was opened. */
  readonly onUnpooled: () => void;
}

/** The most simultaneous dials to a peer that accepts only one packet per connection. */
const UNPOOLED_DIAL_COUNT_MAX = 4;

/**
 * Sends packets to one peer: at once while there is a connection, otherwise through a bounded queue while one
 * is opened. Sending never waits and never throws.
 */
export class PacketLink {
  readonly #options: PacketLinkOptions;
  readonly #queue: PacketQueue;
  #stream: PooledStream | undefined;
  #monitor: LinkMonitor | undefined;
  #cancelTimer: Cancel | undefined;
  #dialCount = 0;
  #isPooling = true;
  #isClosed = false;

  constructor(options: PacketLinkOptions) {
    this.#options = options;
    this.#queue = new PacketQueue({ countMax: options.queuedPacketCountMax });
  }

  /** True when no connection is open or being opened, so that the link can be forgotten. */
  get isIdle(): boolean {
    return this.#stream?.isOpen !== true && this.#dialCount === 0;
  }

  send(packet: Uint8Array): void {
    if (this.#isClosed) return;
    if (this.#stream?.isOpen === true) {
      this.#write(this.#stream, packet);
      return;
    }
    if (this.#queue.push(packet)) this.#options.onDropped('queue-full', 1);
    this.#dial();
  }

  /** Drops the waiting packets and closes the connection. */
  close(): void {
    this.#isClosed = true;
    this.#queue.takeAll();
    this.#cancelTimer?.();
    this.#stream?.destroy();
  }

  #write(stream: PooledStream, packet: Uint8Array): void {
    if (stream.bufferedBytes > this.#options.bufferedBytesMax) {
      this.#options.onDropped('congested', 1);
      return;
    }
    const frame = encodePacket(packet);
    moveLabels(packet, frame);
    stream.write(frame);
    this.#monitor?.onPacketSent(this.#options.clock.nowMs());
    if (this.#cancelTimer === undefined) this.#arm();
  }

  #dial(): void {
    const dialCountMax = this.#isPooling ? 1 : UNPOOLED_DIAL_COUNT_MAX;
    while (this.#dialCount < Math.min(dialCountMax, this.#queue.count)) {
      this.#dialCount += 1;
      this.#options.acquire().then(
        (stream) => this.#onOpened(stream),
        () => this.#onFailed(),
      );
    }
  }

  #onOpened(stream: PooledStream): void {
    this.#dialCount -= 1;
    this.#isPooling = stream.isPooling;
    if (this.#isClosed) {
      stream.destroy();
      return;
    }
    if (!stream.isPooling) this.#sendAlone(stream);
    else if (stream === this.#stream) this.#writeQueued(stream);
    else this.#adopt(stream);
  }

  /**
   * Writes the queued packets to the connection that is already in use. This is needed because
   * several dials can yield the same connection, if the peer has meanwhile begun to support
   * persistent connections.
   */
  #writeQueued(stream: PooledStream): void {
    for (const packet of this.#queue.takeAll()) this.#write(stream, packet);
  }

  #onFailed(): void {
    this.#dialCount -= 1;
    if (this.#dialCount > 0) return;
    const count = this.#queue.takeAll().length;
    if (count > 0 && !this.#isClosed) this.#options.onDropped('unreachable', count);
  }

  #adopt(stream: PooledStream): void {
    const { announce, clock, onPooled, keepAliveIntervalMs, keepAliveTimeoutMs } = this.#options;
    this.#stream = stream;
    this.#monitor = new LinkMonitor({
      intervalMs: keepAliveIntervalMs,
      timeoutMs: keepAliveTimeoutMs,
    });
    this.#listenForPongs(stream, this.#monitor);
    stream.write(firstFrames(announce, this.#queue.takeAll()));
    this.#monitor.onPacketSent(clock.nowMs());
    this.#arm();
    onPooled(1);
    stream.onClosed(() => {
      onPooled(-1);
      if (this.#stream === stream) this.#forget();
    });
  }

  #sendAlone(stream: PooledStream): void {
    this.#options.onUnpooled();
    const packet = this.#queue.shift();
    if (packet !== undefined) stream.write(firstFrames(this.#options.announce, [packet]));
    stream.release();
    this.#dial();
  }

  #listenForPongs(stream: PooledStream, monitor: LinkMonitor): void {
    const decoder = new LinkDecoder({ packetBytesMax: 1 });
    stream.onData((bytes) => {
      decoder.push(bytes);
      for (let frame = decoder.next(); frame !== undefined; frame = decoder.next())
        if (frame.type === 'pong') monitor.onPong();
      if (decoder.rejected !== undefined) stream.destroy();
    });
  }

  #forget(): void {
    this.#stream = undefined;
    this.#monitor = undefined;
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
  }

  /**
   * Keeps one timer for the monitor's deadline. The deadline may move while the timer runs;
   * `onTick` checks it again.
   */
  #arm(): void {
    const { clock } = this.#options;
    const deadlineMs = this.#monitor?.deadlineMs;
    this.#cancelTimer?.();
    this.#cancelTimer =
      deadlineMs === undefined ? undefined : clock.schedule(deadlineMs, () => this.#onTimer());
  }

  #onTimer(): void {
    const action = this.#monitor?.onTick(this.#options.clock.nowMs());
    if (action === 'ping') {
      const ping = encodePing();
      if (wantsLabels()) labelMessage(ping, { text: 'area ping', kind: 'heartbeat' });
      this.#stream?.write(ping);
    }
    if (action === 'dead') {
      this.#stream?.destroy();
      return;
    }
    this.#arm();
  }
}

function firstFrames(announce: Uint8Array, packets: readonly Uint8Array[]): Uint8Array {
  const frames = joinFrames([announce, ...packets.map(encodePacket)]);
  for (const packet of packets) moveLabels(packet, frames);
  return frames;
}
