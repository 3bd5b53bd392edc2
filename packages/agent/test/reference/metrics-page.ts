import { metricList } from '../../src/telemetry/metric-list.js';
import { scrapeName } from '../../src/telemetry/prometheus-scrape.js';
import { code, table } from './markdown.js';

const INTRODUCTION = `# Metrics of the agent

This page lists every metric that an agent, a proxy or a gateway emits. \`npm run docs:reference\` generates this page from the program's list of metrics,
which a test compares with the source code.

\`GET /v1/agent/metrics/prometheus\` is the route for Prometheus to scrape. It is always on; with access control, the
token needs \`agent:read\`. Its metric names are the same on every agent, because they contain neither the configured
prefix nor the node's name; the table lists them in the column "in Prometheus". Each series has the labels \`dc\` and
\`node\`, and timings are histograms in seconds. The gauge \`konsul_agent_info\` is always 1, and has the agent's \`role\` and
\`version\` as labels.

## Under Consul's names

\`GET /v1/agent/metrics\` returns JSON: the counters and samples of the last finished 10-second interval, and the current
value of each gauge. With \`?format=prometheus\`, it returns totals since the agent's start in Prometheus's text format,
with \`_\` for each \`.\` and \`-\` in names. That response is empty unless \`telemetry.prometheus_retention_time\` is above 0.
Samples are summaries there, with the quantiles 0.5, 0.9 and 0.99 of the last 30 to 60 seconds.

On this route, a name consists of \`telemetry.metrics_prefix\` (\`consul\` by default) and the name in the column "metric".
A gauge has the node's name between the two, unless \`telemetry.disable_hostname\` is set. A metric is missing until it
has been measured for the first time, except that Prometheus gets counters and samples without labels from the start.
Client agents do not measure the metrics of servers, such as those of Raft.

\`konsul connect proxy\` emits the metrics that begin with \`connect.\`, and \`konsul gateway\` those that begin with
\`mesh_gateway.\`. Start these programs with \`-metrics=ADDRESS\`, and Prometheus can scrape them at that address, under the
names in the column "in Prometheus". Proxies that run inside an agent (\`connect.run_proxies\`) add their metrics to
those of the agent instead. Both programs begin with zeros, except for \`connect.requests\` and a gateway's traffic with a named other datacenter.

## Sent to statsd, statsite or DogStatsD

\`telemetry.statsd_address\` (UDP), \`telemetry.statsite_address\` (TCP) and \`telemetry.dogstatsd_addr\` (UDP) each name
a receiver to which the agent pushes its metrics, under the names of \`/v1/agent/metrics\`. The agent sends each count
(\`|c\`) and each sample (\`|ms\`) within 0.1 s after it was measured, and all gauges (\`|g\`) every 5 s. If several of these
keys are set, every receiver gets all metrics.

| | statsd, statsite | DogStatsD |
| --- | --- | --- |
| labels | their values follow the name: \`consul.api.http.GET.v1_agent_self\` | tags, after \`telemetry.dogstatsd_tags\` |
| names of gauges | with the node's name, as above | without the node's name, because DogStatsD knows the host |

The agent packs the measurements, one per line, into datagrams of less than 1,400 bytes. If a receiver cannot be
reached, the agent logs this once and tries again every 5 s. Meanwhile it buffers the newest 128 datagrams for that
receiver, and drops older ones. Over UDP, the agent notices a missing receiver only if sending fails or the receiver's
host reports a closed port; otherwise the datagrams are lost unnoticed.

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
