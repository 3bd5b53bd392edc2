import { expect, test } from 'vitest';
import { z } from 'zod';
import { decodeEntry, encodeCommand, encodeEntry, encodeLine } from './command-codec.js';
import { encodePlain, encodeTyped } from './json.js';

const nested = (depth) => JSON.parse('['.repeat(depth) + ']'.repeat(depth));

test.each([undefined, z.json()])('a command may be nested 1,000 deep: %#', (schema) => {
  for (const codec of [encodePlain, encodeTyped]) {
    const encode = (depth) => encodeCommand(schema, codec(nested(depth)), false);
    expect(encode(1_000).bytes).toBe(2_000);
    for (const depth of [1_001, 3_000])
      expect(() => encode(depth)).toThrow('nested more than 1000 deep');
  }
});

test('only a typed command has an entry of format 2 and a line with a prefix', () => {
  const lineOf = (command) =>
    encodeLine(7, 'id', encodeCommand(undefined, encodeTyped(command), true));
  const entryOf = (command) => encodeEntry({ sender: 's', floor: 1 }, lineOf(command), 5);
  expect(entryOf({ $: 1 })).toBe('[1,5,"s",1,7,"id",[{"$":1}],null,1]');
  expect(entryOf(1n)).toBe('[2,5,"s",1,7,"id",[{"$":["BigInt","1"]}],null,1]');
  expect(() => JSON.parse(`[${lineOf(1n)}]`)).toThrow();
  for (const command of [{ $: 1 }, 1n, undefined])
    expect(decodeEntry(entryOf(command))).toMatchObject({ command, takesTypedAnswer: true });
});

test('the keys that a schema drops are counted inside a Map, and not if they are undefined', () => {
  const schema = z.map(z.string(), z.object({}));
  const command = new Map([['a', { added: 1, unset: undefined }]]);
  expect(encodeCommand(schema, encodeTyped(command), false).text).toMatch(/\],1$/);
});
