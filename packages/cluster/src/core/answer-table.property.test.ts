import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { AnswerTable, ID_COUNT_MAX } from './answer-table.js';

const identities = fc.record({
  sender: fc.constantFrom('a', 'b'),
  number: fc.nat(12),
  floor: fc.nat(6),
  id: fc.constantFrom(null, null, 'x', 'x y', '"'),
});

test('no command and no id runs twice, and a table that is rebuilt from records behaves the same', async () => {
  await fc.assert(
    fc.property(fc.array(identities, { maxLength: 60 }), (commands) => {
      const stored = new Map();
      const change = (key, value) =>
        value === undefined ? stored.delete(key) : stored.set(key, value);
      const table = new AnswerTable();
      const runs = [];
      commands.forEach((command, index) => {
        const answer = table.once(command, index, () => {
          runs.push(
            `${command.sender} ${command.number}`,
            ...(command.id === null ? [] : [command.id]),
          );
          return `answer ${index}`;
        });
        const loading = AnswerTable.load(stored, { change });
        let step = loading.next();
        while (!step.done) step = loading.next();
        expect(step.value.once(command, index, () => `answer ${index}`)).toBe(answer);
      });
      expect(new Set(runs).size).toBe(runs.length);
      expect(new Map(table.records())).toEqual(stored);
    }),
  );
});

test('a repeat is known after any number of other commands, and an id among the newest ones', () => {
  const table = new AnswerTable();
  const first = { sender: 'slow', number: 0, floor: 0, id: 'first' };
  table.once(first, 1, () => 'once');
  const count = 2 * ID_COUNT_MAX;
  for (let at = 0; at < count; at += 1)
    table.once({ sender: 'fast', number: at, floor: at, id: `${at}` }, at + 2, () => `${at}`);
  expect(table.once(first, count + 2, () => 'twice')).toBe('once');
  const id = `${count - ID_COUNT_MAX}`;
  expect(table.once({ ...first, number: 1, id }, count + 3, () => 'twice')).toBe(id);
  expect([...table.records()].length).toBeLessThan(1.2 * ID_COUNT_MAX);
});

test('large answers are dropped, and their commands still do not run again', () => {
  const table = new AnswerTable();
  const large = 'x'.repeat(2 ** 20);
  const command = (number) => ({ sender: 'a', number, floor: 0, id: null });
  for (let at = 0; at < 100; at += 1) table.once(command(at), at, () => large);
  expect([...table.records()].length).toBeLessThan(40);
  expect(table.once(command(0), 100, () => 'twice')).toBeUndefined();
});
