/** The description of a metric. */
export interface MetricDescription {
  /** The name without the configured prefix. */
  readonly name: string;
  readonly kind: 'counter' | 'gauge' | 'sample';
  /** The unit of the value. Empty if the value is a count; `meaning` then says what is counted. */
  readonly unit: '' | 'bytes' | 'ms' | 's';
  readonly labels: readonly string[];
  readonly meaning: string;
}

type Row = readonly [name: string, meaning: string, ...labels: readonly string[]];

/** Describes several metrics of one kind and unit. */
export function metrics(
  kind: MetricDescription['kind'],
  unit: MetricDescription['unit'],
  rows: readonly Row[],
): readonly MetricDescription[] {
  return rows.map(([name, meaning, ...labels]) => ({ name, kind, unit, labels, meaning }));
}
