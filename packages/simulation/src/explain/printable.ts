import { stripVTControlCharacters } from 'node:util';

/** Control characters, line separators, and the marks that change the direction of writing. */
const UNSAFE = /[\p{Cc}\p{Bidi_Control}\u2028\u2029]/gu;
const SHORT_ESCAPES: Readonly<Record<string, string>> = { '\n': '\\n', '\r': '\\r', '\t': '\t' };
const COLOUR = new RegExp(`${String.fromCharCode(0x1b)}\\[[\\d;]*m`, 'g');

/**
 * Makes one line of a program's string, which can neither steer a terminal nor pass for several
 * lines. Colours are removed, and other control characters are written as escapes.
 */
export function printableLine(text: string, lengthMax: number): string {
  const cut = text.length > lengthMax ? `${text.slice(0, lengthMax)}…` : text;
  const asEscape = (character: string): string =>
    SHORT_ESCAPES[character] ?? `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
  return cut.replace(COLOUR, '').replace(UNSAFE, asEscape);
}

/** Like `printableLine`, but keeps the line breaks. */
export function printableLines(text: string, lengthMax: number): string {
  const cut = text.length > lengthMax ? `${text.slice(0, lengthMax)}…` : text;
  return stripVTControlCharacters(cut)
    .split('\n')
    .map((line) => printableLine(line, lengthMax + 1))
    .join('\n');
}
