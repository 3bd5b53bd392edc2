import type { AclPermissions } from '../../../request/access-rule.js';
import type { ReadEndpoint } from '../../../request/endpoint.js';
import { tableKey } from '../../../store/byte-string.js';
import { type Filtered, filteredOut } from '../../../store/filtered.js';
import { type State, treeOf } from '../../../store/state.js';
import type { NetworkPosition } from './coordinates.js';
import { coordinateTable, estimateRttSeconds } from './coordinates.js';
import { nodeTable } from './table.js';

/**
 * Sorts items by the estimated round-trip time between their node and `near`. Items at the same
 * distance keep their order, and items without coordinates come last. The order does not change if
 * `near` is empty or has no coordinates.
 */
export function sortByDistance<Item>(
  state: State,
  items: Filtered<Item>,
  by: { readonly near: string; nodeOf(item: Item): string },
): Filtered<Item> {
  const source = by.near === '' ? undefined : positionsOf(state, by.near);
  if (source === undefined || source.size === 0) return items;
  const distances = new Map<string, number>();
  return inOrder(items, (item) => {
    const node = by.nodeOf(item);
    const known = distances.get(node);
    if (known !== undefined) return known;
    const distance = distanceBetween(source, positionsOf(state, node));
    distances.set(node, distance);
    return distance;
  });
}

/**
 * Sorts items by distance. It must read all items before it yields the first one. The call of
 * `sort` blocks the event loop, so it sorts only the distances as numbers, which is fast.
 */
function* inOrder<Item>(
  items: Filtered<Item>,
  distanceOf: (item: Item) => number,
): Generator<Item | typeof filteredOut> {
  const byDistance = new Map<number, Item[]>();
  for (const item of items) {
    if (item !== filteredOut) {
      const distance = distanceOf(item);
      const others = byDistance.get(distance);
      if (others === undefined) byDistance.set(distance, [item]);
      else others.push(item);
    }
    yield filteredOut;
  }
  for (const distance of Float64Array.from(byDistance.keys()).sort()) {
    yield* byDistance.get(distance) ?? [];
  }
}

/** Whether a request asks for an order by distance, which changes without firing a watch. */
export function isByDistance({ near }: { readonly near: string }): boolean {
  return near !== '';
}

/** Whether a node exists and may be read. Lookups ignore the letter case, so its stored name decides. */
export function isVisibleNode(state: State, name: string, may: AclPermissions): boolean {
  const found = treeOf(state, nodeTable).get(tableKey(name));
  return found !== undefined && may({ resource: 'node', name: found.node, access: 'read' });
}

/** Implements `ReadEndpoint.confine`: an order by the distance from a node tells that it exists. */
export function confineOrder<Request extends { readonly near: string }, Response, Found>(
  endpoint: ReadEndpoint<Request, Response, Found>,
  asked: Request,
  rights: () => AclPermissions,
): ReadEndpoint<Request, Response, Found> | undefined {
  if (!isByDistance(asked)) return undefined;
  return {
    ...endpoint,
    read(state, request, watch) {
      const isVisible = isVisibleNode(state, request.near, rights());
      return endpoint.read(state, isVisible ? request : { ...request, near: '' }, watch);
    },
  };
}

/** The positions of one node, by segment. */
export type Positions = ReadonlyMap<string, NetworkPosition>;

function positionsOf(state: State, node: string): Positions {
  const positions = new Map<string, NetworkPosition>();
  for (const { value } of treeOf(state, coordinateTable).entries(tableKey(node))) {
    positions.set(value.segment, value.position);
  }
  return positions;
}

/**
 * The segment in which the positions of two nodes are compared. A server is in several segments and
 * a client in only one, so the client's segment is used; two servers use the default segment.
 */
export function sharedSegment(left: Positions, right: Positions): string {
  const [only] = right.size === 1 ? right.keys() : left.size === 1 ? left.keys() : [''];
  return only ?? '';
}

function distanceBetween(left: Positions, right: Positions): number {
  const segment = sharedSegment(left, right);
  const from = left.get(segment);
  const to = right.get(segment);
  return from === undefined || to === undefined ? Infinity : estimateRttSeconds(from, to);
}
