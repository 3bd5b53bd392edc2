/**
 * Parses the datacenter names of a flag. The names may be separated by commas or spaces, or the
 * flag may be repeated. Returns undefined if the flag was not given, and an empty list for an empty
 * value.
 */
export function namesOf(values: readonly string[]): readonly string[] | undefined {
  if (values.length === 0) return undefined;
  return values.flatMap((value) => value.split(/[\s,]+/)).filter((name) => name !== '');
}
