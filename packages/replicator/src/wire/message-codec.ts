import {
  bytes,
  type Codec,
  count,
  fieldCodec,
  flag,
  many,
  mappedCodec,
  mappedField,
  maybe,
  maybeNested,
  type NestableCodec,
  oneOf,
  required,
  signed,
  messageCodec as tableCodec,
} from '@konsul/rpc/protobuf/internal';
import type { Beat, ElectionOffer, Proof } from '../core/index.js';
import type { Message } from '../core/messages.js';
import { COUNT_MAX, raftMessages } from './election-codec.js';
import { atMost, boundedCodec, name, names, shortText } from './limits.js';
import { claim, record, runs, seen, version } from './parts.js';
import { answers, pulls } from './pull-codec.js';

const offers: readonly (ElectionOffer | undefined)[] = [undefined, 'voter', 'witness'];

type Body = Omit<Beat, 'type'>;
type SentBeat = Omit<Body, 'voter'> & { readonly voterId: string; readonly voterTerm: number };

const progress = tableCodec({ id: name(1), revision: count(2), saveCount: count(3) });
const links = tableCodec({ reached: names(1), unreached: names(2) });

const beats = mappedCodec(
  tableCodec<SentBeat>({
    record: record(1),
    last: maybeNested(2, runs),
    seen: seen(3),
    question: mappedField(shortText(4), {
      toInner: (question: string | undefined) => question ?? '',
      toOuter: (question) => question || undefined,
    }),
    voterId: shortText(5),
    voterTerm: count(6),
    // An offer of a later release counts as none.
    offer: maybe(
      mappedField(signed(7), {
        toInner: (offer: ElectionOffer | undefined) => offers.indexOf(offer),
        toOuter: (place) => offers[place],
      }),
    ),
    groupMembers: maybe(names(8)),
    progress: maybe(atMost(COUNT_MAX, many(12, progress))),
    relayed: maybe(atMost(COUNT_MAX, many(13, fieldCodec(names(1))))),
    links: maybe(maybeNested(16, links)),
    unvouched: maybe(maybeNested(17, fieldCodec(bytes(1)))),
  }),
  {
    toInner: (beat: Body) => ({
      voterId: beat.voter?.id ?? '',
      voterTerm: beat.voter?.term ?? 0,
      ...beat,
    }),
    toOuter: ({ voterId: id, voterTerm: term, ...beat }) =>
      id === '' ? beat : { voter: { id, term }, ...beat },
  },
);

export const proofs: NestableCodec<Proof> = mappedCodec(
  tableCodec({ claim: claim(1), token: shortText(2), level: version(3) }),
  { toInner: (proof: Proof) => proof, toOuter: (proof): Proof => ({ type: 'proof', ...proof }) },
);

/** See `Message` in `proto/replication.proto`. */
export const messages: NestableCodec<Message> = fieldCodec(
  required(
    oneOf<Message>({
      beat: maybeNested(1, beats),
      ask: [2, { record: record(1), question: shortText(2) }],
      stranger: [3, { question: shortText(1) }],
      join: [4, { isPreview: maybe(flag(1)) }],
      joined: [5, { record: record(1) }],
      pull: maybeNested(6, pulls),
      answer: maybeNested(7, answers),
      prove: [8, { federation: shortText(1), claim: claim(2), token: shortText(3) }],
      proof: maybeNested(9, proofs),
      group: [10, { group: name(1), messages: atMost(COUNT_MAX, many(2, raftMessages)) }],
    }),
    'a message of no known type',
  ),
);

const { encode, decode } = boundedCodec(messages);

/** Encodes the messages between datacenters. Undefined stands for an answer without content. */
export const messageCodec: Codec<Message | undefined> = {
  encode: (message) => (message === undefined ? new Uint8Array(0) : encode(message)),
  decode: (read) => (read.length === 0 ? undefined : decode(read)),
};
