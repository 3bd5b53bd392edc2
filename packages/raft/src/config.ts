import { option, unknownOption, withoutUndefined } from '@konsul/runtime/internal';
import { defaultCoreConfig, type RaftCoreConfig } from './core/core-config.js';
import { refuseOption } from './errors.js';

/** Every setting of a Raft node. Durations are in milliseconds. */
export interface RaftConfig extends RaftCoreConfig {
  /**
   * Multiplies the defaults of the heartbeat interval and of the timeouts for elections, quorum,
   * storage, transfers and reads. 1 suits a LAN, and 5 and more a WAN. With fixed timeouts (see
   * `backoffLimitMs`), slow or overloaded machines need 2 to 5. Default 1; 0.01 to 1,000.
   */
  readonly timeMultiplier: number;
  /**
   * A snapshot is taken once this many entries were applied since the last one; 0 means never.
   * Unless the program sets it, the snapshot also waits until those entries have a quarter of the
   * last snapshot's size, so snapshots write at most four times the bytes of the log.
   * Default 8,192; 0 to 1,000,000,000.
   */
  readonly snapshotThresholdEntries: number;
  /**
   * A snapshot is also taken once the commands applied since the last snapshot reach this multiple
   * of that snapshot's size, and at least 64 MiB; 0 means never. Source: dissertation, section
   * 5.1.2. Default 4; 0 to 1,000.
   */
  readonly snapshotSizeFactor: number;
  /**
   * A snapshot is also taken once replaying the entries since the last one would take this long, and
   * half as long as writing a snapshot. It keeps the start of a state in memory short; 0 means
   * never. Default 0; 0 to 3,600,000.
   */
  readonly snapshotReplayMs?: number;
  /** The number of snapshots kept on disk; older ones are removed. Default 2; 1 to 1,000. */
  readonly snapshotsKept: number;
  /**
   * Snapshot bytes sent per second and peer; 0 means as fast as the connection allows.
   * Default 0; 0 to 9,007,199,254,740,991.
   */
  readonly snapshotBytesPerSecond: number;
}

/**
 * The settings that a running node can change. Durations, and settings that all servers must share,
 * need a restart.
 */
type ReloadableKey =
  | 'snapshotThresholdEntries'
  | 'snapshotSizeFactor'
  | 'snapshotReplayMs'
  | 'snapshotsKept'
  | 'snapshotBytesPerSecond'
  | 'trailingEntries'
  | 'laggingEntriesMax'
  | 'laggingBytesMax'
  | 'logBytesMax'
  | 'messageBytesMax'
  | 'inflightMessagesMax'
  | 'inflightBytesMax'
  | 'uncommittedBytesMax'
  | 'applyBytesMax'
  | 'cacheBytesMax'
  | 'pendingReadsMax'
  | 'commitNoticeDelayMs'
  | 'catchUpLagEntriesMax'
  | 'promotionRoundsMax';

const reloadableKeys: Readonly<Record<ReloadableKey, true>> = {
  snapshotThresholdEntries: true,
  snapshotSizeFactor: true,
  snapshotReplayMs: true,
  snapshotsKept: true,
  snapshotBytesPerSecond: true,
  trailingEntries: true,
  laggingEntriesMax: true,
  laggingBytesMax: true,
  logBytesMax: true,
  messageBytesMax: true,
  inflightMessagesMax: true,
  inflightBytesMax: true,
  uncommittedBytesMax: true,
  applyBytesMax: true,
  cacheBytesMax: true,
  pendingReadsMax: true,
  commitNoticeDelayMs: true,
  catchUpLagEntriesMax: true,
  promotionRoundsMax: true,
};

/** The argument of `reload`; settings that are left out stay as they are. */
export type ReloadableRaftConfig = Partial<Pick<RaftConfig, ReloadableKey>>;

/**
 * Checks changed settings against those in force.
 *
 * @throws RaftError `INVALID_CONFIG` naming the key; nothing has changed then.
 */
