/** The values of a form: text fields, and lists whose order does not matter. */
export type Fields<Draft> = { readonly [Name in keyof Draft]: string | readonly unknown[] };

/**
 * Applies a user's edits to an item that somebody else has changed. Lists keep the additions and
 * removals of both. A text field that both have changed keeps the user's text.
 *
 * @param base the values from which both began.
 */
export function mergeDrafts<Draft extends Fields<Draft>>(
  base: Draft,
  own: Draft,
  other: Draft,
): Draft {
  const names = Object.keys(own) as (keyof Draft)[];
  const merged = names.map((name) => [name, mergeField(base[name], own[name], other[name])]);
  return Object.fromEntries(merged);
}

function mergeField(base: unknown, own: unknown, other: unknown): unknown {
  if (!Array.isArray(base) || !Array.isArray(own) || !Array.isArray(other))
    return own === base ? other : own;
  return [
    ...own.filter((one) => has(other, one) || !has(base, one)),
    ...other.filter((one) => !has(own, one) && !has(base, one)),
  ];
}

function has(list: readonly unknown[], sought: unknown): boolean {
  return list.some((one) => JSON.stringify(one) === JSON.stringify(sought));
}
