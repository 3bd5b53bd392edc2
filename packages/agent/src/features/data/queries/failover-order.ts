import type { QueryFailover } from './table.js';

/**
 * The datacenters in which a query continues if this one has no matching instances: first the
 * nearest, then those that the query names. Duplicates and unknown datacenters are left out.
 */
export function failoverOrder(
  { nearestCount, datacenters, targets }: QueryFailover,
  { own, known }: { readonly own: string; readonly known: readonly string[] },
): readonly string[] {
  const others = known.filter((datacenter) => datacenter !== own);
  const named = [...datacenters, ...targets].map((name) => name.toLowerCase());
  const wanted = [...others.slice(0, nearestCount), ...named];
  return [...new Set(wanted)].filter((datacenter) => others.includes(datacenter));
}
