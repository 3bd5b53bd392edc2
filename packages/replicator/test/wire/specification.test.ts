import { type Rng, randomBelow, seededRng } from '@konsul/runtime/internal';
import { expect, it } from 'vitest';
import { protoFile } from '../../../../test/support/proto-file.js';
import { type Codec, commandCodec, messageCodec, roleCodec } from '../../src/wire/index.js';
import { sealedCodec } from '../../src/wire/sealed-codec.js';
import { trailerCodec } from '../../src/wire/trailer-codec.js';
import { actions, messages, states } from './samples.js';

const PROPERTIES = {
  'ReplicatedEntry.type': 'kind',
  'Removal.federation': 'id',
  'WriteOperation.key': 'key|prefix',
  'ReplicationRequest.digests': 'nodes',
  'Digests.nodes': 'node',
  'Digests.digests': 'buckets',
  'RaftEntry.configuration': 'data',
  'Beat.voterId': 'id',
  bits: 'unvouched',
  voterTerm: 'term',
  groupGeneration: 'generation',
  groupId: 'id',
  datacenters: 'relayed',
  lastReplicatedIndex: 'index',
  currentIndex: 'index',
  modifyIndex: 'index',
  thaw: 'token',
  leaveGroup: 'id',
  skip: 'datacenter',
  promoteWithoutMajority: 'epoch',
  'RaftSnapshot.configuration': null,
  'Home.source': null,
  runPlace: null,
  deleted: null,
  fullSyncRequired: null,
  isChangesFirst: null,
  isExpectedAbsent: null,
  startElections: null,
  stopElections: null,
  joinGroup: null,
};

/** Properties whose values are one of few, or must fit other properties. */
const FIXED =
  /^(type|run|by|reason|without|offer|source|defaultPolicy|expected|isPreview|isShortened|isNear|isJoinRefused|burstBytes|laterBytes|generation|todo|buckets|node|previousIndex|sizeBytes)$/;
/** Properties for which the empty text differs from none. */
const MAY_BE_EMPTY = /^(key|prefix|after|until)$/;

/** Gives the numbers, flags and texts of a sample new values, zero and the empty text among them. */
function vary(value: unknown, name: string, rng: Rng): unknown {
  if (FIXED.test(name) || value instanceof Uint8Array || value === undefined) return value;
  const number = randomBelow(rng, 4) === 0 ? 0 : randomBelow(rng, 2 ** (1 + randomBelow(rng, 31)));
  if (typeof value === 'number') return number;
  if (typeof value === 'boolean') return number % 2 === 1;
  if (typeof value === 'string') return number === 0 && MAY_BE_EMPTY.test(name) ? '' : `é${number}`;
  if (Array.isArray(value)) return value.map((item) => vary(item, name, rng));
  const entries = Object.entries(value as object);
  // The index of a Raft entry follows from the snapshot or entry before it.
  const kept = name === 'entries' || name === 'snapshot' ? /^(index|kind|configuration)$/ : FIXED;
  return Object.fromEntries(
    entries.map(([key, inner]) => [key, kept.test(key) ? inner : vary(inner, key, rng)]),
  );
}

const home = {
  datacenter: 'dc1',
  source: 'named',
  cuts: 1,
  epoch: 2,
  defaultPolicy: 'deny',
  revision: 3,
};
const relaying = { progress: [{ id: 'a', revision: 1, saveCount: 2 }], relayed: [['dc1', 'dc2']] };
const { record } = states['role-of-a-founder']!;
const check = { type: 'check', key: 'a', expected: 'absent' };

const samples: readonly [string, Codec<unknown>, readonly unknown[]][] = [
  [
    'Message',
    messageCodec,
    [
      ...Object.values(messages),
      { ...messages['beat'], ...relaying },
      { ...messages['beat'], links: { reached: ['dc1'], unreached: ['dc3'] } },
      { ...messages['beat'], links: { reached: [], unreached: [] } },
      { ...messages['beat'], unvouched: Uint8Array.of(5) },
      { ...messages['beat'], unvouched: new Uint8Array() },
      { type: 'join', isPreview: true },
      { type: 'joined', record: { ...record, home } },
    ],
  ],
  [
    'RoleCommand',
    commandCodec,
    [...Object.values(actions), { type: 'write', operations: [check] }].map((action) => ({
      action,
      random: 'a',
      pool: ['dc1'],
      home,
    })),
  ],
  ['RoleState', roleCodec, Object.values(states)],
  [
    'Trailer',
    trailerCodec,
    [
      { membersDigest: 'a', isShortened: true },
      { isJoinRefused: true },
      { burstBytes: 1, isNear: true, wanted: { id: 'a', offset: 1, length: 2 } },
      { range: { id: 'a', totalBytes: 2, data: Uint8Array.of(1) }, laterBytes: 3 },
    ],
  ],
  ['Sealed', sealedCodec, [{ content: Uint8Array.of(1), seals: [new Uint8Array(32).fill(2)] }]],
];

it('seeded messages of every type are written as replication.proto specifies, and read again', () => {
  const proto = protoFile(new URL('../../proto/replication.proto', import.meta.url), PROPERTIES);
  const rng = seededRng(1);
  for (const [typeName, codec, values] of samples) {
    for (let round = 0; round < 20; round += 1) {
      for (const sample of values) {
        const value = vary(sample, '', rng) as object;
        const bytes = new Uint8Array(codec.encode(value));
        proto.expectMessage(typeName, bytes, value);
        expect(codec.decode(bytes)).toEqual(value);
      }
    }
  }
  expect(proto.unusedFields()).toEqual([]);
});

it('a write with half an emoji in its key is read with U+FFFD in its place', () => {
  const write = (prefix: string) => ({
    action: {
      type: 'write',
      claim: undefined,
      id: undefined,
      operations: [{ type: 'delete-prefix', prefix }],
    } as const,
    random: 'a',
    pool: [],
  });
  expect(commandCodec.decode(commandCodec.encode(write('a\ud83d')))).toEqual(write('a\ufffd'));
});
