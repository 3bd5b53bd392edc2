import { fc, test } from '@fast-check/vitest';
import { describe, expect } from 'vitest';
import { compileCapturingPattern } from './capturing-pattern.js';

function match(pattern: string, text: string): readonly string[] | string | undefined {
  const compiled = compileCapturingPattern(pattern);
  return compiled.type === 'pattern' ? compiled.match(text) : compiled.message;
}

/**
 * Patterns that have the same meaning in JavaScript and RE2. Repeated groups that may be empty are left out.
 */
const atom = fc.constantFrom('a', 'b', '.', '[ab]', 'ab');
const repeated = fc.tuple(atom, fc.constantFrom('', '*', '+', '?', '*?', '+?', '??', '{1,2}'));
const piece = repeated.map(([part, bounds]) => (part === 'ab' ? part : part + bounds));
const group = fc
  .tuple(fc.array(piece, { minLength: 1, maxLength: 3 }), piece)
  .map(([parts, other]) => `(${parts.join('')}|${other})`);
const pattern = fc.array(fc.oneof(piece, group), { maxLength: 5 }).map((parts) => parts.join(''));

describe('a regular expression with groups', () => {
  test.prop([pattern, fc.string({ unit: fc.constantFrom('a', 'b', 'c'), maxLength: 8 })], {
    numRuns: 1000,
  })('takes what the engine takes', (source, text) => {
    const expected = new RegExp(source).exec(text);
    expect(match(source, text)).toEqual(expected?.map((part) => part ?? ''));
  });

  test.each([
    ['^geo-db-(?P<name>.*?)-([^\\-]+?)$', 'geo-db-a-b-c', ['geo-db-a-b-c', 'a-b', 'c']],
    ['(a)|(b)', 'b', ['b', '', 'b']],
    ['(?:x)(y)', 'xy', ['xy', 'y']],
    ['(a)\\1', 'aa', 'unsupported escape \\1'],
  ])('%s on %s', (source, text, expected) => {
    expect(match(source, text)).toEqual(expected);
  });

  test('with exponential backtracking in other engines ends at once', () => {
    expect(match('^(a|a)*(a*)*$', `${'a'.repeat(5000)}b`)).toBeUndefined();
  });
});
