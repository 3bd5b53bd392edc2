import type { Codec } from '../store/codec.js';
import {
  count,
  type Field,
  flag,
  maybe,
  maybeDecimal,
  messageCodec,
  passingBytes,
  text,
  texts,
} from '../store/message.js';
import type { AnswerEnvelope, RequestEnvelope } from './envelope.js';
import type { Consistency } from './requester.js';

const consistencies: readonly Consistency[] = ['default', 'consistent', 'stale'];

function consistency(number: number): Field<Consistency> {
  const { wireType, write, read } = count(number);
  return {
    number,
    wireType,
    absent: 'default',
    write: (writer, value) => write(writer, consistencies.indexOf(value)),
    read: (reader) => consistencies[read(reader, 0)] ?? 'default',
  };
}

/** Codec of requests between agents. */
export const requestEnvelopeCodec: Codec<RequestEnvelope> = messageCodec<RequestEnvelope>({
  endpoint: text(1),
  datacenter: text(2),
  token: text(3),
  consistency: consistency(4),
  minIndex: count(5),
  waitMs: count(6),
  maxStaleMs: count(7),
  body: passingBytes(8),
  takesLong: maybe(flag(9)),
  // Do not reuse field number 10, which once held a filter expression.
  route: maybe(texts(11)),
  traceparent: maybe(text(12)),
  subscriber: maybe(text(16)),
  answerId: maybe(count(17)),
  isDurable: maybe(flag(20)),
  takesParts: maybe(flag(22)),
  heldParts: maybe(passingBytes(23)),
  partsWeightMax: maybe(count(24)),
  node: maybe(text(30)),
  tenant: maybe(text(31)),
  mayRefuse: maybe(flag(40)),
  isNamed: maybe(flag(50)),
  isOverview: maybe(flag(51)),
  follower: maybe(text(72)),
  writeAgeMs: maybeDecimal(73),
  isJoinable: maybe(flag(74)),
});

/** Codec of answers between agents. */
export const answerEnvelopeCodec: Codec<AnswerEnvelope> = messageCodec<AnswerEnvelope>({
  index: count(1),
  lastContactMs: count(2),
  isLeaderKnown: flag(3),
  consistency: consistency(4),
  body: passingBytes(5),
  isLong: maybe(flag(6)),
  isPending: maybe(flag(7)),
  isDurable: maybe(flag(20)),
  isTrimmed: maybe(flag(8)),
  isByRegion: maybe(flag(21)),
  route: maybe(texts(9)),
  rolloutId: maybe(text(12)),
  session: maybe(text(16)),
  validMs: maybe(count(17)),
  isInParts: maybe(flag(22)),
  leaseMs: maybe(count(72)),
  heldMs: maybeDecimal(73),
});
