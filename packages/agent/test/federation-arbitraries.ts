import { fc } from '@fast-check/vitest';
import type { FederationRecord, RoleAction, Run, WriteOperation } from '@konsul/replicator/core';
import type { Command } from './support/commands.js';

type Action<Type extends RoleAction['type']> = Extract<RoleAction, { readonly type: Type }>;

const datacenter = fc.constantFrom('dc1', 'dc2');
const epoch = fc.integer({ min: 1, max: 3 });
const random = fc.constantFrom('00000000000000a1', '00000000000000a2', '00000000000000a3');
const index = fc.nat({ max: 40 });
const version = fc.record({ run: fc.oneof(fc.constant(''), random), index });

/** Keys of global data. One is not valid text, and one has a character that does not fit into a byte. */
const key = fc.constantFrom('global/a', 'global/a/b', 'global/\xff\xc3', 'global/Ł', 'other');
/** Eight bytes of flags and a value. Some are too short to be valid. */
const value = fc
  .constantFrom([0, 0, 0, 0, 0, 0, 0, 0, 1], [7, 0, 0, 0, 0, 0, 0, 0], [1, 2], [])
  .map((bytes) => new Uint8Array(bytes));

const record: fc.Arbitrary<FederationRecord> = fc.record({
  // The id of the federation.
  id: random,
  secrets: fc.constant(['one federation']),
  members: fc.constantFrom(['dc1'], ['dc1', 'dc2']),
  gone: fc.constantFrom([], [], ['dc1']),
  cuts: fc.nat({ max: 1 }),
  epoch,
  primary: datacenter,
});

const claim = fc.record({ cuts: fc.nat({ max: 1 }), epoch, primary: datacenter });
const run: fc.Arbitrary<Run> = fc.record({
  cuts: fc.nat({ max: 1 }),
  epoch,
  primary: datacenter,
  run: random,
  start: fc.constant(1),
  end: index,
});

const operation: fc.Arbitrary<WriteOperation> = fc.oneof(
  fc.record({
    type: fc.constant('set' as const),
    key,
    kind: fc.constant(0),
    value,
    expected: fc.option(fc.oneof(fc.constant('absent' as const), version), { nil: undefined }),
  }),
  fc.record({ type: fc.constant('delete' as const), key, expected: fc.constant(undefined) }),
  fc.record({
    type: fc.constant('delete-prefix' as const),
    prefix: fc.constantFrom('global/', 'global/a', 'g', ''),
  }),
);

const write: fc.Arbitrary<Action<'write'>> = fc.record({
  type: fc.constant('write' as const),
  claim: fc.option(claim, { nil: undefined }),
  id: fc.constantFrom(undefined, 'write-1', 'write-2'),
  operations: fc.array(operation, { maxLength: 2 }),
});

/**
 * Generates a replication answer. `line` is the history of the primary's runs, and each item's
 * version belongs to one of these runs.
 */
const answer = fc
  .tuple(run, fc.uniqueArray(key, { maxLength: 3 }), value)
  .map(([top, keys, bytes]) => ({
    line: [top],
    items: keys.map((name, at) => ({
      key: name,
      kind: 0,
      version: { run: top.run, index: top.end },
      value: at === 1 ? undefined : bytes,
    })),
  }));
const takeOver = fc
  .tuple(answer, fc.nat({ max: 8 }), claim, fc.uniqueArray(key, { maxLength: 2 }), fc.boolean())
  .map(([{ line, items }, revision, by, absent, isCompared]) => ({
    revision,
    claim: by,
    line,
    members: ['dc1', 'dc2'],
    gone: [],
    items,
    absent,
    isCompared,
    rest: undefined,
  }));

const action: fc.Arbitrary<RoleAction> = fc.oneof(
  { weight: 3, arbitrary: fc.constant({ type: 'found', secret: 'one federation' } as const) },
  { weight: 4, arbitrary: write },
  fc.record({ type: fc.constant('join' as const), record }),
  fc.record({ type: fc.constant('admit' as const), datacenter }),
  fc.record({ type: fc.constant('remove' as const), datacenter, epoch, secret: random }),
  fc.record({
    type: fc.constant('promote' as const),
    epoch,
    without: fc.constantFrom('nobody' as const, 'silent' as const, 'unmerged' as const),
  }),
  fc.record({
    type: fc.constant('hear' as const),
    from: fc.constant('dc2'),
    message: fc.record({
      type: fc.constant('beat' as const),
      record,
      last: fc.option(run, { nil: undefined }),
      seen: fc.array(version, { maxLength: 1 }),
      question: fc.constant(undefined),
    }),
  }),
  takeOver.map((taken): RoleAction => ({ type: 'apply', ...taken })),
  takeOver.map((taken): RoleAction => ({ type: 'merge', from: 'dc2', ...taken })),
  fc.constant({ type: 'cold-start' } as const),
  fc.record({ type: fc.constant('reap' as const), keys: fc.uniqueArray(key, { maxLength: 3 }) }),
  fc.record({
    type: fc.constant('settle' as const),
    revision: fc.nat({ max: 4 }),
    keys: fc.uniqueArray(key, { maxLength: 3 }),
    isLast: fc.boolean(),
  }),
);

/** Any command that changes a datacenter's federation, sensible or not. */
export const federationCommand: fc.Arbitrary<Command> = fc.record({
  type: fc.constant('federation' as const),
  datacenter: fc.constant('dc1'),
  command: fc.record({ action, random, pool: fc.constantFrom([], ['dc1', 'dc2']) }),
  forgottenWrites: fc.subarray(['write-1', 'write-2']),
});