export function reloadConfig(current: RaftConfig, changes: ReloadableRaftConfig): RaftConfig {
  const problem = option.group(changes, 'changes');
  if (problem !== undefined) refuseOption(problem);
  for (const [key, value] of Object.entries(changes)) {
    if (Object.hasOwn(reloadableKeys, key)) continue;
    if (!Object.hasOwn(bounds, key)) refuseOption(unknownOption(key, Object.keys(reloadableKeys)));
    const present = String(current[key as keyof RaftConfig]);
    refuseOption(
      `${key} cannot be changed while the node runs; it stays ${present}, not ${String(value)}`,
    );
  }
  return resolveConfig({ ...current, ...withoutUndefined(changes) });
}

/** The settings of a server; those that are left out have their defaults. */
export type RaftConfigOptions = Partial<RaftConfig>;

/** The durations whose defaults are multiplied by `timeMultiplier`. */
const stretchedKeys = [
  'heartbeatIntervalMs',
  'electionTimeoutMinMs',
  'electionTimeoutMaxMs',
  'checkQuorumTimeoutMs',
  'storageStallTimeoutMs',
  'transferTimeoutMs',
  'readTimeoutMs',
] as const;

const mebibyte = 1024 * 1024;
const hourMs = 3_600_000;

/** Lowest and highest value of every setting, both allowed. */
const bounds: { readonly [Key in keyof RaftConfig]-?: readonly [min: number, max: number] } = {
  heartbeatIntervalMs: [1, hourMs],
  electionTimeoutMinMs: [1, hourMs],
  electionTimeoutMaxMs: [1, hourMs],
  checkQuorumTimeoutMs: [1, hourMs],
  storageStallTimeoutMs: [1, hourMs],
  transferTimeoutMs: [1, hourMs],
  readTimeoutMs: [1, hourMs],
  leaseClockRatioMax: [0, 10],
  commitNoticeDelayMs: [0, hourMs],
  snapshotTimeoutMs: [1, 24 * hourMs],
  snapshotRetryDelayMs: [1, hourMs],
  messageBytesMax: [1, 64 * mebibyte],
  inflightMessagesMax: [1, 65_536],
  inflightBytesMax: [1, 4_096 * mebibyte],
  uncommittedBytesMax: [1, 4_096 * mebibyte],
  commandBytesMax: [1, 64 * mebibyte],
  applyBytesMax: [1, 1_024 * mebibyte],
  cacheBytesMax: [0, 4_096 * mebibyte],
  pendingReadsMax: [1, 16_777_216],
  trailingEntries: [0, 1_000_000_000],
  laggingEntriesMax: [0, 1_000_000_000],
  laggingBytesMax: [0, 1_048_576 * mebibyte],
  logBytesMax: [0, 1_048_576 * mebibyte],
  firstReplayEntriesMax: [0, Number.MAX_SAFE_INTEGER],
  loneVoterDelayMs: [0, hourMs],
  quietIntervalMs: [0, hourMs],
  disconnectTimeoutMs: [0, hourMs],
  backoffLimitMs: [0, hourMs],
  quorumReadTimeoutMs: [0, hourMs],
  catchUpLagEntriesMax: [0, 1_000_000_000],
  promotionRoundsMax: [1, 1_000],
  timeMultiplier: [0.01, 1_000],
  snapshotThresholdEntries: [0, 1_000_000_000],
  snapshotSizeFactor: [0, 1_000],
  snapshotReplayMs: [0, hourMs],
  snapshotsKept: [1, 1_000],
  snapshotBytesPerSecond: [0, Number.MAX_SAFE_INTEGER],
};

/** Defaults for a LAN of healthy machines. */
export const defaultConfig: RaftConfig = {
  ...defaultCoreConfig,
  backoffLimitMs: 10_000,
  timeMultiplier: 1,
  snapshotThresholdEntries: 8_192,
  snapshotSizeFactor: 4,
  snapshotReplayMs: 0,
  snapshotsKept: 2,
  snapshotBytesPerSecond: 0,
};

/**
 * Completes and checks settings.
 *
 * @throws RaftError `INVALID_CONFIG` naming the key, its value and its bound.
 */
