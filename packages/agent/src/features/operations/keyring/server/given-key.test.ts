import { expect, test } from 'vitest';
import { readGivenKey } from './given-key.js';

const KEY = 'AAECAwQFBgcICQoLDA0ODw==';
const BYTES = Array.from({ length: 16 }, (_, place) => place);

test.each([KEY, `${KEY}\n`, KEY.slice(0, -2)])('%j is accepted as a key', (text) => {
  expect(Array.from(readGivenKey(text))).toEqual(BYTES);
});

test.each([
  ['no base64!', 2],
  [`${KEY}${KEY}`, 22],
  ['AAECAwQFBgcICQoL-A0ODw==', 16],
])('%j is refused as a key, instead of ignoring its invalid characters', (text, place) => {
  expect(() => readGivenKey(text)).toThrow(`illegal base64 data at input byte ${place}`);
});
