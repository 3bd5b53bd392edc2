import { encodeConfiguration, type RaftMessage } from '@konsul/raft/core/internal';
import type { TakeOver } from '../../src/core/role-command.js';
import type { Item, Message, RoleAction, RoleState } from '../../src/index.js';

// One sample of every kind of value that is ever encoded; together the samples set every field.
const claim = { cuts: 1, epoch: 7, primary: 'dc2' };
const run = { ...claim, run: '0123456789abcdef', start: 5, end: 2 ** 40 };
const older = { cuts: 0, epoch: 1, primary: 'dc1', run: 'fedcba9876543210', start: 1, end: 0 };
const version = { run: run.run, index: 300 };
const position = { ...version, key: 'global/ü' };
const record = {
  ...claim,
  id: 'ff00',
  secrets: ['5ec1', '5ec0'],
  members: ['dc1', 'dc2', 'dc3'],
  gone: ['dc4'],
};
const seen = [version, { run: older.run, index: 0 }];
const items: readonly Item[] = [
  { key: 'global/a', kind: 0, version, value: Uint8Array.of(0, 255) },
  { key: 'global/empty', kind: 4, version: { run: older.run, index: 9 }, value: new Uint8Array() },
  {
    key: 'global/gone',
    kind: 99,
    version: { run: '00000000000000ff', index: 8 },
    value: undefined,
  },
];
const rest = { position, by: run.run, top: version, todo: [1, 2, 65_535], after: 'k' };
const takeOver: TakeOver = {
  revision: 12,
  claim,
  line: [older, run],
  members: record.members,
  gone: record.gone,
  items,
  absent: ['global/b', ''],
  isCompared: true,
  rest,
};
const pull = {
  type: 'pull',
  federation: 'ff00',
  claim,
  number: 2 ** 32 - 1,
  isRecovery: true,
  position,
  by: run.run,
  last: run,
  seen,
  revision: 3,
  waitMs: 20_000,
} as const;
const answer = {
  type: 'answer',
  number: 1,
  revision: 4,
  claim,
  members: record.members,
  gone: record.gone,
  line: [older, run],
  upTo: position,
  isDone: true,
  items,
  digest: Uint8Array.of(1, 2, 3, 4, 5, 6, 7, 8),
} as const;

const elected = { ...record, group: { generation: 3, id: 'ab' } };
const configuration = {
  voters: [{ id: 'dc1/a', address: 'dc1/a' }],
  votersOutgoing: [],
  learners: [],
};
const snapshot = {
  id: '2-4',
  index: 4,
  term: 2,
  configuration,
  configurationIndex: 1,
  sizeBytes: 0,
};
const entries = [
  { index: 5, term: 3, kind: 'no-op', data: new Uint8Array() },
  { index: 6, term: 3, kind: 'configuration', data: encodeConfiguration(configuration) },
] as const;
const log = { hardState: { term: 3, votedFor: 'dc1/a', commitIndex: 5 }, snapshot, entries };
const envelope = { from: 'dc1/a', to: 'dc2/b', term: 3 };
const contact = { ...envelope, session: 2, round: 9 };
const raftMessages: readonly RaftMessage[] = [
  {
    type: 'vote-request',
    ...envelope,
    isPreVote: true,
    isTransfer: true,
    lastIndex: 6,
    lastTerm: 2,
  },
  { type: 'vote-response', ...envelope, isPreVote: false, isGranted: true },
  {
    type: 'append-request',
    ...contact,
    previousIndex: 4,
    previousTerm: 2,
    commitIndex: 4,
    entries,
  },
  { type: 'append-response', ...contact, isAccepted: true, index: 6, hintIndex: 5, hintTerm: 1 },
  { type: 'heartbeat', ...contact, commitIndex: 0 },
  { type: 'heartbeat-response', ...contact },
  { type: 'snapshot-offer', ...contact, snapshot },
  { type: 'snapshot-response', ...envelope, session: 2, isInstalled: true, index: 4 },
  { type: 'timeout-now', ...envelope },
];

export const messages: Readonly<Record<string, Message>> = {
  beat: { type: 'beat', record, last: run, seen, question: 'abc' },
  'beat-of-a-newcomer': { type: 'beat', record, last: undefined, seen: [], question: undefined },
  ask: { type: 'ask', record, question: 'abc' },
  stranger: { type: 'stranger', question: 'abc' },
  join: { type: 'join' },
  joined: { type: 'joined', record },
  'pull-changes': { ...pull, wish: { type: 'changes', nodes: undefined } },
  'pull-changes-in-doubt': {
    ...pull,
    wish: { type: 'changes', nodes: new Uint8Array(2_048).fill(8) },
  },
  'pull-digests': {
    ...pull,
    position: undefined,
    by: undefined,
    last: undefined,
    revision: undefined,
    wish: { type: 'digests', nodes: new Uint8Array(2_048).fill(7) },
  },
  'pull-of-a-guest': { ...pull, isPreview: true, wish: { type: 'changes', nodes: undefined } },
  'pull-buckets': {
    ...pull,
    wish: {
      type: 'buckets',
      buckets: [0, 65_535],
      after: 'k',
      known: new Uint8Array(16).fill(6),
      isLast: true,
    },
  },
  'answer-changes': { ...answer, content: { type: 'changes' } },
  'answer-compare': { ...answer, digest: undefined, isDone: false, content: { type: 'compare' } },
  'answer-digests': {
    ...answer,
    content: {
      type: 'digests',
      nodes: [
        { node: 3, buckets: new Uint8Array(32).fill(129) },
        { node: 255, buckets: new Uint8Array(2_048).fill(9) },
      ],
    },
  },
  'answer-buckets': {
    ...answer,
    content: {
      type: 'buckets',
      buckets: [4, 5],
      after: 'a',
      until: 'b',
      kept: Uint8Array.of(3),
    },
  },
  prove: { type: 'prove', federation: 'ff00', claim, token: 'abc' },
  proof: { type: 'proof', claim, token: 'abc', level: version },
  group: { type: 'group', group: 'ab', messages: raftMessages },
  'beat-of-a-voter': {
    type: 'beat',
    record: elected,
    last: run,
    seen,
    question: 'q',
    voter: { id: 'dc1/a', term: 3 },
    offer: 'witness',
    groupMembers: ['dc1/a'],
  },
  'pull-of-a-voter': { ...pull, wish: { type: 'changes', nodes: undefined }, voterId: 'dc1/a' },
};

