// Keyv hands over a text of JSON. The store would escape its quotes and backslashes again, and the log
// once more, so the adapter swaps them with characters that need no escape.

const SWAPS: Readonly<Record<string, string>> = { '"': "'", "'": '"', '\\': '`', '`': '\\' };
const SWAPPED = /["'\\`]/g;
interface Swapped {
  readonly swapped: string;
}

/** The shorter form of a text. */
export function shortFormOf(text: string): string | Swapped {
  const form = { swapped: swap(text) };
  return JSON.stringify(form).length < JSON.stringify(text).length ? form : text;
}

/** The value as Keyv gave it, from either form. */
export function originalOf(stored: unknown): unknown {
  const swapped = (stored as Partial<Swapped> | null | undefined)?.swapped;
  return typeof swapped === 'string' ? swap(swapped) : stored;
}

function swap(text: string): string {
  return text.replace(SWAPPED, (character) => SWAPS[character] as string);
}
