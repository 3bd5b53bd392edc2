import {
  type ByteStream,
  type Clock,
  type Endpoint,
  errorCodesOf,
  hostOutputs,
  isError,
  type Logger,
  type Metrics,
  silentMetrics,
} from '@konsul/runtime/internal';
import type { SwimEffect } from '../core/effect.js';
import type { StreamId, StreamOpenFailure, SwimWorldInput } from '../core/input.js';
import { SwimError } from '../errors.js';
import type { SwimTransport } from '../transport.js';
import { PeerLog } from './peer-log.js';
import { createRejectionLog } from './rejection-log.js';

export interface SwimIoOptions {
  readonly transport: SwimTransport;
  readonly clock: Clock;
  /** Called with the events of the transport; pass them to the driver. */
  readonly input: (input: SwimWorldInput) => void;
  readonly metrics?: Metrics;
  /** Gets each lasting fault once for each peer and reason, and its end. Default: the standard error. */
  readonly logger?: Logger;
  /**
   * Datagrams that are handled per turn of the event loop. Further ones are dropped and counted as
   * `udp.dropped`. Default 4,096.
   */
  readonly datagramCountPerTurnMax?: number;
}

/** The effects that concern the transport or metrics. */
export type SwimIoEffect = Exclude<SwimEffect, { readonly type: 'notify' | 'complete' }>;

const DEFAULT_DATAGRAM_COUNT_PER_TURN_MAX = 4_096;

/**
 * Executes a core's effects on a transport, and turns the transport's events into inputs. It has no
 * protocol logic, so any driver whose core contains a `SwimCore` can use it.
 *
 * Counts `udp.sent`, `udp.received` and `tcp.sent` in bytes, and `reject` by reason. `udp.blocked`
 * counts how often the send queue filled up, and `udp.writable` how often it drained again.
 */
export class SwimIo {
  readonly #options: SwimIoOptions;
  readonly #metrics: Metrics;
  readonly #logRejection: ReturnType<typeof createRejectionLog>;
  readonly #peerLog: PeerLog;
  readonly #datagramCountMax: number;
  readonly #streams = new Map<StreamId, ByteStream>();
  /** Requested streams that are not open yet. */
  readonly #opening = new Set<StreamId>();
  #acceptedIdNext = -1;
  #datagramCount = 0;
  #isClosed = false;

  constructor(options: SwimIoOptions) {
    this.#options = options;
    this.#metrics = options.metrics ?? silentMetrics;
    const { clock } = options;
    const { logger } = hostOutputs(options);
    this.#logRejection = createRejectionLog({ clock, logger });
    this.#peerLog = new PeerLog({ clock, logger });
    this.#datagramCountMax = options.datagramCountPerTurnMax ?? DEFAULT_DATAGRAM_COUNT_PER_TURN_MAX;
  }

