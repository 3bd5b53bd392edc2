import { expect, test } from 'vitest';
import { listFiles, readText } from './checkout.js';

/** An address in recorded data. Several tests mention it, but none listens on it. */
const RECORDED = '127.0.8.1';

// Agents listen on their default ports and test files run in parallel, so each file needs its own
// addresses.
test('no two test files use the same address for agents', () => {
  const files = listFiles().filter((path) =>
    /^(packages\/agent\/test|interop)\/.*\.test\.ts$/.test(path),
  );
  const holders = new Map<string, string[]>();
  for (const path of files) {
    const addresses = new Set(readText(path).match(/127\.0\.(?!0\.)\d+\.\d+/g));
    for (const address of addresses) {
      holders.set(address, [...(holders.get(address) ?? []), path]);
    }
  }
  holders.delete(RECORDED);
  expect([...holders].filter(([, paths]) => paths.length > 1)).toEqual([]);
  expect(holders.size).toBeGreaterThan(50);
});
