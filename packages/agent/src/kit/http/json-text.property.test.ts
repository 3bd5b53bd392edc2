import { fc, test } from '@fast-check/vitest';
import { describe, expect } from 'vitest';
import { PART_WEIGHT_MAX } from '../../request/weight.js';
import { framed, type JsonFrame } from './api-response.js';
import { type JsonLayout, jsonListPieces, jsonPieces, jsonText } from './json-text.js';

const layouts = ['compact', 'indented', 'pretty'] as const;
const heavy = 'x'.repeat(PART_WEIGHT_MAX);

/**
 * Generates JSON in which some values, at any depth, are too large for one piece of the streamed
 * text.
 */
const heavyJson = fc.letrec((tie) => ({
  value: fc.oneof(
    { maxDepth: 3 },
    fc.constantFrom(1, 'a\nb', null, true, heavy),
    fc.array(tie('value'), { maxLength: 3 }),
    fc.dictionary(fc.string({ maxLength: 3 }), tie('value'), { maxKeys: 3 }),
  ),
})).value;

describe('JSON text in pieces', () => {
  test.prop([heavyJson], { numRuns: 200 })('has the same text as JSON in one piece', (value) => {
    for (const layout of layouts) {
      expect([...jsonPieces(value, layout)].join('') === jsonText(value, layout)).toBe(true);
    }
  });

  test('no piece is larger than a turn of the event loop allows', () => {
    const item = { Name: 'x'.repeat(200), Tags: ['a', 'b'] };
    const list = Array.from({ length: 5000 }, () => item);
    const map = Object.fromEntries(list.map((value, at) => [`service-${at}`, value]));
    for (const value of [list, map, { Node: { ID: 1 }, Services: map }]) {
      const lengths = Array.from(jsonPieces(value, 'indented'), ({ length }) => length);
      expect(Math.max(...lengths)).toBeLessThan(2 * PART_WEIGHT_MAX);
    }
  });

  test.prop([fc.array(fc.array(fc.dictionary(fc.string(), fc.jsonValue()), { maxLength: 3 }))])(
    'is the same for a list that comes in parts as for the whole list',
    async (parts) => {
      const textOf = async (layout: JsonLayout, frame?: JsonFrame): Promise<string> => {
        const come = (async function* () {
          yield* parts;
        })();
        let text = '';
        for await (const piece of jsonListPieces(come, layout, frame)) text += piece;
        return text;
      };
      const list = parts.flat();
      for (const layout of layouts) {
        expect(await textOf(layout)).toBe(jsonText(list, layout));
        for (const fields of [{}, { Errors: null, Index: 7 }]) {
          const behind: JsonFrame = { within: { name: 'Results', behind: fields } };
          expect(await textOf(layout, behind)).toBe(jsonText(framed(list, behind), layout));
          const before: JsonFrame = { within: { name: 'Results', before: fields } };
          expect(await textOf(layout, before)).toBe(jsonText(framed(list, before), layout));
        }
      }
    },
  );

  test.prop([fc.array(fc.array(fc.jsonValue(), { maxLength: 3 }))])(
    'is the same for a map that comes in parts as for the whole map',
    async (parts) => {
      let at = 0;
      const entries = parts.map((part) => part.map((value) => [`id-${at++}`, value] as const));
      for (const layout of layouts) {
        for (const frame of [
          { isMap: true },
          { isMap: true, within: { name: 'Services', before: { Node: { ID: 1 } } } },
        ] as const) {
          const come = (async function* () {
            yield* entries;
          })();
          let text = '';
          for await (const piece of jsonListPieces(come, layout, frame)) text += piece;
          expect(text).toBe(jsonText(framed(entries.flat(), frame), layout));
        }
      }
    },
  );
});

describe('JSON text', () => {
  test.prop([fc.array(fc.dictionary(fc.string(), fc.jsonValue())), fc.bigInt({ min: 0n })])(
    'with a large integer differs from other JSON only in that number',
    (items, flags) => {
      const plain = items.map((item) => ({ ...item, Flags: 0 }));
      const exact = items.map((item) => ({ ...item, Flags: flags }));
      for (const layout of ['compact', 'indented', 'pretty'] as const) {
        const expected = jsonText(plain, layout);
        const zeroed = jsonText(
          exact.map((item) => ({ ...item, Flags: 0n })),
          layout,
        );
        expect(zeroed).toBe(expected);
        const separator = layout === 'compact' ? ':' : ': ';
        if (items.length > 0) {
          expect(jsonText(exact, layout)).toContain(`"Flags"${separator}${flags}`);
        }
      }
    },
  );
});
