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
