import { expect, test } from 'vitest';
import { isolationOf } from './isolation.js';

const ofThree = { datacenter: 'dc1', primary: 'dc1', members: ['dc1', 'dc2', 'dc3'] };

test.each([
  ['a primary that hears everybody', { ...ofThree, silent: [] }, false],
  ['a primary with most of its federation', { ...ofThree, silent: ['dc3'] }, false],
  ['a primary that hears nobody', { ...ofThree, silent: ['dc2', 'dc3'] }, true],
  [
    'a secondary that hears nobody',
    { ...ofThree, datacenter: 'dc2', silent: ['dc1', 'dc3'] },
    false,
  ],
  ['a primary alone', { ...ofThree, members: ['dc1'], silent: [] }, false],
  ['half a federation', { ...ofThree, members: ['dc1', 'dc2'], silent: ['dc2'] }, true],
])('%s is isolated: %#', (_, report, isIsolated) => {
  expect(isolationOf(report) !== undefined).toBe(isIsolated);
});
