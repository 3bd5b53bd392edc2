import type { Float64, ReadQuery } from './shared.js';

/** A position from which round-trip times are estimated. All distances are in seconds. */
export interface Coordinate {
  readonly Vec: readonly Float64[];
  /** How uncertain the position is. It has no unit. */
  readonly Error: Float64;
  /** A correction that is added to every distance. */
  readonly Adjustment: Float64;
  /** The delay of the node's own link. */
  readonly Height: Float64;
}

/** The position of a node in one network segment. */
export interface CoordinateEntry {
  readonly Node: string;
  /** Empty for the default segment. */
  readonly Segment: string;
  readonly Coord: Coordinate;
}

/** The positions of a datacenter's servers. Only positions of the same area are comparable. */
export interface CoordinateDatacenterMap {
  readonly Datacenter: string;
  readonly AreaID: string;
  readonly Coordinates: readonly CoordinateEntry[];
}

/** The body that sets the position of a node. */
export interface CoordinateUpdate {
  readonly Datacenter?: string;
  readonly Node: string;
  readonly Segment?: string;
  readonly Coord: Coordinate;
}

/** The query parameters of a list of positions. */
export interface CoordinateQuery extends ReadQuery {
  /** Only this network segment. */
  readonly segment?: string;
}

/** The routes of network coordinates. They answer 401 if coordinates are switched off. */
export interface CoordinateRoutes {
  'GET /v1/coordinate/datacenters': { response: readonly CoordinateDatacenterMap[] };
  'GET /v1/coordinate/nodes': { query: CoordinateQuery; response: readonly CoordinateEntry[] };
  /** Answers 404 if the node has no position. */
  'GET /v1/coordinate/node/*name': { query: CoordinateQuery; response: readonly CoordinateEntry[] };
  'PUT /v1/coordinate/update': { body: CoordinateUpdate };
}
