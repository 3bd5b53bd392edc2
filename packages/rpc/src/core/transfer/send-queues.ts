import { invariant } from '@konsul/runtime/core/internal';
import type { RequestFrame, ResponseFrame } from '../frame.js';

/** Small frames of one class form a burst while each follows the last within this time. */
const BURST_GAP_MS = 100;

/** A frame that waits for its turn. */
export interface Outgoing {
  readonly frame: RequestFrame | ResponseFrame;
  /** Its share of `queuedBytes`. */
  readonly bytes: number;
  /** False if it leaves whole. */
  readonly isInPieces: boolean;
  readonly queue: Queue;
  sentBytes: number;
  previous: Outgoing | undefined;
  next: Outgoing | undefined;
}

/** Frames that leave in their order. It is a linked list, since calls are cancelled in any order. */
export interface Queue {
  /** Further frames find the queue by this. */
  readonly key: string | undefined;
  /** Whether its requests have taken their place in the order of ids already. */
  readonly isAnnounced: boolean;
  addedAtMs: number;
  first: Outgoing | undefined;
  last: Outgoing | undefined;
}

/** The key of the frames that keep their order. That of a class is never empty. */
export const ORDERED = '';

/** The waiting frames of a connection, and the order in which their queues take turns. */
export class SendQueues {
  /** By whether the first frame is in pieces. The first of each has the next turn. None is empty. */
  readonly #turns = { pieces: new Set<Queue>(), whole: new Set<Queue>() };
  readonly #byKey = new Map<string, Queue>();
  readonly #byCall = new Map<number, Outgoing[]>();
  #bytes = 0;

  get bytes(): number {
    return this.#bytes;
  }

  get isEmpty(): boolean {
    return this.#byCall.size === 0;
  }

  /** The waiting frames of a call, which are all in one queue. */
  ofCall(id: number): readonly Outgoing[] | undefined {
    return this.#byCall.get(id);
  }

  /** The queue that a frame with this key must join: the ordered one, or that of a burst. */
  find(key: string, nowMs: number): Queue | undefined {
    const queue = this.#byKey.get(key);
    if (queue === undefined || key === ORDERED) return queue;
    return nowMs - queue.addedAtMs <= BURST_GAP_MS ? queue : undefined;
  }

  open(key: string | undefined, isAnnounced: boolean): Queue {
    const queue = { key, isAnnounced, addedAtMs: 0, first: undefined, last: undefined };
    if (key !== undefined) this.#byKey.set(key, queue);
    return queue;
  }

  add(entry: Pick<Outgoing, 'frame' | 'bytes' | 'isInPieces' | 'queue'>, nowMs: number): void {
    const { queue, frame } = entry;
    const outgoing = { sentBytes: 0, previous: queue.last, next: undefined, ...entry };
    if (queue.last === undefined) queue.first = outgoing;
    else queue.last.next = outgoing;
    queue.last = outgoing;
    queue.addedAtMs = nowMs;
    if (queue.first === outgoing) this.#turnsOf(outgoing).add(queue);
    this.#byCall.set(frame.id, [...(this.#byCall.get(frame.id) ?? []), outgoing]);
    this.#bytes += entry.bytes;
  }

  /** The frame of this form whose queue has the next turn. */
  peek(form: 'pieces' | 'whole'): Outgoing | undefined {
    return this.#turns[form].values().next().value?.first;
  }

  /** Ends the turn of the first frame of a queue. */
  sendToBack(outgoing: Outgoing): void {
    const turns = this.#turnsOf(outgoing);
    turns.delete(outgoing.queue);
    turns.add(outgoing.queue);
  }

  /** Removes a frame. If it was the first of its queue, that queue's turn ends. */
  remove(outgoing: Outgoing): void {
    const { queue, previous, next, frame } = outgoing;
    if (next === undefined) queue.last = previous;
    else next.previous = previous;
    if (previous === undefined) {
      queue.first = next;
      this.#turnsOf(outgoing).delete(queue);
      if (next !== undefined) this.#turnsOf(next).add(queue);
    } else previous.next = next;
    const isOver = queue.first === undefined && queue.key !== undefined;
    if (isOver && this.#byKey.get(queue.key) === queue) this.#byKey.delete(queue.key);
    const rest = this.#byCall.get(frame.id)?.filter((other) => other !== outgoing) ?? [];
    if (rest.length === 0) this.#byCall.delete(frame.id);
    else this.#byCall.set(frame.id, rest);
    this.#bytes -= outgoing.bytes;
    const count = this.#turns.pieces.size + this.#turns.whole.size;
    invariant(
      this.isEmpty
        ? count === 0 && this.#byKey.size === 0 && this.#bytes === 0
        : count > 0 && count <= this.#byCall.size && this.#bytes >= 0,
      'the queues disagree with their calls or their bytes',
    );
  }

  #turnsOf({ isInPieces }: Outgoing): Set<Queue> {
    return isInPieces ? this.#turns.pieces : this.#turns.whole;
  }
}
