const utf8 = new TextDecoder('utf-8', { fatal: true });

/**
 * Decodes a text file from a person's editor: UTF-8, with or without a byte order mark, or UTF-16,
 * which Windows calls "Unicode".
 *
 * @throws Error with the line and column of the first invalid byte, for example for a file in
 * Windows-1252. Such a file is refused, because its characters could only be guessed.
 */
export function decodeText(bytes: Uint8Array): string {
  const [first, second] = bytes;
  if (first === 0xff && second === 0xfe) return decode('utf-16le', bytes);
  if (first === 0xfe && second === 0xff) return decode('utf-16be', bytes);
  // Without a byte order mark, a zero in one of the first two bytes shows that the file is UTF-16,
  // since files begin with a character below U+0100.
  if (first !== 0 && second === 0) return decode('utf-16le', bytes);
  if (first === 0 && second !== 0 && second !== undefined) return decode('utf-16be', bytes);
  return decode('utf-8', bytes);
}

function decode(encoding: 'utf-8' | 'utf-16le' | 'utf-16be', bytes: Uint8Array): string {
  try {
    const decoder = encoding === 'utf-8' ? utf8 : new TextDecoder(encoding, { fatal: true });
    return decoder.decode(bytes);
  } catch (cause) {
    const before = new TextDecoder(encoding).decode(bytes).split('\uFFFD', 1)[0] ?? '';
    const lines = before.split('\n');
    const place = `line ${lines.length}, column ${(lines.at(-1)?.length ?? 0) + 1}`;
    const name = encoding === 'utf-8' ? `UTF-8 text${otherwise(bytes, before)}` : 'UTF-16 text';
    throw new Error(`${place} is not ${name}; save the file as UTF-8`, { cause });
  }
}

/**
 * A hint for the error message: the character that the first invalid byte would be in Windows-1252,
 * the usual encoding of files that are not Unicode.
 */
function otherwise(bytes: Uint8Array, before: string): string {
  const markBytes = bytes[0] === 0xef && bytes[1] === 0xbb && bytes[2] === 0xbf ? 3 : 0;
  const at = markBytes + new TextEncoder().encode(before).length;
  const letter = new TextDecoder('windows-1252').decode(bytes.subarray(at, at + 1));
  return ` (${JSON.stringify(letter)} in Windows-1252)`;
}
