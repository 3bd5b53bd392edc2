import { expect, test } from 'vitest';
import { bytes, count, messageCodec, nested, text } from './index.js';
import { fieldCodec, mappedCodec } from './message.js';

const name = fieldCodec(text(1));

test('encoded bytes stay as they are when other messages follow', () => {
  const values = ['a', 'b'.repeat(300), 'c', 'd'.repeat(20_000), '', 'e'];
  const encoded = values.map((value) => name.encode(value));
  expect(encoded.map((one) => name.decode(one))).toEqual(values);
});

test('a field may encode another message', () => {
  const wrapped = mappedCodec(fieldCodec(bytes(1)), { toInner: name.encode, toOuter: name.decode });
  const outer = messageCodec({ first: text(1), inner: nested(2, wrapped), last: text(3) });
  const value = { first: 'a', inner: 'b', last: 'c' };
  expect(outer.decode(outer.encode(value))).toEqual(value);
});

test('a failure inside a nested message leaves nothing in the next one', () => {
  const outer = messageCodec({ first: text(1), inner: nested(2, fieldCodec(count(1))) });
  expect(() => outer.encode({ first: 'a', inner: 2 ** 60 })).toThrow(RangeError);
  expect([...name.encode('b')]).toEqual([10, 1, 98]);
});
