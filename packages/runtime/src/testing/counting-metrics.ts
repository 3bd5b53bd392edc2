import type { MetricLabels, Metrics } from '../metrics.js';

/**
 * Metrics that a test can read and wait for. Counters are summed up, gauges keep their last value,
 * samples are ignored.
 */
export class CountingMetrics implements Metrics {
  readonly #values = new Map<string, number>();
  #waiting: (() => void)[] = [];

  increment(name: string, by = 1, labels?: MetricLabels): void {
    for (const key of keysOf(name, labels)) this.#values.set(key, this.value(key) + by);
    this.#wake();
  }

  gauge(name: string, value: number, labels?: MetricLabels): void {
    for (const key of keysOf(name, labels)) this.#values.set(key, value);
    this.#wake();
  }

  sample(): void {}

  /**
   * The value of a metric, or 0 if it was never reported. `key` is the metric's name, or
   * `name{value}` to count only the reports in which a label has this value.
   */
  value(key: string): number {
    return this.#values.get(key) ?? 0;
  }

  /**
   * Resolves when the metric has this value. If that never happens, the test's own timeout ends the
   * wait.
   */
  async reaches(key: string, value: number): Promise<void> {
    while (this.value(key) !== value)
      await new Promise<void>((resolve) => this.#waiting.push(resolve));
  }

  #wake(): void {
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const resolve of waiting) resolve();
  }
}

function keysOf(name: string, labels: MetricLabels = {}): string[] {
  return [name, ...Object.values(labels).map((value) => `${name}{${value}}`)];
}
