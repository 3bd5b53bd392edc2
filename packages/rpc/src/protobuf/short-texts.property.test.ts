import { fc, test } from '@fast-check/vitest';
import protobuf from 'protobufjs/minimal.js';
import { expect } from 'vitest';
import { Reader, StrictReader } from './safe-reader.js';

function outcome(reader: { readonly pos: number }, read: () => string): unknown {
  try {
    return [read(), reader.pos];
  } catch (error) {
    return (error as Error).name;
  }
}

const body = fc.oneof(
  fc.uint8Array({ max: 0x7f, maxLength: 70, size: 'max' }),
  fc.uint8Array({ maxLength: 12 }),
);

test.prop([body, fc.integer({ min: -1, max: 1 })], { numRuns: 300 })(
  'texts are read as protobufjs reads them, also if they are invalid or cut off',
  (text, surplus) => {
    const bytes = Uint8Array.of(Math.max(0, text.length + surplus), ...text);
    const [loose, strict] = [new Reader(bytes), new StrictReader(bytes)];
    const [one, two] = [new protobuf.Reader(bytes), new protobuf.Reader(bytes)];
    expect(outcome(loose, () => loose.string())).toEqual(outcome(one, () => one.string()));
    expect(outcome(strict, () => strict.string())).toEqual(outcome(two, () => two.stringVerify()));
  },
);
