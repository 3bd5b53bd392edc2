import { invariant } from '@konsul/runtime/core';
import type { RequestFrame, ResponseFrame } from '../frame.js';
import type { CallProgress } from '../progress.js';
import { type Departure, SendWindow } from './send-window.js';
import {
  INTERLEAVED_BYTES_MAX,
  INTERLEAVED_COUNT_MAX,
  type PieceFrame,
  type WireFrame,
} from './transfer-frame.js';

/** A single body of up to this size leaves at once. It takes 128 ms at 256 kbit/s. */
const SMALL_BODY_BYTES_MAX = 4 * 1024;
/** A piece counts this much more than its body, so that empty ones fill the window too. */
const PIECE_OVERHEAD_BYTES = 32;
/** The queue of the requests that keep their order. Any other queue has the id of its call. */
const ORDERED = -1;
const EMPTY: Uint8Array = new Uint8Array(0);

interface Outgoing {
  readonly frame: RequestFrame | ResponseFrame;
  sentBytes: number;
}

/** A piece without a receipt. */
interface SentPiece {
  readonly id: number;
  readonly progress: CallProgress;
  readonly departure: Departure;
}

/**
 * Cuts large bodies into pieces, and releases them as the {@link SendWindow} allows. Calls take turns.
 * The answers of one call keep their order, and so do all ordered requests.
 */
export class PieceSender {
  readonly #window = new SendWindow();
  /** The first has the next turn. None is empty. */
  readonly #queues = new Map<number, Outgoing[]>();
  /** The key of the queue of each call that has a frame in one. */
  readonly #keys = new Map<number, number>();
  /** The bodies of which the peer holds a part, with the keys of their queues. */
  readonly #started = new Map<Outgoing, number>();
  readonly #inFlight: SentPiece[] = [];
  #queuedBytes = 0;

  /** The bytes of the bodies that have not left completely. */
  get queuedBytes(): number {
    return this.#queuedBytes;
  }

  get isEmpty(): boolean {
    return this.#queues.size === 0;
  }

  /** No piece leaves before this time. */
  get resumeAtMs(): number {
    return this.#window.resumeAtMs;
  }

  has(id: number): boolean {
    return this.#keys.has(id);
  }

  /** @returns the frame to write at once, if there is one. */
  add(frame: RequestFrame | ResponseFrame, isOrdered: boolean): WireFrame | undefined {
    const { id, body } = frame;
    const key = isOrdered ? ORDERED : id;
    const queue = this.#queues.get(key);
    const isBulk = body.length > SMALL_BODY_BYTES_MAX || (frame.type === 'response' && frame.more);
    if (queue === undefined && !isBulk) return frame;
    // The owner may reuse its buffer once the frame counts as sent.
    const outgoing = { frame: { ...frame, body: new Uint8Array(body) }, sentBytes: 0 };
    if (queue === undefined) this.#queues.set(key, [outgoing]);
    else queue.push(outgoing);
    this.#keys.set(id, key);
    this.#queuedBytes += body.length;
    return frame.type === 'request' ? { type: 'announce', id } : undefined;
  }

  /** The frames for one write. Empty if no piece may leave. */
  next(nowMs: number, wallMs: number): readonly WireFrame[] {
    const frames: WireFrame[] = [];
    for (let roomBytes = Infinity; roomBytes > 0 && !this.isEmpty; ) {
      const allowedBytes = this.#window.allowance(nowMs, wallMs);
      if (allowedBytes === 0) break;
      roomBytes = Math.min(roomBytes, this.#window.writeBytesMax);
      const cut = this.#cut(allowedBytes, nowMs);
      roomBytes -= cut[0].body.length + PIECE_OVERHEAD_BYTES;
      frames.push(...cut);
    }
    return frames;
  }

  /** The next piece, followed by its frame if it is the last. */
  #cut(allowedBytes: number, nowMs: number): readonly [PieceFrame, ...WireFrame[]] {
    const key = this.#nextKey();
    const queue = this.#queues.get(key) as Outgoing[];
    const outgoing = queue[0] as Outgoing;
    const { frame, sentBytes } = outgoing;
    const { id } = frame;
    const body = frame.body.subarray(sentBytes, sentBytes + allowedBytes);
    outgoing.sentBytes += body.length;
    const leftBytes = frame.body.length - outgoing.sentBytes;
    const departure = this.#window.onSent(body.length + PIECE_OVERHEAD_BYTES, nowMs);
    this.#inFlight.push({ id, progress: { bytes: body.length, leftBytes }, departure });
    const piece = { type: 'piece', id, leftBytes, body } as const;
    this.#started.delete(outgoing);
    if (leftBytes > 0) this.#started.set(outgoing, key);
    else this.#queuedBytes -= queue.shift()?.frame.body.length ?? 0;
    if (queue[0]?.frame.id !== id) this.#keys.delete(id);
    this.#queues.delete(key);
    if (queue.length > 0) this.#queues.set(key, queue);
    this.#assertQueues();
    return leftBytes > 0 ? [piece] : [piece, { ...frame, body: EMPTY }];
  }

  /** @returns the piece that has arrived; undefined if none was in flight. */
  onReceipt(arrivedAtMs: number, nowMs: number): Omit<SentPiece, 'departure'> | undefined {
    const piece = this.#inFlight.shift();
    if (piece !== undefined) this.#window.onReceipt(piece.departure, arrivedAtMs, nowMs);
    const isCounted = this.#window.isEmpty === (this.#inFlight.length === 0);
    invariant(isCounted, 'the window and the sender disagree on the pieces in flight');
    return piece;
  }

  /** Forgets the frames of a call. @returns the frame to write if the peer holds a part of one. */
  drop(id: number): WireFrame | undefined {
    const key = this.#keys.get(id);
    if (key === undefined) return undefined;
    const queue = this.#queues.get(key) as Outgoing[];
    const at = queue.findIndex(({ frame }) => frame.id === id);
    const dropped = queue.splice(at, key === ORDERED ? 1 : queue.length);
    for (const { frame } of dropped) this.#queuedBytes -= frame.body.length;
    this.#keys.delete(id);
    if (queue.length === 0) this.#queues.delete(key);
    const wasStarted = this.#started.delete(dropped[0] as Outgoing);
    this.#assertQueues();
    return wasStarted ? { type: 'discard', id } : undefined;
  }

  #assertQueues(): void {
    const { size } = this.#queues;
    invariant(
      this.#started.size <= Math.min(size, INTERLEAVED_COUNT_MAX),
      'more bodies have started than the queues or the peer can hold',
    );
    invariant(
      size === 0
        ? this.#keys.size === 0 && this.#queuedBytes === 0
        : this.#keys.size >= size && this.#queuedBytes >= 0,
      'the queues disagree with their calls or their bytes',
    );
  }

  /** A body for which the peer has no room yet gives its turn to one that has started. */
  #nextKey(): number {
    const [key, queue] = this.#queues.entries().next().value as [number, Outgoing[]];
    if (this.#hasRoomFor(queue[0] as Outgoing)) return key;
    this.#queues.delete(key);
    this.#queues.set(key, queue);
    return this.#started.values().next().value as number;
  }

  #hasRoomFor(outgoing: Outgoing): boolean {
    if (this.#started.has(outgoing)) return true;
    if (this.#started.size >= INTERLEAVED_COUNT_MAX) return false;
    const sizes = [outgoing, ...this.#started.keys()].map(({ frame }) => frame.body.length);
    const totalBytes = sizes.reduce((sum, size) => sum + size);
    return totalBytes - Math.max(...sizes) <= INTERLEAVED_BYTES_MAX;
  }
}
