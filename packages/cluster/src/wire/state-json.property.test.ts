import fc from 'fast-check';
import { expect, test } from 'vitest';
import { decodeState, encodeState } from './state-json.js';

const { state } = fc.letrec((tie) => ({
  state: fc.oneof(
    { maxDepth: 3 },
    fc.oneof(
      fc.string(),
      fc.integer(),
      fc.bigInt(),
      fc.uint8Array(),
      fc.date({ noInvalidDate: true }),
    ),
    fc.constantFrom(null, Number.POSITIVE_INFINITY, Number.NaN, Buffer.from('bytes')),
    fc.array(tie('state'), { maxLength: 3 }),
    fc.array(tie('state'), { maxLength: 3 }).map((items) => new Set(items)),
    fc.array(fc.tuple(fc.string(), tie('state')), { maxLength: 3 }).map((pairs) => new Map(pairs)),
    fc.dictionary(fc.string(), tie('state'), { maxKeys: 3, noNullPrototype: true }),
  ),
}));

test('a state comes back as it was', () => {
  fc.assert(
    fc.property(state, (value) => {
      expect(decodeState(encodeState(value, '$0123456789ab'))).toEqual(value);
    }),
  );
});
