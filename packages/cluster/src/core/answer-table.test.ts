import { describe, expect, test } from 'vitest';
import { AnswerTable } from './answer-table.js';

const MIB = 1024 * 1024;

/** A table, and the records that its sink has stored. */
function tableOf(records = []) {
  const stored = new Map(records);
  const change = (key, value) =>
    value === undefined ? stored.delete(key) : stored.set(key, value);
  const loading = AnswerTable.load(records, { change, dropId: (key) => stored.delete(key) });
  let step = loading.next();
  while (!step.done) step = loading.next();
  const table = step.value;
  let index = 100;
  const once = (answer, { sender = 'a', number = 0, floor = 0, id = null } = {}) =>
    table.once({ sender, number, floor, id }, ++index, () => answer);
  const keys = (kind) => {
    const all = [...table.records()].map(([key]) => key).sort();
    expect([...stored.keys()].sort()).toEqual(all);
    return all.filter((key) => key.startsWith(kind));
  };
  return { table, stored, once, keys };
}

test('a repeat gets the first answer, by its sender and number or by its id', () => {
  const { once, stored } = tableOf();
  expect(once('first', { id: 'x' })).toBe('first');
  expect(once('again')).toBe('first');
  expect(once('again', { sender: 'b', id: 'x' })).toBe('first');
  expect(stored.get('id "x"')).toBe('101 first');
  expect(once('second', { number: 1 })).toBe('second');
  expect(once('third', { sender: 'c' })).toBe('third');
});

test.each([2, 2 ** 40])('a floor of %i drops the answers below it, and never falls', (floor) => {
  const { once, keys } = tableOf();
  for (const number of [0, floor]) once('kept', { number });
  expect(once('again', { number: floor, floor })).toBe('kept');
  expect(keys('answer')).toEqual([`answer a ${floor}`]);
  expect(once('again', { number: 0 })).toBeUndefined();
});

test('the records have the form that released snapshots hold', () => {
  const records = [
    ['id "x y"', '101 two words'],
    ['sender a', '101 3'],
    ['answer a 4', '101 two words'],
  ];
  const { table, stored, once } = tableOf();
  once('two words', { number: 4, floor: 3, id: 'x y' });
  expect([...table.records()]).toEqual(records);
  expect(stored).toEqual(new Map(records));
  expect([...tableOf(records).table.records()]).toEqual(records);
  expect([...new AnswerTable().records()]).toEqual([]);
});

test('records are an image of the instant of the call, and load oldest first from any order', () => {
  const { table, once } = tableOf();
  for (let number = 0; number < 3_000; number += 1)
    once('a', { number, floor: number, id: `${number}` });
  const [image, expected] = [table.records(), [...table.records()]];
  once('later', { number: 3_000, floor: 3_000, id: 'later' });
  expect([...image]).toEqual(expected);
  expect([...tableOf(expected.toSorted()).table.records()]).toEqual(expected);
});

// Every member must forget the same rows at the same command, so the exact limits matter.
describe('a table that is a tenth too large is cut back', () => {
  test('to the 1,000 senders that were heard last', () => {
    const { once, keys } = tableOf();
    for (let at = 0; at < 1_100; at += 1) once('first', { sender: `${at}` });
    once('again', { sender: '0' });
    expect(keys('sender')).toHaveLength(1_100);
    once('first', { sender: 'new' });
    expect(keys('sender')).toHaveLength(1_000);
    const answers = ['0', '102', '101'].map((sender) => once('again', { sender }));
    expect(answers).toEqual(['first', 'first', 'again']);
  });

  test('to the newest 32 MiB of answers, and a forgotten command does not run again', () => {
    const { once, keys } = tableOf();
    const answer = 'x'.repeat(MIB - 32);
    const command = (at) => ({ sender: 'ab'[at % 2], number: Math.floor(at / 2) });
    for (let at = 0; at < 35; at += 1) once(answer, command(at));
    expect(keys('answer')).toHaveLength(35);
    once(answer, command(35));
    expect(keys('answer')).toHaveLength(32);
    const lengths = [2, 3, 4, 5].map((at) => once('again', command(at))?.length);
    expect(lengths).toEqual([undefined, undefined, answer.length, answer.length]);
  });

  test('to the newest 32 MiB of ids with their answers', () => {
    const { once, keys } = tableOf();
    const answer = 'x'.repeat(MIB - '"10"'.length);
    const add = (number) => once(answer, { number, floor: number, id: `${10 + number}` });
    for (let number = 0; number < 35; number += 1) add(number);
    expect(keys('id')).toHaveLength(35);
    add(35);
    expect(keys('id')).toEqual(Array.from({ length: 32 }, (_, at) => `id "${14 + at}"`));
  });

  test('in the order of the log, whichever order its records were stored in', () => {
    const { once, keys } = tableOf([
      ['id "newer"', '2 a'],
      ['id "older"', `1 ${'x'.repeat(4 * MIB)}`],
    ]);
    once('x'.repeat(31.5 * MIB), { id: 'newest' });
    expect(keys('id')).toEqual(['id "newer"', 'id "newest"']);
  });
});

test.each([
  ['number', 110_001, ''],
  ['size', 40, 'x'.repeat(1_000_000)],
])(
  'a table knows from where on it has all ids, once their %s has made it forget some',
  (_, count, answer) => {
    const table = new AnswerTable();
    const run = (index, onRun) =>
      table.once({ sender: 's', number: index, floor: index, id: `${index % 1e6}` }, index, onRun);
    run(1, () => answer);
    expect(table.knowsIdsAfter(-1)).toBe(true);
    for (let index = 2; index <= count; index += 1) run(index, () => answer);
    let last = 0;
    while (!table.knowsIdsAfter(last)) last += 1;
    expect(run(1e6 + last + 1, () => 'again')).toBe(answer);
    expect(run(2e6 + last, () => 'again')).toBe('again');
  },
);
