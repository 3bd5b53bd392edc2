import type { KeyWrite } from '../kv/key-writer.js';

type Content = Pick<KeyWrite, 'flags'> & { readonly value: Buffer };

/** A longer value is cut. */
const SHOWN_CHARACTERS_MAX = 60;
/** So many equal characters come before the first difference of values that are cut. */
const LEADING_CHARACTERS = 20;

/** Describes a key's change in one line. Values may be secrets, so by default it gives only their sizes. */
export function describeChange(before: Content, after: Content, showsValues: boolean): string {
  const flags =
    `${before.flags}` === `${after.flags}` ? [] : [`flags ${before.flags} -> ${after.flags}`];
  if (before.value.equals(after.value)) return ['the same value', ...flags].join(', ');
  const sides = showsValues ? excerptsOf(before, after) : [before, after].map(sizeOf);
  return [sides.join(' -> '), ...flags].join(', ');
}

function sizeOf({ value: { length } }: Content): string {
  return `${length} ${length === 1 ? 'byte' : 'bytes'}`;
}

function excerptsOf(before: Content, after: Content): readonly string[] {
  const [one, other] = [before.value.toString(), after.value.toString()];
  let equalCount = 0;
  while (equalCount < one.length && one[equalCount] === other[equalCount]) equalCount += 1;
  const isShort = Math.max(one.length, other.length) <= SHOWN_CHARACTERS_MAX;
  const start = isShort ? 0 : Math.max(0, equalCount - LEADING_CHARACTERS);
  const end = start + SHOWN_CHARACTERS_MAX;
  return [one, other].map(
    (text) =>
      `${start > 0 ? '...' : ''}${JSON.stringify(text.slice(start, end))}${text.length > end ? '...' : ''}`,
  );
}
