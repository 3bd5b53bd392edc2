import type { Deadline, Endpoint } from '@konsul/runtime/core';
import type { StreamDecoder, StreamSide } from './codec.js';
import type { SwimContext } from './context.js';
import type { SwimFailureReason } from './effect.js';
import type { StreamId, StreamOpenFailure } from './input.js';
import type { LongWork, Steps } from './long-work.js';
import type { StreamMessage } from './messages.js';
import type { SwimTimer } from './timer.js';

/** Of the streams that have received more than this, one is decoded in each turn. */
const LARGE_BYTES = 128 * 1024;

/** The reason why a stream failed. */
export interface StreamFailure {
  readonly reason: SwimFailureReason;
  readonly detail: string;
}

/** A stream that we open: one message, and one answer if one is expected. */
export interface StreamRequest {
  readonly to: Endpoint;
  /** Time limit for opening the stream. Its messages are limited by `streamTimeoutMs` instead. */
  readonly timeoutMs: number;
  /**
   * Builds the message to send. It is called only once the stream is open, so that the message is
   * up to date.
   */
  message(): StreamMessage;
  /** Whether building and encoding the message is long work. Default false. */
  readonly isLarge?: boolean;
  /** Called with the answer, at most once. Undefined when no answer is expected. */
  onAnswer?(message: StreamMessage): void;
  /** Called when the peer has closed the stream cleanly, if no answer is expected. */
  onDone?(): void;
  /** Called before `onFailure` if the peer has ended the stream in order, but without an answer. */
  onUnanswered?(): void;
  /** Called at most once, and never together with `onAnswer` or `onDone`. */
  onFailure(failure: StreamFailure): void;
}

/** The first message on a stream that a peer opened. */
export interface InboundRequest {
  readonly from: Endpoint;
  readonly message: StreamMessage;
  /** Sends the answer. Without a call of `reply`, the stream ends without an answer. */
  reply(message: StreamMessage): void;
  /**
   * Keeps the stream open, and returns the steps that build and send the answer. They tell whether
   * it was sent: nothing is built for a stream that has closed meanwhile.
   */
  replyInSteps(build: () => StreamMessage): Steps<boolean>;
  readonly isOpen: () => boolean;
}

type StreamPhase = 'opening' | 'sending' | 'listening' | 'ending';

interface StreamState {
  readonly id: StreamId;
  readonly remote: Endpoint;
  readonly side: StreamSide;
  readonly decoder: StreamDecoder;
  readonly request: StreamRequest | undefined;
  phase: StreamPhase;
  /** Whether the peer has sent a complete, readable message. */
  isHeard: boolean;
  /** Bytes of the incomplete message so far. */
  heldBytes: number;
  receivedBytes: number;
  /** The events of a large stream that wait for their turn, in order. */
  readonly backlog: (() => void)[];
  deadline: Deadline<SwimTimer>;
}

/** All open streams. On each one, both sides send at most one message, within a time limit. */
export class Streams {
  readonly #context: SwimContext;
  readonly #longWork: LongWork;
  readonly #onRequest: (request: InboundRequest) => void;
  readonly #streams = new Map<StreamId, StreamState>();
  #acceptedCount = 0;
  /** Sum of `heldBytes` over all accepted streams. */
  #acceptedBytes = 0;
  #idNext = 1;
  /** The one large stream that is decoded at once in this turn. */
  #largeOfTurn: StreamState | undefined;

  constructor(
    context: SwimContext,
    longWork: LongWork,
    onRequest: (request: InboundRequest) => void,
  ) {
    this.#longWork = longWork;
    this.#context = context;
    this.#onRequest = onRequest;
  }

  /** Opens a stream and sends a message on it. */
  open(request: StreamRequest): StreamId {
    const id = this.#idNext;
    this.#idNext += 1;
    const { to, timeoutMs } = request;
    // Normally the driver reports the timeout. Our own deadline is twice as long and is only a
    // safeguard.
    this.#add({ id, remote: to, side: 'dialled', request }, timeoutMs * 2);
    this.#context.emit({ type: 'open-stream', streamId: id, to, timeoutMs });
    return id;
  }

  /** Closes a stream without calling the handlers of its request. */
  abandon(id: StreamId): void {
    const stream = this.#streams.get(id);
    if (stream !== undefined) this.#close(stream);
  }

