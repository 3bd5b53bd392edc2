import {
  decodeConfiguration,
  type Entry,
  encodeConfiguration,
  type RaftMessage,
  type SnapshotMetadata,
} from '@konsul/raft/core/internal';
import {
  bytes,
  count,
  type Field,
  flag,
  type MessageOf,
  many,
  mappedCodec,
  mappedField,
  maybeNested,
  messageCodec,
  type NestableCodec,
  optional,
  text,
} from '@konsul/rpc/protobuf/internal';
import type { VoterState } from '../core/index.js';
import { atMost, checkText, choice, name, reject } from './limits.js';

/** The most messages in a call, and the most entries in a message or a log. */
export const COUNT_MAX = 4_096;

/** Followers never ask the group for a read index, so those messages have no number. */
const messageTypes: readonly RaftMessage['type'][] = [
  'vote-request',
  'vote-response',
  'append-request',
  'append-response',
  'heartbeat',
  'heartbeat-response',
  'snapshot-offer',
  'snapshot-response',
  'timeout-now',
];

/** An entry as it is sent. Its index follows from its place, and its kind from its data. */
type SentEntry = Pick<Entry, 'term' | 'data'>;

const sentEntries = messageCodec<SentEntry>({ term: count(1), data: bytes(2) });

function entries(number: number): Field<readonly SentEntry[]> {
  return atMost(COUNT_MAX, many(number, sentEntries));
}

function readEntries(sent: readonly SentEntry[], previousIndex: number): Entry[] {
  return sent.map(({ term, data }, place) => {
    if (data.length > 0 && decodeConfiguration(data) === undefined) reject('unreadable voters');
    const kind = data.length > 0 ? 'configuration' : 'no-op';
    return { index: previousIndex + 1 + place, term, kind, data };
  });
}

const snapshots = mappedCodec(
  messageCodec<Omit<SnapshotMetadata, 'sizeBytes'>>({
    id: name(1),
    index: count(2),
    term: count(3),
    configuration: mappedField(bytes(4), {
      toInner: encodeConfiguration,
      toOuter: (read) => decodeConfiguration(read) ?? reject('unreadable voters'),
    }),
    configurationIndex: count(5),
  }),
  {
    toInner: (snapshot: SnapshotMetadata) => snapshot,
    toOuter: (snapshot) => ({ ...snapshot, sizeBytes: 0 }),
  },
);

const raftFields = {
  type: choice(1, messageTypes, 'a Raft message of no known type'),
  from: name(2),
  to: name(3),
  term: count(4),
  session: count(5),
  round: count(6),
  isPreVote: flag(7),
  isTransfer: flag(8),
  isGranted: flag(9),
  lastIndex: count(10),
  lastTerm: count(11),
  previousIndex: count(12),
  previousTerm: count(13),
  commitIndex: count(14),
  entries: entries(15),
  isAccepted: flag(16),
  index: count(17),
  hintIndex: count(18),
  hintTerm: count(19),
  snapshot: maybeNested(20, snapshots),
  isInstalled: flag(21),
};
type RaftFields = MessageOf<typeof raftFields>;

export const raftMessages: NestableCodec<RaftMessage> = mappedCodec(
  messageCodec<RaftFields>(raftFields),
  {
    // Each type has some of the fields, and the others are not written.
    toInner: (message: RaftMessage) => message as RaftFields,
    toOuter: readRaftMessage,
  },
);

function readRaftMessage(fields: RaftFields): RaftMessage {
  const { type, from, to, term, session, round, isPreVote, commitIndex, index } = fields;
  const envelope = { from, to, term };
  const contact = { from, to, term, session, round };
  switch (type) {
    case 'vote-request': {
      const { isTransfer, lastIndex, lastTerm } = fields;
      return { type, ...envelope, isPreVote, isTransfer, lastIndex, lastTerm };
    }
    case 'vote-response':
      return { type, ...envelope, isPreVote, isGranted: fields.isGranted };
    case 'append-request': {
      const { previousIndex, previousTerm } = fields;
      const entries = readEntries(fields.entries, previousIndex);
      return { type, ...contact, previousIndex, previousTerm, commitIndex, entries };
    }
    case 'append-response': {
      const { isAccepted, hintIndex, hintTerm } = fields;
      return { type, ...contact, isAccepted, index, hintIndex, hintTerm };
    }
    case 'heartbeat':
      return { type, ...contact, commitIndex };
    case 'heartbeat-response':
      return { type, ...contact };
    case 'snapshot-offer':
      return { type, ...contact, snapshot: fields.snapshot ?? reject('an empty offer') };
    case 'snapshot-response':
      return { type, ...envelope, session, isInstalled: fields.isInstalled, index };
    case 'timeout-now':
      return { type, ...envelope };
    default:
      return reject('a Raft message of no known type');
  }
}

export const voters: NestableCodec<VoterState> = mappedCodec(
  messageCodec({
    id: name(1),
    saveCount: count(2),
    term: count(3),
    votedFor: optional(text(4)),
    commitIndex: count(5),
    snapshot: maybeNested(6, snapshots),
    entries: entries(7),
    claimTerm: count(8),
  }),
  {
    toInner({ id, saveCount, claimTerm, log: { hardState, snapshot, entries } }: VoterState) {
      const { term, votedFor, commitIndex } = hardState;
      return { id, saveCount, term, votedFor, commitIndex, snapshot, entries, claimTerm };
    },
    toOuter: ({ id, saveCount, term, votedFor, commitIndex, snapshot, entries, claimTerm }) => ({
      id,
      saveCount,
      claimTerm,
      log: {
        hardState: { term, votedFor: votedFor ? checkText(votedFor) : undefined, commitIndex },
        snapshot,
        entries: readEntries(entries, snapshot?.index ?? 0),
      },
    }),
  },
);
