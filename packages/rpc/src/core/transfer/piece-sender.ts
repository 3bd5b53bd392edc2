import { invariant } from '@konsul/runtime/core/internal';
import type { RequestFrame, ResponseFrame } from '../frame.js';
import { metadataBytes } from '../metadata.js';
import type { CallProgress } from '../progress.js';
import { ORDERED, type Outgoing, SendQueues } from './send-queues.js';
import { type Departure, SendWindow } from './send-window.js';
import {
  INTERLEAVED_BYTES_MAX,
  INTERLEAVED_COUNT_MAX,
  MARK_ID,
  type WireFrame,
} from './transfer-frame.js';

/** A single body of up to this size leaves whole. It takes 128 ms at 256 kbit/s. */
const SMALL_BODY_BYTES_MAX = 4 * 1024;
/** A piece or a frame counts this much more than its body, so that empty ones fill the window too. */
const OVERHEAD_BYTES = 32;
/** Whole frames below this rate, 64 kbit/s, need no receipts. So heartbeats cost none. */
const UNMARKED_BYTES_PER_MS = 8;
/** The peer must always have room for a mark. */
const STARTED_COUNT_MAX = INTERLEAVED_COUNT_MAX - 1;
const EMPTY: Uint8Array = new Uint8Array(0);
const NO_FRAMES: readonly WireFrame[] = [];
const NO_PROGRESS: CallProgress = { bytes: 0, leftBytes: 0 };
/** An empty piece, whose receipt confirms the whole frames before it. */
const MARK: readonly WireFrame[] = [
  { type: 'piece', id: MARK_ID, leftBytes: 0, body: EMPTY },
  { type: 'discard', id: MARK_ID },
];

type BodyFrame = RequestFrame | ResponseFrame;

/** The frames behind which a frame waits. */
export interface SendOrder {
  /** Keeps a request, or a small answer, behind all earlier ordered ones. */
  readonly isOrdered: boolean;
  /**
   * A small frame waits only behind a burst of this class and of its own size. Without a class, it
   * leaves at once and is not counted.
   */
  readonly trafficClass?: string | undefined;
}

/** A piece without a receipt. */
interface SentPiece {
  readonly id: number;
  readonly progress: CallProgress;
  readonly departure: Departure;
  /** Its bytes, if it is the mark of frames that have not waited; else 0. */
  readonly passedBytes: number;
}

/**
 * Releases requests and answers as the {@link SendWindow} allows: large bodies in pieces, and small ones
 * whole. Small frames pass without waiting until they fill a window of their own. After that, large
 * calls and bursts of small ones take turns. The answers of one call keep their order, and so do all
 * ordered frames.
 */
export class PieceSender {
  readonly #window = new SendWindow();
  readonly #queues = new SendQueues();
  /** The bodies of which the peer holds a part. */
  readonly #started = new Set<Outgoing>();
  readonly #inFlight: SentPiece[] = [];
  /** The bytes in flight that have not waited. */
  #passedBytes = 0;
  /** The bytes of the whole frames since the last mark, as of `#countedAtMs`. */
  #unmarkedBytes = 0;
  #countedAtMs = 0;
  #wasWholeLast = false;

  /** The bytes of the frames that have not left completely. */
  get queuedBytes(): number {
    return this.#queues.bytes;
  }

  get isEmpty(): boolean {
    return this.#queues.isEmpty;
  }

  /** No waiting frame leaves before this time. */
  get resumeAtMs(): number {
    return this.#window.resumeAtMs;
  }

  has(id: number): boolean {
    return this.#queues.ofCall(id) !== undefined;
  }

