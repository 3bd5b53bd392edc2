import { expect, test } from 'vitest';
import { number, object, string } from 'yup';
import { z } from 'zod';
import { validated } from './schema.js';

test('a schema of Yup gives its value or its issues at once', () => {
  const schema = object({ name: string().required(), count: number().default(1) });
  expect(validated(schema, { name: 'ann' }, 'the command')).toEqual({ name: 'ann', count: 1 });
  expect(() => validated(schema, {}, 'the command')).toThrow(
    /INVALID_VALUE.*name is a required field/,
  );
});

test('an async schema is refused', () => {
  for (const schema of [string().test(async () => true), z.string().refine(async () => true)])
    expect(() => validated(schema, 'a', 'the command')).toThrow('must not be async');
});
