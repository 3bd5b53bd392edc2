import { expect, test } from 'vitest';
import { toByteString } from '../../../store/byte-string.js';
import { hasKey, hasService, isInside, loosens, regionOf, regionProblem } from './region.js';

const entry = (more: object) => ({
  kind: 'region',
  name: 'EU',
  content: { Datacenters: ['eu-*'], KeyPrefixes: ['eu/'], Services: ['pay*'], ...more },
});

test.each([
  [{ KeyPrefixes: ['global/eu/'] }, 'copied to every datacenter'],
  [{ KeyPrefixes: ['/global'] }, 'copied to every datacenter'],
  [{ KeyPrefixes: ['eu/*'] }, 'write "eu/" for "eu/*"'],
  [{ Datacenters: [] }, 'needs Datacenters'],
  [{ Datacenters: ['*'] }, 'no datacenter would be outside'],
  [{ Datacenters: ['eu-1,eu-2'] }, 'neither one name nor a pattern'],
  [{ Services: ['*pay*'] }, 'neither one name nor a pattern'],
  [{ Services: [7] }, 'Services must be a list of texts'],
  [{ Services: null, KeyPrefixes: [] }, 'needs KeyPrefixes or Services'],
])('%j is refused', (more, reason) => {
  expect(regionProblem(entry(more))).toContain(reason);
});

test('names are read as people write them', () => {
  const given = entry({ Datacenters: ' EU-* ', KeyPrefixes: ['/köln/'], Services: ['*-EU'] });
  const region = regionOf(given);
  expect(regionProblem(given)).toBeUndefined();
  expect(['eu-1', 'eu', 'xeu-1'].map((one) => isInside(region, one))).toEqual([true, false, false]);
  expect(hasKey(region, toByteString('köln/a'))).toBe(true);
  expect(['Pay-eu', 'eu'].map((one) => hasService(region, one))).toEqual([true, false]);
});

test('the empty prefix has all keys but the global ones', () => {
  const region = regionOf(entry({ KeyPrefixes: [''] }));
  expect(['a', 'global/a'].map((key) => hasKey(region, key))).toEqual([true, false]);
});

test.each([
  [{}, false],
  [{ KeyPrefixes: ['e', 'de/'], Services: ['p*'] }, false],
  [{ KeyPrefixes: ['eu/de/'] }, true],
  [{ Services: ['payments'] }, true],
  [{ Services: ['pay*s'] }, true],
  [{ Datacenters: ['eu-*', 'us-1'] }, true],
  [{ Datacenters: ['eu-1'] }, true],
])('%j loosens the region: %s', (more, isLooser) => {
  expect(loosens(regionOf(entry(more)), regionOf(entry({})))).toBe(isLooser);
});

test('a comparison of two large regions reads each item a few times', () => {
  const items = Array.from({ length: 1000 }, (_, at) => `c${at}-`);
  let readCount = 0;
  const counted = (list: readonly string[]): readonly string[] =>
    new Proxy(list, {
      get(target, key) {
        readCount += 1;
        return Reflect.get(target, key);
      },
    });
  const large = () => ({
    name: 'eu',
    datacenters: counted(items),
    keyPrefixes: counted(items),
    services: counted(items.map((one) => `${one}*`)),
  });
  const region = large();
  expect(loosens(region, large())).toBe(false);
  expect(items.every((key) => hasKey(region, key) && isInside(region, key))).toBe(true);
  expect(readCount).toBeLessThan(30 * items.length);
});
