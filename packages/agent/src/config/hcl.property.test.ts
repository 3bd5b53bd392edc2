import { fc, test } from '@fast-check/vitest';
import oracle from 'js-hcl-parser';
import { expect } from 'vitest';
import { parseHcl } from './hcl.js';
import type { HclObject, HclValue } from './hcl-fields.js';
import { HclSyntaxError } from './hcl-lexer.js';

/**
 * Errors of the reference parser for a key that is used for several of these: a list, a block with
 * labels, a block without labels. Our parser may accept such input.
 */
const MIXED_BLOCKS =
  /map must have string keys|cannot decode into interface|not an object type for map/;

const key = fc.oneof(
  fc.constantFrom('a', 'aa', 'aaa'),
  fc.stringMatching(/^[a-z][a-z0-9_-]{0,6}$/).filter((word) => !/^(true|false)$/.test(word)),
);
const integer = fc.integer({ min: -(2 ** 31), max: 2 ** 31 - 1 }).map(String);
const number = fc.oneof(integer, fc.constantFrom('0x1f', '-010', '1.5', '2.', '.5', '-1e3'));
const boolean = fc.boolean().map(String);
const text = fc
  .oneof(fc.stringMatching(/^[a-zA-Z0-9 .:/_-]{0,8}$/), number, boolean)
  .map((value) => JSON.stringify(value));
const scalar = fc.oneof(number, boolean, text);
const assignment = fc.tuple(key, scalar).map(([name, value]) => `${name} = ${value}`);
const { body } = fc.letrec<{ body: string; field: string }>((tie) => ({
  body: fc.array(tie('field'), { maxLength: 4 }).map((fields) => fields.join('\n')),
  field: fc.oneof(
    { weight: 4, arbitrary: assignment },
    fc
      .tuple(key, fc.array(scalar, { maxLength: 3 }))
      .map(([name, values]) => `${name} = [${values.join(', ')}]`),
    fc
      .tuple(key, fc.array(key, { maxLength: 2 }), tie('body'))
      .map(([name, labels, inner]) => `${[name, ...labels].join(' ')} {\n${inner}\n}`),
    fc.tuple(key, tie('body')).map(([name, inner]) => `${name} = {\n${inner}\n}`),
  ),
}));

test.prop([body], { numRuns: 200 })(
  'a generated file gives the same result as the reference parser',
  (source) => {
    const text = oracle.parse(source);
    if (MIXED_BLOCKS.test(text)) return;
    if (text.startsWith('unable to parse')) {
      expect(() => parseHcl(source)).toThrow(HclSyntaxError);
      return;
    }
    expect(plain(parseHcl(source))).toEqual(plain(JSON.parse(text) as HclObject));
  },
);

test.prop([fc.string({ unit: fc.constantFrom(...'ab{}[]="\\$<-\n #/*,.019xE'), maxLength: 40 })])(
  'any text is read or refused with a syntax error',
  (source) => {
    try {
      parseHcl(source);
    } catch (error) {
      expect(error).toBeInstanceOf(HclSyntaxError);
    }
  },
);

function plain(value: HclValue): unknown {
  return JSON.parse(JSON.stringify(value));
}
