import {
  type ByteStreamHandlers,
  type Cancel,
  type Endpoint,
  invariant,
} from '@konsul/runtime/internal';
import { networkError } from './network-error.js';
import type { NetworkFabric } from './network-fabric.js';
import type { HostedStream, NetworkHost } from './network-host.js';
import { happens } from './network-link.js';
import { type KeepAliveOptions, keepAlive, type ProbeResult } from './stream-keep-alive.js';
import { type DataSegment, type Segment, StreamSender } from './stream-sender.js';

/** `write` returns false once this many bytes are queued, as Node's sockets do. */
const HIGH_WATER_BYTES = 16 * 1024;

/** The parts of one end of a stream. */
export interface MemoryStreamOptions {
  readonly fabric: NetworkFabric;
  readonly host: NetworkHost;
  readonly local: Endpoint;
  readonly remote: Endpoint;
}

/** Creates both ends of an open stream. Neither end has been handed to its owner yet. */
export function createStreamPair(
  client: MemoryStreamOptions,
  server: MemoryStreamOptions,
): { readonly client: MemoryStream; readonly server: MemoryStream } {
  const near = new MemoryStream(client);
  const far = new MemoryStream(server);
  near.attach(far);
  far.attach(near);
  return { client: near, server: far };
}

/**
 * One end of a stream in memory. Its handlers are called only from events of the clock, never during a call
 * of one of its own methods.
 */
export class MemoryStream implements HostedStream {
  readonly remote: Endpoint;
  readonly #options: MemoryStreamOptions;
  readonly #incarnation: number;
  #peer: MemoryStream | undefined;
  #sender: StreamSender | undefined;
  #handlers: ByteStreamHandlers | undefined;
  #unread: DataSegment[] = [];
  #unreadBytes = 0;
  #isPaused = false;
  #wantsDrain = false;
  #isDrainDue = false;
  #isEndRequested = false;
  #hasReceivedEnd = false;
  #hasDeliveredEnd = false;
  #isGone = false;
  #hasDeliveredClose = false;
  #closeError: Error | undefined;
  #onGone: (() => void) | undefined;
  #isDispatchScheduled = false;
  #isDispatching = false;
  #lastHeardMs: number;
  #stopKeepAlive: Cancel | undefined;

  constructor(options: MemoryStreamOptions) {
    this.#options = options;
    this.remote = options.remote;
    this.#incarnation = options.host.incarnation;
    this.#lastHeardMs = options.fabric.clock.nowMs();
    options.host.streams.add(this);
  }

  get bufferedBytes(): number {
    return this.#sender?.queuedBytes ?? 0;
  }

  get local(): Endpoint {
    return this.#options.local;
  }

  get unreadBytes(): number {
    return this.#unreadBytes;
  }

