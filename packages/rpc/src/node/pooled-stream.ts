import type { ByteStream, Cancel, Clock, Endpoint } from '@konsul/runtime';
import { type PeerIdentity, POOLING_CAPABILITY } from '../core/hello.js';
import type { PoolableConnection } from './connection-slot.js';
import type { DialledConnection } from './dialer.js';
import { PieceWriter } from './piece-writer.js';

/**
 * A shared connection on which several users write whole messages of their own protocol, instead of
 * making calls.
 */
export interface PooledStream {
  readonly remote: Endpoint;
  /** The peer's own description from its hello. */
  readonly peer: PeerIdentity;
  /** True while bytes can be written; once false, it stays false. */
  readonly isOpen: boolean;
  /** False when the peer accepts one message per connection: call `release` after it. */
  readonly isPooling: boolean;
  /** Bytes that are written but still buffered. */
  readonly bufferedBytes: number;
  /**
   * Queues bytes; small writes of one event loop turn are sent together. The caller must not change
   * them afterwards.
   *
   * @returns false when the stream is closed, or when the caller should write less for a while.
   */
  write(bytes: Uint8Array): boolean;
  /**
   * Ends the use by this caller. The connection is kept if the peer supports pooling, and closed
   * otherwise.
   */
  release(): void;
  /** Closes the connection for all its users, for example because it has stopped working. */
  destroy(): void;
  /** Calls back once when the connection has closed, or at once if it has already. */
  onClosed(listener: () => void): void;
  /** Passes bytes from the peer to one listener; without a listener they are dropped. */
  onData(listener: (bytes: Uint8Array) => void): void;
}

export interface RawConnectionOptions {
  readonly dialled: DialledConnection;
  /** How long the write buffer may go without progress before the peer counts as gone. */
  readonly writeStallTimeoutMs: number;
  readonly clock: Clock;
}

/** The pool's side of a {@link PooledStream}. */
export class RawConnection implements PoolableConnection, PooledStream {
  readonly peer: PeerIdentity;
  readonly isPooling: boolean;
  lastUsedAtMs: number;
  readonly #stream: ByteStream;
  readonly #writer: PieceWriter;
  readonly #options: RawConnectionOptions;
  #closedListeners: (() => void)[] = [];
  #onData: ((bytes: Uint8Array) => void) | undefined;
  /** False once nothing can be written; the stream itself may still be closing. */
  #isOpen = true;
  #isGone = false;
  #cancelStallTimer: Cancel | undefined;

  constructor(options: RawConnectionOptions) {
    const { dialled, clock } = options;
    this.#options = options;
    this.#stream = dialled.stream;
    this.#writer = new PieceWriter(dialled.stream);
    this.peer = dialled.identity;
    this.isPooling = dialled.identity.capabilities.includes(POOLING_CAPABILITY);
    this.lastUsedAtMs = clock.nowMs();
    this.#stream.setHandlers({
      data: (bytes) => this.#onData?.(bytes),
      end: () => this.destroy(),
      drain: () => this.#drained(),
      close: () => this.#closed(),
    });
  }

  get remote(): Endpoint {
    return this.#stream.remote;
  }

  get isOpen(): boolean {
    return this.#isOpen;
  }

  get isBusy(): boolean {
    return this.bufferedBytes > 0;
  }

  get bufferedBytes(): number {
    return this.#writer.bufferedBytes;
  }

  write(bytes: Uint8Array): boolean {
    if (!this.#isOpen) return false;
    this.lastUsedAtMs = this.#options.clock.nowMs();
    this.#writer.write(bytes);
    this.#watchStall();
    return !this.#writer.isBlocked;
  }

  release(): void {
    if (!this.isPooling) this.retire();
  }

  retire(): void {
    this.#isOpen = false;
    this.#writer.end();
    this.#watchStall();
  }

  destroy(): void {
    this.#isOpen = false;
    this.#stream.destroy();
  }

  onClosed(listener: () => void): void {
    if (this.#isGone) listener();
    else this.#closedListeners.push(listener);
  }

  onData(listener: (bytes: Uint8Array) => void): void {
    this.#onData = listener;
  }

  #closed(): void {
    this.#isOpen = false;
    this.#isGone = true;
    this.#writer.clear();
    this.#cancelStallTimer?.();
    for (const listener of this.#closedListeners) listener();
    this.#closedListeners = [];
  }

  #drained(): void {
    this.#cancelStallTimer?.();
    this.#cancelStallTimer = undefined;
    this.#writer.onDrain();
    this.#watchStall();
  }

  /**
   * Starts the stall timer if we wait for the peer: to take our bytes, or to close its half of a
   * connection that we have ended. A cut link reports no error, so only the timer detects it.
   */
  #watchStall(): void {
    const isWaiting = this.#writer.isBlocked || !this.#isOpen;
    if (!isWaiting || this.#isGone) return;
    const { clock, writeStallTimeoutMs } = this.#options;
    this.#cancelStallTimer ??= clock.schedule(clock.nowMs() + writeStallTimeoutMs, () =>
      this.destroy(),
    );
  }
}
