/**
 * A position in a space in which the distance between two members is their round-trip time.
 *
 * Source: Dabek et al., "Vivaldi: A Decentralized Network Coordinate System" (height vectors); the adjustment
 * term is from Ledlie et al., "Network Coordinates in the Wild".
 */
export interface Coordinate {
  /** The position in seconds, with 8 dimensions. */
  readonly vector: readonly number[];
  /** The uncertainty, from 0 to 1.5; a low value is good. */
  readonly error: number;
  /**
   * A correction in seconds for latency that a Euclidean space cannot model. It may be negative.
   */
  readonly adjustment: number;
  /** Time that is spent on the member's own access link, in seconds; at least 10 microseconds. */
  readonly height: number;
}

export const COORDINATE_DIMENSION_COUNT = 8;
export const COORDINATE_ERROR_MAX = 1.5;
export const COORDINATE_HEIGHT_MIN_SECONDS = 10e-6;

/** Largest absolute value of each number in a coordinate. */
const COORDINATE_SECONDS_MAX = 1_000;
const NANOSECONDS_PER_SECOND = 1e9;

/** The position of a new member. */
export function originCoordinate(): Coordinate {
  return {
    vector: new Array<number>(COORDINATE_DIMENSION_COUNT).fill(0),
    error: COORDINATE_ERROR_MAX,
    adjustment: 0,
    height: COORDINATE_HEIGHT_MIN_SECONDS,
  };
}

/**
 * Whether a coordinate may be used to update ours. False for a wrong number of dimensions, for NaN
 * and infinity, for positions farther away than any real round trip, and for a negative error or
 * height. Serf lacks the last two checks. Without them, a single peer with such a coordinate would
 * push the coordinates of all members that ping it to absurd values, or back to the origin.
 */
export function isUsableCoordinate(coordinate: Coordinate): boolean {
  return (
    coordinate.vector.length === COORDINATE_DIMENSION_COUNT &&
    coordinate.vector.every(isPlausible) &&
    coordinate.error >= 0 &&
    isPlausible(coordinate.error) &&
    isPlausible(coordinate.adjustment) &&
    coordinate.height >= 0 &&
    isPlausible(coordinate.height)
  );
}

function isPlausible(value: number): boolean {
  return Math.abs(value) <= COORDINATE_SECONDS_MAX;
}

/** The distance without the adjustment terms, in seconds. */
export function rawDistanceSeconds(a: Coordinate, b: Coordinate): number {
  return vectorLength(differenceOf(a, b)) + a.height + b.height;
}

/**
 * The estimated round-trip time in seconds, truncated to nanoseconds.
 *
 * @remarks The adjustment terms are ignored if the sum would not be positive.
 */
export function distanceSeconds(a: Coordinate, b: Coordinate): number {
  const raw = rawDistanceSeconds(a, b);
  const adjusted = raw + a.adjustment + b.adjustment;
  return (
    Math.trunc((adjusted > 0 ? adjusted : raw) * NANOSECONDS_PER_SECOND) / NANOSECONDS_PER_SECOND
  );
}

export function differenceOf(a: Coordinate, b: Coordinate): number[] {
  return a.vector.map((value, index) => value - (b.vector[index] ?? 0));
}

export function vectorLength(vector: readonly number[]): number {
  return Math.sqrt(vector.reduce((sum, value) => sum + value * value, 0));
}
