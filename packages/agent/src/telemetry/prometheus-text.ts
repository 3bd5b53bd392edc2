import type { MetricDescription } from './metric-description.js';
import { metricList } from './metric-list.js';
import type { CumulativeSummary, SeriesSummary } from './metrics-sink.js';
import { type Family, familiesText, line, metricName } from './prometheus-lines.js';
import { QUANTILES } from './recent-quantiles.js';

/**
 * Matches the metrics about links, replication lag and calls between datacenters. Each is also
 * exported under a second name that is the same on every node, so that one dashboard can show all
 * nodes.
 */
const COMMON = /(?:^|\.)((?:federation\.(?:connected|replication_lag|wan)|cross_dc\.).+)$/;

/** Media type of {@link prometheusText}. */
export const PROMETHEUS_CONTENT_TYPE = 'text/plain; version=0.0.4; charset=utf-8';

type Kind = 'gauge' | 'counter' | 'summary';

/**
 * Writes totals for Prometheus under Consul's metric names. `prometheus-scrape.ts` writes them
 * under Konsul's own names.
 */
export function prometheusText(totals: CumulativeSummary): string {
  const families = new Map<string, Family>();
  const add = (fullName: string, kind: Kind, lines: readonly string[]): void => {
    addAs(fullName, kind, lines);
    const common = COMMON.exec(fullName)?.[1];
    if (common === undefined || fullName === `konsul.${common}`) return;
    const [own, other] = [metricName(fullName), metricName(`konsul.${common}`)];
    addAs(
      `konsul.${common}`,
      kind,
      lines.map((line) => line.replace(own, other)),
    );
  };
  const addAs = (fullName: string, kind: Kind, lines: readonly string[]): void => {
    const name = metricName(fullName);
    const family = families.get(name);
    // If two metrics of different kinds have the same name, leave out the second: Prometheus would
    // refuse the whole answer.
    if (family === undefined) {
      const help = metricMeaning(fullName, kind === 'summary' ? 'sample' : kind) ?? name;
      families.set(name, { kind, help, lines: [...lines] });
    } else if (family.kind === kind) family.lines.push(...lines);
  };
  for (const { name, labels, value } of totals.gauges) {
    add(name, 'gauge', [line(metricName(name), labels, value)]);
  }
  for (const series of totals.counters) {
    add(series.name, 'counter', [line(metricName(series.name), series.labels, series.sum)]);
  }
  for (const series of totals.samples) {
    const name = metricName(series.name);
    if (families.get(name)?.kind !== 'gauge') add(series.name, 'summary', summaryLines(series));
    else {
      // The gauge keeps the name, so the sample's totals become counters.
      add(`${series.name}_sum`, 'counter', [line(`${name}_sum`, series.labels, series.sum)]);
      add(`${series.name}_count`, 'counter', [line(`${name}_count`, series.labels, series.count)]);
    }
  }
  return familiesText(families);
}

function summaryLines(series: SeriesSummary): string[] {
  const name = metricName(series.name);
  const quantiles = series.quantiles ?? (series.count === 0 ? QUANTILES.map(() => Number.NaN) : []);
  return [
    ...quantiles.map((value, at) =>
      line(name, { ...series.labels, quantile: String(QUANTILES[at]) }, value),
    ),
    line(`${name}_sum`, series.labels, series.sum),
    line(`${name}_count`, series.labels, series.count),
  ];
}

const meanings: ReadonlyMap<string, string> = new Map(
  metricList.map(({ name, kind, unit, meaning }) => [
    `${kind} ${name}`,
    unit === '' ? meaning : `${meaning} Unit: ${unit}.`,
  ]),
);

/** The meaning of a metric by its full name; undefined for metrics that are not in the list. */
export function metricMeaning(
  fullName: string,
  kind: MetricDescription['kind'],
): string | undefined {
  // Remove the first parts of the name one by one: the configured prefix, and perhaps the host's
  // name.
  for (let name = fullName; ;) {
    const meaning = meanings.get(`${kind} ${name}`);
    const at = name.indexOf('.');
    if (meaning !== undefined || at < 0) return meaning;
    name = name.slice(at + 1);
  }
}
