import { fc, test } from '@fast-check/vitest';
import { expect } from 'vitest';
import { SharedParts } from './shared-parts.js';

const word = fc.constantFrom('', 'a', 'b', 'ab', 'bb', '__proto__');
const plain = fc.oneof(word, fc.constantFrom(0, -0, 0.5, Number.NaN, 1 / 0, true, false));
const record = fc.array(fc.tuple(word, fc.oneof(plain, fc.array(word, { maxLength: 1 }))), {
  maxLength: 2,
});
const part = fc.oneof(fc.array(word, { maxLength: 2 }), record.map(Object.fromEntries));

test.prop([fc.array(part, { maxLength: 60, size: 'max' })], { numRuns: 50 })(
  'a shared part equals the given one, also in the order of its fields',
  (parts) => {
    const shared = new SharedParts(20_000);
    const results = parts.map((own) => Object.entries(shared.part(own)));
    expect(results).toEqual(parts.map((own) => Object.entries(own)));
  },
);

test('a part that is in use stays shared, and the others are forgotten within the bound', () => {
  const shared = new SharedParts(100_000);
  const used = shared.part(['http', 'v1']);
  const once = (at: number): string[] => [`${at}`.padEnd(1000)];
  const first = shared.part(once(0));
  expect(shared.part(once(0))).toBe(first);
  for (let at = 1; at < 50; at += 1) {
    shared.part(once(at));
    expect(shared.part(['http', 'v1'])).toBe(used);
  }
  expect(shared.part(once(0))).not.toBe(first);
});

test('a large part is not remembered', () => {
  const shared = new SharedParts(1_000_000);
  const large = (): object => ({ note: 'x'.repeat(10_000) });
  expect(shared.part(large())).not.toBe(shared.part(large()));
});
