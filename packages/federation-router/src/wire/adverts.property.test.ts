import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { ADVERT_COUNT_MAX, type Advert } from '../core/advert.js';
import { decodeAdverts, encodeAdverts } from './adverts.js';

const name = fc.stringMatching(/^[a-z0-9-]{1,63}$/);
const path = fc.uniqueArray(name, { minLength: 1, maxLength: 16 });
const costMs = fc.double({ min: 0, max: 1e9, noNaN: true });

test('adverts come back as they were', async () => {
  await fc.assert(
    fc.property(fc.array(fc.record({ path, costMs }), { maxLength: 20 }), (adverts) => {
      expect(decodeAdverts(encodeAdverts(adverts))).toEqual(adverts);
    }),
  );
});

test('no bytes do harm', async () => {
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 200 }), (bytes) => {
      const adverts = decodeAdverts(bytes);
      if ('reason' in adverts) return;
      for (const advert of adverts) expect(advert.path.length).toBeGreaterThan(0);
    }),
  );
});

test('the bytes are those that released agents exchange, and unknown fields are skipped', () => {
  const adverts = [
    { path: ['hub', 'dc3'], costMs: 1.5 },
    { path: ['dc4'], costMs: 0 },
  ];
  const hex = '0a130a036875620a0364633311000000000000f83f0a050a03646334';
  expect(Buffer.from(encodeAdverts(adverts)).toString('hex')).toBe(hex);
  expect(decodeAdverts(Buffer.from(`${hex}1801`, 'hex'))).toEqual(adverts);
});

const advert = { path: ['dc3'], costMs: 1 };

test.each<[string, readonly Advert[]]>([
  ['no datacenter', [{ ...advert, path: [] }]],
  ['a datacenter twice', [{ ...advert, path: ['dc3', 'dc4', 'dc3'] }]],
  ['an invalid name', [{ ...advert, path: ['dc 3\n'] }]],
  [
    'a route that is too long',
    [{ ...advert, path: Array.from({ length: 17 }, (_, at) => `d${at}`) }],
  ],
  ['a negative cost', [{ ...advert, costMs: -1 }]],
  ['a cost that is no number', [{ ...advert, costMs: Number.NaN }]],
  ['too many adverts', Array.from({ length: ADVERT_COUNT_MAX + 1 }, () => advert)],
])('adverts with %s are refused', (_name, adverts) => {
  // Encoding cuts a long list, so encode the adverts one by one.
  const bytes = Buffer.concat(adverts.map((one) => encodeAdverts([one])));
  expect(decodeAdverts(bytes)).toMatchObject({ type: 'malformed' });
});
