import { existsSync } from 'node:fs';
import { expect, test } from 'vitest';
import { rootDirectory } from './checkout.js';
import { SLOW_TESTS } from './suite/slow-tests.js';

test('each slow test exists, since a file that was renamed would return to npm test', () => {
  expect(SLOW_TESTS.filter((path) => !existsSync(rootDirectory + path))).toEqual([]);
});
