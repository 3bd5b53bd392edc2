import type { Cancel, Clock, MetricLabels } from '@konsul/runtime';
import type { LineFormat, Measurement } from './statsd-lines.js';

/**
 * Time between two reports of all gauges. Many gauges are only set when they change, but receivers
 * that sum up every 10 s forget gauges that are not repeated.
 */
const LEVELS_INTERVAL_MS = 5000;

/** A gauge with its value, and its name both with and without the host's name. */
export interface Level {
  readonly name: string;
  /** The name without the host's name. */
  readonly plainName: string;
  readonly labels: MetricLabels;
  readonly value: number;
}

/** Formats measured values for one program and sends them there. */
export interface Receiver {
  readonly format: LineFormat;
  /**
   * Whether the receiver adds the host's name itself. If so, gauges are sent without the host's
   * name.
   */
  readonly knowsHost: boolean;
  readonly sender: { add(line: string): void; close(): void };
}

/**
 * Sends metrics to other programs: each counter increment and observation as it occurs, and the
 * gauges at intervals.
 */
export class MetricsRelay {
  readonly #clock: Clock;
  readonly #receivers: readonly Receiver[];
  #cancel: Cancel = () => undefined;

  constructor(clock: Clock, receivers: readonly Receiver[]) {
    this.#clock = clock;
    this.#receivers = receivers;
  }

  /** Sends all gauges at once, and again at each interval. */
  start(readLevels: () => readonly Level[]): void {
    const report = (): void => {
      for (const level of readLevels()) this.#passLevel(level);
      this.#cancel = this.#clock.schedule(this.#clock.nowMs() + LEVELS_INTERVAL_MS, report);
    };
    report();
  }

  /** Sends one value of a counter or an observation to every receiver. */
  pass(measurement: Measurement): void {
    // Drop infinite values and NaN: no receiver can read them.
    if (!Number.isFinite(measurement.value)) return;
    for (const { format, sender } of this.#receivers) sender.add(format(measurement));
  }

  close(): void {
    this.#cancel();
    for (const { sender } of this.#receivers) sender.close();
  }

  #passLevel({ name, plainName, labels, value }: Level): void {
    if (!Number.isFinite(value)) return;
    for (const { format, knowsHost, sender } of this.#receivers) {
      sender.add(format({ type: 'g', name: knowsHost ? plainName : name, labels, value }));
    }
  }
}
