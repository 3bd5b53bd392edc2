import { tableKey } from '../../../store/byte-string.js';
import type { Codec } from '../../../store/codec.js';
import { decimal, decimals, mappedCodec, messageCodec, text } from '../../../store/message.js';
import { defineTable, type Table } from '../../../store/table.js';
import type { Coordinate, NetworkPosition } from './coordinate.js';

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
  toInner: ({ position, ...place }: Coordinate) => ({ ...place, ...position }),
  toOuter: ({ node, segment, ...position }) => ({ node, segment, position }),
});

/** Coordinates by node and segment. */
export const coordinateTable: Table<Coordinate> = defineTable({
  name: 'coordinates',
  number: 8,
  record: coordinateCodec,
  key: ({ node, segment }) => tableKey(node, segment),
  keys: {},
});
