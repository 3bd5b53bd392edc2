/** Rewrites a part of a URL. */
export type Respell = (text: string) => string;

/** One way in which a service may understand the target of a request. */
export interface PathReading {
  readonly path: string;
  /** Path and query. */
  readonly target: string;
  /** Spells a rule like this reading, if the rule describes the path from its start. */
  readonly spellStart: Respell;
  /** Spells a rule that may match anywhere. Escaped separators stay: a denial of `%2F` must not deny `/`. */
  readonly spellPart: Respell;
}

const SEPARATORS = '%./\\;?&=';

/** Writes escapes in capital letters, and characters outside ASCII as escapes of their UTF-8 bytes. */
const escaped: Respell = (text) =>
  text
    .replace(/%[\da-f]{2}/gi, (found) => found.toUpperCase())
    .replace(/[\x80-\ud7ff\ue000-\u{10ffff}]/gu, encodeURIComponent);

/** Like {@link escaped}, but decodes the escapes of all ASCII characters that are not in `kept`. */
function decoding(kept: string): Respell {
  return (text) =>
    escaped(text).replace(/%([0-7][\dA-F])/g, (found, hex: string) => {
      const character = String.fromCharCode(Number.parseInt(hex, 16));
      return kept.includes(character) ? found : character;
    });
}

const decoded = decoding('');
const partlyDecoded = decoding(SEPARATORS);

/** Every way in which a reading spells a pattern. */
export const PATTERN_SPELLINGS: readonly Respell[] = [escaped, partlyDecoded];

/**
 * Reads a target in three ways: as it was sent, decoded except for separators, and fully decoded without parameters
 * and repeated slashes.
 *
 * @param sent - one character for each byte, as Node reports it.
 * @returns undefined if the target is no path, or has a segment `.` or `..`.
 */
export function readingsOf(sent: string): readonly PathReading[] | undefined {
  const target = sent.replace(/[\x80-\xff]/g, (byte) => `%${byte.charCodeAt(0).toString(16)}`);
  const [path = ''] = target.split('?');
  if (!path.startsWith('/') || path.includes('#')) return undefined;
  const plain = decoded(path)
    .replace(/;[^/\\]*/g, '')
    .replace(/[/\\]+/g, '/');
  if (/\/\.\.?(\/|$)/.test(plain)) return undefined;
  const query = target.slice(path.length);
  const reading = (read: string, spellStart: Respell, spellPart: Respell): PathReading => ({
    path: read,
    target: read + spellStart(query),
    spellStart,
    spellPart,
  });
  return [
    reading(escaped(path), escaped, escaped),
    reading(partlyDecoded(path), partlyDecoded, partlyDecoded),
    reading(plain, decoded, partlyDecoded),
  ];
}
