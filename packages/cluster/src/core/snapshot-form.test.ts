import { expect, test } from 'vitest';
import { formOf, holdsCollection, misreadingOf } from './snapshot-form.js';

const users = { ann: 1, bob: 2 };

test.each([
  [[1], 'an array'],
  [new Map(), 'a Map'],
  [new Set(), 'a Set'],
  [{}, 'an object'],
  [{ toJSON: () => [1] }, 'an array'],
  [Buffer.of(1), 'a single value'],
  [new Date(0), 'a single value'],
  ['text', 'a single value'],
  [null, 'a single value'],
  [undefined, 'a single value'],
])('%o is %s without fields', (snapshot, kind) => {
  expect(formOf(snapshot)).toEqual({ kind, fields: new Map() });
});

// Each row has the program's empty state, the snapshot, and the state after its restore.
test.each([
  ['keeps its form', { users: {} }, { users }, { users }],
  ['adds a field', { users: {}, tags: [] }, { users }, { users, tags: [] }],
  ['drops a field', { users: {} }, { users, tags: ['a'] }, { users }],
  ['converts a field', { accounts: {} }, { users }, { accounts: users }],
  ['converts one of two fields', { a: {}, b: {} }, { users }, { a: users, b: {} }],
  ['converts a field, and drops another', { a: {} }, { users, tags: [1, 2, 3] }, { a: users }],
  [
    'gets only empty unknown fields',
    { accounts: {} },
    { users: {}, none: null, count: 0, bytes: Buffer.of() },
    { accounts: {} },
  ],
  [
    'moves a field into another',
    { all: {}, tags: [] },
    { all: {}, users },
    { all: { users }, tags: [] },
  ],
  ['converts an array', new Map(), [['ann', 1]], new Map([['ann', 1]])],
  ['gets an empty array', {}, [], {}],
  ['gets only a version around an empty state', [], { version: 2, items: [] }, []],
  ['has a single value as its empty state', null, { users }, null],
  ['gets a single value', { users: {} }, Buffer.of(1), { users: {} }],
])('a program has understood a snapshot if it %s', (_, empty, given, restored) => {
  expect(misreadingOf(formOf(empty), given, restored)).toBeUndefined();
});

test.each([
  ['stays empty', { accounts: {} }, { users }, { accounts: {} }, true],
  ['has lost its field', { accounts: { root: 1 } }, { users }, {}, true],
  [
    'keeps its defaults',
    { accounts: { root: 1, guest: 1 } },
    { users },
    { accounts: { root: 1, guest: 1 } },
    true,
  ],
  ['ignores bytes', { accounts: {} }, { bytes: Buffer.of(0) }, { accounts: {} }, true],
  [
    'ignores the keys of a Map',
    { accounts: {} },
    { users: new Map([['ann', 0]]) },
    { accounts: {} },
    true,
  ],
  [
    'ignores half of the values',
    { accounts: {}, n: [] },
    { users, n: [1, 2] },
    { accounts: {}, n: [1, 2] },
    false,
  ],
  [
    'ignores most values',
    { accounts: {}, n: [] },
    { users, n: [1] },
    { accounts: {}, n: [1] },
    true,
  ],
  [
    'ignores one long text of bytes',
    { accounts: {}, n: [] },
    { b: Buffer.of(1, 2, 3), n: [1] },
    { accounts: {}, n: [1] },
    false,
  ],
  ['keeps the unknown field unread', { accounts: {} }, { users }, { accounts: {}, users }, false],
])('a program has missed a renamed field if it %s', (_, empty, given, restored, losesMost) => {
  const reason = 'the snapshot lacks this program\'s field "accounts", and has others in its place';
  expect(misreadingOf(formOf(empty), given, restored)).toEqual({ reason, losesMost });
});

test.each([
  ["an array, and this program's is an object", {}, [1], [1], false],
  ["an array, and this program's is an object", {}, [1], {}, true],
  ["an object, and this program's is a Map", new Map(), { version: 2, users }, new Map(), true],
  ["a Set, and this program's is an array", [], new Set(['ann']), [], true],
])(
  'a program has not converted a snapshot that is %s: %#',
  (kinds, empty, given, restored, losesMost) => {
    const reason = `the snapshot is ${kinds}`;
    expect(misreadingOf(formOf(empty), given, restored)).toEqual({ reason, losesMost });
  },
);

test.each([
  [{ users, lastId: 0 }, true],
  [{ users: {}, lastId: 7, savedAt: new Date(1) }, false],
  [{ users: {}, limits: { size: 1 } }, false],
  [{ users: {}, limits: { size: 2 } }, true],
])('only data beyond that of the empty state counts as a collection: %o', (state, expected) => {
  expect(holdsCollection(formOf({ users: {}, limits: { size: 1 } }), state)).toBe(expected);
});
