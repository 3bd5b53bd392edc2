import { expect, test } from 'vitest';
import { SeriesIndex } from './series-index.js';

test('equal labels find the same series, and any difference finds another', () => {
  const index = new SeriesIndex('consul.', 10);
  const all = [{}, { a: 'b' }, { b: 'a' }, { c: 'b' }, { a: 'b', c: '' }];
  const found = all.map((labels) => index.find('calls', labels));
  expect(found.map(({ key }) => key.replace('consul.calls', ''))).toEqual([
    '',
    ';a=b',
    ';b=a',
    ';c=b',
    ';a=b;c=',
  ]);
  for (const [at, labels] of all.entries())
    expect(index.find('calls', { ...labels })).toBe(found[at]);
});

test('past its limit, the index forgets series and builds equal ones again', () => {
  const index = new SeriesIndex('', 2);
  const [first] = ['a', 'b', 'c'].map((service) => index.find('calls', { service }));
  const again = index.find('calls', { service: 'a' });
  expect(again).toEqual(first);
  expect(again).not.toBe(first);
});
