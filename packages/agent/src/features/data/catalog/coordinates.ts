import { tableKey } from '../../../store/byte-string.js';
import type { Codec } from '../../../store/codec.js';
import { decimal, decimals, mappedCodec, messageCodec, text } from '../../../store/message.js';
import type { StateTransaction } from '../../../store/state-transaction.js';
import { defineTable, type Table } from '../../../store/table.js';

/**
 * A position in a space where distance estimates the round-trip time. All values are in seconds,
 * except `error`, which is a relative error estimate.
 */
export interface NetworkPosition {
  readonly vector: readonly number[];
  readonly error: number;
  readonly adjustment: number;
  readonly height: number;
}

/** The position of a node in one segment. */
export interface Coordinate {
  readonly node: string;
  /** The name of the segment; empty: the default segment. */
  readonly segment: string;
  readonly position: NetworkPosition;
}

const flatCodec = messageCodec<Omit<Coordinate, 'position'> & NetworkPosition>({
  node: text(1),
  segment: text(2),
  vector: decimals(3),
  error: decimal(4),
  adjustment: decimal(5),
  height: decimal(6),
});

/** Codec of a coordinate. */
export const coordinateCodec: Codec<Coordinate> = mappedCodec(flatCodec, {
  // The fields are named, since copying the rest of an object costs more than encoding it.
  toInner({ node, segment, position }: Coordinate) {
    const { vector, error, adjustment, height } = position;
    return { node, segment, vector, error, adjustment, height };
  },
  toOuter({ node, segment, vector, error, adjustment, height }) {
    return { node, segment, position: { vector, error, adjustment, height } };
  },
});

/** Coordinates by node and segment. */
export const coordinateTable: Table<Coordinate> = defineTable({
  name: 'coordinates',
  number: 8,
  record: coordinateCodec,
  key: ({ node, segment }) => tableKey(node, segment),
  keys: {},
});

/** Removes the coordinates of a node. */
export function deleteCoordinates(transaction: StateTransaction, node: string): void {
  transaction.table(coordinateTable).deletePrefix(tableKey(node));
}

/**
 * The estimated round-trip time between two positions in seconds.
 *
 * Source: Dabek et al., "Vivaldi" (2004), section 5.4 (height vectors), with the adjustment term of
 * Ledlie et al., "Network Coordinates in the Wild" (2007).
 */
export function estimateRttSeconds(left: NetworkPosition, right: NetworkPosition): number {
  let sum = 0;
  for (let at = 0; at < left.vector.length; at += 1) {
    sum += ((left.vector[at] ?? 0) - (right.vector[at] ?? 0)) ** 2;
  }
  const raw = Math.sqrt(sum) + left.height + right.height;
  const adjusted = raw + left.adjustment + right.adjustment;
  return adjusted > 0 ? adjusted : raw;
}
