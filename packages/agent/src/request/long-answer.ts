import type { CancelSignal, TurnSource } from '@konsul/runtime/internal';
import type { Codec } from '../store/codec.js';
import { isMalformed } from '../store/codec.js';
import { filteredOut } from '../store/filtered.js';
import { concatenate } from '../store/snapshot.js';
import { cutRepeated } from './cut-repeated.js';
import { cancelled, RequestError } from './request-error.js';
import type { ReadAnswer } from './requester.js';
import { PART_WEIGHT_MAX, weightOf } from './weight.js';

/**
 * An answer that is too long for one turn of the event loop. It comes part by part, and each part
 * is made only when the reader asks for it. It can be read once, either as values or as messages.
 */
export interface LongAnswer {
  /**
   * Yields the parts of a list. No part is empty unless the whole list is. An answer that is not a
   * list is yielded as a single value.
   */
  readonly values: () => AsyncIterable<unknown>;
  /**
   * Yields the encoded messages of the answer. Each can be decoded independently.
   */
  messages(): AsyncIterable<Uint8Array>;
  /** The messages have at least this many bytes. Absent if only making them tells. */
  readonly bytesMin?: number;
  /** Set if `values` can be called many times; see {@link ReadAnswer.sharedWeight}. */
  readonly sharedWeight?: number;
}

/** Whether a value is a list, or another iterable of items. */
export function isList(value: unknown): value is Iterable<unknown> {
  return (
    Array.isArray(value) ||
    (typeof value === 'object' &&
      value !== null &&
      Symbol.iterator in value &&
      !ArrayBuffer.isView(value))
  );
}

/**
 * The weight of an item that is examined and skipped. Skipping an item takes about as long as
 * processing this many bytes of an answer.
 */
export const PASSED_OVER_WEIGHT = 128;

/** Waits for the next turn of some work. Rejects with RequestError CANCELLED if its caller has left. */
export async function nextTurn(
  turns: TurnSource,
  signal: Pick<CancelSignal, 'aborted'> | undefined,
): Promise<void> {
  await turns.next();
  if (signal?.aborted === true) throw cancelled();
}

/** Cuts a list into parts that are small enough for one turn of the event loop. */
export class ListParts {
  readonly #items: Iterator<unknown>;
  readonly #weightMax: number;
  #next: IteratorResult<unknown>;

  constructor(list: Iterable<unknown>, weightMax: number) {
    this.#items = list[Symbol.iterator]();
    this.#weightMax = weightMax;
    this.#next = this.#items.next();
  }

  /** Whether no items are left. */
  get isDone(): boolean {
    return this.#next.done === true;
  }

