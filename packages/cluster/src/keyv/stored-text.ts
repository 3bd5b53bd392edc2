// Keyv hands over a text of JSON. The store would escape its quotes and backslashes again, and the log
// once more, so the adapter swaps them with characters that need no escape.

import { VALUE_BYTES_MAX } from '../wire/json.js';

const SWAPS: Readonly<Record<string, string>> = { '"': "'", "'": '"', '\\': '`', '`': '\\' };
const SWAPPED = /["'\\`]/g;
/** JSON writes a character with at most this many bytes. */
const CHARACTER_BYTES_MAX = 6;

/** Keyv finds no `value` in it, so a member of release 0.5 takes it for a miss. */
interface Swapped {
  readonly swapped: string;
}

/** The shorter form of a text. */
export function shortFormOf(text: string): string | Swapped {
  const form = { swapped: swap(text) };
  return JSON.stringify(form).length < JSON.stringify(text).length ? form : text;
}

/** Whether the store takes a text as it is, which is the only form that release 0.5 reads. */
export function fitsUnchanged(text: string): boolean {
  if (CHARACTER_BYTES_MAX * (text.length + 1) <= VALUE_BYTES_MAX) return true;
  return Buffer.byteLength(JSON.stringify(text)) <= VALUE_BYTES_MAX;
}

/** The value as Keyv gave it, from either form. */
export function originalOf(stored: unknown): unknown {
  const swapped = (stored as Partial<Swapped> | null | undefined)?.swapped;
  return typeof swapped === 'string' ? swap(swapped) : stored;
}

function swap(text: string): string {
  return text.replace(SWAPPED, (character) => SWAPS[character] as string);
}
