import { option, unknownOption, withoutUndefined } from '@konsul/runtime/internal';
import { defaultReplicatorConfig, type ReplicatorConfig } from './core/index.js';
import { refuseOption } from './errors.js';

const MINUTE_MS = 60_000;

const bounds: Readonly<Record<keyof ReplicatorConfig, readonly [min: number, max: number]>> = {
  beatIntervalMs: [100, MINUTE_MS],
  pullIntervalMs: [0, MINUTE_MS],
  waitMs: [0, 10 * MINUTE_MS],
  callTimeoutMs: [100, 10 * MINUTE_MS],
  retryMsMin: [10, MINUTE_MS],
  retryMsMax: [10, 60 * MINUTE_MS],
  answerBytesMax: [1_024, 16_777_216],
  itemsPerSecondMax: [1, 10_000_000],
  freezeMsMax: [100, 10 * MINUTE_MS],
  waitingPullsMax: [1, 10_000],
};

/**
 * Fills in defaults and checks every value.
 *
 * @throws ReplicatorError INVALID_CONFIG naming the field, the value and its bounds.
 */
export function resolveReplicatorConfig(partial: Partial<ReplicatorConfig> = {}): ReplicatorConfig {
  const config: ReplicatorConfig = { ...defaultReplicatorConfig, ...withoutUndefined(partial) };
  for (const key of Object.keys(config)) {
    if (!Object.hasOwn(bounds, key)) {
      refuseOption(unknownOption(`config.${key}`, Object.keys(bounds)));
    }
  }
  for (const key of Object.keys(bounds) as (keyof ReplicatorConfig)[]) {
    const problem = option.integer(...bounds[key])(config[key], `config.${key}`);
    if (problem !== undefined) refuseOption(problem);
  }
  if (config.retryMsMin > config.retryMsMax) {
    refuseOption(
      `config.retryMsMin must not exceed config.retryMsMax; they are ${config.retryMsMin} and ${config.retryMsMax}`,
    );
  }
  return config;
}
