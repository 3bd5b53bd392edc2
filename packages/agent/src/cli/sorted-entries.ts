/** The entries of a map in an answer, sorted by name. Answers may have null for an empty map. */
export function sortedEntries<Value>(
  map: Readonly<Record<string, Value>> | null | undefined,
): readonly (readonly [name: string, value: Value])[] {
  return Object.entries(map ?? {}).sort(([a], [b]) => (a < b ? -1 : 1));
}