  /** Starts to receive. @returns our address, which is the same for datagrams and streams. */
  async start(): Promise<Endpoint> {
    const { datagrams, streams } = this.#options.transport;
    datagrams.watchWritable?.((isWritable) => {
      this.#metrics.increment(isWritable ? 'udp.writable' : 'udp.blocked');
      this.#input({ type: isWritable ? 'datagrams-writable' : 'datagrams-blocked' });
    });
    await streams.listen((stream) => this.#onAccept(stream), { isExclusive: true });
    // If `close` was called meanwhile, the transport must not start to listen again.
    if (this.#isClosed) throw new SwimError('NOT_RUNNING', 'the transport was closed');
    return await datagrams.listen((from, bytes) => this.#onDatagram(from, bytes));
  }

  /** Closes the transport. No input follows. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#opening.clear();
    this.#streams.clear();
    const { datagrams, streams } = this.#options.transport;
    await Promise.all([datagrams.close(), streams.close()]);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  /**
   * Resets the count of datagrams that `datagramCountPerTurnMax` limits, and logs the faults that
   * have ended. Call this after the inputs of a turn were handled.
   */
  endTurn(): void {
    this.#datagramCount = 0;
    this.#logRejection.reportEnds();
    this.#peerLog.reportEnds();
  }

  execute(effect: SwimIoEffect): void {
    switch (effect.type) {
      case 'send':
        this.#metrics.increment('udp.sent', effect.bytes.length);
        this.#options.transport.datagrams.send(effect.to, effect.bytes);
        break;
      case 'open-stream':
        void this.#open(effect.streamId, effect.to, effect.timeoutMs);
        break;
      case 'write-stream':
        this.#metrics.increment('tcp.sent', effect.bytes.length);
        this.#streams.get(effect.streamId)?.write(effect.bytes);
        break;
      case 'end-stream':
        this.#streams.get(effect.streamId)?.end();
        break;
      case 'close-stream':
        this.#destroy(effect.streamId);
        break;
      case 'reject':
        this.#metrics.increment('reject', 1, { reason: effect.reason });
        this.#logRejection(effect.reason, effect.peer);
        break;
      case 'peer-fault':
        this.#peerLog.onFault(effect);
        break;
      case 'size-warning':
        this.#peerLog.onSizeWarning(effect);
        break;
      case 'name-conflict':
        this.#peerLog.onConflict(effect);
        break;
      case 'measure':
        this.#measure(effect);
    }
  }

  #measure({ measurement }: Extract<SwimEffect, { readonly type: 'measure' }>): void {
    const { kind, name, value, labels } = measurement;
    if (kind === 'counter') this.#metrics.increment(name, value, labels);
    else if (kind === 'gauge') this.#metrics.gauge(name, value, labels);
    else this.#metrics.sample(name, value, labels);
  }

  #onDatagram(from: Endpoint, bytes: Uint8Array): void {
    this.#metrics.increment('udp.received', bytes.length);
    this.#datagramCount += 1;
    if (this.#datagramCount > this.#datagramCountMax) {
      this.#metrics.increment('udp.dropped');
      return;
    }
    const receivedAtMs = this.#options.clock.nowMs();
    this.#input({ type: 'datagram', from, bytes, receivedAtMs });
  }

  #onAccept(stream: ByteStream): void {
    if (this.#isClosed) {
      stream.destroy();
      return;
    }
    const streamId = this.#acceptedIdNext;
    this.#acceptedIdNext -= 1;
    this.#attach(streamId, stream);
    this.#input({ type: 'stream-accepted', streamId, from: stream.remote });
  }

  async #open(streamId: StreamId, to: Endpoint, timeoutMs: number): Promise<void> {
    this.#opening.add(streamId);
    try {
      const stream = await this.#options.transport.streams.connect(to, { timeoutMs });
      // The core may have closed the stream while it was opening.
      if (!this.#opening.delete(streamId)) {
        stream.destroy();
        return;
      }
      this.#attach(streamId, stream);
      this.#input({ type: 'stream-opened', streamId });
    } catch (error) {
      if (!this.#opening.delete(streamId)) return;
      const detail = isError(error) ? error.message : String(error);
      const codes = errorCodesOf(error);
      this.#input({ type: 'stream-failed', streamId, reason: openFailure(error), detail, codes });
    }
  }

  #attach(streamId: StreamId, stream: ByteStream): void {
    this.#streams.set(streamId, stream);
    stream.setHandlers({
      data: (bytes) => this.#input({ type: 'stream-data', streamId, bytes }),
      end: () => this.#input({ type: 'stream-ended', streamId }),
      close: (error) => {
        if (!this.#streams.delete(streamId)) return;
        this.#input(
          error === undefined
            ? { type: 'stream-closed', streamId }
            : { type: 'stream-closed', streamId, error: error.message },
        );
      },
    });
  }

  /** Closes a stream that the core has forgotten. Its later events are ignored. */
  #destroy(streamId: StreamId): void {
    this.#opening.delete(streamId);
    const stream = this.#streams.get(streamId);
    this.#streams.delete(streamId);
    stream?.destroy();
  }

  #input(input: SwimWorldInput): void {
    if (!this.#isClosed) this.#options.input(input);
  }
}

function openFailure(error: unknown): StreamOpenFailure {
  const code = isError(error) && 'code' in error ? error.code : undefined;
  if (code === 'ECONNREFUSED') return 'refused';
  const isTimeout = code === 'ETIMEDOUT' || /timed? ?out/i.test(String(error));
  return isTimeout ? 'timeout' : 'unreachable';
}
