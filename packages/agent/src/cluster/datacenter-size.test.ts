import { expect, test } from 'vitest';
import { datacenterSize } from './datacenter-size.js';

test.each([
  ['a server with segments', 10_000, 100_000, 100_000],
  ['a server that tells no number', 10_000, 0, 10_000],
  ['a server that knows too few members', 10_000, 3, 10_000],
  ['a wrong server, in a small pool', 4, 2 ** 40, 260],
  ['a wrong server, in a large pool', 60_000, 2 ** 40, 500_000],
])('the size after the answer of %s', (_, poolCount, toldCount, size) => {
  expect(datacenterSize(poolCount, toldCount)).toBe(size);
});
