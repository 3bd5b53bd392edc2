import { concatenate } from '../store/snapshot.js';
import { RequestError } from './request-error.js';

/**
 * Longer messages are split into chunks of this size, so that they do not block other traffic on
 * their connection.
 */
const CHUNK_BYTES = 131_072;

/**
 * The maximum size of a message that is reassembled from chunks. A list is sent as many messages,
 * so this only limits the size of a single item.
 */
const MESSAGE_BYTES_MAX = 67_108_864;

/** The first byte of a chunk says whether it is the last chunk of its message. */
const ENDS = 0;
const GOES_ON = 1;

/** Cuts messages into the chunks in which they travel. */
export async function* cutMessages(
  messages: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  for await (const message of messages) {
    let at = 0;
    do {
      const part = message.subarray(at, at + CHUNK_BYTES);
      at += part.length;
      const chunk = new Uint8Array(1 + part.length);
      chunk[0] = at < message.length ? GOES_ON : ENDS;
      chunk.set(part, 1);
      yield chunk;
    } while (at < message.length);
  }
}

/**
 * Reassembles messages from their chunks.
 * @throws RequestError INTERNAL if the last message is incomplete.
 */
export async function* joinMessages(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  let parts: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of chunks) {
    const part = chunk.subarray(1);
    parts.push(part);
    bytes += part.length;
    if (bytes > MESSAGE_BYTES_MAX) {
      throw new RequestError('INTERNAL', `a part of the answer exceeds ${MESSAGE_BYTES_MAX} bytes`);
    }
    if (chunk[0] === GOES_ON) continue;
    yield concatenate(parts, bytes);
    parts = [];
    bytes = 0;
  }
  if (parts.length > 0) throw new RequestError('INTERNAL', 'the answer breaks off');
}
