import type { TopicBatch } from '../core/topic-batch.js';
import type { Publisher } from '../core/topic-receiver.js';
import { textOfBytes } from './json.js';

/** The name of a topic, and a value as `encodeValue` writes it. */
export type TopicMessage = readonly [topic: string, value: readonly unknown[]];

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
