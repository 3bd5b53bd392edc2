import type { Endpoint } from './core/endpoint.js';

/**
 * Sends datagrams without any guarantee: one arrives whole, once, several times or not at all, in any order.
 * `send` never blocks, never throws and never tells whether the datagram arrived.
 */
export interface DatagramTransport {
  /** Starts to receive. @returns the address at which peers on this machine's network reach it. */
  listen(receive: DatagramHandler, options?: ListenOptions): Promise<Endpoint>;
  /**
   * Sends a datagram. The caller must not change `bytes` afterwards. Does nothing before
   * `listen` and after `close`.
   */
  send(to: Endpoint, bytes: Uint8Array): void;
  /** Stops receiving. Resolves when the handler will not be called again. Closing twice is harmless. */
  close(): Promise<void>;
  /**
   * Reports when datagrams begin to pile up in this machine (false) and when the queue is short again (true).
   * Optional, for transports that know their queue.
   *
   * The reports alternate and begin with false. None comes during `watchWritable` itself or after the close.
   * Only the last given listener is called. Datagrams may still be sent after false; the transport drops them
   * when its queue grows too long. A swim member neither probes nor gossips while its transport is not
   * writable, so a transport that reported false must report true as soon as the queue shrinks.
   */
  watchWritable?(listener: (isWritable: boolean) => void): void;
}

/** Receives a datagram. `bytes` belong to the handler: the transport does not change them later. */
export type DatagramHandler = (from: Endpoint, bytes: Uint8Array) => void;

/**
 * Opens connections (streams) that carry bytes in order and without loss, until the stream ends.
 */
export interface StreamTransport {
  /** Starts to accept streams. @returns the address at which peers on this machine's network reach it. */
  listen(accept: (stream: ByteStream) => void, options?: ListenOptions): Promise<Endpoint>;
  /**
   * Opens a stream. Rejects with code `ECONNREFUSED` if the peer refuses, and with `ETIMEDOUT` if
   * the stream is not open within `timeoutMs`. A closed transport rejects with another code, even
   * if it is closed while the stream is being opened.
   */
  connect(to: Endpoint, options: ConnectOptions): Promise<ByteStream>;
  /**
   * Stops accepting streams, cancels those that are being opened, and destroys all others. Resolves
   * when no handler will be called again. Closing twice is harmless.
   */
  close(): Promise<void>;
}

/** The network of one machine, for programs that open several ports. Port 0 lets it choose one. */
export interface Network {
  datagram(port: number): DatagramTransport;
  stream(port: number): StreamTransport;
}

export interface ListenOptions {
  /**
   * Keeps a fixed port to this process. By default the workers of `node:cluster` share it, and each
   * gets a part of the traffic. A protocol whose members are known by their addresses must set this.
   * Port 0 is never shared.
   */
  readonly isExclusive?: boolean | undefined;
}

export interface ConnectOptions {
  /** Time limit for opening the stream, in milliseconds. */
  readonly timeoutMs: number;
}

/** The events of a stream. No handler is called after `close`. */
export interface ByteStreamHandlers {
  /** Bytes arrived; they belong to the handler. */
  readonly data: (bytes: Uint8Array) => void;
  /** The peer sends no more bytes. */
  readonly end?: () => void;
  /** After a `write` that returned false: all waiting bytes have been sent. */
  readonly drain?: () => void;
  /**
   * The stream is closed. `error` is the reason if it did not end normally. Called exactly once.
   */
  readonly close?: (error?: Error) => void;
}

/** A reliable stream of bytes in both directions. */
export interface ByteStream {
  readonly remote: Endpoint;
  /** How many bytes were passed to `write` and have not been sent yet. */
  readonly bufferedBytes: number;
  /**
   * Sets the handlers. Call it in the same turn of the event loop in which you get the stream.
   * Incoming bytes are buffered until the handlers are set.
   */
  setHandlers(handlers: ByteStreamHandlers): void;
  /**
   * Queues bytes; all bytes written in one turn of the event loop are sent together. The caller
   * must not change `bytes` afterwards.
   *
   * @returns false when the caller should wait for `drain` before it writes more. After `end` or
   * `destroy` it also returns false, and drops the bytes.
   */
  write(bytes: Uint8Array): boolean;
  /** Stops calling the handler `data` until `resume` is called. */
  pause(): void;
  resume(): void;
  /** Sends the queued bytes, then tells the peer that no more follow. The peer may still send. */
  end(): void;
  /** Closes both directions at once and drops queued bytes. */
  destroy(): void;
}
