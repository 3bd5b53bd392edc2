import { metricList } from '../../src/telemetry/metric-list.js';
import { scrapeName } from '../../src/telemetry/prometheus-scrape.js';
import { code, table } from './markdown.js';

const INTRODUCTION = `# Metrics of the agent

Every metric that an agent emits. \`npm run docs:reference\` generates this page from the program's list of metrics,
which a test compares with the source code.

\`GET /v1/agent/metrics/prometheus\` is the address for Prometheus. It needs no setting, and its names are the same on
every agent: the table has them in the column "in Prometheus". Each series has the labels \`dc\` and \`node\`, and timings
are histograms in seconds. \`konsul_agent_info\` has the agent's \`role\` and \`version\` as labels.

## Under Consul's names

\`GET /v1/agent/metrics\` returns the last finished interval of 10 s. \`?format=prometheus\` returns totals since the
start. It needs \`telemetry.prometheus_retention_time\`, and replaces each \`.\` and \`-\` in names by \`_\`.

All names begin with \`telemetry.metrics_prefix\`, which is \`consul\` by default. In names of gauges, the node's name
follows, unless \`telemetry.disable_hostname\` is set. A metric appears once it has been measured. Servers have more
metrics than clients.

\`konsul connect proxy\` and \`konsul gateway\` emit the metrics that begin with \`connect.\` and \`mesh_gateway.\`. Give them
\`-metrics\` with an address, at which Prometheus reads them. Their names begin with \`konsul\`.

## Sent to statsd, statsite or DogStatsD

\`telemetry.statsd_address\` (UDP), \`telemetry.statsite_address\` (TCP) and \`telemetry.dogstatsd_addr\` (UDP) send
the same metrics under the same names: counters (\`|c\`) and samples (\`|ms\`) within 0.1 s, gauges (\`|g\`) every 5 s.
Several can be set.

| | statsd, statsite | DogStatsD |
| --- | --- | --- |
| labels | their values follow the name: \`consul.api.http.GET.v1_agent_self\` | tags, after \`telemetry.dogstatsd_tags\` |
| names of gauges | with the node's name, as above | without the node's name, because DogStatsD knows the host |

Datagrams stay below 1,400 bytes. If a receiver cannot be reached, the agent logs this once and tries again every
5 s. Meanwhile it keeps the newest lines, up to 128 datagrams. Older lines are lost.

## All metrics
`;

/** Every metric with kind, unit, labels and meaning. */
export function metricsPage(): string {
  const rows = [...metricList]
    .sort((left, right) => (left.name < right.name ? -1 : 1))
    .map((metric) => [
      code(metric.name),
      code(scrapeName(metric)),
      metric.kind,
      metric.unit,
      metric.labels.map(code).join(', '),
      metric.meaning,
    ]);
  const lines = [
    INTRODUCTION,
    ...table(['metric', 'in Prometheus', 'kind', 'unit', 'labels', 'meaning'], rows),
  ];
  return `${lines.join('\n').trimEnd()}\n`;
}
