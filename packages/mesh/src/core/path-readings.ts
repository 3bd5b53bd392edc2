/** Rewrites a part of a URL. */
export type Respell = (text: string) => string;

/** One interpretation that a service may give to the target (path and query) of a request. */
export interface PathReading {
  readonly path: string;
  /** Path and query. */
  readonly target: string;
  /**
   * Normalises the text of a rule in the same way as this interpretation's path. Used for rules
   * that match from the start of the path.
   */
  readonly spellStart: Respell;
  /**
   * Normalises the text of a rule that may match anywhere in the path. Escaped separators stay
   * escaped: a rule that denies `%2F` must not deny `/`.
   */
  readonly spellPart: Respell;
}

const SEPARATORS = '%./\\;?&=';

/** Converts percent escapes to upper case, and percent-encodes non-ASCII characters as UTF-8. */
export const escaped: Respell = (text) =>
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

export const decoded: Respell = decoding('');
const partlyDecoded = decoding(SEPARATORS);

/** All normalisations that may be applied to a pattern. */
export const PATTERN_SPELLINGS: readonly Respell[] = [escaped, partlyDecoded];

/**
 * Interprets a request target in three ways: as it was sent; decoded except for separators; and
 * fully decoded, with `;` parameters and repeated slashes removed.
 *
 * @param sent - one character for each byte, as Node reports it.
 * @returns undefined if the target is not a path, or has a segment `.` or `..`.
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
