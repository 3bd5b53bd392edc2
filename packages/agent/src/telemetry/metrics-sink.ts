import type { Clock, MetricLabels, Metrics } from '@konsul/runtime';
import { RecentQuantiles } from './recent-quantiles.js';
import type { Level, MetricsRelay } from './relay/metrics-relay.js';
import { type Series, SeriesIndex, seriesKey } from './series-index.js';
import { TimeHistogram } from './time-histogram.js';

/** Settings of the metrics' collection. */
export interface MetricsSinkOptions {
  readonly clock: Clock;
  /** The first part of every name. Default `consul`; empty: none. */
  readonly prefix?: string;
  /**
   * A second name part for gauges, after the prefix. As in go-metrics, this is typically the host's
   * name.
   */
  readonly hostname?: string;
  /** Length of one interval. Default 10 s. */
  readonly intervalMs?: number;
  /** How many finished intervals to keep. Default 6, which is one minute. */
  readonly retainedIntervalCount?: number;
  /** Whether to keep a metric, by its name with the prefix. Default: all are kept. */
  readonly isKept?: (name: string) => boolean;
  /** Returns gauges by name whose values are only read when needed. Default none. */
  readonly readGauges?: () => Readonly<Record<string, number>>;
  /**
   * Maximum number of distinct metrics in one interval. Further ones are dropped and counted.
   * Default 10,000.
   */
  readonly seriesCountMax?: number;
  /** Whether to estimate the recent quantiles of every sample. Default false. */
  readonly hasQuantiles?: boolean;
  /** Also sends every counter and observation that is kept to other programs. Default none. */
  readonly relay?: MetricsRelay | undefined;
}

/** One metric of one interval. */
export interface SeriesSummary {
  readonly name: string;
  readonly labels: MetricLabels;
  readonly count: number;
  readonly sum: number;
  readonly min: number;
  readonly max: number;
  readonly mean: number;
  /** The sample standard deviation of the observations; 0 if there are fewer than two. */
  readonly stddev: number;
  /** The sum, divided by the seconds of the interval. */
  readonly rate: number;
  /** The recent values at `QUANTILES`. Only the totals of samples have them. */
  readonly quantiles?: readonly number[];
}

/** The last value of a gauge, however long ago it was set. */
export interface GaugeSummary {
  readonly name: string;
  readonly labels: MetricLabels;
  readonly value: number;
}

/** Everything measured in one interval, sorted by name. */
export interface IntervalSummary {
  /** Milliseconds since 1970 at which the interval began. */
  readonly startedAtWallMs: number;
  readonly gauges: readonly GaugeSummary[];
  readonly counters: readonly SeriesSummary[];
  readonly samples: readonly SeriesSummary[];
}

/** Totals since the start, for readers that compute differences themselves. */
export interface CumulativeSummary {
  readonly gauges: readonly GaugeSummary[];
  readonly counters: readonly SeriesSummary[];
  readonly samples: readonly SeriesSummary[];
}

/**
 * One series: the current value of a gauge, or the sum of a counter or sample since the start.
 * `name` is the metric's name without any prefix, as in the list of metrics.
 */
export interface SeriesTotal {
  readonly name: string;
  readonly kind: 'counter' | 'gauge' | 'sample';
  readonly labels: MetricLabels;
  /** The value of a gauge, or the sum of a counter or of a sample's observations. */
  readonly value: number;
  /** The number of a sample's observations. */
  readonly count?: number;
  /** The cumulative counts of a timing's buckets. */
  readonly buckets?: readonly number[] | undefined;
}

const DEFAULT_INTERVAL_MS = 10_000;
const DEFAULT_RETAINED_INTERVAL_COUNT = 6;
const DEFAULT_SERIES_COUNT_MAX = 10_000;

interface Aggregate {
  readonly name: string;
  readonly labels: MetricLabels;
  count: number;
  sum: number;
  sumOfSquares: number;
  min: number;
  max: number;
  /**
   * The histogram of the values. Only set in the all-time totals of metrics that measure durations.
   */
  histogram: TimeHistogram | undefined;
  /** Only set in the all-time totals of samples. */
  recent: RecentQuantiles | undefined;
}

interface Gauge extends Level {
  value: number;
}

interface Interval {
  readonly index: number;
  readonly startedAtWallMs: number;
  readonly counters: Map<string, Aggregate>;
  readonly samples: Map<string, Aggregate>;
}

const NO_LABELS: MetricLabels = {};

