import type { ByteStream, Clock, Endpoint, StreamTransport } from '@konsul/runtime/internal';
import { ByteWriter } from '../wire/byte-writer.js';
import { FrameDecoder, writeFrame } from '../wire/frame.js';
import { decodeHello, encodeHello, type Hello, helloBytesMax } from '../wire/hello-codec.js';
import { labelled } from './labels.js';

export interface GreetingsOptions {
  readonly streams: StreamTransport;
  readonly clock: Clock;
  readonly connectTimeoutMs: number;
  readonly handshakeTimeoutMs: number;
  readonly onAnswer: (answer: Hello) => void;
}

/**
 * Exchanges hellos with peers, each on a connection that ends with the answer. An idle connection could
 * outlive the peer's machine, and would then swallow the next vote. Failures are not reported.
 */
export class Greetings {
  readonly #options: GreetingsOptions;
  /** Ends the greeting that is under way, for each peer. */
  readonly #open = new Map<string, () => void>();

  constructor(options: GreetingsOptions) {
    this.#options = options;
  }

  /** Does nothing while the last greeting of this peer is under way. */
  send(hello: Hello, endpoint: Endpoint): void {
    if (this.#open.has(hello.to)) return;
    const { streams, connectTimeoutMs: timeoutMs } = this.#options;
    const endDial = (): void => void this.#open.delete(hello.to);
    this.#open.set(hello.to, endDial);
    streams.connect(endpoint, { timeoutMs }).then((stream) => {
      if (this.#open.has(hello.to)) this.#exchange(hello, stream);
      else stream.destroy();
    }, endDial);
  }

  close(): void {
    for (const end of this.#open.values()) end();
  }

  #exchange(hello: Hello, stream: ByteStream): void {
    const { clock, handshakeTimeoutMs, onAnswer } = this.#options;
    const isOpen = (): boolean => this.#open.get(hello.to) === end;
    const end = (): void => {
      if (!isOpen()) return;
      this.#open.delete(hello.to);
      cancelTimeout();
      stream.destroy();
    };
    const cancelTimeout = clock.schedule(clock.nowMs() + handshakeTimeoutMs, end);
    this.#open.set(hello.to, end);
    const decoder = new FrameDecoder(helloBytesMax, (body) => {
      const answer = decodeHello(body);
      if (isOpen() && answer?.from === hello.to) onAnswer(answer);
      end();
    });
    stream.setHandlers({
      data: (bytes) => {
        if (decoder.push(bytes) !== undefined) end();
      },
      end,
      close: end,
    });
    const writer = new ByteWriter(256);
    writeFrame(writer, () => encodeHello(writer, hello));
    stream.write(labelled(writer.detach(), 'hello', 'handshake'));
  }
}
