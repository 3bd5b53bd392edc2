import type { Pace } from '@konsul/runtime/internal';
import { type Codec, isMalformed } from '../../store/codec.js';
import type { Endpoint } from '../endpoint.js';
import { RequestError } from '../request-error.js';
import { weightOf } from '../weight.js';
import type { HeldLists, HeldPart } from './held-lists.js';
import { hashOf, type Step, stepsCodec } from './wire.js';

/** A list may exceed the sender's limit by this factor, because items may weigh more in another release. */
const WEIGHT_TOLERANCE = 4;

export interface JoinOptions {
  readonly endpoint: Endpoint;
  /** The parts that the request has named; undefined for each that was dropped since. */
  readonly named: readonly (HeldPart | undefined)[];
  readonly held: HeldLists;
  /** The key under which `held` keeps the list. */
  readonly key: string;
  /** The heaviest list that the request has allowed. */
  readonly weightMax: number;
  readonly pace: Pace;
}

/**
 * Puts a list together from the messages of an answer with `isInParts`, and keeps it.
 *
 * @returns undefined if it needs a part that was dropped.
 * @throws RequestError INTERNAL for a malformed answer.
 */
export async function joinParts(
  messages: AsyncIterable<Uint8Array>,
  options: JoinOptions,
): Promise<readonly HeldPart[] | undefined> {
  const { held, key, pace } = options;
  const weightMax = WEIGHT_TOLERANCE * options.weightMax;
  const parts: HeldPart[] = [];
  let weight = 0;
  try {
    for await (const step of stepsIn(messages)) {
      for (const part of partsOf(step, options)) {
        if (part === undefined) return undefined;
        held.pin(part);
        parts.push(part);
        weight += part.weight;
      }
      if (weight > weightMax) throw malformed(`it exceeds ${weightMax} bytes`);
      if (pace.isDue(step.part.length)) await pace.next();
    }
    return held.keep(key, parts);
  } finally {
    for (const part of parts) held.unpin(part);
  }
}

async function* stepsIn(messages: AsyncIterable<Uint8Array>): AsyncGenerator<Step> {
  for await (const message of messages) yield* decoded(stepsCodec, message);
}

function partsOf(
  { from, count, part: bytes }: Step,
  { endpoint, named, held }: JoinOptions,
): JoinOptions['named'] {
  if (from + count > named.length) throw malformed('it refers to a part that was not offered');
  if (count > 0) return named.slice(from, from + count);
  // The receiver computes the hash, so that no peer can put its items into the answers of another.
  const hash = hashOf(bytes);
  const id = endpoint.name + hash;
  const known = held.part(id);
  if (known !== undefined) return [known];
  const items = decoded(endpoint.response, bytes) as readonly unknown[];
  if (items.length === 0) throw malformed('it has an empty part');
  return [{ id, hash, items, weight: weightOf(items), length: bytes.length }];
}

function decoded<Value>(codec: Codec<Value>, bytes: Uint8Array): Value {
  const value = codec.decode(bytes);
  if (isMalformed(value)) throw malformed(value.reason);
  return value;
}

function malformed(reason: string): RequestError {
  return new RequestError('INTERNAL', `malformed list: ${reason}`);
}
