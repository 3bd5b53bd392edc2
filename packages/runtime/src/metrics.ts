/** Labels of a metric, for example `{ area: 'wan' }`. Use only labels with few distinct values. */
export type MetricLabels = Readonly<Record<string, string>>;

/**
 * Receives measured values. The parts of a name are separated by dots; names lack the application's
 * prefix.
 */
export interface Metrics {
  /** Adds `by` to a counter; default 1. */
  increment(name: string, by?: number, labels?: MetricLabels): void;
  /**
   * Sets a gauge, for example the length of a queue. Pass NaN to remove a gauge that is no longer
   * measured.
   */
  gauge(name: string, value: number, labels?: MetricLabels): void;
  /** Adds one value to a distribution. Durations are in milliseconds. */
  sample(name: string, value: number, labels?: MetricLabels): void;
}

const ignore = (): void => undefined;

/** Metrics that ignore everything. They are the default in all packages. */
export const silentMetrics: Metrics = { increment: ignore, gauge: ignore, sample: ignore };
