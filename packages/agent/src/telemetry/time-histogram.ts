import { metricList } from './metric-list.js';

/**
 * The upper bounds of the histogram buckets for all timings. They range from the duration of an
 * in-memory read to that of a timeout.
 */
export const BUCKET_BOUNDS_SECONDS: readonly number[] = [
  0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30,
];

const BUCKET_BOUNDS_MS = BUCKET_BOUNDS_SECONDS.map((seconds) => seconds * 1000);

const boundsByName: ReadonlyMap<string, readonly number[]> = new Map(
  metricList
    .filter(({ kind, unit }) => kind === 'sample' && (unit === 'ms' || unit === 's'))
    .map(({ name, unit }) => [name, unit === 'ms' ? BUCKET_BOUNDS_MS : BUCKET_BOUNDS_SECONDS]),
);

/** Counts the observations of one timing in buckets. */
export class TimeHistogram {
  readonly #bounds: readonly number[];
  readonly #counts: number[];

  private constructor(bounds: readonly number[]) {
    this.#bounds = bounds;
    this.#counts = bounds.map(() => 0);
  }

  /** A new histogram in the unit of the metric; undefined if the metric is no timing. */
  static of(name: string): TimeHistogram | undefined {
    const bounds = boundsByName.get(name);
    return bounds && new TimeHistogram(bounds);
  }

  add(value: number): void {
    const at = this.#bounds.findIndex((bound) => value <= bound);
    if (at >= 0) this.#counts[at] = (this.#counts[at] ?? 0) + 1;
  }

  /** For each of {@link BUCKET_BOUNDS_SECONDS}, the number of observations at or below it. */
  cumulativeCounts(): readonly number[] {
    let total = 0;
    return this.#counts.map((count) => {
      total += count;
      return total;
    });
  }
}
