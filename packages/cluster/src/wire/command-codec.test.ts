import { expect, test } from 'vitest';
import { z } from 'zod';
import { encodeCommand } from './command-codec.js';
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
