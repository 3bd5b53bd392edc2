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
  ['UTF-16 of Windows', utf16(`\uFEFF${TEXT}`, false)],
  ['UTF-16 the other way round', utf16(`\uFEFF${TEXT}`, true)],
  ['UTF-16 without its mark', utf16(TEXT, false)],
  ['UTF-16 without its mark, the other way round', utf16(TEXT, true)],
])('%s is read', (_, bytes) => {
  expect(decodeText(bytes)).toBe(TEXT);
});

test('an empty text is valid', () => {
  expect(decodeText(new Uint8Array())).toBe('');
});

test('text in another encoding is refused with the position', () => {
  const bytes = Buffer.from('a = 1\ncity = "Zürich"', 'latin1');
  expect(() => decodeText(bytes)).toThrow(
    'line 2, column 10 is not UTF-8 text ("ü" in Windows-1252); save the file as UTF-8',
  );
});
