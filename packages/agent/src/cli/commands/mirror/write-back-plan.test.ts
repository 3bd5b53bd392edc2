import { expect, test } from 'vitest';
import { type Folder, planWriteBack } from './write-back-plan.js';

const status = (more: object = {}) =>
  JSON.stringify({ ID: '1', From: 'a', State: 'replaced', ...more });

/** The keys were written in their order. */
function folder(prefix: string, values: Record<string, string>, flags = 0): Folder {
  const pairs = Object.entries(values).map(([name, value], at) => ({
    key: prefix + name,
    value: Buffer.from(value),
    flags,
    modifyIndex: at + 1,
  }));
  return { prefix, pairs };
}

const plan = (held: Record<string, string>, present: Record<string, string>) =>
  planWriteBack(folder('in/', { '': status(), ...held }), folder('out/', present));

test('keys are written at the index that was read, the oldest at the source last', () => {
  expect(plan({ a: '1', b: '2', c: '3', d: '4' }, { a: '0', b: '0', c: '3', e: '5' })).toEqual({
    missing: [{ key: 'out/d', value: Buffer.from('4'), flags: 0, expectedIndex: 0 }],
    different: [
      { key: 'out/b', value: Buffer.from('2'), flags: 0, expectedIndex: 2 },
      { key: 'out/a', value: Buffer.from('1'), flags: 0, expectedIndex: 1 },
    ],
    copied: [],
    inexact: [],
    added: ['out/e'],
  });
});

test('other flags are a difference', () => {
  const { different } = planWriteBack(folder('in/', { a: '1' }, 7), folder('out/', { a: '1' }));
  expect(different).toMatchObject([{ key: 'out/a', flags: 7 }]);
});

test('the folder key returns from the status, unless that has only a part of it', () => {
  expect(plan({ '': status({ Source: 'note' }) }, {}).missing).toMatchObject([
    { key: 'out/', value: Buffer.from('note') },
  ]);
  for (const Source of ['x'.repeat(2048), '\ufffd', { ID: 'x' }]) {
    expect(plan({ '': status({ Source }) }, {})).toMatchObject({ missing: [], inexact: ['out/'] });
  }
});

test("the source's own copies and names that are no UTF-8 are not written", () => {
  const held = { 'a/': status(), 'a/b/c': '1', 'ab/': 'null', 'ab/c': status(), '\ufffd': '3' };
  expect(plan(held, {})).toMatchObject({
    missing: [{ key: 'out/ab/' }, { key: 'out/ab/c' }],
    copied: ['out/a/', 'out/a/b/c'],
    inexact: ['out/\ufffd'],
  });
});
