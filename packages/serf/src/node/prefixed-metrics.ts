import type { Metrics } from '@konsul/runtime';
import type { SwimMeasurement } from '@konsul/swim/core';

/** Adds a prefix to the name of each metric. Each combined name is built only once. */
export function prefixedMetrics(metrics: Metrics, prefix: string): Metrics {
  const names = new Map<string, string>();
  const named = (name: string): string => {
    const known = names.get(name);
    if (known !== undefined) return known;
    const full = `${prefix}${name}`;
    names.set(name, full);
    return full;
  };
  return {
    increment: (name, by, labels) => metrics.increment(named(name), by, labels),
    gauge: (name, value, labels) => metrics.gauge(named(name), value, labels),
    sample: (name, value, labels) => metrics.sample(named(name), value, labels),
  };
}

/** Records a measurement of the core under Serf's prefix. */
export function measure(metrics: Metrics, { kind, name, value }: SwimMeasurement): void {
  const fullName = `serf.${name}`;
  if (kind === 'counter') metrics.increment(fullName, value);
  else if (kind === 'gauge') metrics.gauge(fullName, value);
  else metrics.sample(fullName, value);
}
