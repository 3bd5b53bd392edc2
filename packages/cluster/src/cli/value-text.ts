import { inspect } from 'node:util';
import { escapeControls } from '@konsul/runtime/internal';
import { decodeValue, encodeTyped } from '../wire/json.js';
import { CommandError } from './context.js';

/** A table shows this many characters of a value. */
const SHOWN_LENGTH = 100;

const WHOLE = { depth: null, maxArrayLength: null, maxStringLength: null, breakLength: Infinity };

/** A value for a person: a text as it is, and any other value on one line. Controls are escaped. */
export function valueText(value: unknown, keptControls = ''): string {
  if (typeof value === 'string') return escapeControls(value, keptControls);
  const { text, hasMarks } = encodeTyped(value);
  return escapeControls(hasMarks ? inspect(value, { compact: true, ...WHOLE }) : text);
}

export function shortened(text: string): string {
  const start = [...text.slice(0, 2 * SHOWN_LENGTH)].slice(0, SHOWN_LENGTH).join('');
  return start === text ? text : `${start}...`;
}

/** A value as plain data. One that JSON lacks, such as a date, is `{"$": [kind, content]}`. */
export function jsonOf(value: unknown): unknown {
  return JSON.parse(encodeTyped(value).text);
}

/** The reverse of `jsonOf`. No message shows the text, since it may be a secret. */
export function valueOfJson(text: string): unknown {
  try {
    if (text.trim() !== '') return decodeValue({ text, hasMarks: true });
  } catch {
    // The parser's message quotes the text.
  }
  throw new CommandError('with -json, VALUE must be JSON; a string needs double quotes');
}

export function looksLikeJson(text: string): boolean {
  return /^\s*(-?\d+(\.\d+)?|true|false|null|[[{].*[\]}])\s*$/s.test(text);
}

/** Whether valid JSON has a number that would be printed with other significant digits. */
export function hasRoundedNumber(json: string): boolean {
  const digitsOf = (text: string): string => text.replace(/e.*|\D/gi, '').replace(/^0+|0+$/g, '');
  const numbers =
    json
      .replace(/\\./g, '')
      .replace(/"[^"]*"/g, '')
      .match(/\d[\d.e+-]*/gi) ?? [];
  return numbers.some((text) => digitsOf(text) !== digitsOf(String(Number(text))));
}
