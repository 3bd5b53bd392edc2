import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { decodeHead, encodeHead } from './snapshot-head.js';

const text = fc.oneof(fc.string({ unit: 'binary' }), fc.constantFrom('"],["', '"],[', '\\', ']}'));
/** The forms that the table gives its records. Some are long, so that pieces end everywhere. */
const record = fc
  .tuple(text, text, fc.constantFrom(0, 40_000))
  .map(([id, answer, length]) => [
    `id ${JSON.stringify(id)}`,
    `7 ${JSON.stringify(['x'.repeat(length), [answer], [answer]])}`,
  ]);

test('a head in pieces is the JSON that snapshots of release 0.4 hold', async () => {
  await fc.assert(
    fc.property(fc.array(record), fc.constantFrom(undefined, '$mark'), (records, mark) => {
      const whole = JSON.stringify({ format: 1, mark, records });
      expect([...encodeHead({ mark, records })].join('')).toBe(`${whole}\n`);
      const head = decodeHead(Buffer.from(whole));
      expect([head.mark, [...head.records]]).toEqual([mark, records]);
    }),
    { numRuns: 50 },
  );
});

test('a head keeps its hash, and that of a newer release is refused', () => {
  const hash = { index: 3, origin: 0, hash: -1 };
  const [line] = encodeHead({ hash, records: [] });
  expect(decodeHead(Buffer.from(line.trim())).hash).toEqual(hash);
  for (const newer of ['{"format":2}', '{"format":2,"records":[]}'])
    expect(() => decodeHead(Buffer.from(newer))).toThrow('a newer release');
});
