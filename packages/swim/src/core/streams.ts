import type { Deadline, Endpoint } from '@konsul/runtime/core/internal';
import type { StreamDecoder, StreamDecoding, StreamSide } from './codec.js';
import type { SwimContext } from './context.js';
import type { StreamId } from './input.js';
import type { LongWork, Steps } from './long-work.js';
import type { StreamMessage } from './messages.js';
import type { InboundRequest, StreamFailure, StreamRequest } from './stream-requests.js';
import type { SwimTimer } from './timer.js';

/** Of the streams that have received more than this, one is decoded in each turn. */
const LARGE_BYTES = 128 * 1024;

/** The member records that one step encodes or decodes. */
const STEP_NODE_COUNT = 2000;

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
  readonly backlog: (() => unknown)[];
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
    const { codec } = this.#context;
    const options = { side: stream.side, stepNodeCount: STEP_NODE_COUNT };
    const bytes = codec.encodeStreamInSteps && (yield* codec.encodeStreamInSteps(message, options));
    if (!this.#isOpen(stream)) return false;
    this.#write(stream, message, bytes);
    return true;
  }

  onOpenFailed(id: StreamId, failure: StreamFailure): void {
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
    const isQueued = backlog.length > 0;
    backlog.push(() => this.#decode(stream, () => stream.decoder.push(bytes, STEP_NODE_COUNT)));
    if (!isLarge || isOverlong || this.#largeOfTurn === stream) this.#drain(stream);
    if (backlog.length > 0 && !isQueued)
      this.#run(stream, this.#drainLater(stream), { isLarge: true });
  }

  /** A peer may end or close the stream after its message, which may still wait for its turn. */
  #afterBacklog({ backlog }: StreamState, handle: () => void): void {
    if (backlog.length === 0) handle();
    else backlog.push(handle);
  }

  *#drainLater(stream: StreamState): Steps {
    while (stream.backlog.length > 0) {
      this.#drain(stream);
      yield;
    }
  }

  /** Handles the backlog up to a pause of the decoder. Closing the stream empties the backlog. */
  #drain({ backlog }: StreamState): void {
    while (backlog.length > 0) if (backlog.shift()?.() === 'paused') return;
  }

  #isOpen(stream: StreamState): boolean {
    return this.#streams.get(stream.id) === stream;
  }

  #decode(stream: StreamState, read: () => StreamDecoding): 'paused' | undefined {
    if (stream.phase !== 'listening') return undefined;
    const decoding = read();
    if (decoding.type !== 'incomplete') {
      this.#onDecoded(stream, decoding);
      return undefined;
    }
    const { resume } = decoding;
    if (resume === undefined) return undefined;
    stream.backlog.unshift(() => this.#decode(stream, resume));
    return 'paused';
  }

  #onDecoded(stream: StreamState, decoding: Exclude<StreamDecoding, { type: 'incomplete' }>): void {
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
    const detail = `unreadable answer: ${decoding.reason}`;
    this.#fail(stream, { reason: 'rejected', detail, codes: [decoding.reason] });
  }

  onEnded(id: StreamId): void {
    const stream = this.#streams.get(id);
    if (stream === undefined) return;
    this.#afterBacklog(stream, () => {
      if (stream.phase !== 'listening') return;
      stream.request?.onUnanswered?.();
      const detail = 'peer ended the stream unanswered';
      this.#fail(stream, { reason: 'unreachable', detail, codes: ['unanswered'] });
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
      stream.request?.onFailure({ reason: 'unreachable', detail, codes: ['unanswered'] });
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

  #write(stream: StreamState, message: StreamMessage, encoded?: Uint8Array): void {
    const bytes = encoded ?? this.#context.codec.encodeStream(message, { side: stream.side });
    if (message.type === 'push-pull') {
      this.#context.measure('sample', 'size.local', bytes.length);
      this.#context.sizeWatch.noteState(bytes.length, this.#context.codec.streamBytesMax?.());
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
