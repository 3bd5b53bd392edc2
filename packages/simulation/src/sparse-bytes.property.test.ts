import { fc, test } from '@fast-check/vitest';
import { expect } from 'vitest';
import { SparseBytes } from './sparse-bytes.js';

const SIZE_MAX = 70_000;
const place = fc.oneof(fc.nat(SIZE_MAX / 2), fc.constantFrom(0, 16_383, 16_384, 32_768));
const change = fc.record({ position: place, length: place, byte: fc.constantFrom(0, 7, -1) });

test.prop([fc.array(change), place, place])(
  'sparse bytes read like a plain buffer after any writes and truncations',
  (changes, position, length) => {
    const sparse = new SparseBytes();
    const plain = Buffer.alloc(SIZE_MAX);
    let size = 0;
    for (const { position, length, byte } of changes) {
      if (byte < 0) sparse.truncate(position);
      else sparse.write(position, Buffer.alloc(length, byte));
      plain.fill(Math.max(0, byte), position, byte < 0 ? SIZE_MAX : position + length);
      size = byte < 0 ? position : Math.max(size, position + length);
    }
    const copy = sparse.copy();
    sparse.write(0, Buffer.alloc(SIZE_MAX, 1));
    const expected = plain.subarray(position, Math.min(size, position + length));
    expect(copy.sizeBytes).toBe(size);
    expect(expected.equals(copy.read(position, length))).toBe(true);
  },
);
