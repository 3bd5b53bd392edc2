import { FRAME_HEADER_BYTES, writeFrameLength } from '@konsul/rpc/internal';
import type { TopicBatch } from '../core/topic-batch.js';
import type { Publisher } from '../core/topic-receiver.js';
import { type Json, textOfBytes } from './json.js';
import { revive, VALUE_MARK } from './typed-json.js';

const NO_BATCH = 'the body is no batch of messages';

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
  const isSound = typeof from.run === 'string' && Number.isFinite(first + skippedAgeMs);
  if (!isSound || !isMessageList(messages)) throw new Error(NO_BATCH);
  return { ...head, messages };
}

// A stream carries frames of JSON: first the sender and the receiver's run, and then the number of a
// message with a list of messages. The other direction carries receipts, each the number of a message.

export function encodeStreamFrame(json: string): Uint8Array {
  const bytes = Buffer.byteLength(json);
  const frame = Buffer.allocUnsafe(FRAME_HEADER_BYTES + bytes);
  writeFrameLength(frame, bytes);
  frame.write(json, FRAME_HEADER_BYTES);
  return frame;
}

export function encodeStreamBatch(first: number, messages: readonly string[]): Uint8Array {
  return encodeStreamFrame(`[${first},[${messages.join(',')}]]`);
}

export function decodeStreamBatch(parsed: unknown): TopicBatch<TopicMessage> {
  const [first, messages] = parsed as [number, unknown];
  if (!Number.isSafeInteger(first) || !isMessageList(messages)) throw new Error(NO_BATCH);
  return { first, skippedAgeMs: 0, isLast: false, messages };
}

function isMessageList(value: unknown): value is TopicMessage[] {
  return (
    Array.isArray(value) &&
    value.every((message) => Array.isArray(message) && Array.isArray(message[1]))
  );
}
