import type { ByteStream, ByteStreamHandlers, Endpoint } from '@konsul/runtime';

/**
 * Wraps a stream so that its transport can close it and wait until the user's `close` handler has
 * run.
 */
export class OwnedStream implements ByteStream {
  readonly #stream: ByteStream;
  readonly #onClosed: () => void;
  #hasHandlers = false;
  #notifyDestroyed: (() => void) | undefined;
  #destroyed: Promise<void> | undefined;

  constructor(stream: ByteStream, onClosed: () => void) {
    this.#stream = stream;
    this.#onClosed = onClosed;
  }

  get remote(): Endpoint {
    return this.#stream.remote;
  }

  get bufferedBytes(): number {
    return this.#stream.bufferedBytes;
  }

  setHandlers(handlers: ByteStreamHandlers): void {
    this.#hasHandlers = true;
    this.#stream.setHandlers({
      ...handlers,
      close: (error) => {
        this.#onClosed();
        handlers.close?.(error);
        this.#notifyDestroyed?.();
      },
    });
  }

  write(bytes: Uint8Array): boolean {
    return this.#stream.write(bytes);
  }

  pause(): void {
    this.#stream.pause();
  }

  resume(): void {
    this.#stream.resume();
  }

  end(): void {
    this.#stream.end();
  }

  destroy(): void {
    this.#stream.destroy();
  }

  /** Closes the stream at once; resolves when no handler will be called any more. */
  destroyed(): Promise<void> {
    this.#destroyed ??= new Promise((resolve) => {
      this.#notifyDestroyed = resolve;
      if (!this.#hasHandlers) this.setHandlers({ data: () => undefined });
      this.#stream.destroy();
    });
    return this.#destroyed;
  }
}
