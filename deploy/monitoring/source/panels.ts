import * as common from '@grafana/grafana-foundation-sdk/common';
import * as dashboard from '@grafana/grafana-foundation-sdk/dashboard';
import { DataqueryBuilder } from '@grafana/grafana-foundation-sdk/prometheus';
import * as stat from '@grafana/grafana-foundation-sdk/stat';
import * as timeseries from '@grafana/grafana-foundation-sdk/timeseries';

/** The content of a panel. */
export interface PanelSpec {
  readonly title: string;
  /** How to read the panel. */
  readonly description: string;
  /** Grafana's id of the unit. Default: a plain number. */
  readonly unit?: 's' | 'bytes' | 'Bps' | 'ops' | 'percentunit';
  /** PromQL expressions by their legends. */
  readonly queries: Readonly<Record<string, string>>;
}

/** A panel of a dashboard. */
export type Panel = stat.PanelBuilder | timeseries.PanelBuilder;

/** The colour below all thresholds, and the colours from each threshold on. */
export type Colours = readonly [lowest: string, ...steps: (readonly [number, string])[]];

/** Selects the series of the datacenters that the viewer has chosen. */
export const IN_DC = '{dc=~"$dc"}';

const DATASOURCE: common.DataSourceRef = { type: 'prometheus', uid: '$datasource' };

/** The rate of a counter per second, summed by some labels. */
export function rateBy(labels: string, series: string): string {
  return `sum by (${labels}) (rate(${series}[$__rate_interval]))`;
}

/** A quantile of a histogram's buckets, by some labels. */
export function quantileBy(quantile: number, labels: string, buckets: string): string {
  return `histogram_quantile(${quantile}, ${rateBy(`${labels}, le`, buckets)})`;
}

function targetsOf({ queries }: PanelSpec): DataqueryBuilder[] {
  return Object.entries(queries).map(([legend, expression], at) =>
    new DataqueryBuilder()
      .refId(String.fromCharCode(65 + at))
      .expr(expression)
      .legendFormat(legend),
  );
}

/** A graph of values over time. It takes a third of the dashboard's width. */
export function graph(spec: PanelSpec): Panel {
  return new timeseries.PanelBuilder()
    .title(spec.title)
    .description(spec.description)
    .datasource(DATASOURCE)
    .targets(targetsOf(spec).map((target) => target.range()))
    .unit(spec.unit ?? 'short')
    .min(0)
    .legend(
      new common.VizLegendOptionsBuilder()
        .showLegend(true)
        .displayMode(common.LegendDisplayMode.List)
        .placement(common.LegendPlacement.Bottom),
    )
    .span(8)
    .height(8);
}

/**
 * A panel that shows current values as coloured numbers. It takes a quarter of the dashboard's
 * width.
 */
export function figure(spec: PanelSpec, [lowest, ...steps]: Colours): Panel {
  const thresholds = new dashboard.ThresholdsConfigBuilder()
    .mode(dashboard.ThresholdsMode.Absolute)
    .steps([{ value: null, color: lowest }, ...steps.map(([value, color]) => ({ value, color }))]);
  return new stat.PanelBuilder()
    .title(spec.title)
    .description(spec.description)
    .datasource(DATASOURCE)
    .targets(targetsOf(spec).map((target) => target.instant()))
    .unit(spec.unit ?? 'short')
    .reduceOptions(new common.ReduceDataOptionsBuilder().calcs(['lastNotNull']))
    .textMode(common.BigValueTextMode.ValueAndName)
    .colorMode(common.BigValueColorMode.Value)
    .thresholds(thresholds)
    .span(6)
    .height(5);
}

/**
 * Builds a dashboard. `rows` has the panels of each row, by the row's title. The viewer chooses the
 * Prometheus data source.
 */
export function board(
  name: string,
  rows: Readonly<Record<string, readonly Panel[]>>,
): dashboard.DashboardBuilder {
  const others = new dashboard.DashboardLinkBuilder('Konsul')
    .type(dashboard.DashboardLinkType.Dashboards)
    .tags(['konsul'])
    .includeVars(true)
    .keepTime(true);
  const builder = new dashboard.DashboardBuilder(`Konsul: ${name}`)
    .uid(`konsul-${name.replaceAll(' ', '-')}`)
    .tags(['konsul'])
    .link(others)
    .refresh('30s')
    .time({ from: 'now-3h', to: 'now' })
    .tooltip(dashboard.DashboardCursorSync.Crosshair)
    .withVariable(
      new dashboard.DatasourceVariableBuilder('datasource').label('Prometheus').type('prometheus'),
    );
  for (const [title, panels] of Object.entries(rows)) {
    builder.withRow(new dashboard.RowBuilder(title));
    for (const panel of panels) builder.withPanel(panel);
  }
  return builder;
}

/** The dashboard variable with which the viewer chooses datacenters. {@link IN_DC} refers to it. */
export function datacenterChoice(): dashboard.QueryVariableBuilder {
  return new dashboard.QueryVariableBuilder('dc')
    .label('Datacenter')
    .datasource(DATASOURCE)
    .query('label_values(konsul_agent_info, dc)')
    .refresh(dashboard.VariableRefresh.OnTimeRangeChanged)
    .sort(dashboard.VariableSort.AlphabeticalAsc)
    .multi(true)
    .includeAll(true)
    .allValue('.+');
}
