/**
 * The names by which stored entries are indexed. An entry may have any shape and any spelling of
 * its fields, so these functions may give too many names, and a reader must check what it finds.
 */

interface Entry {
  readonly kind: string;
  readonly name: string;
  readonly content: Readonly<Record<string, unknown>>;
}

/** The ids of the intentions in an entry. Only those of the older, id-based API have one. */
export function intentionIdsOf(entry: Entry): readonly string[] {
  return textsOfSources(entry, 'LegacyID').filter((id) => id !== '');
}

/** The names of the sources of the intentions in an entry. */
export function intentionSourcesOf(entry: Entry): readonly string[] {
  return textsOfSources(entry, 'Name');
}

function textsOfSources({ kind, content }: Entry, field: string): readonly string[] {
  const { Sources } = content;
  if (kind !== 'service-intentions' || !Array.isArray(Sources)) return [];
  return Sources.map((source) => source?.[field]).filter((value) => typeof value === 'string');
}

/** The services whose subsets a resolver or splitter may use. */
export function subsetOwnersOf({ kind, name, content }: Entry): readonly string[] {
  if (kind !== 'service-resolver' && kind !== 'service-splitter') return [];
  const owners = new Set<string>();
  const objects: object[] = [content];
  // The loop also visits the objects that it adds.
  for (const object of objects) {
    const fields = Object.entries(object);
    const hasSubset = fields.some(([field]) => foldField(field) === 'servicesubset');
    if (hasSubset) owners.add(name);
    for (const [field, value] of fields) {
      if (typeof value === 'object' && value !== null) objects.push(value);
      else if (hasSubset && foldField(field) === 'service') owners.add(String(value));
    }
  }
  return [...owners];
}

function foldField(field: string): string {
  return field.replace(/[_-]/g, '').toLowerCase();
}
