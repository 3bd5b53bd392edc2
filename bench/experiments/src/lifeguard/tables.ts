import { mean, quantile } from '@konsul/simulation/report/internal';
import type { Finished } from '../jobs/run-jobs.js';
import type { LifeguardOutcome } from './lifeguard-run.js';
import {
  type Anomaly,
  CONFIGURATION_NAMES,
  type ConfigurationName,
  type LifeguardJob,
  PAPER_NAMES,
} from './settings.js';

export type LifeguardRun = Finished<LifeguardJob, LifeguardOutcome>;

/**
 * The false positives and message load in a run of the Interval experiment, by our code or by
 * memberlist.
 */
export interface IntervalRun {
  readonly job: Anomaly & { readonly configuration: ConfigurationName };
  readonly outcome: Omit<
    LifeguardOutcome,
    'firstDetectionMs' | 'fullDisseminationMs' | 'sharedFalsePositiveCount'
  >;
}

/** The sums of one configuration over all runs of the Interval experiment. */
export interface IntervalRow {
  readonly name: ConfigurationName;
  readonly runCount: number;
  readonly falsePositives: number;
  readonly healthyFalsePositives: number;
  /** The false positives raised by healthy members, for each seed. */
  readonly healthyBySeed: readonly number[];
  /**
   * Those false positives in which at least half of the healthy members declared the same member
   * failed at about the same time.
   */
  readonly sharedFalsePositives: number;
  readonly messages: number;
  readonly bytes: number;
}

/** The latencies of one configuration over all runs of the Threshold experiment, in seconds. */
export interface LatencyRow {
  readonly name: ConfigurationName;
  readonly sampleCount: number;
  /** p50, p99 and p99.9. */
  readonly first: readonly number[];
  readonly full: readonly number[];
}

const SHARES = [0.5, 0.99, 0.999];
const OUR_DEFAULTS: ConfigurationName = 'Konsul defaults';

/**
 * Keeps the runs whose setting was run with every configuration of the paper. Configurations are
 * then compared over the same anomalies, even while a grid is incomplete. Our defaults are left out
 * until they have been run with all these settings too.
 */
export function comparable(runs: readonly LifeguardRun[]): readonly LifeguardRun[] {
  const namesOf = new Map<string, Set<ConfigurationName>>();
  for (const { job } of runs) {
    const names = namesOf.get(settingOf(job)) ?? new Set();
    namesOf.set(settingOf(job), names.add(job.configuration));
  }
  const whole = [...namesOf.values()].filter((names) =>
    PAPER_NAMES.every((name) => names.has(name)),
  );
  const hasDefaults = whole.every((names) => names.has(OUR_DEFAULTS));
  return runs.filter(({ job }) => {
    const names = namesOf.get(settingOf(job));
    const isWhole = names !== undefined && whole.includes(names);
    return isWhole && (hasDefaults || job.configuration !== OUR_DEFAULTS);
  });
}

/** The sums for each configuration (Tables IV and VI). */
export function intervalRows(runs: readonly LifeguardRun[]): readonly IntervalRow[] {
  return namesIn(runs).map((name) => {
    const outcomes = outcomesOf(runs, name);
    const sum = (value: (outcome: LifeguardOutcome) => number): number =>
      outcomes.reduce((total, outcome) => total + value(outcome), 0);
    return {
      name,
      runCount: outcomes.length,
      falsePositives: sum(({ falsePositiveCount }) => falsePositiveCount),
      healthyFalsePositives: sum(({ healthyFalsePositiveCount }) => healthyFalsePositiveCount),
      healthyBySeed: healthyBySeed(runs.filter(({ job }) => job.configuration === name)),
      sharedFalsePositives: sum(({ sharedFalsePositiveCount }) => sharedFalsePositiveCount),
      messages: sum(({ messageCount }) => messageCount),
      bytes: sum(({ byteCount }) => byteCount),
    };
  });
}

function healthyBySeed(runs: readonly LifeguardRun[]): readonly number[] {
  const counts = new Map<number, number>();
  for (const { job, outcome } of runs) {
    counts.set(job.seed, (counts.get(job.seed) ?? 0) + outcome.healthyFalsePositiveCount);
  }
  return [...counts.values()];
}

/**
 * The standard error of the ratio of two sums. The terms of the sums are paired, for example by
 * coming from the same seed.
 *
 * Source: Cochran, Sampling Techniques, 2.11.
 */
export function ratioError(parts: readonly number[], ofParts: readonly number[]): number {
  const count = parts.length;
  const ratio = mean(parts) / mean(ofParts);
  const squares = parts.map((part, index) => (part - ratio * (ofParts[index] ?? 0)) ** 2);
  return Math.sqrt((mean(squares) * count) / (count - 1) / count) / mean(ofParts);
}

/** The quantiles for each configuration (Table V). */
export function latencyRows(runs: readonly LifeguardRun[]): readonly LatencyRow[] {
  return namesIn(runs).map((name) => latencyRow(name, outcomesOf(runs, name)));
}

export function latencyRow(
  name: ConfigurationName,
  outcomes: readonly LifeguardOutcome[],
): LatencyRow {
  const first = outcomes.flatMap(({ firstDetectionMs }) => firstDetectionMs);
  const full = outcomes.flatMap(({ fullDisseminationMs }) => fullDisseminationMs);
  return {
    name,
    sampleCount: first.length,
    first: SHARES.map((share) => quantile(first, share) / 1000),
    full: SHARES.map((share) => quantile(full, share) / 1000),
  };
}

/**
 * The average number of false positives per run of one configuration, by duration (rows) and
 * interval (columns).
 */
export function meanGrid(
  runs: readonly LifeguardRun[],
  rows: readonly number[],
  columns: readonly number[],
  name: ConfigurationName,
): number[][] {
  return rows.map((durationMs) =>
    columns.map((intervalMs) =>
      mean(
        runs
          .filter(
            ({ job }) =>
              job.configuration === name &&
              job.durationMs === durationMs &&
              job.intervalMs === intervalMs,
          )
          .map(({ outcome }) => outcome.falsePositiveCount),
      ),
    ),
  );
}

function namesIn(runs: readonly LifeguardRun[]): readonly ConfigurationName[] {
  return CONFIGURATION_NAMES.filter((name) => runs.some(({ job }) => job.configuration === name));
}

function outcomesOf(runs: readonly LifeguardRun[], name: ConfigurationName): LifeguardOutcome[] {
  return runs.filter(({ job }) => job.configuration === name).map(({ outcome }) => outcome);
}

function settingOf({
  concurrentCount,
  durationMs,
  intervalMs,
  seed,
  alpha,
  beta,
}: LifeguardJob): string {
  return [concurrentCount, durationMs, intervalMs, seed, alpha, beta].join(' ');
}
