import { fc, test } from '@fast-check/vitest';
import { expect } from 'vitest';
import { formatGoDuration, parseGoDuration } from './go-duration.js';

test.prop([fc.integer({ min: -(2 ** 50), max: 2 ** 50 })])(
  'a printed duration is parsed to the same duration',
  (nanoseconds) => {
    const read = parseGoDuration(formatGoDuration(nanoseconds));
    // The parser computes with floating-point numbers and truncates the result, so one nanosecond
    // may be lost.
    expect(Math.abs((read ?? Number.NaN) - nanoseconds)).toBeLessThanOrEqual(1);
  },
);

test.prop([fc.string({ maxLength: 80 })])(
  'any text is parsed or refused without an exception',
  (text) => {
    const read = parseGoDuration(text);
    expect(read === undefined || Number.isInteger(read)).toBe(true);
  },
);
