import { expect, test } from 'vitest';
import { casesOf } from './cases.js';
import type { Product } from './product.js';
import { runCase } from './run-case.js';

/** Declares a test of each case, on the first seed. `npm run sim:lasting` runs the others. */
export function testCases(
  products: Readonly<Record<string, Product>>,
  patterns: readonly string[],
): void {
  test.each(casesOf(patterns))('makes progress while the fault lasts: %s', async (name) => {
    const { findings, figures } = await runCase(products, name, { seed: 1 });
    expect(findings, figures).toEqual([]);
  });
}
