import {
  bytes,
  type Codec,
  count,
  type Field,
  flag,
  type MessageOf,
  many,
  mappedCodec,
  mappedField,
  maybe,
  maybeNested,
  messageCodec,
  oneOf,
  optional,
  required,
  small,
  text,
  texts,
} from '@konsul/rpc/protobuf/internal';
import type {
  Patience,
  RoleAction,
  RoleCommand,
  TakeOver,
  VoterState,
  WriteOperation,
} from '../core/index.js';
import { voters } from './election-codec.js';
import { boundedCodec, choice, name, names, reject, shortText } from './limits.js';
import { messages, proofs } from './message-codec.js';
import {
  catchUps,
  claim,
  claims,
  history,
  homes,
  itemEntries,
  NO_BYTES,
  readItems,
  record,
  records,
  versions,
  writeItems,
} from './parts.js';

const operationTypes: readonly WriteOperation['type'][] = [
  'set',
  'delete',
  'delete-prefix',
  'check',
];
const patiences: readonly Patience[] = ['nobody', 'silent', 'unmerged'];

export function patience(number: number): Field<Patience> {
  return choice(number, patiences, 'an unknown patience');
}

const operationFields = {
  type: choice(1, operationTypes, 'an unknown operation'),
  key: text(2),
  kind: small(3),
  value: bytes(4),
  version: maybeNested(5, versions),
  isAbsent: flag(6),
};
type SentOperation = MessageOf<typeof operationFields>;

const operations = mappedCodec(messageCodec<SentOperation>(operationFields), {
  toInner: writeOperation,
  toOuter: readOperation,
});

function writeOperation(operation: WriteOperation): SentOperation {
  const { type } = operation;
  const { key, expected } =
    type === 'delete-prefix' ? { key: operation.prefix, expected: undefined } : operation;
  const { kind, value } = type === 'set' ? operation : { kind: 0, value: NO_BYTES };
  const isAbsent = expected === 'absent';
  return { type, key, kind, value, version: isAbsent ? undefined : expected, isAbsent };
}

function readOperation({
  type,
  key,
  kind,
  value,
  version,
  isAbsent,
}: SentOperation): WriteOperation {
  const expected = isAbsent ? 'absent' : version;
  if (type === 'delete-prefix') return { type, prefix: key };
  if (type === 'delete') return { type, key, expected: version };
  if (type === 'check') return { type, key, expected: expected ?? reject('a check of nothing') };
  return { type, key, kind, value, expected };
}

const takeOverFields = {
  revision: count(1),
  claim: claim(2),
  line: history(3),
  members: names(4),
  gone: names(5),
  entries: many(6, itemEntries),
  absent: texts(7),
  isCompared: flag(8),
  rest: maybeNested(9, catchUps),
};
type SentTakeOver = MessageOf<typeof takeOverFields>;

const takeOver = {
  toInner: <Whole extends TakeOver>(whole: Whole) => ({
    entries: writeItems(whole.items, whole.line),
    ...whole,
  }),
  toOuter: <Sent extends SentTakeOver>({ entries, ...sent }: Sent) => ({
    items: readItems(entries, sent.line),
    ...sent,
  }),
};
const applies = mappedCodec<TakeOver, SentTakeOver>(messageCodec(takeOverFields), takeOver);
const merges = mappedCodec<TakeOver & { from: string }, SentTakeOver & { from: string }>(
  messageCodec({ ...takeOverFields, from: name(10) }),
  takeOver,
);

const heard = mappedCodec(messages, {
  toInner: (message: Extract<RoleAction, { type: 'hear' }>['message']) => message,
  toOuter(message) {
    const { type } = message;
    const isHeard = type === 'beat' || type === 'ask' || type === 'stranger' || type === 'pull';
    return isHeard ? message : reject(`a log entry about a message of type ${type}`);
  },
});

const savedVoters = mappedCodec(voters, {
  toInner: (saved: Omit<VoterState, 'claimTerm'>) => ({ ...saved, claimTerm: 0 }),
  toOuter: ({ id, saveCount, log }) => ({ id, saveCount, log }),
});

/** An action that is sent as the value of its only property, and not as a message. */
function bare<Key extends string, Value extends string | number>(
  key: Key,
  field: Field<Value>,
): Field<Record<Key, Value>> {
  return mappedField(optional(field), {
    toInner: (action: Record<Key, Value>) => action[key],
    toOuter: (value) => ({ [key]: value }) as Record<Key, Value>,
  });
}

/** An action without properties that is sent as a flag. */
function signal(number: number): Field<object> {
  return mappedField(flag(number), { toInner: () => true, toOuter: () => ({}) });
}

const action = oneOf<RoleAction>({
  found: [3, { secret: name(1) }],
  admit: [4, { datacenter: name(1) }],
  join: [5, { record: record(1) }],
  remove: [6, { datacenter: name(1), epoch: small(2), secret: name(3) }],
  hear: [7, { from: name(1), message: required(maybeNested(2, heard), 'a message is missing') }],
  promote: [8, { epoch: small(1), without: patience(2) }],
  freeze: [9, { to: name(1), token: name(2), epoch: small(3) }],
  thaw: bare('token', shortText(10)),
  'hand-over': [
    11,
    { from: name(1), proof: required(maybeNested(2, proofs), 'a proof is missing') },
  ],
  write: [
    12,
    { claim: maybeNested(1, claims), id: optional(text(2)), operations: many(3, operations) },
  ],
  apply: maybeNested(13, applies),
  merge: maybeNested(14, merges),
  'cold-start': [15, {}],
  restore: [16, { record: maybeNested(1, records), revision: count(2) }],
  reap: [17, { keys: texts(1) }],
  settle: [18, { revision: count(1), keys: texts(2), isLast: flag(3) }],
  'start-elections': signal(19),
  'stop-elections': signal(20),
  'join-group': signal(21),
  'leave-group': bare('id', name(22)),
  'save-voter': maybeNested(23, savedVoters),
  lead: [24, { term: count(1), rival: maybeNested(2, records), isPlanned: flag(3) }],
  skip: bare('datacenter', name(25)),
  'promote-without-majority': bare('epoch', small(26)),
});

/** Encodes the commands in a datacenter's log. */
export const commandCodec: Codec<RoleCommand> = boundedCodec(
  messageCodec<RoleCommand>({
    random: shortText(1),
    pool: names(2),
    action: required(action, 'a log entry of no known type'),
    home: maybe(maybeNested(30, homes)),
  }),
);
