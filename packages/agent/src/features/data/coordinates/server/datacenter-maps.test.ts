import type { Serf, Coordinate as SerfCoordinate, SerfMember } from '@konsul/serf';
import { expect, test } from 'vitest';
import { clientMember, serverMember } from '../../../../../test/support/pool-members.js';
import { datacenterMaps } from './coordinate-server.js';

function at(seconds: number): SerfCoordinate {
  return { vector: [seconds], error: 1, adjustment: 0, height: 0 };
}

test('the positions in an area include the own servers, but none that have left', () => {
  const own = serverMember('a.dc1', { datacenter: 'dc1' }) as SerfMember;
  const left = serverMember('c.dc2', { datacenter: 'dc2' }, { status: 'left' });
  const other = serverMember('b.dc2', { datacenter: 'dc2' }, { status: 'failed' });
  const pool = {
    members: () => [own, left, other, clientMember('client')],
    localMember: () => own,
    coordinate: () => at(0),
    coordinateOf: (name: string) => (name === 'b.dc2' ? at(0.05) : undefined),
  } as unknown as Serf;
  const nodesOf = datacenterMaps('x', pool).map(({ areaId, datacenter, coordinates }) => [
    areaId,
    datacenter,
    coordinates.map(({ node, position }) => [node, position.vector[0]]),
  ]);
  expect(nodesOf).toEqual([
    ['x', 'dc1', [['a', 0]]],
    ['x', 'dc2', [['b', 0.05]]],
  ]);
});
