import { randomUUID } from 'node:crypto';
import { expect, test } from 'vitest';
import { z } from 'zod';
import { withVaryingDefaults } from './defaults.js';
import { storedValue, Values } from './values.js';

const id = z.string().default(randomUUID);
const stored = (schema, value) => storedValue(new Values(schema, 'a value').encode(value));

test('a default that varies is stored, so that every read gives the same', () => {
  const schema = z.object({
    id,
    role: z.string().default('user'),
    at: z.date().default(() => new Date()),
    atMs: z.number().default(Date.now),
    day: z.string().default(() => new Date().toISOString().slice(0, 10)),
    items: z.array(z.object({ id, count: z.number().default(1) })),
  });
  const values = new Values(schema, 'a value');
  const given = { items: [{}, { id: 'own' }], newer: true };
  const text = values.encode(given);
  expect(values.output(text)).toEqual(values.output(text));
  expect(storedValue(text)).toStrictEqual({
    id: expect.any(String),
    at: expect.any(Date),
    atMs: expect.any(Number),
    day: expect.any(String),
    items: [{ id: expect.any(String) }, { id: 'own' }],
    newer: true,
  });
  expect(given).toStrictEqual({ items: [{}, { id: 'own' }], newer: true });
});

test('the fields of a transform, and a default that cannot be stored, stay out', () => {
  const addId = (value) => ({ id: randomUUID(), ...value });
  expect(stored(z.strictObject({}).transform(addId), {})).toStrictEqual({});
  expect(stored(z.object({}).transform(addId), {})).toStrictEqual({});
  const link = z.instanceof(URL).default(() => new URL(`app:${randomUUID()}`));
  expect(stored(z.object({ link }), {})).toStrictEqual({});
});

test('a constant default that looks like a time stays out, and one from the clock is stored', () => {
  const isStored = (at) => 'at' in stored(z.object({ at: z.any().default(at) }), {});
  const constants = [5e9, 2e9, 2 ** 31 - 1, Number.MAX_SAFE_INTEGER, new Date(0), '9999-12-31'];
  expect(constants.filter(isStored)).toEqual([]);
  const times = [Date.now(), Date.now() + 365 * 86_400_000].flatMap((ms) => [
    ms,
    Math.floor(ms / 1_000),
    new Date(ms),
  ]);
  expect(times.filter(isStored)).toEqual(times);
});

test('a default from the clock is stored, however far from the present it lies', () => {
  const isStored = (at) => 'at' in stored(z.object({ at: z.any().default(at) }), {});
  const nowMs = Date.parse('2027-03-04T05:06:07.089Z');
  const times = [-120, -65, -18, 31, 100, 1_000].flatMap((years) => {
    const date = new Date(nowMs + years * 365 * 86_400_000);
    return [date, Number(date), date.toISOString(), date.toISOString().slice(0, 10)];
  });
  for (const years of [-18, 100]) times.push(Math.floor(nowMs / 1_000) + years * 365 * 86_400);
  expect(times.filter((at) => !isStored(at))).toEqual([]);
  const constants = [
    5 * 2 ** 30,
    Number.MAX_VALUE,
    -1e12,
    '1900-01-01',
    '2099-12-31',
    '0001-01-01',
  ];
  expect([...constants, new Date(8.64e15), new Date(Number.NaN)].filter(isStored)).toEqual([]);
});

test('a constant default that is a long duration or a round amount stays out', () => {
  const isStored = (at) => 'at' in stored(z.object({ at: z.any().default(at) }), {});
  const durations = [14, 90, 365, 3 * 365].map((days) => days * 86_400_000);
  expect([...durations, 1_250_000_000, 12_500_000_000].filter(isStored)).toEqual([]);
});

test('the present time is stored even in a second that is a round number', () => {
  const schema = z.object({ at: z.number().default(1_800_000_000) });
  const validate = (value) => schema.parse(value);
  expect(withVaryingDefaults({}, validate({}), validate, 1.8e12)).toEqual({ at: 1_800_000_000 });
});
