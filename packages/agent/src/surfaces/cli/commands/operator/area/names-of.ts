/**
 * The datacenters that a flag names. The names may be separated by commas or spaces, or the flag
 * may be repeated. Undefined: the flag was not given. An empty value names none.
 */
export function namesOf(values: readonly string[]): readonly string[] | undefined {
  if (values.length === 0) return undefined;
  return values.flatMap((value) => value.split(/[\s,]+/)).filter((name) => name !== '');
}
