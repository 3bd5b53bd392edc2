import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { digestOf } from '../core/digest.js';
import { decodeValue, encodeTyped, findDamage } from './json.js';
import { decodeState, encodeState } from './state-json.js';

const key = fc.oneof(fc.string(), fc.constantFrom('$', '__proto__', 'toJSON'));
const { value } = fc.letrec((tie) => ({
  value: fc.oneof(
    { maxDepth: 4 },
    fc.oneof(fc.string({ unit: 'binary' }), fc.double(), fc.bigInt(), fc.uint8Array(), fc.date()),
    fc.constantFrom(null, undefined, -0, '\ud800', Buffer.from('bytes'), { $: ['Date', 0] }),
    fc.array(tie('value'), { maxLength: 3 }),
    fc.array(tie('value'), { maxLength: 3 }).map((items) => new Set(items)),
    fc.array(fc.tuple(tie('value'), tie('value')), { maxLength: 3 }).map((all) => new Map(all)),
    fc.dictionary(key, tie('value'), { maxKeys: 3 }),
  ),
}));

/** Unlike the matchers, this text also shows prototypes, and the order of keys. */
const shown = fc.stringify;

test('a value comes back as it was, and is not changed', async () => {
  await fc.assert(
    fc.property(value, (sent) => {
      const before = shown(sent);
      expect(shown(decodeValue(encodeTyped(sent)))).toBe(before);
      expect(shown(decodeState(encodeState(sent, '$0123456789ab')))).toBe(before);
      expect(shown(sent)).toBe(before);
    }),
    { numRuns: 500 },
  );
});

test('plain JSON is sent as it is', async () => {
  await fc.assert(
    fc.property(fc.json(), (json) => {
      const text = JSON.stringify(JSON.parse(json));
      expect(encodeTyped(JSON.parse(text))).toEqual({ text, hasMarks: false });
    }),
  );
});

test('a member without the codec warns of exactly the values that one with it holds back', async () => {
  await fc.assert(
    fc.property(value, (sent) => {
      const found = [];
      findDamage([sent], (part) => found.push(part));
      expect(found.length > 0).toBe(encodeTyped([sent]).damage !== undefined);
    }),
  );
});

test('the text of each kind is fixed, since logs hold it', () => {
  const bare = Object.assign(Object.create(null), { $: undefined });
  const sent = [
    new Date(1),
    2n,
    new Map([[3, new Set([NaN])]]),
    Buffer.of(4),
    Uint8Array.of(5),
    bare,
  ];
  expect(JSON.parse(encodeTyped(sent).text).map(({ $ }) => $)).toEqual([
    ['Date', 1],
    ['BigInt', '2'],
    ['Map', [[3, { $: ['Set', [{ $: ['Number', 'NaN'] }]] }]]],
    ['Buffer', 'BA=='],
    ['Uint8Array', 'BQ=='],
    ['constructor', { $: ['Object', [['$', { $: ['undefined', 0] }]]] }],
  ]);
  expect(() => decodeValue({ text: '{"$":["Later",0]}', hasMarks: true })).toThrow('newer release');
});

test('a value that would arrive as another one is refused', () => {
  const cycle = new Map();
  cycle.set('self', cycle);
  for (const [sent, reason] of [
    [new URL('http://localhost'), 'an instance of URL'],
    [new Float32Array(1), 'an instance of Float32Array'],
    [Promise.resolve(), 'an instance of Promise'],
    [{ toJSON: () => 1 }, 'an object with toJSON'],
    [() => 1, 'a function'],
    [cycle, 'holds itself'],
  ])
    expect(() => encodeTyped({ list: [sent] })).toThrow(reason);
});

test('a snapshot makes plain data of other classes, and names those that lose their content', () => {
  class User {
    seen = new Set([1]);
    greet = () => 'hello';
  }
  const lost = [];
  const state = [new User(), new URL('http://localhost'), /a/];
  const encoded = encodeState(state, '$mark', (kind) => lost.push(kind));
  expect(decodeState(encoded)).toEqual([{ seen: new Set([1]) }, 'http://localhost/', {}]);
  expect(lost).toEqual(['an instance of RegExp']);
});

test('a snapshot treats functions and toJSON as JSON does', () => {
  const state = {
    add() {},
    list: [() => 1, Symbol('a')],
    nothing: { toJSON: () => undefined },
    named: { toJSON: (key) => key.toUpperCase() },
    user: {
      secret: 1,
      name: 'ann',
      toJSON() {
        const { secret: _, ...rest } = this;
        return rest;
      },
    },
  };
  expect(encodeState(state, '$mark')).toEqual({ text: JSON.stringify([state]), mark: undefined });
  expect(digestOf(state.user)).toBe(digestOf({ name: 'ann' }));
});

test('a snapshot of release 0.4 opens at its greatest depth', () => {
  const text = `[${'{"a":'.repeat(4_400)}{"$mark":["Date",7]}${'}'.repeat(4_400)}]`;
  let state = decodeState({ text, mark: '$mark' });
  while (state.a !== undefined) state = state.a;
  expect(state).toEqual(new Date(7));
});
