import { expect, test } from 'vitest';
import { describeChange } from './value-change.js';

const of = (value: string, flags = 0) => ({ value: Buffer.from(value), flags });

test('values are shown only on request', () => {
  expect(describeChange(of('secret'), of('x', 7), false)).toBe('6 bytes -> 1 byte, flags 0 -> 7');
  expect(describeChange(of('x'), of('x', 7), true)).toBe('the same value, flags 0 -> 7');
});

test('a value cannot pass for a line or control the terminal', () => {
  expect(describeChange(of('a"\n\x1b[2J'), of(''), true)).toBe('"a\\"\\n\\u001b[2J" -> ""');
});

test('long values are cut around their first difference', () => {
  const long = (middle: string) => of('a'.repeat(5000) + middle + 'z'.repeat(5000));
  const cut = (middle: string) => `..."${'a'.repeat(20)}${middle}${'z'.repeat(39)}"...`;
  expect(describeChange(long('1'), long('2'), true)).toBe(`${cut('1')} -> ${cut('2')}`);
});
