import type { MetricLabels, Metrics } from '@konsul/runtime';

/** The metrics of one gossip pool. Labels distinguish them from those of other pools. */
export interface PoolMetrics extends Metrics {
  /** Removes the pool's gauges. Call it when the pool is gone, since nothing would update them. */
  forgetLevels(): void;
}

/** Adds the pool's labels to every metric. */
export function createPoolMetrics(metrics: Metrics, own: MetricLabels): PoolMetrics {
  const levels = new Map<string, { readonly name: string; readonly labels: MetricLabels }>();
  const merged = (labels: MetricLabels | undefined): MetricLabels =>
    labels === undefined ? own : { ...own, ...labels };
  return {
    increment: (name, by, labels) => metrics.increment(name, by, merged(labels)),
    sample: (name, value, labels) => metrics.sample(name, value, merged(labels)),
    gauge(name, value, labels) {
      const all = merged(labels);
      const key = JSON.stringify([name, labels]);
      if (!levels.has(key)) levels.set(key, { name, labels: all });
      metrics.gauge(name, value, all);
    },
    forgetLevels() {
      for (const { name, labels } of levels.values()) metrics.gauge(name, Number.NaN, labels);
      levels.clear();
    },
  };
}
