import type { SwimConfig } from '@konsul/swim';
import { LIKE_MEMBERLIST } from '../cluster/like-memberlist.js';
import type { MachineName } from '../cluster/machine.js';
import type { Options } from '../options.js';

/** A row of the paper's tables. */
export type ConfigurationName =
  'SWIM' | 'LHA-Probe' | 'LHA-Suspicion' | 'Buddy System' | 'Lifeguard' | 'Konsul defaults';

/** The configurations in the paper. */
export const PAPER_NAMES: readonly ConfigurationName[] = [
  'SWIM',
  'LHA-Probe',
  'LHA-Suspicion',
  'Buddy System',
  'Lifeguard',
];

export const CONFIGURATION_NAMES: readonly ConfigurationName[] = [
  ...PAPER_NAMES,
  'Konsul defaults',
];

/**
 * An anomaly in the sense of the Lifeguard paper: some members are blocked for a while, and send
 * and process no messages.
 */
export interface Anomaly {
  /** C: the number of members that are blocked at the same time. */
  readonly concurrentCount: number;
  /** D: how long the members are blocked. */
  readonly durationMs: number;
  /**
   * I: the healthy time between two anomalies; undefined for a single anomaly (the Threshold
   * experiment).
   */
  readonly intervalMs: number | undefined;
}

/** All settings of one run. */
export interface LifeguardJob extends Anomaly {
  readonly configuration: ConfigurationName;
  /** Lifeguard's α, memberlist's `SuspicionMult`. */
  readonly alpha: number;
  /** Lifeguard's β, memberlist's `SuspicionMaxTimeoutMult`. */
  readonly beta: number;
  /** A member sends each update this many times the logarithm of the cluster's size. */
  readonly retransmitMultiplier: number;
  readonly machine: MachineName;
  readonly seed: number;
}

/** The settings whose combinations make up a grid. */
export interface Grid {
  readonly retransmitMultiplier: number;
  readonly concurrentCounts: readonly number[];
  readonly durationsMs: readonly number[];
  readonly intervalsMs: readonly number[];
  /**
   * The durations of anomalies in the Threshold experiment. It uses only durations that exceed the
   * suspicion timeout at α = 5, because a member that is blocked for a shorter time is never
   * declared failed.
   */
  readonly thresholdDurationsMs: readonly number[];
  readonly seedCount: number;
  /**
   * Spreads the settings of the Interval experiment over several seeds. With the value n, each seed
   * runs every n-th setting, and n consecutive seeds cover all settings. A seed's settings combine
   * every duration D with every interval I once. With 1, every seed runs all settings.
   */
  readonly settingsPerRun: number;
}

export type GridName = Options['grid'];

/** The size of the paper's clusters. */
export const MEMBER_COUNT = 128;
/** memberlist's value for a LAN, with which each update is sent 12 times. */
const RETRANSMIT_MULTIPLIER = 4;

/** All values of Tables II and III. */
const CONCURRENT_COUNTS = [1, 4, 8, 12, 16, 20, 24, 28, 32];
const DURATIONS_MS = [128, 512, 2_048, 8_192, 16_384, 32_768];
const INTERVALS_MS = [1, 4, 16, 64, 256, 1_024, 4_096, 16_384];

/**
 * The grids of settings. Source: Lifeguard, Tables II and III. The `sample` grid combines every
 * duration with every interval, so that its false positives have the same proportions as the
 * paper's.
 */
export const GRIDS: Readonly<Record<GridName, Grid>> = {
  quick: {
    retransmitMultiplier: RETRANSMIT_MULTIPLIER,
    concurrentCounts: [4, 16, 32],
    durationsMs: [2_048, 8_192, 32_768],
    intervalsMs: [16, 64, 1_024, 16_384],
    thresholdDurationsMs: [16_384, 32_768],
    seedCount: 3,
    settingsPerRun: 1,
  },
  sample: {
    retransmitMultiplier: RETRANSMIT_MULTIPLIER,
    concurrentCounts: [4, 16, 32],
    durationsMs: DURATIONS_MS,
    intervalsMs: INTERVALS_MS,
    thresholdDurationsMs: [16_384, 32_768],
    seedCount: 1,
    settingsPerRun: 3,
  },
  full: {
    retransmitMultiplier: RETRANSMIT_MULTIPLIER,
    concurrentCounts: CONCURRENT_COUNTS,
    durationsMs: DURATIONS_MS,
    intervalsMs: INTERVALS_MS,
    thresholdDurationsMs: [16_384, 32_768],
    seedCount: 10,
    settingsPerRun: 1,
  },
};

/**
 * Settings for comparing the false positives that healthy members raise. These happen when gossip
 * misses a member. That is rare in the paper's cluster, so updates are sent half as often here. The
 * other settings are those of the quick grid that cause most of these false positives: the largest
 * number of blocked members, blocked for longer than the suspicion timeout.
 */
export const HEALTHY_GRID: Grid = {
  ...GRIDS.quick,
  retransmitMultiplier: RETRANSMIT_MULTIPLIER / 2,
  concurrentCounts: [32],
  durationsMs: GRIDS.quick.thresholdDurationsMs,
  thresholdDurationsMs: [],
  seedCount: 16,
};

/**
 * The settings with which the real memberlist was run, in real time, by `node bench/run.mjs
 * anomalies`.
 */
export const MEMBERLIST_GRID: Grid = {
  ...GRIDS.quick,
  intervalsMs: [64, 1_024, 16_384],
  thresholdDurationsMs: [],
  seedCount: 1,
};

