import type { ProtocolCore } from '@konsul/runtime/core';
import type { TopicBatch } from './topic-batch.js';

/** The most bytes of messages that wait for the slowest receiver. */
export const TOPIC_BUFFER_BYTES: number = 64 * 1024 * 1024;
const BATCH_BYTES = 256 * 1024;
/** The most bytes that a stream carries without a receipt. */
const WINDOW_BYTES = 1024 * 1024;
/** The memory of a message besides its text. */
const MESSAGE_OVERHEAD_BYTES = 64;
const RETRY_MS = 250;
/** After this long through another member, the direct link is tried again. */
const RELAY_MS = 30_000;

/** Receivers are named by their runs. */
export type SenderInput =
  | { readonly type: 'publish'; readonly text: string; readonly bytes: number }
  | { readonly type: 'receiver-up' | 'receiver-down' | 'sent' | 'not-sent'; readonly run: string }
  | { readonly type: 'stream-up' | 'stream-down'; readonly run: string }
  /** The receiver has taken the messages of its stream before `end`. */
  | { readonly type: 'receipt'; readonly run: string; readonly end: number }
  | { readonly type: 'close' | 'tick' };

export type SenderEffect =
  /** Answered by the input `sent` or `not-sent`. */
  | {
      readonly type: 'send';
      readonly run: string;
      readonly isRelayed: boolean;
      readonly batch: TopicBatch<string>;
    }
  /** Goes over the receiver's stream. One `receipt` answers many. */
  | {
      readonly type: 'write';
      readonly run: string;
      readonly first: number;
      readonly messages: readonly string[];
    }
  /** The buffer has overflowed, and the receiver loses messages. */
  | { readonly type: 'overrun'; readonly run: string }
  /** Every receiver has the last batch. */
  | { readonly type: 'closed' };

interface Message {
  readonly text: string;
  readonly bytes: number;
  readonly atMs: number;
  /** The bytes of all earlier messages. */
  readonly position: number;
}

interface Cursor {
  /** The first message that the receiver has not confirmed. */
  next: number;
  /** The receiver has, or knows that it lacks, all messages before this one. */
  told: number;
  /** The end of what its stream has carried; undefined without a stream. */
  written: number | undefined;
  skippedAtMs: number | undefined;
  inFlight: { readonly end: number; readonly isLast: boolean } | undefined;
  hasLast: boolean;
  retryAtMs: number | undefined;
  relayUntilMs: number;
}

const NO_EFFECTS: readonly SenderEffect[] = [];

/**
 * Keeps one numbered log of the messages that this member publishes, and a cursor for each receiver.
 * A receiver has one batch in flight at most, so it gets messages in order and holds nobody else up.
 *
 * A stream keeps the order by itself, so it needs no answer for each batch. It carries only messages
 * that follow the confirmed ones. Gaps, the last batch, and whatever a broken stream has lost go as batches.
 */
export class TopicSender implements ProtocolCore<SenderInput, SenderEffect> {
  readonly #cursors = new Map<string, Cursor>();
  /** Holds the messages from `#offset` on. Those before `#start` are released. */
  #log: (Message | undefined)[] = [];
  #offset = 0;
  #start = 0;
  #bytes = 0;
  #position = 0;
  #lastPublishedAtMs: number | undefined;
  #isClosing = false;

