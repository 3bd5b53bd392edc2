import type { Cancel, MetricLabels, Metrics } from '@konsul/runtime';
import type { AgentConditions, Conditions } from './conditions.js';

/** Keeps a gauge for each kind of which the agent has conditions. */
export function measureConditions(conditions: AgentConditions, metrics: Metrics): Cancel {
  // The gauge of a kind that has ended stays, at 0.
  const names = new Set<string>();
  const measure = (): void => {
    const all = conditions.list();
    for (const { name } of all) names.add(name);
    for (const condition of names) {
      const { length } = all.filter(({ name }) => name === condition);
      metrics.gauge('conditions.own', length, { condition });
    }
  };
  measure();
  return conditions.onChanged(measure);
}

/** The counters of refused work, each with the limit that refuses. */
const LIMITS: ReadonlyMap<string, string> = new Map([
  ['client.rpc.exceeded', 'limits.rpc_rate'],
  ['rpc.rate_limit.exceeded', 'limits.request_limits'],
  ['http.connections_refused', 'limits.http_max_conns_per_client or the limit of open files'],
  ['http.requests_refused', 'the limit of concurrent HTTP requests'],
  ['global.refused.quota', 'the quota of global data'],
]);

/**
 * Raises a condition whenever a refusal is counted. Limits lie in layers that know no conditions,
 * but all count their refusals.
 */
export function raisingLimits(metrics: Metrics, conditions: Conditions): Metrics {
  return {
    gauge: metrics.gauge.bind(metrics),
    sample: metrics.sample.bind(metrics),
    increment(name: string, by?: number, labels?: MetricLabels): void {
      metrics.increment(name, by, labels);
      const subject = LIMITS.get(name);
      if (subject === undefined || by === 0 || labels?.['mode'] === 'permissive') return;
      conditions.raise('limit-reached', { subject, evidence: `the metric ${name} counts them` });
    },
  };
}
