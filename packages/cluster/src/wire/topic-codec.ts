import type { TopicBatch } from '../core/topic-batch.js';
import type { Publisher } from '../core/topic-receiver.js';
import { type Json, textOfBytes } from './json.js';
import { revive, VALUE_MARK } from './typed-json.js';

/** The list is empty for undefined. Only members with the typed codec are sent a typed value. */
export type TopicMessage = readonly [topic: string, value: readonly unknown[], hasMarks?: 1];

/** @param topic - the JSON of the topic's name. */
export function encodeMessage(topic: string, { text, hasMarks }: Json): string {
  return `[${topic},[${text}]${hasMarks ? ',1' : ''}]`;
}

/** Call it once for a message. Throws for a value of a newer release. */
export function valueOfMessage([, [value], hasMarks]: TopicMessage): unknown {
  return hasMarks === 1 ? revive(value, VALUE_MARK) : value;
}

/** A batch with its sender and its receiver, since another member may pass it on. */
export interface AddressedBatch<Message> extends TopicBatch<Message> {
  readonly from: Publisher;
  readonly to: string;
}

/** @param batch - its messages are the JSON of a {@link TopicMessage}. */
export function encodeBatch({ messages, ...head }: AddressedBatch<string>): Uint8Array {
  return Buffer.from(`[${JSON.stringify(head)},[${messages.join(',')}]]`);
}

export function decodeBatch(bytes: Uint8Array): AddressedBatch<TopicMessage> {
  const [head, messages] = JSON.parse(textOfBytes(bytes)) as [AddressedBatch<never>, unknown];
  const { from, first, skippedAgeMs } = head;
  const isBatch =
    typeof from.run === 'string' &&
    Number.isFinite(first + skippedAgeMs) &&
    Array.isArray(messages) &&
    messages.every((message) => Array.isArray(message) && Array.isArray(message[1]));
  if (!isBatch) throw new Error('the body is no batch of messages');
  return { ...head, messages };
}