export function resolveConfig(options: RaftConfigOptions = {}): RaftConfig {
  const given = withoutUndefined(options);
  // Check the given values first, so that an error names the setting that the user gave and not a
  // duration derived from it.
  checkBounds(given);
  const timeMultiplier = given.timeMultiplier ?? defaultConfig.timeMultiplier;
  const stretched = Object.fromEntries(
    stretchedKeys.map((key) => [key, defaultConfig[key] * timeMultiplier]),
  );
  const config: RaftConfig = { ...defaultConfig, ...stretched, ...impliedBy(given), ...given };
  checkBounds(config);
  checkOrder(config, 'electionTimeoutMinMs', 'electionTimeoutMaxMs');
  checkOrder(config, 'electionTimeoutMinMs', 'checkQuorumTimeoutMs');
  checkOrder(config, 'trailingEntries', 'laggingEntriesMax');
  if (config.leaseClockRatioMax > 0 && config.leaseClockRatioMax < 1) {
    refuse('leaseClockRatioMax', config.leaseClockRatioMax, '0 (no lease reads) or at least 1');
  }
  if (config.electionTimeoutMinMs < 2 * config.heartbeatIntervalMs) {
    const wanted = `at least twice heartbeatIntervalMs (${config.heartbeatIntervalMs})`;
    refuse('electionTimeoutMinMs', config.electionTimeoutMinMs, wanted);
  }
  checkOptionalTimers(config);
  return config;
}

function checkOptionalTimers(config: RaftConfig): void {
  const {
    heartbeatIntervalMs,
    leaseClockRatioMax,
    disconnectTimeoutMs = 0,
    backoffLimitMs = 0,
  } = config;
  for (const key of ['quietIntervalMs', 'disconnectTimeoutMs'] as const) {
    const value = config[key] ?? 0;
    if (value > 0 && value <= heartbeatIntervalMs)
      refuse(key, value, `0 or more than heartbeatIntervalMs (${heartbeatIntervalMs})`);
  }
  if (disconnectTimeoutMs > 0 && leaseClockRatioMax > 0) {
    const wanted = '0 with leaseClockRatioMax, since a lease needs the whole election timeout';
    refuse('disconnectTimeoutMs', disconnectTimeoutMs, wanted);
  }
  if (backoffLimitMs > 0 && leaseClockRatioMax > 0) {
    const wanted = '0 with leaseClockRatioMax, since a lease needs equal timeouts on all servers';
    refuse('backoffLimitMs', backoffLimitMs, wanted);
  }
}

/**
 * The defaults that depend on other settings. A program that bounds the log for a lagging follower in
 * entries alone gets no bound in bytes, and one with lease reads gets fixed timeouts.
 */
export function impliedBy(given: RaftConfigOptions): RaftConfigOptions {
  const { laggingEntriesMax, laggingBytesMax, leaseClockRatioMax = 0, backoffLimitMs } = given;
  const isBoundInEntries = laggingEntriesMax !== undefined && laggingBytesMax === undefined;
  return {
    ...(isBoundInEntries && { laggingBytesMax: bounds.laggingBytesMax[1] }),
    ...(leaseClockRatioMax > 0 && backoffLimitMs === undefined && { backoffLimitMs: 0 }),
  };
}

function refuse(key: string, value: number, wanted: string): never {
  refuseOption(`${key} must be ${wanted}; it is ${value}`);
}

function checkBounds(config: RaftConfigOptions): void {
  for (const [key, value] of Object.entries(config)) {
    const bound: readonly [number, number] | undefined = bounds[key as keyof RaftConfig];
    if (bound === undefined) refuseOption(unknownOption(`config.${key}`, Object.keys(bounds)));
    const problem = option.number(...bound)(value, key);
    if (problem !== undefined) refuseOption(problem);
  }
}

type RequiredKey = Exclude<
  keyof RaftConfig,
  | 'backoffLimitMs'
  | 'disconnectTimeoutMs'
  | 'firstReplayEntriesMax'
  | 'laggingBytesMax'
  | 'logBytesMax'
  | 'loneVoterDelayMs'
  | 'quietIntervalMs'
  | 'quorumReadTimeoutMs'
  | 'snapshotReplayMs'
>;

function checkOrder(config: RaftConfig, low: RequiredKey, high: RequiredKey): void {
  if (config[low] <= config[high]) return;
  refuse(low, config[low], `at most ${high} (${config[high]})`);
}