  /**
   * Returns the next part of the list. It is empty if all items that were examined for it were
   * skipped.
   */
  take(): readonly unknown[] {
    const part: unknown[] = [];
    for (let weight = 0; weight < this.#weightMax && this.#next.done !== true;) {
      const { value } = this.#next;
      if (value === filteredOut) {
        weight += PASSED_OVER_WEIGHT;
      } else {
        part.push(value);
        weight += weightOf(value, this.#weightMax - weight);
      }
      this.#next = this.#items.next();
    }
    return part;
  }
}

/** The inputs for streaming a long list from this agent's own state. */
export interface LongListOptions {
  readonly codec: Codec<unknown>;
  readonly first: readonly unknown[];
  readonly rest: ListParts;
  /** Leaves out the items that the caller may not see. */
  readonly show: (part: readonly unknown[]) => readonly unknown[];
  readonly turns: TurnSource;
  /** Ends the work, also while no item is shown. */
  readonly signal?: CancelSignal | undefined;
}

/** A long list from this agent's own state. */
export function ownLongList(options: LongListOptions): LongAnswer {
  const { codec, first, rest, show, turns, signal } = options;
  const values = async function* (): AsyncGenerator<readonly unknown[]> {
    let hasShown = false;
    for (let part = first; ; part = rest.take()) {
      const shown = show(part);
      if (shown.length > 0) {
        hasShown = true;
        yield shown;
      }
      if (rest.isDone) break;
      await nextTurn(turns, signal);
    }
    if (!hasShown) yield [];
  };
  return {
    values,
    async *messages() {
      for await (const part of values()) yield codec.encode(part);
    },
  };
}

/** A long answer from another agent, which arrives message by message. */
export function foreignLongAnswer(
  codec: Codec<unknown>,
  messages: AsyncIterable<Uint8Array>,
  turns: TurnSource,
): LongAnswer {
  return {
    messages: () => messages,
    async *values() {
      for await (const message of messages) {
        // Decode each message in its own turn of the event loop, since several may have arrived at
        // once.
        await turns.next();
        const value = codec.decode(message);
        if (isMalformed(value)) {
          throw new RequestError('INTERNAL', `malformed part of an answer: ${value.reason}`);
        }
        yield value;
      }
    },
  };
}

/** An answer that came in one message, and is decoded in several turns of the event loop. */
export function cutLongAnswer(
  codec: Codec<unknown>,
  body: Uint8Array,
  turns: TurnSource,
): LongAnswer {
  const messages = async function* (): AsyncGenerator<Uint8Array> {
    const [first = body, ...rest] = cutRepeated(body, PART_WEIGHT_MAX);
    // Split only lists. Any other answer must stay whole, even if its bytes look like a repeated
    // field.
    const isCut = rest.length > 0 && Array.isArray(codec.decode(first));
    yield* isCut ? [first, ...rest] : [body];
  };
  return foreignLongAnswer(codec, messages(), turns);
}

/**
 * Tells the sender of a long answer that the rest is not wanted. Otherwise it would keep the rest
 * in memory and wait.
 */
export async function forgoRest({ rest }: Pick<ReadAnswer<unknown>, 'rest'>): Promise<void> {
  await rest?.[Symbol.asyncIterator]().return?.();
}

/** The first part of a list, and the rest of it. */
export async function firstPart({
  values,
  sharedWeight,
}: LongAnswer): Promise<Pick<ReadAnswer<unknown>, 'value' | 'rest' | 'sharedWeight'>> {
  const parts = values()[Symbol.asyncIterator]();
  const { value } = await parts.next();
  // Stop if the value is not a list or the first part is empty, since no further part can follow.
  if (!Array.isArray(value) || value.length === 0) return { value };
  if (sharedWeight === undefined) return { value, rest: { [Symbol.asyncIterator]: () => parts } };
  return { value, sharedWeight, rest: { [Symbol.asyncIterator]: () => afterFirst(values()) } };
}

async function* afterFirst(parts: AsyncIterable<unknown>): AsyncGenerator<unknown> {
  let isFirst = true;
  for await (const part of parts) {
    if (!isFirst) yield part;
    isFirst = false;
  }
}

/** Joins a long answer into one value. */
export async function wholeValue(answer: LongAnswer): Promise<unknown> {
  const items: unknown[] = [];
  for await (const part of answer.values()) {
    if (!Array.isArray(part)) return part;
    for (const item of part) items.push(item);
  }
  return items;
}

/** Joins a long answer into one message; undefined if it would exceed `bytesMax`. */
export async function wholeMessage(
  answer: LongAnswer,
  bytesMax: number,
  signal?: CancelSignal,
): Promise<Uint8Array | undefined> {
  if ((answer.bytesMin ?? 0) > bytesMax) return undefined;
  const messages: Uint8Array[] = [];
  let bytes = 0;
  for await (const message of answer.messages()) {
    if (signal?.aborted === true) throw cancelled();
    bytes += message.length;
    if (bytes > bytesMax) return undefined;
    messages.push(message);
  }
  // A list is encoded as one repeated field, so concatenating the messages of its parts gives the
  // message of the whole list.
  return concatenate(messages, bytes);
}
