// Every JavaScript runtime has these two classes. Pure code compiles without ambient types, so they
// are declared here.
declare const TextEncoder: new () => { encode(text: string): Uint8Array };
declare const TextDecoder: new (
  encoding: 'utf-8',
  options: { fatal: boolean; ignoreBOM: boolean },
) => { decode(bytes: Uint8Array): string };

const encoder = new TextEncoder();
const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
const NOT_ASCII = /[\x80-\uffff]/;

/** The bytes of a string in UTF-8. A lone surrogate becomes U+FFFD. */
export function encodeUtf8(text: string): Uint8Array {
  return encoder.encode(text);
}

/** The string of some bytes, with its byte order mark; undefined if they are not valid UTF-8. */
export function decodeUtf8(bytes: Uint8Array): string | undefined {
  try {
    return decoder.decode(bytes);
  } catch {
    return undefined;
  }
}

/** Whether a string is its own UTF-8. Hot paths ask first, since `encodeUtf8` allocates a buffer. */
export function isAscii(text: string): boolean {
  return !NOT_ASCII.test(text);
}

/** The length of a string in UTF-8. */
export function utf8Length(text: string): number {
  return isAscii(text) ? text.length : encodeUtf8(text).length;
}
