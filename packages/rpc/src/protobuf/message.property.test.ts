import { fc, test } from '@fast-check/vitest';
import { describe, expect } from 'vitest';
import { compileReader, compileWriter, readByTable, writeByTable } from './compile-message.js';
import { mappedField, optional } from './field-modifiers.js';
import {
  bytes,
  count,
  decimal,
  flag,
  many,
  maybe,
  messageCodec,
  nested,
  Reader,
  text,
  texts,
  Writer,
} from './index.js';
import { fieldCodec, strictCodec } from './message.js';
import { signed, small, smalls, wide } from './message-fields.js';
import { textMap } from './message-maps.js';
import { oneOf } from './one-of.js';

const fields = {
  name: text(1),
  size: count(2),
  isOpen: flag(3),
  ratio: decimal(4),
  key: bytes(5),
  tags: texts(6),
  meta: textMap(7),
  bits: wide(8, 9),
  part: maybe(nested(10, messageCodec({ name: text(1) }))),
  parts: many(11, messageCodec({ size: count(1) })),
  note: maybe(text(12)),
  buckets: smalls(13),
  place: mappedField(optional(small(14)), { toInner: Number, toOuter: (read) => `${read ?? 0}` }),
  step: oneOf<{ type: 'stay' } | { type: 'move'; by: number }>({
    stay: [15, {}],
    move: [16, { by: signed(1) }],
  }),
};
const named = Object.entries(fields).map(([name, field]) => ({ name, field }));
const message = fc.record({
  name: fc.string(),
  size: fc.nat(),
  isOpen: fc.boolean(),
  ratio: fc.double({ noNaN: true }).map((value) => value + 0),
  key: fc.uint8Array({ maxLength: 9 }),
  tags: fc.array(fc.string()),
  meta: fc.dictionary(fc.string(), fc.string()).map((meta) => {
    const { ['__proto__']: _, ...rest } = meta;
    return rest;
  }),
  bits: fc.bigInt({ min: 0n, max: 2n ** 64n - 1n }),
  parts: fc.array(fc.record({ size: fc.nat() })),
  buckets: fc.array(fc.nat()),
  place: fc.nat().map(String),
  step: fc.oneof(
    fc.constant({ type: 'stay' }),
    fc.integer().map((by) => ({ type: 'move', by })),
  ),
});

describe('a codec that is interpreted instead of compiled', () => {
  test.prop([message])('gives the same results as the compiled one', (value) => {
    const write = (writer: (to: Writer, message: object) => void) => {
      const to = Writer.create();
      writer(to, value);
      return to.finish();
    };
    const bytes = write(compileWriter(named));
    expect(write(writeByTable(named))).toEqual(bytes);
    const compiled = compileReader(named)(Reader.create(bytes));
    expect(compiled).toEqual(value);
    expect(readByTable(named)(Reader.create(bytes))).toEqual(compiled);
  });

  test.prop([fc.uint8Array({ maxLength: 40 })])('reads or refuses the same bytes', (bytes) => {
    const outcome = (read: (reader: Reader) => unknown) => {
      try {
        return read(Reader.create(bytes));
      } catch (error) {
        return String(error);
      }
    };
    expect(outcome(readByTable(named))).toEqual(outcome(compileReader(named)));
  });
});

test('a list of numbers is read packed, one by one, and mixed', () => {
  expect(fieldCodec(smalls(1)).decode(Uint8Array.of(8, 1, 10, 2, 2, 3, 8, 4))).toEqual([
    1, 2, 3, 4,
  ]);
});

test('invalid UTF-8 is read as U+FFFD, and refused only by a strict codec', () => {
  const codec = fieldCodec(nested(1, fieldCodec(text(1))));
  const stored = Uint8Array.of(10, 5, 10, 3, 0xed, 0xa0, 0xbd);
  expect(codec.decode(stored)).toBe('\ufffd\ufffd\ufffd');
  expect(strictCodec(codec).decode(stored)).toMatchObject({ type: 'malformed' });
});

test.each([compileWriter, writeByTable])('fields that are null are left out', (writerOf) => {
  const writer = Writer.create();
  writerOf(named)(writer, Object.fromEntries(named.map(({ name }) => [name, null])));
  expect(writer.finish()).toHaveLength(0);
});
