import type * as api from '@konsul/client/api';
import type { IntervalSummary, SeriesSummary } from './metrics-sink.js';

/** Converts the metrics of an interval into the JSON of Consul's API. */
export function metricsJson(interval: IntervalSummary): api.MetricsInfo {
  return {
    Timestamp: timestamp(interval.startedAtWallMs),
    Gauges: interval.gauges.map(({ name, value, labels }) => ({
      Name: name,
      Value: value,
      Labels: labels,
    })),
    Points: [],
    Counters: interval.counters.map(series),
    Samples: interval.samples.map(series),
  };
}

function series(summary: SeriesSummary): api.SampledValue {
  return {
    Name: summary.name,
    Count: summary.count,
    Rate: summary.rate,
    Sum: summary.sum,
    Min: summary.min,
    Max: summary.max,
    Mean: summary.mean,
    Stddev: summary.stddev,
    Labels: summary.labels,
  };
}

/** Writes a time as `2026-11-20 19:47:00 +0000 UTC`. */
function timestamp(wallMs: number): string {
  const [date, time] = new Date(wallMs).toISOString().split('T');
  return `${date} ${time?.slice(0, 8)} +0000 UTC`;
}
