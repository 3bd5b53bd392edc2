import {
  type ByteStream,
  backoffMs,
  type Cancel,
  type Clock,
  labelMessage,
  type Metrics,
  moveLabels,
  parseEndpoint,
  type Rng,
  type StreamTransport,
  wantsLabels,
} from '@konsul/runtime/internal';
import type { RaftMessage } from '../core/message.js';
import { ByteWriter } from '../wire/byte-writer.js';
import { FrameDecoder, writeFrame } from '../wire/frame.js';
import { decodeHello, encodeHello, type Hello, helloBytesMax } from '../wire/hello-codec.js';
import { encodeMessage } from '../wire/message-codec.js';
import { decodeRefusal } from '../wire/refusal-codec.js';
import { RECEIPT_INTERVAL_MS } from './inbound-connection.js';
import { labelled, messageLabel } from './labels.js';
import type { LinkFault } from './transport-log.js';

export interface PeerLinkOptions {
  readonly hello: Hello;
  readonly ownLog: () => Hello['log'];
  /** The peer's present address; undefined while it is nowhere. */
  readonly locate: () => string | undefined;
  readonly portDefault: number;
  readonly streams: StreamTransport;
  readonly clock: Clock;
  readonly rng: Rng;
  readonly metrics: Metrics;
  readonly connectTimeoutMs: number;
  readonly backoffMinMs: number;
  readonly backoffMaxMs: number;
  /**
   * Bytes that may wait to be sent. Above this limit appends are dropped; above twice the limit,
   * all messages are.
   */
  readonly queueBytesMax: number;
  /** The connection is closed and dialled again when its messages go unanswered for this long. */
  readonly unansweredMs: number;
  /** Whether a group here still has the peer as a member. */
  readonly isMember: () => boolean;
  readonly onUnreachable: () => void;
  /** Is called for each failure of a fault that lasts. */
  readonly onFault: (fault: LinkFault) => void;
  /** Is called once for each connection, when its messages have reached the peer. */
  readonly onReached: (address: string | undefined) => void;
  /** The peer has answered the hello. */
  readonly onAnswer: (hello: Hello) => void;
}

const BUFFER_BYTES_MIN = 1024;
const BUFFER_BYTES_MAX = 1024 * 1024;
/** How often to ask for the address of a peer that does not answer. */
const LOCATE_INTERVAL_MS = 500;
/** Shorter faults are not reported, since servers rarely start at the same instant. */
const LASTING_MS = 1000;

/** One dial, and the connection that it opens. */
interface Attempt {
  /** The reason to report if the connection ends now; undefined once the peer has answered. */
  reason: LinkFault['reason'] | undefined;
}

/**
 * The outgoing connection for messages to one peer. It is dialled when there is a message to send,
 * and also after a lasting fault, so that the end of the fault is noticed.
 */
export class PeerLink {
  readonly #options: PeerLinkOptions;
  readonly #writer = new ByteWriter(BUFFER_BYTES_MIN);
  #stream: ByteStream | undefined;
  /** Identifies the dial or connection in use. The outcome of any other one is ignored. */
  #attempt: Attempt | undefined;
  #address: string | undefined;
  #locatedAtMs = 0;
  /** The start of the first attempt since messages last reached the peer. */
  #tryingSinceMs: number | undefined;
  #lostAtMs = 0;
  #hasFault = false;
  #isClosed = false;
  #failureCount = 0;
  #retryTimer: Cancel | undefined;
  #unansweredSinceMs: number | undefined;
  /** Whether the peer has sent requests since this connection was opened. */
  #hasRequested = false;
  #loggedAtMs = 0;

  constructor(options: PeerLinkOptions) {
    this.#options = options;
  }

  /** The address of the open connection, once the peer has answered on it. */
  get provenAddress(): string | undefined {
    const isProven = this.#stream !== undefined && this.#attempt?.reason === undefined;
    return isProven ? this.#address : undefined;
  }