/** The part of each grid that is run with every α and β. */
export const TUNING_GRIDS: Readonly<Record<GridName, Grid>> = {
  quick: {
    ...GRIDS.quick,
    concurrentCounts: [16],
    durationsMs: [8_192, 32_768],
    intervalsMs: [64, 1_024],
    thresholdDurationsMs: [16_384],
    seedCount: 1,
  },
  sample: {
    ...GRIDS.sample,
    concurrentCounts: [16],
    durationsMs: [16_384, 32_768],
    thresholdDurationsMs: [16_384],
  },
  full: GRIDS.full,
};

/** True when a run's anomaly belongs to a grid. */
export function isInGrid(
  { concurrentCount, durationMs, intervalMs }: Anomaly,
  grid: Grid,
): boolean {
  if (!grid.concurrentCounts.includes(concurrentCount)) return false;
  if (intervalMs === undefined) return grid.thresholdDurationsMs.includes(durationMs);
  return grid.durationsMs.includes(durationMs) && grid.intervalsMs.includes(intervalMs);
}

/**
 * The pairs of α and β in Table VII of the Lifeguard paper. α scales the shortest suspicion
 * timeout, and the longest is β times the shortest.
 */
export const TUNINGS: readonly (readonly [alpha: number, beta: number])[] = [
  [2, 2],
  [2, 4],
  [2, 6],
  [4, 2],
  [4, 4],
  [4, 6],
  [5, 2],
  [5, 4],
  [5, 6],
];

/** The α and β of Tables IV to VI. */
export const PAPER_TUNING = { alpha: 5, beta: 6 } as const;

export const SETTLE_MS = 15_000;
export const TEST_MS = 120_000;

/**
 * The settings in which the paper differs from the defaults for a LAN. Source: Lifeguard, Section
 * IV.
 */
const PAPER_CONSTANTS: Partial<SwimConfig> = {
  // The paper's limit of the local health multiplier is S = 8, so a probe interval of one second
  // can grow to nine.
  healthMultiplierMax: 9,
  // The paper uses K = 3 confirmations for every value of α.
  suspicionConfirmations: 3,
  isProbeTimeoutScaled: true,
};

const COMPONENTS: Readonly<Record<ConfigurationName, readonly (keyof SwimConfig)[]>> = {
  SWIM: [],
  'LHA-Probe': ['isProbeHealthAware'],
  'LHA-Suspicion': ['isSuspicionDynamic'],
  'Buddy System': ['isBuddySystemEnabled'],
  Lifeguard: ['isProbeHealthAware', 'isSuspicionDynamic', 'isBuddySystemEnabled'],
  'Konsul defaults': ['isProbeHealthAware', 'isSuspicionDynamic', 'isBuddySystemEnabled'],
};

/** The configuration of a run. Other settings have the defaults for a LAN. */
export function swimConfig(job: LifeguardJob): Partial<SwimConfig> {
  const { configuration, alpha, beta, retransmitMultiplier } = job;
  const components = COMPONENTS[configuration];
  return {
    ...(configuration === 'Konsul defaults' ? {} : { ...LIKE_MEMBERLIST, ...PAPER_CONSTANTS }),
    isProbeHealthAware: components.includes('isProbeHealthAware'),
    isSuspicionDynamic: components.includes('isSuspicionDynamic'),
    isBuddySystemEnabled: components.includes('isBuddySystemEnabled'),
    retransmitMultiplier,
    suspicionMultiplier: alpha,
    suspicionMaxMultiplier: beta,
  };
}

export interface JobOptions {
  readonly configurations: readonly ConfigurationName[];
  readonly alpha: number;
  readonly beta: number;
  readonly seed: number;
}

/** The runs of both experiments with one seed, beginning with the Threshold experiment. */
export function gridJobs(
  grid: Grid,
  { configurations, seed, ...tuning }: JobOptions,
): LifeguardJob[] {
  return [...thresholds(grid), ...intervals(grid, seed)].flatMap((anomaly) =>
    configurations.map((configuration) => ({
      configuration,
      ...tuning,
      retransmitMultiplier: grid.retransmitMultiplier,
      machine: 'paper' as const,
      seed,
      ...anomaly,
    })),
  );
}

function thresholds({ concurrentCounts, thresholdDurationsMs }: Grid): Anomaly[] {
  return concurrentCounts.flatMap((concurrentCount) =>
    thresholdDurationsMs.map((durationMs) => ({
      concurrentCount,
      durationMs,
      intervalMs: undefined,
    })),
  );
}

/**
 * The anomalies of the Interval experiment for one seed. They are ordered so that the first half of
 * the list is a fair sample too: picture the table of durations and intervals as a chessboard, and
 * take all squares of one colour first.
 */
function intervals(grid: Grid, seed: number): Anomaly[] {
  const { concurrentCounts, durationsMs, intervalsMs, settingsPerRun } = grid;
  const colours: [Anomaly[], Anomaly[]] = [[], []];
  for (const [column, intervalMs] of intervalsMs.entries()) {
    for (const [row, durationMs] of durationsMs.entries()) {
      for (const [layer, concurrentCount] of concurrentCounts.entries()) {
        if ((column + layer + row + seed - 1) % settingsPerRun !== 0) continue;
        colours[(column + row) % 2]?.push({ concurrentCount, durationMs, intervalMs });
      }
    }
  }
  return colours.flat();
}
