const utf8 = new TextDecoder('utf-8', { fatal: true });

/**
 * Decodes a text file in UTF-8, and drops its byte order mark.
 *
 * @throws Error for any other encoding. The caller adds the name of the file.
 */
export function decodeText(bytes: Uint8Array): string {
  try {
    // UTF-16 without a byte order mark can be valid UTF-8, but no text begins with its zeros.
    if (bytes[0] !== 0 && bytes[1] !== 0) return utf8.decode(bytes);
  } catch {
    // The decoder's own message gives no way out.
  }
  throw new Error('it is not UTF-8 text; save it as UTF-8');
}