  /** The group for which the connection was dialled. */
  get group(): number {
    return this.#options.hello.group;
  }

  send(message: RaftMessage, group: number): void {
    if (this.#isClosed) return;
    const nowMs = this.#options.clock.nowMs();
    this.#followPeer(nowMs);
    if (this.#retryTimer !== undefined || !this.#hasRoomFor(message)) {
      this.#options.metrics.increment('raft.transport.dropped');
      this.#options.onUnreachable();
      return;
    }
    writeFrame(this.#writer, () => encodeMessage(this.#writer, message, group));
    if (wantsLabels()) labelMessage(this, messageLabel(message, group, this));
    this.#noteSaid(nowMs);
    if (this.#attempt === undefined) this.#dial();
  }

  /**
   * Writes the messages that were queued in this turn. If the peer has not answered for
   * `unansweredMs`, closes the connection instead.
   */
  flush(): void {
    if (this.#stream === undefined || this.#writer.length === 0) return;
    const since = this.#unansweredSinceMs;
    const { clock, unansweredMs, metrics } = this.#options;
    const silentMs = since === undefined ? 0 : clock.nowMs() - since;
    // A peer that sends only requests answers by receipts, and those come once in their interval.
    if (silentMs > unansweredMs + (this.#hasRequested ? RECEIPT_INTERVAL_MS : 0)) {
      metrics.increment('raft.transport.unanswered');
      this.#tryingSinceMs ??= since;
      this.#onLost(this.#attempt, 'unanswered');
      return;
    }
    const next = Math.min(Math.max(this.#writer.length, BUFFER_BYTES_MIN), BUFFER_BYTES_MAX);
    const bytes = this.#writer.detach(next);
    moveLabels(this, bytes);
    this.#stream.write(bytes);
  }

  /**
   * Notes that a message was sent. Some messages get no answer, so a peer counts as unresponsive
   * only if messages kept being sent to it throughout the timeout.
   */
  #noteSaid(nowMs: number): void {
    const wasSilent = nowMs - this.#loggedAtMs > this.#options.unansweredMs;
    if (wasSilent) this.#unansweredSinceMs = undefined;
    this.#loggedAtMs = nowMs;
    this.#unansweredSinceMs ??= nowMs;
  }

  /** Notes a sign of life. `isProof` says that it shows that our messages reach the peer. */
  heard(isProof: boolean): void {
    this.#failureCount = 0;
    if (!isProof) {
      this.#hasRequested = true;
      return;
    }
    this.#unansweredSinceMs = undefined;
    if (this.#stream === undefined || this.#attempt?.reason !== 'closed') return;
    this.#attempt.reason = undefined;
    this.#tryingSinceMs = undefined;
    this.#hasFault = false;
    this.#options.onReached(this.#address);
  }

  close(): void {
    this.#isClosed = true;
    this.#abandon();
  }

  /** Gives up the connection, the dial or the wait for the next one, if a silent peer has moved. */
  #followPeer(nowMs: number): void {
    if (nowMs - this.#locatedAtMs < LOCATE_INTERVAL_MS) return;
    const silentMs = nowMs - (this.#unansweredSinceMs ?? nowMs);
    const isSilent = silentMs > RECEIPT_INTERVAL_MS + LOCATE_INTERVAL_MS;
    const isIdle = this.#attempt === undefined && this.#retryTimer === undefined;
    if (isIdle || (this.#stream !== undefined && !isSilent)) return;
    this.#locatedAtMs = nowMs;
    if (this.#options.locate() === this.#address) return;
    this.#abandon();
    this.#failureCount = 0;
    this.#options.onUnreachable();
  }

  #abandon(): void {
    const stream = this.#stream;
    this.#lostAtMs = this.#options.clock.nowMs();
    this.#attempt = undefined;
    this.#stream = undefined;
    this.#unansweredSinceMs = undefined;
    this.#writer.reset(BUFFER_BYTES_MAX);
    moveLabels(this, undefined);
    this.#retryTimer?.();
    this.#retryTimer = undefined;
    stream?.destroy();
  }

  #hasRoomFor(message: RaftMessage): boolean {
    const waiting = this.#writer.length + (this.#stream?.bufferedBytes ?? 0);
    const isBulk = message.type === 'append-request' && message.entries.length > 0;
    const { queueBytesMax } = this.#options;
    return waiting < (isBulk ? queueBytesMax : 2 * queueBytesMax);
  }

  #dial(): void {
    const { streams, locate, portDefault, connectTimeoutMs, clock } = this.#options;
    const attempt: Attempt = { reason: 'closed' };
    this.#attempt = attempt;
    this.#address = locate();
    this.#locatedAtMs = clock.nowMs();
    // After a long time without a dial, an old failure says nothing about how long this one lasts.
    if (!this.#hasFault && this.#locatedAtMs - this.#lostAtMs > this.#options.unansweredMs) {
      this.#tryingSinceMs = undefined;
    }
    this.#tryingSinceMs ??= this.#locatedAtMs;
    const endpoint = parseEndpoint(this.#address ?? '', portDefault);
    if (endpoint === undefined) {
      this.#onLost(attempt, 'no-address');
      return;
    }
    streams.connect(endpoint, { timeoutMs: connectTimeoutMs }).then(
      (stream) => this.#onConnected(attempt, stream),
      (error: unknown) => this.#onLost(attempt, 'dial-failed', error),
    );
  }

  #onConnected(attempt: Attempt, stream: ByteStream): void {
    if (attempt !== this.#attempt) {
      stream.destroy();
      return;
    }
    this.#stream = stream;
    this.#hasRequested = false;
    this.#unansweredSinceMs = undefined;
    const decoder = new FrameDecoder(helloBytesMax, (body) => {
      if (attempt === this.#attempt) this.#onAnswer(body);
    });
    stream.setHandlers({
      data: (bytes) => {
        if (decoder.push(bytes) !== undefined) this.#onLost(attempt, 'not-raft');
      },
      end: () => this.#onLost(attempt, attempt.reason),
      close: (error) => this.#onLost(attempt, attempt.reason, error),
    });
    const greeting = new ByteWriter(256);
    const { hello, ownLog } = this.#options;
    writeFrame(greeting, () => encodeHello(greeting, { ...hello, log: ownLog() }));
    stream.write(labelled(greeting.detach(), 'hello', 'handshake'));
    this.flush();
  }

  #onAnswer(body: Uint8Array): void {
    const refusal = decodeRefusal(body);
    if (refusal === 'other-group')
      this.#options.onFault({ reason: refusal, address: this.#address });
    else if (refusal !== undefined) this.#onLost(this.#attempt, refusal);
    const answer = decodeHello(body);
    // Ignore any frame that is not the expected peer's answer to our hello: a newer peer may send
    // other frames.
    if (answer === undefined || answer.from !== this.#options.hello.to) return;
    this.heard(true);
    this.#options.onAnswer(answer);
  }

  #onLost(attempt: Attempt | undefined, reason: Attempt['reason'], error?: unknown): void {
    if (attempt !== this.#attempt) return;
    this.#abandon();
    const { clock, rng, backoffMinMs: minMs, backoffMaxMs: maxMs, isMember } = this.#options;
    const isLasting = clock.nowMs() - (this.#tryingSinceMs ?? clock.nowMs()) >= LASTING_MS;
    const isRefused = reason === 'other-cluster' || reason === 'other-version';
    if (reason !== undefined && (isLasting || isRefused)) {
      this.#hasFault = true;
      this.#options.onFault({ reason, address: this.#address, error });
    }
    this.#failureCount += 1;
    const delayMs = backoffMs(this.#failureCount, { minMs, maxMs, rng });
    this.#retryTimer = clock.schedule(clock.nowMs() + delayMs, () => {
      this.#retryTimer = undefined;
      if (this.#hasFault && isMember()) this.#dial();
    });
    this.#options.onUnreachable();
  }
}
