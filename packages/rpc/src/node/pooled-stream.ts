import type { ByteStream, Clock, Endpoint } from '@konsul/runtime';
import { type PeerIdentity, POOLING_CAPABILITY } from '../core/index.js';
import type { PoolableConnection } from './connection-slot.js';
import type { DialledConnection } from './dialer.js';

/** A connection of a raw protocol on which several users write whole messages. */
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
   * Queues bytes; all writes of one event loop turn are sent together. The caller must not change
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
  readonly #options: RawConnectionOptions;
  #closedListeners: (() => void)[] = [];
  #onData: ((bytes: Uint8Array) => void) | undefined;
  /** False once nothing can be written; the stream itself may still be closing. */
  #isOpen = true;
  #isGone = false;
  #isStallWatched = false;

  constructor(options: RawConnectionOptions) {
    const { dialled, clock } = options;
    this.#options = options;
    this.#stream = dialled.stream;
    this.peer = dialled.identity;
    this.isPooling = dialled.identity.capabilities.includes(POOLING_CAPABILITY);
    this.lastUsedAtMs = clock.nowMs();
    this.#stream.setHandlers({
      data: (bytes) => this.#onData?.(bytes),
      end: () => this.destroy(),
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
    return this.#stream.bufferedBytes > 0;
  }

  get bufferedBytes(): number {
    return this.#stream.bufferedBytes;
  }

  write(bytes: Uint8Array): boolean {
    if (!this.#isOpen) return false;
    this.lastUsedAtMs = this.#options.clock.nowMs();
    const isRoom = this.#stream.write(bytes);
    if (!isRoom) this.#watchStall();
    return isRoom;
  }

  release(): void {
    if (!this.isPooling) this.retire();
  }

  retire(): void {
    this.#isOpen = false;
    this.#stream.end();
    // The peer may never close its half of the connection. Start the stall timer, which closes the
    // connection in that case.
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
    for (const listener of this.#closedListeners) listener();
    this.#closedListeners = [];
  }

  /**
   * Watches the write buffer for progress. A cut link reports no error, so a buffer that does not
   * shrink is the only sign of it.
   */
  #watchStall(): void {
    if (this.#isStallWatched) return;
    this.#isStallWatched = true;
    const { clock, writeStallTimeoutMs } = this.#options;
    const beforeBytes = this.#stream.bufferedBytes;
    clock.schedule(clock.nowMs() + writeStallTimeoutMs, () => {
      this.#isStallWatched = false;
      if (this.#isGone) return;
      const nowBytes = this.#stream.bufferedBytes;
      if (!this.#isOpen || nowBytes >= beforeBytes) this.destroy();
      else if (nowBytes > 0) this.#watchStall();
    });
  }
}
