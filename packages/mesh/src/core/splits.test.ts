import { expect, test } from 'vitest';
import { type SplitterEntry, splitsOf } from './splits.js';

function sharesOf(
  entries: Record<string, SplitterEntry['Splits'] & object>,
  subset = '',
): string[] {
  const splits = splitsOf({ service: 'web', subset }, (name) => ({ Splits: entries[name] ?? [] }));
  return splits.map(
    (one) => `${one.isForeign ? 'foreign' : one.service}/${one.subset} ${one.share}`,
  );
}

test('a service without a splitter, and a subset that the caller names, get all connections', () => {
  expect(sharesOf({})).toEqual(['web/ 1']);
  expect(sharesOf({ web: [{ Weight: 100, Service: 'shop' }] }, 'v1')).toEqual(['web/v1 1']);
});

test('a split to another service is divided by its splitter, and a weight of 0 gets nothing', () => {
  const web = [{ Weight: 50 }, { Weight: 50, Service: 'Shop' }, { Weight: 0, Service: 'off' }];
  const shop = [
    { Weight: 75, ServiceSubset: 'v1' },
    { Weight: 25, Namespace: 'team' },
  ];
  expect(sharesOf({ web, shop })).toEqual(['web/ 0.5', 'Shop/v1 0.375', 'foreign/ 0.125']);
});

test('stored splits with another sum than 100, or in a circle, still lead somewhere', () => {
  const web = [{ Weight: 70 }, { Weight: 70, Service: 'shop' }];
  expect(sharesOf({ web, shop: [{ Weight: 1, Service: 'web' }] })).toEqual([
    'web/ 0.5',
    'web/ 0.5',
  ]);
});
