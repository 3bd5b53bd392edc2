import { type Clock, type Logger, systemClock } from '@konsul/runtime';
import type { AgentConfig } from '../config/agent-config.js';
import { MetricsSink } from './metrics-sink.js';
import { createMetricsRelay } from './relay/create-metrics-relay.js';

/** Creates the metrics of an agent from its configuration. The caller must close them. */
export function createMetricsSink(
  { telemetry, nodeName }: AgentConfig,
  logger: Logger,
  clock: Clock = systemClock,
): MetricsSink {
  const isKept = createMetricsFilter(telemetry.prefixFilter, telemetry.filterDefault);
  const relay = createMetricsRelay(telemetry, { clock, logger });
  const sink = new MetricsSink({
    clock,
    prefix: telemetry.metricsPrefix,
    readGauges: runtimeGauges,
    isKept,
    hasQuantiles: telemetry.prometheusRetentionTimeMs > 0,
    relay,
    ...(telemetry.disableHostname ? {} : { hostname: nodeName }),
  });
  relay?.start(() => sink.levels());
  return sink;
}

/**
 * Makes a function that decides which metrics are kept. The rule with the longest matching prefix
 * counts. If no rule matches, the default does.
 *
 * @param rules - prefixes after `+` (keep) or `-` (drop).
 */
export function createMetricsFilter(
  rules: readonly string[],
  isKeptByDefault: boolean,
): (name: string) => boolean {
  if (rules.length === 0) return () => isKeptByDefault;
  const longestFirst = rules
    .filter((rule) => /^[+-]./.test(rule))
    .map((rule) => ({ prefix: rule.slice(1), isKept: rule.startsWith('+') }))
    .sort((a, b) => b.prefix.length - a.prefix.length);
  // Cache the decision for each metric name: there are few names, and the filter runs for every
  // measured value.
  const decided = new Map<string, boolean>();
  return (name) => {
    const known = decided.get(name);
    if (known !== undefined) return known;
    const rule = longestFirst.find(({ prefix }) => name.startsWith(prefix));
    const isKept = rule?.isKept ?? isKeptByDefault;
    decided.set(name, isKept);
    return isKept;
  };
}

/**
 * The memory and other resources that the process uses, under the names that Consul's dashboards
 * read. Node has no goroutines, so the goroutine gauge counts open sockets, timers and file
 * operations instead.
 */
export function runtimeGauges(): Readonly<Record<string, number>> {
  const { heapUsed, external, rss } = process.memoryUsage();
  return {
    'runtime.alloc_bytes': heapUsed + external,
    'runtime.sys_bytes': rss,
    'runtime.num_goroutines': process.getActiveResourcesInfo().length,
    'runtime.uptime_seconds': Math.round(process.uptime()),
  };
}
