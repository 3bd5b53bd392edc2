import { expect, test } from 'vitest';
import { decodeText } from './decode-text.js';

const TEXT = '{"city": "Zürich"}\n';

function utf16(text: string, isBigEndian: boolean): Uint8Array {
  const bytes = Buffer.from(text, 'utf16le');
  return isBigEndian ? bytes.swap16() : bytes;
}

test.each([
  ['UTF-8', Buffer.from(TEXT)],
  ['UTF-8 with its mark', Buffer.from(`\uFEFF${TEXT}`)],
])('%s is read', (_, bytes) => {
  expect(decodeText(bytes)).toBe(TEXT);
});

test('a zero after the text stays, since programs in C send one', () => {
  expect(decodeText(Buffer.from('{}\0'))).toBe('{}\0');
});

test('an empty text is valid', () => {
  expect(decodeText(new Uint8Array())).toBe('');
});

test.each([
  ['UTF-16 of Windows', utf16(`\uFEFF${TEXT}`, false)],
  ['UTF-16 the other way round', utf16(`\uFEFF${TEXT}`, true)],
  ['UTF-16 without its mark', utf16(TEXT, false)],
  ['UTF-16 without its mark, the other way round', utf16(TEXT, true)],
  ['Latin-1', Buffer.from(TEXT, 'latin1')],
  ['ASCII as UTF-16 without its mark', utf16('a = 1', false)],
])('%s is refused', (_, bytes) => {
  expect(() => decodeText(bytes)).toThrow('it is not UTF-8 text; save it as UTF-8');
});