  /** @returns the frames to write at once. */
  add(frame: BodyFrame, order: SendOrder, nowMs: number, wallMs: number): readonly WireFrame[] {
    const { id, body } = frame;
    const queues = this.#queues;
    const isBulk = body.length > SMALL_BODY_BYTES_MAX || (frame.type === 'response' && frame.more);
    const bytes = isBulk ? body.length : wholeBytesOf(frame);
    const key = keyOf(frame, order, isBulk, bytes);
    let queue = queues.ofCall(id)?.[0]?.queue;
    if (key !== undefined) queue ??= queues.find(key, nowMs);
    if (queue === undefined && !isBulk) {
      if (order.trafficClass === undefined) return [frame];
      if (this.#mayPass(nowMs, wallMs)) return this.#pass(frame, bytes, nowMs);
    }
    queue ??= queues.open(key, isBulk);
    // The owner may reuse its buffer once the frame counts as sent.
    const copy = { ...frame, body: new Uint8Array(body) };
    queues.add({ frame: copy, bytes, isInPieces: isBulk || queue.isAnnounced, queue }, nowMs);
    return frame.type === 'request' && queue.isAnnounced ? [{ type: 'announce', id }] : NO_FRAMES;
  }

  /** The frames for one write. Empty if nothing may leave. */
  next(nowMs: number, wallMs: number): readonly WireFrame[] {
    const frames: WireFrame[] = [];
    for (let roomBytes = Infinity; roomBytes > 0 && !this.isEmpty;) {
      const allowedBytes = this.#window.allowance(nowMs, wallMs);
      if (allowedBytes === 0) break;
      roomBytes = Math.min(roomBytes, this.#window.writeBytesMax);
      const [large, small] = [this.#queues.peek('pieces'), this.#queues.peek('whole')];
      this.#wasWholeLast = large === undefined || (small !== undefined && !this.#wasWholeLast);
      roomBytes -= this.#wasWholeLast
        ? this.#takeWhole(frames, nowMs)
        : this.#cut(frames, this.#withRoom(large as Outgoing), allowedBytes, nowMs);
    }
    return frames;
  }

  /** Takes the small frames that wait behind no large body, whatever the window allows. */
  flush(): readonly BodyFrame[] {
    const frames: BodyFrame[] = [];
    for (let next = this.#queues.peek('whole'); next; next = this.#queues.peek('whole')) {
      this.#queues.remove(next);
      frames.push(next.frame);
    }
    return frames;
  }

  /** @returns the piece that has arrived; undefined if none was in flight. */
  onReceipt(arrivedAtMs: number, nowMs: number): Pick<SentPiece, 'id' | 'progress'> | undefined {
    const piece = this.#inFlight.shift();
    if (piece !== undefined) this.#window.onReceipt(piece.departure, arrivedAtMs, nowMs);
    this.#passedBytes -= piece?.passedBytes ?? 0;
    const isCounted = this.#window.isEmpty === (this.#inFlight.length === 0);
    invariant(isCounted, 'the window and the sender disagree on the pieces in flight');
    return piece;
  }

  /** Forgets the frames of a call. @returns the frame to write if the peer holds a part of one. */
  drop(id: number): WireFrame | undefined {
    let wasStarted = false;
    for (const outgoing of this.#queues.ofCall(id) ?? []) {
      this.#queues.remove(outgoing);
      if (this.#started.delete(outgoing)) wasStarted = true;
    }
    return wasStarted ? { type: 'discard', id } : undefined;
  }

  /** Waiting frames keep half of the window, so that passing ones cannot starve them. */
  #mayPass(nowMs: number, wallMs: number): boolean {
    const windowBytes = this.#window.sizeAt(nowMs, wallMs);
    return this.#passedBytes < (this.isEmpty ? windowBytes : windowBytes / 2);
  }

  #pass(frame: BodyFrame, bytes: number, nowMs: number): readonly WireFrame[] {
    const window = this.#window;
    if (!this.#count(bytes, nowMs)) return [frame];
    // A probe must lead, or it would measure the frames before it.
    const isProbing = window.isProbeDue && window.isEmpty && nowMs >= window.resumeAtMs;
    const probe = isProbing ? this.#mark(window.onSent(OVERHEAD_BYTES, nowMs)) : NO_FRAMES;
    const departure = window.onPassed(this.#takeUnmarked(), nowMs);
    return [...probe, frame, ...this.#mark(departure, departure.bytes)];
  }

  /** Adds small frames with the size of a piece, or a probe. @returns their bytes. */
  #takeWhole(frames: WireFrame[], nowMs: number): number {
    let isFull = this.#window.isProbeDue;
    const isProbe = isFull;
    while (!isFull) {
      const outgoing = this.#queues.peek('whole');
      if (outgoing === undefined) return 0;
      this.#queues.remove(outgoing);
      frames.push(outgoing.frame);
      isFull = this.#count(outgoing.bytes, nowMs);
    }
    const bytes = isProbe ? OVERHEAD_BYTES : this.#takeUnmarked();
    frames.push(...this.#mark(this.#window.onSent(bytes, nowMs)));
    return bytes;
  }

  /** Counts a whole frame. @returns whether a mark is due. */
  #count(bytes: number, nowMs: number): boolean {
    const carriedBytes = (nowMs - this.#countedAtMs) * UNMARKED_BYTES_PER_MS;
    this.#unmarkedBytes = Math.max(0, Math.floor(this.#unmarkedBytes - carriedBytes)) + bytes;
    this.#countedAtMs = nowMs;
    return this.#unmarkedBytes >= this.#window.pieceBytes;
  }

  #takeUnmarked(): number {
    const bytes = this.#unmarkedBytes;
    this.#unmarkedBytes = 0;
    return bytes;
  }

  #mark(departure: Departure, passedBytes: number = 0): readonly WireFrame[] {
    this.#inFlight.push({ id: MARK_ID, progress: NO_PROGRESS, departure, passedBytes });
    this.#passedBytes += passedBytes;
    return MARK;
  }

  /** Adds the next piece of a body, followed by its frame if it is the last. @returns its bytes. */
  #cut(frames: WireFrame[], outgoing: Outgoing, allowedBytes: number, nowMs: number): number {
    const { frame, sentBytes, queue } = outgoing;
    const { id } = frame;
    if (frame.type === 'request' && !queue.isAnnounced && sentBytes === 0)
      frames.push({ type: 'announce', id });
    const body = frame.body.subarray(sentBytes, sentBytes + allowedBytes);
    outgoing.sentBytes += body.length;
    const leftBytes = frame.body.length - outgoing.sentBytes;
    const departure = this.#window.onSent(body.length + OVERHEAD_BYTES, nowMs);
    const progress = { bytes: body.length, leftBytes };
    this.#inFlight.push({ id, progress, departure, passedBytes: 0 });
    frames.push({ type: 'piece', id, leftBytes, body });
    this.#started.delete(outgoing);
    if (leftBytes > 0) {
      this.#started.add(outgoing);
      this.#queues.sendToBack(outgoing);
    } else {
      this.#queues.remove(outgoing);
      frames.push({ ...frame, body: EMPTY });
    }
    const isHeld = this.#started.size <= STARTED_COUNT_MAX;
    invariant(isHeld, 'more bodies have started than the peer can hold');
    return departure.bytes;
  }

  /** A body for which the peer has no room yet gives its turn to one that has started. */
  #withRoom(outgoing: Outgoing): Outgoing {
    if (this.#hasRoomFor(outgoing)) return outgoing;
    this.#queues.sendToBack(outgoing);
    return this.#started.values().next().value as Outgoing;
  }

  #hasRoomFor(outgoing: Outgoing): boolean {
    if (this.#started.has(outgoing)) return true;
    if (this.#started.size >= STARTED_COUNT_MAX) return false;
    const sizes = [outgoing, ...this.#started].map(({ frame }) => frame.body.length);
    const totalBytes = sizes.reduce((sum, size) => sum + size);
    return totalBytes - Math.max(...sizes) <= INTERLEAVED_BYTES_MAX;
  }
}

function wholeBytesOf(frame: BodyFrame): number {
  const moreBytes =
    frame.type === 'request'
      ? frame.method.length + metadataBytes(frame.metadata)
      : (frame.error?.message.length ?? 0);
  return frame.body.length + moreBytes + OVERHEAD_BYTES;
}

/** The key of a frame's queue; undefined for a queue of its own. Sizes count by powers of two. */
function keyOf(
  { type }: BodyFrame,
  order: SendOrder,
  isBulk: boolean,
  bytes: number,
): string | undefined {
  if (order.isOrdered && (type === 'request' || !isBulk)) return ORDERED;
  if (isBulk || order.trafficClass === undefined) return undefined;
  return `${Math.clz32(bytes)} ${order.trafficClass}`;
}
