import fc from 'fast-check';
import { expect, test } from 'vitest';
import { isMalformed } from '../../../store/codec.js';
import { decimal, listCodec, messageCodec, texts } from '../../../store/message.js';
import { ADVERT_COUNT_MAX, type Advert, advertsCodec } from './adverts.js';

const name = fc.stringMatching(/^[a-z0-9-]{1,63}$/);
const path = fc.uniqueArray(name, { minLength: 1, maxLength: 16 });
const costMs = fc.double({ min: 0, max: 1e9, noNaN: true });

test('adverts come back as they were', () => {
  fc.assert(
    fc.property(fc.array(fc.record({ path, costMs }), { maxLength: 20 }), (adverts) => {
      expect(advertsCodec.decode(advertsCodec.encode(adverts))).toEqual(adverts);
    }),
  );
});

test('no bytes do harm', () => {
  fc.assert(
    fc.property(fc.uint8Array({ maxLength: 200 }), (bytes) => {
      const adverts = advertsCodec.decode(bytes);
      if (isMalformed(adverts)) return;
      for (const advert of adverts) expect(advert.path.length).toBeGreaterThan(0);
    }),
  );
});

const anything = listCodec(messageCodec<Advert>({ path: texts(1), costMs: decimal(2) }));
const advert = { path: ['dc3'], costMs: 1 };

test.each<[string, readonly Advert[]]>([
  ['no datacenter', [{ ...advert, path: [] }]],
  ['a datacenter twice', [{ ...advert, path: ['dc3', 'dc4', 'dc3'] }]],
  ['an invalid name', [{ ...advert, path: ['dc 3\n'] }]],
  [
    'a way that is too long',
    [{ ...advert, path: Array.from({ length: 17 }, (_, at) => `d${at}`) }],
  ],
  ['a negative cost', [{ ...advert, costMs: -1 }]],
  ['a cost that is no number', [{ ...advert, costMs: Number.NaN }]],
  ['too many adverts', Array.from({ length: ADVERT_COUNT_MAX + 1 }, () => advert)],
])('adverts with %s are refused', (_name, adverts) => {
  expect(isMalformed(advertsCodec.decode(anything.encode(adverts)))).toBe(true);
});
