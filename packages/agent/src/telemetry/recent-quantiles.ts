/** The quantiles that Consul's summaries have. */
export const QUANTILES: readonly number[] = [0.5, 0.9, 0.99];

/** A quantile describes the observations of the running period and of the one before it. */
const PERIOD_MS = 30_000;
/** With eight buckets for each doubling, the middle of a bucket is within 5 % of all its values. */
const BUCKETS_PER_DOUBLING = 8;
const EXPONENT_MIN = -14;
const EXPONENT_MAX = 26;
const BUCKET_COUNT = (EXPONENT_MAX - EXPONENT_MIN) * BUCKETS_PER_DOUBLING;

/** The observations of one period. */
class Period {
  number = Number.NEGATIVE_INFINITY;
  count = 0;
  min = Number.POSITIVE_INFINITY;
  max = Number.NEGATIVE_INFINITY;
  readonly buckets: Uint32Array = new Uint32Array(BUCKET_COUNT);

  restart(number: number): void {
    this.number = number;
    this.count = 0;
    this.min = Number.POSITIVE_INFINITY;
    this.max = Number.NEGATIVE_INFINITY;
    this.buckets.fill(0);
  }
}

/**
 * Estimates the quantiles of the last 30 to 60 seconds from logarithmic buckets. An observation
 * takes constant time and allocates nothing, and the buckets take 2.5 KiB in all.
 */
export class RecentQuantiles {
  readonly #even = new Period();
  readonly #odd = new Period();

  add(value: number, nowMs: number): void {
    const number = Math.floor(nowMs / PERIOD_MS);
    const period = number % 2 === 0 ? this.#even : this.#odd;
    if (period.number !== number) period.restart(number);
    const bucket = bucketOf(value);
    period.buckets[bucket] = (period.buckets[bucket] ?? 0) + 1;
    period.count += 1;
    if (value < period.min) period.min = value;
    if (value > period.max) period.max = value;
  }

  /** The value at each of {@link QUANTILES}. All are NaN without a recent observation. */
  values(nowMs: number): readonly number[] {
    const oldest = Math.floor(nowMs / PERIOD_MS) - 1;
    const periods = [this.#even, this.#odd].filter(({ number }) => number >= oldest);
    const count = periods.reduce((sum, period) => sum + period.count, 0);
    if (count === 0) return QUANTILES.map(() => Number.NaN);
    const min = Math.min(...periods.map((period) => period.min));
    const max = Math.max(...periods.map((period) => period.max));
    let bucket = -1;
    let belowCount = 0;
    return QUANTILES.map((quantile) => {
      while (belowCount < quantile * count) {
        bucket += 1;
        for (const { buckets } of periods) belowCount += buckets[bucket] ?? 0;
      }
      return Math.min(max, Math.max(min, middleOf(bucket)));
    });
  }
}

/** The first bucket also holds zero and all smaller values, and the last one all larger values. */
function bucketOf(value: number): number {
  const bucket = Math.floor((Math.log2(value) - EXPONENT_MIN) * BUCKETS_PER_DOUBLING);
  return bucket > 0 ? Math.min(bucket, BUCKET_COUNT - 1) : 0;
}

/** The outer buckets have no middle. The smallest and the largest observation stand in for it. */
function middleOf(bucket: number): number {
  if (bucket === 0) return Number.NEGATIVE_INFINITY;
  if (bucket === BUCKET_COUNT - 1) return Number.POSITIVE_INFINITY;
  return 2 ** ((bucket + 0.5) / BUCKETS_PER_DOUBLING + EXPONENT_MIN);
}
