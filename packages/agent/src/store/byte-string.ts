import { encodeUtf8 } from '@konsul/runtime/core/internal';

/**
 * A text in which every code unit is one byte (0 to 255).
 *
 * The keys of the state's tables are byte strings. Comparing them compares bytes, and any bytes can
 * be a key, even invalid UTF-8. For ASCII, and so for nearly all keys, the byte string is the text
 * itself.
 */
export type ByteString = string;

/**
 * Matches any character other than printable ASCII. Only texts with such characters need a
 * conversion.
 */
const notPlain = /[^ -~]/;
const upperCase = /[A-Z]/;
/**
 * Matches the characters that must be converted for a table key: upper-case letters, and all
 * non-ASCII characters.
 */
const needsChange = /[A-Z\x80-\uffff]/;

/** The UTF-8 form of a text. A lone surrogate becomes U+FFFD. */
export function toByteString(text: string): ByteString {
  return notPlain.test(text) ? byteStringOf(encodeUtf8(text)) : text;
}

/** Decodes a byte string as UTF-8. Each invalid byte becomes U+FFFD, where `TextDecoder` merges some. */
export function fromByteString(bytes: ByteString): string {
  if (!notPlain.test(bytes)) return bytes;
  let text = '';
  for (let at = 0; at < bytes.length;) {
    const [point, length] = decodePoint(bytes, at);
    text += String.fromCodePoint(point);
    at += length;
  }
  return text;
}

/** The code point at `at`, and the number of its bytes; U+FFFD and 1 if the bytes are no UTF-8. */
function decodePoint(bytes: ByteString, at: number): readonly [point: number, length: number] {
  const first = bytes.charCodeAt(at);
  if (first < 0x80) return [first, 1];
  const length = first >= 0xf0 ? 4 : first >= 0xe0 ? 3 : 2;
  if (first < 0xc2 || first > 0xf4 || at + length > bytes.length) return [0xfffd, 1];
  let point = first & (0x7f >> length);
  for (let next = at + 1; next < at + length; next += 1) {
    const byte = bytes.charCodeAt(next);
    if ((byte & 0xc0) !== 0x80) return [0xfffd, 1];
    point = (point << 6) | (byte & 0x3f);
  }
  const isTooLong = point < (length === 4 ? 0x10000 : length === 3 ? 0x800 : 0x80);
  const isSurrogate = point >= 0xd800 && point <= 0xdfff;
  return isTooLong || isSurrogate || point > 0x10ffff ? [0xfffd, 1] : [point, length];
}

/** Whether every character of the text is in the range of one byte (0 to 255). */
export function isByteString(text: string): boolean {
  for (let at = 0; at < text.length; at += 1) if (text.charCodeAt(at) > 0xff) return false;
  return true;
}

/** The byte string of some bytes. */
export function byteStringOf(bytes: Uint8Array): ByteString {
  // JavaScript limits the number of arguments of one call, so convert long input in slices.
  if (bytes.length <= 4096) return String.fromCharCode.apply(null, bytes as unknown as number[]);
  let text = '';
  for (let at = 0; at < bytes.length; at += 4096) {
    text += byteStringOf(bytes.subarray(at, at + 4096));
  }
  return text;
}

/** The bytes of a byte string. */
export function bytesOf(text: ByteString): Uint8Array {
  const bytes = new Uint8Array(text.length);
  for (let at = 0; at < text.length; at += 1) bytes[at] = text.charCodeAt(at);
  return bytes;
}

/**
 * Converts A to Z to lower case. All other characters stay unchanged.
 *
 * @remarks Servers may run on different JavaScript engines, whose Unicode tables differ; ASCII is
 * the same everywhere.
 */
export function foldCase(text: string): string {
  return upperCase.test(text)
    ? text.replace(/[A-Z]/g, (letter) => String.fromCharCode(letter.charCodeAt(0) + 32))
    : text;
}

/**
 * Builds a case-insensitive table key from names. Each name is followed by NUL, which no name may
 * contain. A key built from only the first names can therefore be used as a prefix: it matches
 * exactly the keys with those same first names.
 */
export function tableKey(...names: readonly string[]): ByteString {
  const short = shortAsciiKey(names);
  if (short !== undefined) return short;
  // Use `join` instead of `+`: concatenation would leave the string in memory as a chain of pieces.
  const key = [...names, ''].join('\0');
  return needsChange.test(key) ? toByteString(foldCase(key)) : key;
}

/** For each length of a short key, a list for its bytes. */
const codesByLength = Array.from({ length: 96 }, (_, length) => new Array<number>(length).fill(0));

/** Builds the usual key in one pass, since every lookup needs one; undefined for other keys. */
function shortAsciiKey(names: readonly string[]): ByteString | undefined {
  let length = names.length;
  for (const name of names) length += name.length;
  if (length >= codesByLength.length) return undefined;
  const codes = codesByLength[length] as number[];
  let end = 0;
  for (const name of names) {
    for (let at = 0; at < name.length; at += 1) {
      const code = name.charCodeAt(at);
      if (code > 0x7f) return undefined;
      codes[end++] = foldCode(code);
    }
    codes[end++] = 0;
  }
  return String.fromCharCode.apply(null, codes);
}

/** Like {@link foldCase}, for one code unit. */
export function foldCode(code: number): number {
  return code >= 65 && code <= 90 ? code + 32 : code;
}
