/**
 * The name of a network area on the wire. Each side creates the area separately, under its own id,
 * so only the pair of datacenters is the same on both sides. The order of the two datacenters does
 * not matter.
 *
 * Source: Consul's network areas, where an area is created on each side separately.
 */
export function areaKey(datacenter: string, peerDatacenter: string): string {
  return [datacenter, peerDatacenter].sort().join('|');
}

/**
 * The datacenter of an area's member; members are named `node.datacenter`.
 *
 * @returns undefined when the name ends with neither datacenter.
 */
export function datacenterOfMember(
  name: string | undefined,
  datacenters: readonly string[],
): string | undefined {
  return datacenters.find((datacenter) => name?.endsWith(`.${datacenter}`) === true);
}