  step(input: SenderInput, nowMs: number): readonly SenderEffect[] {
    switch (input.type) {
      case 'publish':
        this.#log.push({
          text: input.text,
          bytes: input.bytes,
          atMs: nowMs,
          position: this.#position,
        });
        this.#position += input.bytes + MESSAGE_OVERHEAD_BYTES;
        this.#bytes += input.bytes + MESSAGE_OVERHEAD_BYTES;
        this.#lastPublishedAtMs = nowMs;
        break;
      case 'receiver-up':
        this.#addCursor(input.run);
        break;
      case 'receiver-down':
        this.#cursors.delete(input.run);
        break;
      case 'sent':
      case 'not-sent':
        this.#endBatch(input.run, input.type === 'sent', nowMs);
        break;
      case 'stream-up':
      case 'stream-down':
      case 'receipt':
        this.#followStream(input);
        break;
      case 'close':
        this.#isClosing = true;
        break;
      case 'tick':
        break;
    }
    return NO_EFFECTS;
  }

  flush(nowMs: number): readonly SenderEffect[] {
    const effects = this.#trim();
    for (const [run, cursor] of this.#cursors) {
      if (cursor.retryAtMs !== undefined && cursor.retryAtMs <= nowMs) cursor.retryAtMs = undefined;
      if (cursor.inFlight !== undefined || cursor.retryAtMs !== undefined) continue;
      if (cursor.told === this.#end && (!this.#isClosing || cursor.hasLast)) continue;
      if (cursor.written !== undefined && cursor.told === cursor.next && !this.#isClosing) {
        this.#write(run, cursor, effects);
        continue;
      }
      const isRelayed = nowMs < cursor.relayUntilMs;
      effects.push({ type: 'send', run, isRelayed, batch: this.#nextBatch(cursor, nowMs) });
    }
    const isClosed = this.#isClosing && [...this.#cursors.values()].every((one) => one.hasLast);
    if (isClosed) effects.push({ type: 'closed' });
    return effects;
  }

  nextDeadlineMs(): number | undefined {
    let earliestMs: number | undefined;
    for (const { retryAtMs } of this.#cursors.values())
      if (retryAtMs !== undefined) earliestMs = Math.min(retryAtMs, earliestMs ?? retryAtMs);
    return earliestMs;
  }

  get #end(): number {
    return this.#offset + this.#log.length;
  }

  /** A new receiver gets no earlier messages, but an empty batch that tells it of them. */
  #addCursor(run: string): void {
    this.#cursors.set(run, {
      next: this.#end,
      told: 0,
      written: undefined,
      skippedAtMs: this.#lastPublishedAtMs,
      inFlight: undefined,
      hasLast: false,
      retryAtMs: undefined,
      relayUntilMs: Number.NEGATIVE_INFINITY,
    });
  }

  #followStream(input: SenderInput & { readonly run: string }): void {
    const cursor = this.#cursors.get(input.run);
    if (cursor === undefined) return;
    if (input.type !== 'receipt') cursor.written = input.type === 'stream-up' ? 0 : undefined;
    else if (input.end >= cursor.next) cursor.next = cursor.told = input.end;
  }

  #write(run: string, cursor: Cursor, effects: SenderEffect[]): void {
    const limit = (this.#log[cursor.next - this.#offset]?.position ?? 0) + WINDOW_BYTES;
    let first = Math.max(cursor.written ?? 0, cursor.next);
    for (let messages = this.#textsFrom(first, limit); messages.length > 0;) {
      effects.push({ type: 'write', run, first, messages });
      first += messages.length;
      messages = this.#textsFrom(first, limit);
    }
    cursor.written = first;
  }

  /** The messages of one batch, which begin before the position `limit`. */
  #textsFrom(first: number, limit: number): string[] {
    const texts: string[] = [];
    for (let bytes = 0; bytes < BATCH_BYTES;) {
      const message = this.#log[first + texts.length - this.#offset];
      if (message === undefined || message.position >= limit) break;
      texts.push(message.text);
      bytes += message.bytes;
    }
    return texts;
  }

  #endBatch(run: string, isSent: boolean, nowMs: number): void {
    const cursor = this.#cursors.get(run);
    if (cursor?.inFlight === undefined) return;
    const { end, isLast } = cursor.inFlight;
    cursor.inFlight = undefined;
    if (isSent) {
      cursor.next = Math.max(cursor.next, end);
      cursor.told = Math.max(cursor.told, end);
      cursor.hasLast = isLast;
      return;
    }
    const wasRelayed = nowMs < cursor.relayUntilMs;
    // A receiver that neither way reaches has most likely closed, too. Otherwise it sees a gap.
    if (wasRelayed && this.#isClosing) this.#cursors.delete(run);
    // Gossip keeps a member alive if only the link to it is broken, so try the other way next.
    cursor.relayUntilMs = wasRelayed ? nowMs : nowMs + RELAY_MS;
    cursor.retryAtMs = nowMs + RETRY_MS;
  }

  #nextBatch(cursor: Cursor, nowMs: number): TopicBatch<string> {
    const messages = this.#textsFrom(cursor.next, Number.POSITIVE_INFINITY);
    const end = cursor.next + messages.length;
    const isLast = this.#isClosing && end === this.#end;
    cursor.inFlight = { end, isLast };
    const skippedAgeMs = Math.floor(nowMs - (cursor.skippedAtMs ?? nowMs));
    return { first: cursor.next, skippedAgeMs, isLast, messages };
  }

  /** Releases the messages that all receivers have, and the oldest ones beyond the limit. */
  #trim(): SenderEffect[] {
    let needed = this.#end;
    for (const { next } of this.#cursors.values()) needed = Math.min(needed, next);
    let droppedAtMs: number | undefined;
    for (; this.#start < needed || this.#bytes > TOPIC_BUFFER_BYTES; this.#start += 1) {
      const message = this.#log[this.#start - this.#offset];
      this.#log[this.#start - this.#offset] = undefined;
      this.#bytes -= (message?.bytes ?? 0) + MESSAGE_OVERHEAD_BYTES;
      droppedAtMs = message?.atMs;
    }
    if ((this.#start - this.#offset) * 2 > this.#log.length) {
      this.#log = this.#log.slice(this.#start - this.#offset);
      this.#offset = this.#start;
    }
    const effects: SenderEffect[] = [];
    for (const [run, cursor] of this.#cursors) {
      if (cursor.next >= this.#start) continue;
      cursor.next = this.#start;
      cursor.skippedAtMs = droppedAtMs;
      effects.push({ type: 'overrun', run });
    }
    return effects;
  }
}
