import { expect, test } from 'vitest';
import { oldHeapBytes } from './heap.js';

const MIB = 1024 * 1024;

test.each([
  ['a flag', 352, '--max-old-space-size=256', undefined, 256],
  ['a flag with underscores', 352, '--max_old_space_size=256', undefined, 256],
  ['two flags', 448, '--max-old-space-size=99 --max-old-space-size=256', undefined, 256],
  ['a flag that was set too late', 1_000, '--max-old-space-size=4096', undefined, 900],
  ['a worker thread', 112, '', 64, 64],
  ['a small container', 260, '', undefined, 234],
  ['a large machine', 4_288, '--max-old-space-size=0', undefined, 4_096],
  ['a large young generation', 640, '--max-semi-space-size=128', undefined, 256],
])('the heap for lasting data: %s', (_, limitMib, flags, threadMib, expectedMib) => {
  expect(oldHeapBytes({ limitBytes: limitMib * MIB, flags, threadMib })).toBe(expectedMib * MIB);
});
