import type { TurnSource } from '@konsul/runtime/internal';
import { concatenate } from '../../store/snapshot.js';
import { Answer, DECODED_SIZE_FACTOR } from '../answer.js';
import type { Endpoint } from '../endpoint.js';
import { foreignLongAnswer } from '../long-answer.js';

/**
 * Reads a streamed answer into memory, so that it can be cached. If it would take more than
 * `heldBytesMax` there, the result is a stream with all its messages. Use only the result.
 */
export async function readAhead(
  endpoint: Endpoint,
  answer: Answer,
  { heldBytesMax, turns }: { readonly heldBytesMax: number; readonly turns: TurnSource },
): Promise<Answer> {
  const { metadata } = answer;
  // The messages of a list in parts cannot be joined.
  if (answer.isInMemory || metadata.isInParts === true) return answer;
  const rest = answer.messages();
  const first: Uint8Array[] = [];
  for (let bytes = 0; bytes * DECODED_SIZE_FACTOR <= heldBytesMax;) {
    const next = await rest.next();
    if (next.done === true)
      return Answer.ofEnvelope(endpoint, { body: concatenate(first, bytes), ...metadata }, turns);
    first.push(next.value);
    bytes += next.value.length;
  }
  const messages = async function* (): AsyncGenerator<Uint8Array> {
    try {
      yield* first.splice(0);
      yield* rest;
    } finally {
      await rest.return(undefined);
    }
  };
  const long = foreignLongAnswer(endpoint.response, messages(), turns);
  return Answer.ofParts(endpoint, long, metadata);
}