/**
 * Collects metrics in memory and sums them up by interval, for the agent's metrics endpoint.
 *
 * Source: the in-memory sink of github.com/hashicorp/go-metrics, from its documented output.
 */
export class MetricsSink implements Metrics {
  readonly #clock: Clock;
  readonly #prefix: string;
  readonly #gaugePrefix: string;
  readonly #intervalMs: number;
  readonly #retainedIntervalCount: number;
  readonly #isKept: (name: string) => boolean;
  readonly #seriesCountMax: number;
  readonly #hasQuantiles: boolean;
  readonly #readGauges: () => Readonly<Record<string, number>>;
  readonly #gauges = new Map<string, Gauge>();
  readonly #index: SeriesIndex;
  readonly #intervals: Interval[] = [];
  readonly #total: Interval;
  readonly #relay: MetricsRelay | undefined;
  #droppedCount = 0;

  constructor(options: MetricsSinkOptions) {
    this.#clock = options.clock;
    const prefix = options.prefix ?? 'consul';
    this.#prefix = prefix === '' ? '' : `${prefix}.`;
    const { hostname } = options;
    this.#gaugePrefix = hostname === undefined ? this.#prefix : `${this.#prefix}${hostname}.`;
    this.#intervalMs = options.intervalMs ?? DEFAULT_INTERVAL_MS;
    this.#retainedIntervalCount = options.retainedIntervalCount ?? DEFAULT_RETAINED_INTERVAL_COUNT;
    this.#isKept = options.isKept ?? (() => true);
    this.#seriesCountMax = options.seriesCountMax ?? DEFAULT_SERIES_COUNT_MAX;
    this.#index = new SeriesIndex(this.#prefix, this.#seriesCountMax);
    this.#hasQuantiles = options.hasQuantiles ?? false;
    this.#readGauges = options.readGauges ?? (() => ({}));
    this.#total = emptyInterval(0, options.clock.wallMs());
    this.#relay = options.relay;
  }

  /** How many measured values were dropped because their interval had too many distinct metrics. */
  get droppedCount(): number {
    return this.#droppedCount;
  }

  increment(name: string, by = 1, labels: MetricLabels = NO_LABELS): void {
    const series = this.#seriesOf(name, labels);
    if (series === undefined) return;
    this.#observe(this.#current().counters, series, by);
    this.#observe(this.#total.counters, series, by);
    this.#relay?.pass({ type: 'c', name: series.name, value: by, labels });
  }

