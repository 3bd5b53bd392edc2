import { tableKey } from '../../../store/byte-string.js';
import { type Command, defineCommand, type Tagged } from '../../../store/command.js';
import { type Filtered, keep } from '../../../store/filtered.js';
import { many, messageCodec } from '../../../store/message.js';
import { listValues } from '../../../store/read-table.js';
import { type QueryAnswer, type State, tablesIndex, treeOf } from '../../../store/state.js';
import type { StateTransaction } from '../../../store/state-transaction.js';
import { isSame } from '../../../store/structural-equality.js';
import type { WatchSet } from '../../../store/watch-set.js';
import type { Coordinate, NetworkPosition } from '../catalog/coordinates.js';
import { coordinateCodec, coordinateTable } from '../catalog/coordinates.js';
import { nodeTable } from '../catalog/table.js';

/** A batch of coordinates that a server has gathered. */
export interface CoordinateBatch {
  readonly coordinates: readonly Coordinate[];
}

/** Stores a batch of coordinates. */
export const updateCoordinatesCommand: Command<'coordinates', CoordinateBatch> = defineCommand({
  type: 'coordinates',
  number: 14,
  growth: 'none',
  format: () => 1,
  body: messageCodec<CoordinateBatch>({ coordinates: many(1, coordinateCodec) }),
  reduce: (transaction, { coordinates }) => updateCoordinates(transaction, coordinates),
});

/** A batch of coordinates with the name of its command, as an endpoint receives it. */
export type CoordinateCommand = Tagged<typeof updateCoordinatesCommand>;

/** The number of dimensions of a position. Source: Vivaldi as Serf configures it. */
export const positionDimensions = 8;

/**
 * Stores a batch of coordinates. Skips coordinates of unknown nodes and invalid ones, because
 * coordinates are only estimates, and one bad coordinate must not prevent the others.
 */
export function updateCoordinates(
  transaction: StateTransaction,
  batch: readonly Coordinate[],
): undefined {
  const coordinates = transaction.table(coordinateTable);
  const nodes = transaction.table(nodeTable);
  for (const coordinate of batch) {
    if (!isPosition(coordinate.position)) continue;
    if (nodes.get(tableKey(coordinate.node)) === undefined) continue;
    const key = tableKey(coordinate.node, coordinate.segment);
    if (!isSame(coordinate, coordinates.get(key))) coordinates.put(coordinate);
  }
}

function isPosition({ vector, error, adjustment, height }: NetworkPosition): boolean {
  return (
    vector.length === positionDimensions &&
    vector.every(Number.isFinite) &&
    [error, adjustment, height].every(Number.isFinite)
  );
}

/** The coordinates of the nodes in a segment, by node. Without a segment, those of all segments. */
export function listCoordinates(
  state: State,
  watch: WatchSet,
  segment?: string,
): QueryAnswer<Filtered<Coordinate>> {
  const { index, value } = listValues(state, coordinateTable, watch);
  const isWanted = (coordinate: Coordinate): boolean => coordinate.segment === segment;
  return { index, value: keep(value, segment === undefined ? undefined : isWanted) };
}

/** The coordinates of a node, one for each segment. */
export function coordinatesOfNode(
  state: State,
  node: string,
  watch: WatchSet,
): QueryAnswer<readonly Coordinate[]> {
  const entries = treeOf(state, coordinateTable).entriesWatched(tableKey(node), watch);
  return {
    index: tablesIndex(state, coordinateTable),
    value: Array.from(entries, ({ value }) => value),
  };
}