  onAccepted(id: StreamId, from: Endpoint): void {
    if (!this.#hasPlace()) {
      this.#context.reject(from, 'stream-limit');
      this.#context.emit({ type: 'close-stream', streamId: id });
      return;
    }
    this.#add(
      { id, remote: from, side: 'accepted', request: undefined },
      this.#context.config.streamTimeoutMs,
    );
  }

  onOpened(id: StreamId): void {
    const stream = this.#streams.get(id);
    if (stream?.request === undefined || stream.phase !== 'opening') return;
    this.#context.deadlines.reschedule(
      stream.deadline,
      this.#context.nowMs + this.#context.config.streamTimeoutMs,
    );
    stream.phase = 'listening';
    const { isLarge = false } = stream.request;
    this.#run(stream, this.#ask(stream, stream.request), { isLarge });
  }

  #run(stream: StreamState, steps: Steps, { isLarge }: { readonly isLarge: boolean }): void {
    const isOwn = stream.side === 'dialled';
    this.#longWork.run(steps, { isLarge, isOwn, isWanted: () => this.#isOpen(stream) });
  }

  *#ask(stream: StreamState, request: StreamRequest): Steps {
    const isSent = yield* this.#send(stream, () => request.message());
    if (isSent && request.onAnswer === undefined) this.#end(stream);
  }

  *#answer(stream: StreamState, build: () => StreamMessage): Steps<boolean> {
    const isSent = yield* this.#send(stream, build);
    if (isSent) this.#end(stream);
    return isSent;
  }

  *#send(stream: StreamState, build: () => StreamMessage): Steps<boolean> {
    if (!this.#isOpen(stream)) return false;
    const message = build();
    yield;
    if (!this.#isOpen(stream)) return false;
    this.#write(stream, message);
    return true;
  }

  onOpenFailed(id: StreamId, failure: { reason: StreamOpenFailure; detail: string }): void {
    const stream = this.#streams.get(id);
    if (stream === undefined) return;
    this.#forget(stream);
    stream.request?.onFailure(failure);
  }

  onData(id: StreamId, bytes: Uint8Array): void {
    const stream = this.#streams.get(id);
    if (stream?.phase !== 'listening') return;
    if (stream.side === 'accepted' && !this.#hold(stream, bytes.length)) return;
    stream.receivedBytes += bytes.length;
    this.#decodeInTurn(stream, bytes);
  }

  endTurn(): void {
    this.#largeOfTurn = undefined;
  }

  /** Decodes the bytes at once, or as long work if the stream is large and there is other such work. */
  #decodeInTurn(stream: StreamState, bytes: Uint8Array): void {
    const { receivedBytes, backlog } = stream;
    const isLarge = receivedBytes > LARGE_BYTES;
    if (isLarge && this.#longWork.isIdle) this.#largeOfTurn ??= stream;
    // Only the decoder limits the size of an answer, so it must see an endless one in time.
    const isOverlong = receivedBytes > this.#context.config.acceptedStreamBytesMax;
    backlog.push(() => this.#decode(stream, bytes));
    if (!isLarge || isOverlong || this.#largeOfTurn === stream) this.#drain(stream);
    else if (backlog.length === 1) this.#run(stream, this.#drainLater(stream), { isLarge });
  }

  /** A peer may end or close the stream after its message, which may still wait for its turn. */
  #afterBacklog({ backlog }: StreamState, handle: () => void): void {
    if (backlog.length === 0) handle();
    else backlog.push(handle);
  }

  *#drainLater(stream: StreamState): Steps {
    this.#drain(stream);
    yield;
  }

  #drain(stream: StreamState): void {
    for (const handle of stream.backlog.splice(0)) if (this.#isOpen(stream)) handle();
  }

  #isOpen(stream: StreamState): boolean {
    return this.#streams.get(stream.id) === stream;
  }

  #decode(stream: StreamState, bytes: Uint8Array): void {
    if (stream.phase !== 'listening') return;
    const decoding = stream.decoder.push(bytes);
    if (decoding.type === 'incomplete') return;
    this.#letGo(stream);
    if (decoding.type === 'message') {
      stream.isHeard = true;
      this.#onMessage(stream, decoding.message);
      return;
    }
    this.#context.reject(stream.remote, decoding.reason);
    if (decoding.answer !== undefined && stream.side === 'accepted') {
      this.#context.emit({ type: 'write-stream', streamId: stream.id, bytes: decoding.answer });
      this.#end(stream);
      return;
    }
    this.#fail(stream, { reason: 'rejected', detail: `unreadable answer: ${decoding.reason}` });
  }

  onEnded(id: StreamId): void {
    const stream = this.#streams.get(id);
    if (stream === undefined) return;
    this.#afterBacklog(stream, () => {
      if (stream.phase !== 'listening') return;
      stream.request?.onUnanswered?.();
      this.#fail(stream, { reason: 'unreachable', detail: 'peer ended the stream unanswered' });
    });
  }

  onClosed(id: StreamId, error: string | undefined): void {
    const stream = this.#streams.get(id);
    if (stream !== undefined) this.#afterBacklog(stream, () => this.#onClosed(stream, error));
  }

  #onClosed(stream: StreamState, error: string | undefined): void {
    this.#forget(stream);
    if (stream.phase === 'ending' && error === undefined) stream.request?.onDone?.();
    else {
      const detail = error ?? 'peer closed the stream unanswered';
      stream.request?.onFailure({ reason: 'unreachable', detail });
    }
  }

  onTimeout(id: StreamId): void {
    const stream = this.#streams.get(id);
    if (stream === undefined) return;
    if (stream.side === 'accepted' && stream.phase === 'listening') {
      this.#context.reject(stream.remote, 'stream-timeout');
    }
    this.#fail(stream, { reason: 'timeout', detail: 'stream timed out' });
  }

  #add(part: Pick<StreamState, 'id' | 'remote' | 'side' | 'request'>, timeoutMs: number): void {
    const { deadlines, nowMs, codec } = this.#context;
    this.#streams.set(part.id, {
      ...part,
      decoder: codec.createStreamDecoder(part.side),
      phase: part.side === 'accepted' ? 'listening' : 'opening',
      isHeard: false,
      heldBytes: 0,
      receivedBytes: 0,
      backlog: [],
      deadline: deadlines.schedule(nowMs + timeoutMs, { type: 'stream', streamId: part.id }),
    });
    if (part.side === 'accepted') this.#acceptedCount += 1;
  }

  /**
   * Whether one more stream may be accepted. At the limit, the oldest stream without a complete
   * message is closed, so that silent peers cannot lock out others. Not in SWIM or memberlist.
   */
  #hasPlace(): boolean {
    if (this.#acceptedCount < this.#context.config.acceptedStreamCountMax) return true;
    for (const stream of this.#streams.values()) {
      if (stream.side !== 'accepted' || stream.isHeard) continue;
      this.#context.reject(stream.remote, 'stream-limit');
      this.#close(stream);
      return true;
    }
    return false;
  }

  /**
   * Counts received bytes of an incomplete message. Above the limit, the stream that holds most is
   * closed, so that large incomplete messages do not keep out short ones. Not in SWIM or
   * memberlist.
   *
   * @returns whether this stream is still open.
   */
  #hold(stream: StreamState, lengthBytes: number): boolean {
    stream.heldBytes += lengthBytes;
    this.#acceptedBytes += lengthBytes;
    while (this.#acceptedBytes > this.#context.config.acceptedStreamBytesMax) {
      let largest = stream;
      for (const other of this.#streams.values()) {
        if (other.side === 'accepted' && other.heldBytes > largest.heldBytes) largest = other;
      }
      this.#context.reject(largest.remote, 'stream-bytes-limit');
      this.#close(largest);
    }
    return this.#streams.has(stream.id);
  }

  /** Stops counting the bytes that a stream holds: its message was decoded or rejected, or it is closed. */
  #letGo(stream: StreamState): void {
    if (stream.side === 'accepted') this.#acceptedBytes -= stream.heldBytes;
    stream.heldBytes = 0;
  }

  #onMessage(stream: StreamState, message: StreamMessage): void {
    if (stream.request !== undefined) {
      this.#close(stream);
      stream.request.onAnswer?.(message);
      return;
    }
    this.#onRequest({
      from: stream.remote,
      message,
      reply: (answer) => this.#write(stream, answer),
      replyInSteps: (build) => {
        stream.phase = 'sending';
        return this.#answer(stream, build);
      },
      isOpen: () => this.#isOpen(stream),
    });
    if (stream.phase === 'listening') this.#end(stream);
  }

  #write(stream: StreamState, message: StreamMessage): void {
    const bytes = this.#context.codec.encodeStream(message, { side: stream.side });
    if (message.type === 'push-pull') {
      this.#context.measure('sample', 'size.local', bytes.length);
      this.#context.sizeWatch.noteState(bytes.length);
    }
    this.#context.emit({ type: 'write-stream', streamId: stream.id, bytes });
  }

  #end(stream: StreamState): void {
    stream.phase = 'ending';
    this.#context.emit({ type: 'end-stream', streamId: stream.id });
  }

  #fail(stream: StreamState, failure: StreamFailure): void {
    this.#close(stream);
    stream.request?.onFailure(failure);
  }

  #close(stream: StreamState): void {
    this.#forget(stream);
    this.#context.emit({ type: 'close-stream', streamId: stream.id });
  }

  #forget(stream: StreamState): void {
    this.#streams.delete(stream.id);
    stream.backlog.length = 0;
    this.#context.deadlines.cancel(stream.deadline);
    this.#letGo(stream);
    if (stream.side === 'accepted') this.#acceptedCount -= 1;
  }
}
