import type { MetricLabels } from '@konsul/runtime';

/** One measured value with the full name of its metric. */
export interface Measurement {
  /**
   * A counter, a gauge, or an observation. An observation has the type `ms`, whatever its unit is.
   */
  readonly type: 'c' | 'g' | 'ms';
  readonly name: string;
  readonly value: number;
  readonly labels: MetricLabels;
}

/** Writes a measured value as a line, including the line end. */
export type LineFormat = (measurement: Measurement) => string;

/**
 * The format of statsd and statsite: the name, followed by the values of its labels.
 *
 * Source: github.com/hashicorp/go-metrics, from the lines that it sends.
 */
export function statsdLine({ type, name, value, labels }: Measurement): string {
  let parts = name;
  for (const label in labels) parts += `.${labels[label]}`;
  const line = (written: number): string => `${safe(parts)}:${decimal(written)}|${type}\n`;
  // Set a gauge to 0 before sending a negative value: receivers treat a signed value as a change to
  // the previous value.
  return type === 'g' && value < 0 ? line(0) + line(value) : line(value);
}

/**
 * The format of DogStatsD, where labels are tags.
 *
 * @param commonTags - added to every metric, each as `name:value`.
 */
export function createDogstatsdFormat(commonTags: readonly string[]): LineFormat {
  const common = commonTags.map((tag) => tag.replace(/[|,\s]/g, '_'));
  return ({ type, name, value, labels }) => {
    const own = Object.entries(labels).map(([label, text]) =>
      text === '' ? safe(label) : `${safe(label)}:${safe(text)}`,
    );
    const tags = [...common, ...own].join(',');
    return `${safe(name)}:${decimal(value)}|${type}${tags === '' ? '' : `|#${tags}`}\n`;
  };
}

/** Replaces the characters that separate names, tags and lines. */
function safe(text: string): string {
  return text.replace(/[:|,\s]/g, '_');
}

/** A number with at most six decimal places. */
function decimal(value: number): string {
  return String(Number.isInteger(value) ? value : Number(value.toFixed(6)));
}