  /** Connects this end with the other one. */
  attach(peer: MemoryStream): void {
    const { fabric, host } = this.#options;
    this.#peer = peer;
    this.#sender = new StreamSender({
      fabric,
      from: host,
      to: peer.#options.host,
      fromPort: peer.remote.port,
      toPort: this.remote.port,
      target: peer,
      onEmptied: () => this.#onEmptied(),
      onStallTimeout: () => this.#timeOut(),
    });
  }

  setHandlers(handlers: ByteStreamHandlers): void {
    invariant(this.#handlers === undefined, 'a stream has one owner');
    this.#handlers = handlers;
    this.scheduleDispatch();
  }

  write(bytes: Uint8Array): boolean {
    const sender = this.#sender;
    if (this.#isGone || this.#isEndRequested || !this.#isAlive() || sender === undefined) {
      return false;
    }
    if (sender.queuedBytes + bytes.length > this.#options.fabric.limits.streamBufferBytesMax) {
      sender.abort('reset');
      this.#break(networkError('ENOBUFS', 'too many bytes queued without waiting for drain'));
      return false;
    }
    if (bytes.length > 0) sender.write(bytes);
    if (sender.queuedBytes < HIGH_WATER_BYTES) return true;
    this.#wantsDrain = true;
    return false;
  }

  pause(): void {
    this.#isPaused = true;
  }

  resume(): void {
    this.#isPaused = false;
    this.scheduleDispatch();
  }

  end(): void {
    if (this.#isGone || this.#isEndRequested || !this.#isAlive()) return;
    this.#isEndRequested = true;
    this.#sender?.end();
  }

  /** Turns the keepalive probes of TCP on, or without options off. */
  keepAlive(options: KeepAliveOptions | undefined): void {
    this.#stopKeepAlive?.();
    const stream = {
      lastHeardMs: () => this.#lastHeardMs,
      probe: () => this.#probe(),
      timeOut: () => this.#timeOut(),
    };
    const isOn = options !== undefined && !this.#isGone;
    this.#stopKeepAlive = isOn ? keepAlive(this.#options.fabric, stream, options) : undefined;
  }

  /** Like `destroy`, but the peer always gets `ECONNRESET`. */
  reset(): void {
    if (this.#isGone || !this.#isAlive()) return;
    this.#sender?.abort('reset');
    this.#break(undefined);
  }

  destroy(): void {
    if (this.#isGone || !this.#isAlive()) return;
    this.#sender?.abort(this.#unreadBytes > 0 ? 'reset' : 'fin');
    this.#break(undefined);
  }

  /**
   * Handles the death of the process that owns this end. Its machine sends the peer an end or a reset, chosen
   * at random. If the machine itself went down, it sends nothing.
   */
  kill(isMachineDown: boolean): void {
    const { fabric } = this.#options;
    if (isMachineDown) this.#sender?.discard();
    else if (!this.#isGone) this.#sender?.abort(happens(0.5, fabric.rng) ? 'reset' : 'fin');
    this.#isGone = true;
    this.#unread = [];
    this.#unreadBytes = 0;
  }

  sever(): void {
    this.#receiveReset();
    if (this.#peer !== undefined) this.#peer.#receiveReset();
  }

  /** Handles the exit of the process that owns this end. Its machine still sends the written bytes. */
  exit(): void {
    if (this.#unreadBytes > 0) this.reset();
    else this.end();
    this.#isGone = true;
  }

  /** Registers a callback for the moment when this end is closed or broken. */
  onGone(callback: () => void): void {
    this.#onGone = callback;
  }

  /**
   * Called when the other end has read bytes, which frees space in the send window. Resumes sending
   * if bytes are queued.
   */
  onWindowOpened(): void {
    if (this.bufferedBytes > 0) this.#sender?.schedulePump();
  }

  /** Receives a segment from the network. */
  receive(segment: Segment): void {
    if (this.#isGone) {
      if (segment.type === 'data') this.#answerWithReset();
      return;
    }
    this.#lastHeardMs = this.#options.fabric.clock.nowMs();
    switch (segment.type) {
      case 'data':
        if (this.#options.fabric.resets.take(this.remote.host, this.local.host)) {
          this.sever();
          return;
        }
        this.#unread.push(segment);
        this.#unreadBytes += segment.bytes.length;
        break;
      case 'fin':
        this.#note('stream-ended');
        this.#hasReceivedEnd = true;
        break;
      case 'reset':
        this.#receiveReset();
        return;
    }
    this.#dispatch();
  }

  /** Schedules delivery of the pending events to the handlers, at the end of this turn. */
  scheduleDispatch(): void {
    if (this.#isDispatchScheduled) return;
    this.#isDispatchScheduled = true;
    this.#options.fabric.clock.defer(() => {
      this.#isDispatchScheduled = false;
      this.#dispatch();
    });
  }

  #receiveReset(): void {
    if (!this.#isGone) this.#note('stream-reset');
    this.#sender?.discard();
    this.#break(networkError('ECONNRESET', 'read ECONNRESET'));
  }

  #isAlive(): boolean {
    return this.#options.host.incarnation === this.#incarnation;
  }

  #probe(): ProbeResult {
    const peer = this.#peer;
    if (this.#isGone || peer === undefined) return 'closed';
    if (!this.#sender?.canPass()) return this.#sender?.isSending ? 'postponed' : 'unanswered';
    // The peer's machine answers for a connection that it has forgotten with a reset.
    if (peer.#isGone && !peer.#sender?.isSending) peer.#answerWithReset();
    return 'answered';
  }

  #timeOut(): void {
    this.#note('stream-timed-out');
    this.#break(networkError('ETIMEDOUT', 'read ETIMEDOUT'));
  }

  #onEmptied(): void {
    if (this.#wantsDrain) {
      this.#wantsDrain = false;
      this.#isDrainDue = true;
    }
    this.scheduleDispatch();
  }

  #break(error: Error | undefined): void {
    if (this.#isGone) return;
    this.#isGone = true;
    this.#closeError = error;
    this.#unread = [];
    this.#unreadBytes = 0;
    this.#options.host.streams.delete(this);
    this.#stopKeepAlive?.();
    this.#onGone?.();
    this.scheduleDispatch();
  }

  #dispatch(): void {
    const handlers = this.#handlers;
    const { host } = this.#options;
    if (handlers === undefined || !this.#isAlive() || this.#isDispatching) return;
    if (host.isHeld) {
      // A process that resumes wakes only its open streams.
      if (this.#isGone) host.call(() => this.#dispatch());
      return;
    }
    this.#isDispatching = true;
    try {
      this.#deliver(handlers);
    } finally {
      this.#isDispatching = false;
    }
  }

  #deliver(handlers: ByteStreamHandlers): void {
    if (this.#isDrainDue && !this.#isGone) {
      this.#isDrainDue = false;
      handlers.drain?.();
    }
    this.#deliverUnread(handlers);
    if (this.#isEndDue()) {
      this.#hasDeliveredEnd = true;
      handlers.end?.();
    }
    if (this.#hasDeliveredEnd && this.#isEndRequested && this.#sender?.hasEnded === true) {
      this.#break(undefined);
    }
    if (this.#isGone && !this.#hasDeliveredClose) {
      this.#hasDeliveredClose = true;
      handlers.close?.(this.#closeError);
    }
  }

  #deliverUnread(handlers: ByteStreamHandlers): void {
    while (!this.#isGone && !this.#isPaused) {
      const segment = this.#unread.shift();
      if (segment === undefined) return;
      const { bytes } = segment;
      this.#unreadBytes -= bytes.length;
      this.#options.fabric.note('stream-delivered', this.remote, this.#options.local, { bytes });
      segment.onEnd?.();
      handlers.data(bytes);
      // Reading has made room for more bytes from the peer.
      this.#peer?.onWindowOpened();
    }
  }

  #isEndDue(): boolean {
    if (this.#isGone || this.#isPaused || this.#hasDeliveredEnd) return false;
    return this.#hasReceivedEnd && this.#unread.length === 0;
  }

  #answerWithReset(): void {
    const { fabric, host } = this.#options;
    const peer = this.#peer;
    if (peer === undefined || peer.#isGone) return;
    const target = peer.#options.host;
    const atMs = fabric.clock.nowMs() + fabric.segmentMs(host, target, 0);
    fabric.clock.schedule(atMs, () => {
      if (fabric.canPass(host, target, this.remote.port)) peer.receive({ type: 'reset' });
    });
  }

  #note(type: 'stream-ended' | 'stream-reset' | 'stream-timed-out'): void {
    this.#options.fabric.note(type, this.remote, this.#options.local);
  }
}
