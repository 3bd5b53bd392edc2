import { expect, test } from 'vitest';
import { formatTraceparent, parseTraceparent } from './traceparent.js';

const [traceId, spanId] = ['4bf92f3577b34da6a3ce929d0e0e4736', '00f067aa0ba902b7'];
const clean = `00-${traceId}-${spanId}-01`;

test.each([clean, ` ${clean.toUpperCase()} `, `01-${traceId}-${spanId}-03-more`])(
  '"%s" is read and written in the clean form',
  (text) => {
    expect(parseTraceparent(text)).toEqual({ traceId, spanId, traceFlags: 1 });
    expect(formatTraceparent(parseTraceparent(text)!)).toBe(clean);
  },
);

test.each([
  '',
  `${clean}-more`,
  `ff-${traceId}-${spanId}-01`,
  `00-${'0'.repeat(32)}-${spanId}-01`,
  `00-${traceId}-${'0'.repeat(16)}-01`,
  `00-${traceId}-${spanId}`,
])('"%s" is invalid', (text) => {
  expect(parseTraceparent(text)).toBeUndefined();
});
