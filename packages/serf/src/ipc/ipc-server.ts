import {
  type ByteStream,
  type Clock,
  type Endpoint,
  hostOutputs,
  type Metrics,
  type StreamTransport,
  systemClock,
  Waiters,
} from '@konsul/runtime/internal';
import type { IpcBackend } from './ipc-backend.js';
import { defaultIpcLimits, type IpcLimits } from './ipc-limits.js';
import { IpcPeer, type IpcPeerParts } from './ipc-peer.js';
import type { LogBook } from './log-book.js';

export interface IpcServerOptions {
  readonly transport: StreamTransport;
  readonly backend: IpcBackend;
  readonly logBook: LogBook;
  /** The key that clients must send. Default: none is needed. */
  readonly authKey?: string;
  /**
   * Maximum number of connected clients. Further connections are closed at once and counted.
   * Default 256.
   */
  readonly connectionCountMax?: number;
  /** Time limit for a client's handshake and key. Default 10,000. */
  readonly greetingTimeoutMs?: number;
  readonly limits?: Partial<IpcLimits>;
  readonly clock?: Clock;
  /**
   * Counts `agent.ipc.accept`, `agent.ipc.refused`, and `agent.ipc.dropped` for records
   * that slow clients missed.
   */
  readonly metrics?: Metrics;
}

const CONNECTION_COUNT_MAX = 256;
const GREETING_TIMEOUT_MS = 10_000;
/** Time for clients to read the remaining bytes when the server closes. */
const FAREWELL_MS = 500;

/** The command port of an agent: answers clients and sends them events and log lines. */
export class IpcServer {
  readonly #options: IpcServerOptions;
  readonly #parts: IpcPeerParts;
  readonly #peers = new Set<IpcPeer>();
  #stopListening: (() => void)[] = [];
  readonly #waiters: Waiters;

  constructor(options: IpcServerOptions) {
    this.#options = options;
    this.#parts = {
      backend: options.backend,
      logBook: options.logBook,
      authKey: options.authKey ?? '',
      limits: { ...defaultIpcLimits, ...options.limits },
      clock: options.clock ?? systemClock,
      metrics: hostOutputs(options).metrics,
      greetingTimeoutMs: options.greetingTimeoutMs ?? GREETING_TIMEOUT_MS,
    };
    this.#waiters = new Waiters(this.#parts.clock);
  }

  /** Starts to accept clients. @returns the bound address. */
  async start(): Promise<Endpoint> {
    const { backend, logBook } = this.#parts;
    const bound = await this.#options.transport.listen((stream) => this.#accept(stream));
    this.#stopListening = [
      backend.onEvent((event) => {
        for (const peer of this.#peers) peer.event(event);
      }),
      logBook.listen((line) => {
        for (const peer of this.#peers) peer.log(line);
      }),
    ];
    return bound;
  }

  /**
   * Closes all connections and the port. Clients get up to half a second to read the remaining
   * bytes.
   */
  async close(): Promise<void> {
    for (const stop of this.#stopListening.splice(0)) stop();
    for (const peer of this.#peers) peer.end();
    if (this.#peers.size > 0) {
      const untilMs = this.#parts.clock.nowMs() + FAREWELL_MS;
      await this.#waiters.next(untilMs);
    }
    await this.#options.transport.close();
  }

  #accept(stream: ByteStream): void {
    const { metrics, logBook } = this.#parts;
    if (this.#peers.size >= (this.#options.connectionCountMax ?? CONNECTION_COUNT_MAX)) {
      metrics.increment('agent.ipc.refused');
      stream.destroy();
      return;
    }
    metrics.increment('agent.ipc.accept');
    const peer = new IpcPeer(stream, this.#parts, (gone) => this.#forget(gone));
    logBook.write('INFO', `agent.ipc: Accepted client: ${peer.name}`);
    this.#peers.add(peer);
  }

  #forget(peer: IpcPeer): void {
    this.#peers.delete(peer);
    if (this.#peers.size === 0) this.#waiters.wake();
  }
}