  gauge(name: string, value: number, labels: MetricLabels = NO_LABELS): void {
    const plainName = this.#prefix + name;
    if (!this.#isKept(plainName)) return;
    const fullName = this.#gaugePrefix + name;
    const key = seriesKey(fullName, labels);
    const known = this.#gauges.get(key);
    // NaN removes a gauge. A server that loses leadership uses this to remove the gauges that only
    // a leader can update.
    if (Number.isNaN(value)) this.#gauges.delete(key);
    else if (known !== undefined) known.value = value;
    else if (this.#gauges.size < this.#seriesCountMax) {
      this.#gauges.set(key, { name: fullName, plainName, labels, value });
    } else this.#droppedCount += 1;
  }

  sample(name: string, value: number, labels: MetricLabels = NO_LABELS): void {
    const series = this.#seriesOf(name, labels);
    if (series === undefined) return;
    const nowMs = this.#clock.nowMs();
    this.#observe(this.#current(nowMs).samples, series, value);
    const total = this.#observe(this.#total.samples, series, value);
    if (total?.count === 1) {
      total.histogram = TimeHistogram.of(name);
      if (this.#hasQuantiles) total.recent = new RecentQuantiles();
    }
    total?.histogram?.add(value);
    total?.recent?.add(value, nowMs);
    this.#relay?.pass({ type: 'ms', name: series.name, value, labels });
  }

  /** The last finished interval, or the running one if none has finished. */
  latest(): IntervalSummary {
    const running = this.#current();
    // The running interval is the last in the list, so the last finished one is the second to last.
    return this.#summary(this.#intervals.at(-2) ?? running);
  }

  /**
   * Totals since the start.
   *
   * @param declared - counters and samples that are listed as empty until they are measured.
   */
  cumulative(declared: readonly Pick<SeriesTotal, 'name' | 'kind'>[] = []): CumulativeSummary {
    const counters = new Map(this.#total.counters);
    const samples = new Map(this.#total.samples);
    for (const { name, kind } of declared) {
      const [series, key] = [kind === 'counter' ? counters : samples, this.#prefix + name];
      if (!series.has(key) && this.#isKept(key)) series.set(key, emptyAggregate(key, NO_LABELS));
    }
    return this.#summary({ ...this.#total, counters, samples });
  }

  /** Totals since the start. Their names contain neither the prefix nor the host's name. */
  totals(): readonly SeriesTotal[] {
    const plain = (name: string): string => name.slice(this.#prefix.length);
    return [
      ...this.levels().map(({ plainName, labels, value }): SeriesTotal => {
        return { name: plain(plainName), kind: 'gauge', labels, value };
      }),
      ...sorted(this.#total.counters).map(({ name, labels, sum }): SeriesTotal => {
        return { name: plain(name), kind: 'counter', labels, value: sum };
      }),
      ...sorted(this.#total.samples).map(({ name, labels, sum, count, histogram }): SeriesTotal => {
        const buckets = histogram?.cumulativeCounts();
        return { name: plain(name), kind: 'sample', labels, value: sum, count, buckets };
      }),
    ];
  }

  /** Whether the configured filter keeps a metric, by its name without the prefix. */
  keeps(name: string): boolean {
    return this.#isKept(this.#prefix + name);
  }

  /** The present value of every gauge. */
  levels(): readonly Level[] {
    for (const [name, value] of Object.entries(this.#readGauges())) this.gauge(name, value);
    return sorted(this.#gauges);
  }

  /** Stops sending measured values to other programs. */
  close(): void {
    this.#relay?.close();
  }

  #current(nowMs: number = this.#clock.nowMs()): Interval {
    const index = Math.floor(nowMs / this.#intervalMs);
    const last = this.#intervals.at(-1);
    if (last !== undefined && last.index === index) return last;
    const begunMs = nowMs - index * this.#intervalMs;
    const interval = emptyInterval(index, this.#clock.wallMs() - begunMs);
    this.#intervals.push(interval);
    if (this.#intervals.length > this.#retainedIntervalCount + 1) this.#intervals.shift();
    return interval;
  }

  /** The series of a counter or sample, or undefined if the filter drops the metric. */
  #seriesOf(name: string, labels: MetricLabels): Series | undefined {
    const series = this.#index.find(name, labels);
    return this.#isKept(series.name) ? series : undefined;
  }

  /** Adds a value to a series. @returns the series, or undefined if no more series are allowed. */
  #observe(
    map: Map<string, Aggregate>,
    { key, name, labels }: Series,
    value: number,
  ): Aggregate | undefined {
    let known = map.get(key);
    if (known === undefined) {
      if (map.size >= this.#seriesCountMax) {
        this.#droppedCount += 1;
        return undefined;
      }
      known = emptyAggregate(name, labels);
      map.set(key, known);
    }
    known.count += 1;
    known.sum += value;
    known.sumOfSquares += value * value;
    if (value < known.min) known.min = value;
    if (value > known.max) known.max = value;
    return known;
  }

  #summary(interval: Interval): IntervalSummary {
    const seconds = this.#intervalMs / 1000;
    return {
      startedAtWallMs: interval.startedAtWallMs,
      gauges: this.levels().map(({ name, labels, value }) => ({ name, labels, value })),
      counters: sorted(interval.counters).map((series) => summarise(series, seconds)),
      samples: sorted(interval.samples).map((series) => ({
        ...summarise(series, seconds),
        ...(series.recent && { quantiles: series.recent.values(this.#clock.nowMs()) }),
      })),
    };
  }
}

function emptyInterval(index: number, startedAtWallMs: number): Interval {
  return {
    index,
    startedAtWallMs,
    counters: new Map(),
    samples: new Map(),
  };
}

function emptyAggregate(name: string, labels: MetricLabels): Aggregate {
  const [min, max] = [Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY];
  const sums = { count: 0, sum: 0, sumOfSquares: 0 };
  return { name, labels, ...sums, min, max, histogram: undefined, recent: undefined };
}

function sorted<Value>(map: ReadonlyMap<string, Value>): Value[] {
  return [...map.entries()].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, series]) => series);
}

function summarise(series: Aggregate, intervalSeconds: number): SeriesSummary {
  const { name, labels, count, sum, sumOfSquares, min, max } = series;
  const mean = sum / count;
  // Rounding may make this slightly negative when all observations are equal.
  const squares = Math.max(0, count * sumOfSquares - sum * sum);
  const stddev = count < 2 ? 0 : Math.sqrt(squares / (count * (count - 1)));
  return { name, labels, count, sum, min, max, mean, stddev, rate: sum / intervalSeconds };
}
