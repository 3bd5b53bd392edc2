import type { Serf, Coordinate as SerfCoordinate } from '@konsul/serf';
import { decodeServerTags } from '../../../../cluster/gossip/member-tags.js';
import { WAN_AREA_ID } from '../../../../cluster/gossip/pools.js';
import { bind, type ServerModule, type ServerParts } from '../../../../cluster/server-module.js';
import { areaServer } from '../../../links/areas/server/area-server.js';
import { reachServer } from '../../../links/reach/server/reach-server.js';
import type { Coordinate } from '../../catalog/coordinates.js';
import { coordinateDatacenters, type DatacenterMap } from '../endpoints.js';

/**
 * The part of coordinates that runs only on servers: answers with the positions of servers in the
 * pools that several datacenters share.
 */
export function coordinateServer({ wan, use }: ServerParts): ServerModule {
  const maps = (): readonly DatacenterMap[] => [
    ...(wan === undefined ? [] : datacenterMaps(WAN_AREA_ID, wan)),
    ...[...use(areaServer).pools.byId].flatMap(([id, pool]) => datacenterMaps(id, pool)),
  ];
  return {
    answers: [
      bind(coordinateDatacenters, (_, { neighbour }) =>
        maps().filter(({ datacenter }) => use(reachServer).mayLearn(neighbour, datacenter)),
      ),
    ],
  };
}

/** The positions of the servers in a pool, by datacenter. */
export function datacenterMaps(
  areaId: string,
  pool: Pick<Serf, 'members' | 'localMember' | 'coordinate' | 'coordinateOf'>,
): readonly DatacenterMap[] {
  const byDatacenter = new Map<string, Coordinate[]>();
  for (const { name, tags, status } of pool.members()) {
    const datacenter = decodeServerTags(tags)?.datacenter;
    if (datacenter === undefined || status === 'left') continue;
    const coordinates = byDatacenter.get(datacenter) ?? [];
    coordinates.push(...coordinateOf(pool, { name, datacenter }));
    byDatacenter.set(datacenter, coordinates);
  }
  return [...byDatacenter].map(([datacenter, coordinates]) => ({
    datacenter,
    areaId,
    coordinates,
  }));
}

function coordinateOf(
  pool: Pick<Serf, 'localMember' | 'coordinate' | 'coordinateOf'>,
  { name, datacenter }: { readonly name: string; readonly datacenter: string },
): Coordinate[] {
  const isOwn = pool.localMember().name === name;
  const position = isOwn ? pool.coordinate() : pool.coordinateOf(name);
  const suffix = `.${datacenter}`;
  const node = name.endsWith(suffix) ? name.slice(0, -suffix.length) : name;
  return position === undefined ? [] : [{ node, segment: '', position: positionOf(position) }];
}

function positionOf({ vector, error, adjustment, height }: SerfCoordinate): Coordinate['position'] {
  return { vector, error, adjustment, height };
}
