import type { FederationRouter } from '@konsul/federation-router';

/**
 * Whether two other datacenters can reach each other without going through this one. That is the
 * case if both are in the same gossip pool. All datacenters of the WAN pool are linked in this way,
 * whereas a network area contains only two datacenters.
 */
export function areLinked(
  router: Pick<FederationRouter, 'datacenters'>,
  one: string,
  other: string,
): boolean {
  if (one === other) return true;
  const areasOf = (name: string): readonly string[] =>
    router.datacenters().flatMap(({ areaId, datacenter }) => (datacenter === name ? [areaId] : []));
  const areas = areasOf(one);
  return areasOf(other).some((areaId) => areas.includes(areaId));
}
