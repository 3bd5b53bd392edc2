import type { ConnectionPool, Peer } from '@konsul/rpc';
import { Cancellation, type CancelSignal, type TurnSource } from '@konsul/runtime/internal';
import { isMalformed } from '../store/codec.js';
import { concatenate } from '../store/snapshot.js';
import { Answer } from './answer.js';
import type { Call } from './call.js';
import { answerEnvelopeCodec } from './envelope-codec.js';
import { foreignLongAnswer } from './long-answer.js';
import { fromRpcError, toMethodError } from './remote-failure.js';
import { RequestError } from './request-error.js';

/** The method by which agents ask for answers that are too long for one message. */
export const LONG_REQUEST_METHOD = 'konsul.request-long';

/**
 * The flow-control window for answers from another datacenter. With a smaller one, a distant sender
 * would stall again and again while it waits for acknowledgements.
 */
const FAR_WINDOW_BYTES = 1_048_576;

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

/** A request for an answer in parts. */
export interface LongCall {
  readonly connections: ConnectionPool;
  readonly peer: Peer;
  readonly request: Uint8Array;
  readonly turns: TurnSource;
  /** Cancels the attempt. It has no effect once the answer has begun to arrive. */
  readonly attempt: CancelSignal | undefined;
  readonly onProgress?: Call['onProgress'];
  /** Called when the request has been sent. */
  readonly onSent?: (() => void) | undefined;
}

/**
 * Requests an answer that is known to be long. The connection's flow-control window limits how much
 * data arrives before it is read. There is no time limit for reading, because the connection's
 * keep-alive detects a reader that has disappeared.
 */
export async function askForParts(
  { endpoint, signal }: Call,
  { connections, peer, request, turns, attempt, onSent, onProgress }: LongCall,
): Promise<Answer> {
  const end = new Cancellation();
  const onAbort = (): void => end.abort();
  if (signal?.aborted === true || attempt?.aborted === true) onAbort();
  signal?.addEventListener('abort', onAbort, { once: true });
  attempt?.addEventListener('abort', onAbort, { once: true });
  const isFar = peer.datacenter !== connections.identity.datacenter;
  const options = {
    timeoutMs: 0,
    cancellation: end,
    isUnordered: true,
    onProgress,
    ...(isFar ? { windowBytes: FAR_WINDOW_BYTES } : {}),
    ...(onSent === undefined ? {} : { onSent }),
  };
  const chunks = endingWith(
    () => signal?.removeEventListener('abort', onAbort),
    connections.callStreaming(peer, LONG_REQUEST_METHOD, request, options),
  );
  const head = await chunks.next();
  if (attempt !== signal) attempt?.removeEventListener('abort', onAbort);
  const envelope = head.done === true ? undefined : answerEnvelopeCodec.decode(head.value);
  if (envelope === undefined || isMalformed(envelope)) {
    await chunks.return(undefined);
    throw new RequestError('INTERNAL', 'malformed answer: it begins with no envelope');
  }
  const { body: _, isLong: __, ...metadata } = envelope;
  const messages = joinMessages(withOwnErrors(chunks));
  return Answer.ofParts(endpoint, foreignLongAnswer(endpoint.response, messages, turns), metadata);
}

/** Sends an answer in parts: first an envelope without a body, then the chunks of the body. */
export function answerInParts(answer: Promise<Answer>): AsyncGenerator<Uint8Array> {
  // The answer may fail before the stream is read, which then reports the error.
  answer.catch(() => undefined);
  return chunksOf(answer);
}

async function* chunksOf(answer: Promise<Answer>): AsyncGenerator<Uint8Array> {
  try {
    const found = await answer;
    yield answerEnvelopeCodec.encode({ ...found.metadata, body: new Uint8Array(0), isLong: true });
    yield* cutMessages(found.messages());
  } catch (error) {
    throw toMethodError(error);
  }
}

/**
 * Yields the chunks, then calls `end` to clean up. Without that, abort listeners would pile up on a
 * signal that outlives many answers.
 */
async function* endingWith(
  end: () => void,
  chunks: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  try {
    yield* chunks;
  } finally {
    end();
  }
}

async function* withOwnErrors(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  try {
    yield* chunks;
  } catch (error) {
    throw fromRpcError(error);
  }
}

/** Cuts messages into the chunks in which they travel. */
async function* cutMessages(messages: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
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
async function* joinMessages(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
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
  if (parts.length > 0) throw new RequestError('INTERNAL', 'the answer breaks off; try again');
}