const value = Uint8Array.of(1);

export const actions: Readonly<Record<string, RoleAction>> = {
  found: { type: 'found', secret: '5ec0' },
  admit: { type: 'admit', datacenter: 'dc3' },
  'join-federation': { type: 'join', record },
  remove: { type: 'remove', datacenter: 'dc3', epoch: 7, secret: '5ec2' },
  hear: { type: 'hear', from: 'dc2', message: { type: 'stranger', question: 'abc' } },
  promote: { type: 'promote', epoch: 7, without: 'unmerged' },
  freeze: { type: 'freeze', to: 'dc3', token: 'abc', epoch: 7 },
  thaw: { type: 'thaw', token: 'abc' },
  'hand-over': {
    type: 'hand-over',
    from: 'dc3',
    proof: { type: 'proof', claim, token: 'abc', level: version },
  },
  write: {
    type: 'write',
    claim,
    id: 'w1',
    operations: [
      { type: 'set', key: 'a', kind: 2, value, expected: 'absent' },
      { type: 'set', key: 'b', kind: 0, value, expected: version },
      { type: 'set', key: 'c', kind: 0, value, expected: undefined },
      { type: 'delete', key: 'd', expected: version },
      { type: 'delete', key: 'e', expected: undefined },
      { type: 'delete-prefix', prefix: '' },
    ],
  },
  apply: { type: 'apply', ...takeOver },
  merge: { type: 'merge', from: 'dc3', ...takeOver, rest: undefined },
  'cold-start': { type: 'cold-start' },
  restore: { type: 'restore', record, revision: 12 },
  'restore-of-a-stranger': { type: 'restore', record: undefined, revision: 0 },
  reap: { type: 'reap', keys: ['a', 'b'] },
  settle: { type: 'settle', revision: 12, keys: ['a', 'b'], isLast: true },
  'start-elections': { type: 'start-elections' },
  'stop-elections': { type: 'stop-elections' },
  'join-group': { type: 'join-group' },
  'leave-group': { type: 'leave-group', id: 'dc1/a' },
  'save-voter': { type: 'save-voter', id: 'dc1/a', saveCount: 7, log },
  lead: { type: 'lead', term: 3, rival: record, isPlanned: true },
  skip: { type: 'skip', datacenter: 'dc3' },
  'promote-without-majority': { type: 'promote-without-majority', epoch: 7 },
};

export const states: Readonly<Record<string, RoleState>> = {
  'role-of-a-secondary': {
    record,
    line: [older, run],
    catchUp: rest,
    horizon: version,
    freeze: undefined,
    closed: undefined,
    revision: 12,
  },
  'role-of-a-closed-primary': {
    record,
    line: [run],
    catchUp: undefined,
    horizon: undefined,
    freeze: { to: 'dc3', token: 'abc' },
    closed: {
      question: 'abc',
      reason: 'restored',
      line: [older],
      heard: [{ datacenter: 'dc3', seen, isMerged: true }],
      without: 'silent',
      hasMerged: true,
      isSettled: false,
    },
    revision: 13,
  },
  'role-of-a-founder': {
    record,
    line: [run],
    catchUp: undefined,
    horizon: undefined,
    freeze: undefined,
    closed: undefined,
    origin: version,
    revision: 1,
  },
  'role-of-one-that-was-removed': {
    record: undefined,
    line: [],
    catchUp: undefined,
    horizon: undefined,
    freeze: undefined,
    closed: undefined,
    removal: { id: 'f1', cuts: 1, epoch: 3, primary: 'dc2' },
    revision: 7,
  },
  'role-of-a-loner': {
    record: undefined,
    line: [],
    catchUp: undefined,
    horizon: undefined,
    freeze: undefined,
    closed: undefined,
    revision: 0,
  },
  'state-of-a-voter': {
    record: elected,
    line: [run],
    catchUp: undefined,
    horizon: undefined,
    freeze: undefined,
    revision: 2,
    closed: {
      question: 'q',
      reason: 'election',
      line: [run],
      heard: [],
      without: 'nobody',
      hasMerged: false,
      isSettled: false,
    },
    voter: { id: 'dc1/a', saveCount: 7, claimTerm: 3, log },
  },
};
