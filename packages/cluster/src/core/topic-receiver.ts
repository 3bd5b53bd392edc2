import type { ProtocolCore } from '@konsul/runtime/core';
import type { TopicBatch } from './topic-batch.js';

/** A sender that is no living member has this long to send its last batch, or to become one. */
const GRACE_MS = 15_000;
/**
 * This many senders that are gone are remembered, so that a late batch is not delivered twice. A time
 * would not do, since a process can be frozen for any time.
 */
const GONE_COUNT_MAX = 10_000;

/** A process that publishes. */
export interface Publisher {
  readonly name: string;
  readonly run: string;
}

export type ReceiverInput<Message> =
  | { readonly type: 'batch'; readonly from: Publisher; readonly batch: TopicBatch<Message> }
  | { readonly type: 'sender-up' | 'sender-left' | 'sender-failed'; readonly from: Publisher }
  | { readonly type: 'tick' };

export type ReceiverEffect<Message> =
  | { readonly type: 'deliver'; readonly sender: string; readonly messages: readonly Message[] }
  /** Messages that were published up to `untilMs` may be lost. */
  | { readonly type: 'gap'; readonly sender: string; readonly untilMs: number };

interface Sender {
  readonly run: string;
  readonly name: string;
  next: number;
  isMember: boolean;
  hasFailed: boolean;
  hasEnded: boolean;
  gapAtMs: number | undefined;
}

/** Delivers each sender's messages once and in order, and reports whatever may have been lost. */
export class TopicReceiver<Message>
  implements ProtocolCore<ReceiverInput<Message>, ReceiverEffect<Message>>
{
  readonly #senders = new Map<string, Sender>();
  /** The runs of the senders that are no members, oldest first. */
  readonly #gone = new Set<string>();
  #deadlineMs: number | undefined;

  step(input: ReceiverInput<Message>, nowMs: number): readonly ReceiverEffect<Message>[] {
    if (input.type === 'tick') return this.#expire(nowMs);
    const sender = this.#sender(input.from);
    if (input.type === 'batch') return this.#take(sender, input.batch, nowMs);
    const gap = { type: 'gap', sender: sender.name, untilMs: nowMs } as const;
    const hadFailed = sender.hasFailed;
    sender.isMember = input.type === 'sender-up';
    sender.hasFailed = input.type === 'sender-failed';
    this.#setTimes(sender, nowMs, input.type === 'sender-left');
    // A failed sender may take its last messages with it. One that returns was cut off, and members
    // that this one never saw may have published on its side.
    return !sender.hasEnded && hadFailed !== sender.hasFailed ? [gap] : [];
  }

  nextDeadlineMs(): number | undefined {
    return this.#deadlineMs;
  }

  #sender({ name, run }: Publisher): Sender {
    const sender = this.#senders.get(run) ?? {
      run,
      name,
      next: 0,
      isMember: false,
      hasFailed: false,
      hasEnded: false,
      gapAtMs: undefined,
    };
    this.#senders.set(run, sender);
    return sender;
  }

  #take(sender: Sender, batch: TopicBatch<Message>, nowMs: number): ReceiverEffect<Message>[] {
    const effects: ReceiverEffect<Message>[] = [];
    const { first, skippedAgeMs } = batch;
    if (first > sender.next)
      effects.push({ type: 'gap', sender: sender.name, untilMs: nowMs - skippedAgeMs });
    const messages =
      first < sender.next ? batch.messages.slice(sender.next - first) : batch.messages;
    if (messages.length > 0) effects.push({ type: 'deliver', sender: sender.name, messages });
    sender.next = Math.max(sender.next, first + batch.messages.length);
    sender.hasEnded ||= batch.isLast;
    this.#setTimes(sender, nowMs, true);
    return effects;
  }

  #setTimes(sender: Sender, nowMs: number, maySendMore: boolean): void {
    const isAwaited = maySendMore && !sender.isMember && !sender.hasEnded;
    sender.gapAtMs = isAwaited ? nowMs + GRACE_MS : undefined;
    this.#wakeAt(sender.gapAtMs);
    this.#gone.delete(sender.run);
    if (!sender.isMember) this.#addGone(sender.run);
  }

  #addGone(run: string): void {
    this.#gone.add(run);
    if (this.#gone.size <= GONE_COUNT_MAX) return;
    const [oldest = ''] = this.#gone;
    this.#gone.delete(oldest);
    this.#senders.delete(oldest);
  }

  #wakeAt(atMs: number | undefined): void {
    if (atMs !== undefined) this.#deadlineMs = Math.min(atMs, this.#deadlineMs ?? atMs);
  }

  #expire(nowMs: number): ReceiverEffect<Message>[] {
    const effects: ReceiverEffect<Message>[] = [];
    this.#deadlineMs = undefined;
    for (const sender of this.#senders.values()) {
      if (sender.gapAtMs !== undefined && sender.gapAtMs <= nowMs) {
        sender.gapAtMs = undefined;
        effects.push({ type: 'gap', sender: sender.name, untilMs: nowMs });
      }
      this.#wakeAt(sender.gapAtMs);
    }
    return effects;
  }
}
