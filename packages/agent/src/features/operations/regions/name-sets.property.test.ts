import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { PatternSet, PrefixSet } from './name-sets.js';

const word = fc.string({ unit: fc.constantFrom('a', 'b', '*'), maxLength: 4 });

test('lookups give the results of a scan', async () => {
  const agrees = fc.property(fc.array(word, { maxLength: 6 }), word, (list, text) => {
    const prefixes = new PrefixSet(list);
    expect(prefixes.covers(text)).toBe(list.some((one) => text.startsWith(one)));
    if (!prefixes.covers(text))
      expect(prefixes.continues(text)).toBe(list.some((one) => one.startsWith(text)));
    const sources = list.map((one) => one.replaceAll('*', '[*]').replace('[*]', '.*'));
    expect(new PatternSet(list).matches(text)).toBe(
      sources.some((one) => new RegExp(`^${one}$`).test(text)),
    );
  });
  await fc.assert(agrees, { numRuns: 2000 });
});
